import { expect, it } from "vitest";
import { readPaste } from "../../../../../engine/diagnose/input/paste.ts";

const skipped = (tags: string): string =>
  `[WARN]  agent.server: skipping reconcile of node: member="{laptop 10.1.0.9 8301 map[${tags}] failed 1 5 2 2 5 4}" partition=default`;
const OURS = "by:lanekeeper rc_tm:2m role:observer";

const crash = (name: string, ip: string): string[] => [
  `[ERROR] agent.server.memberlist.lan: memberlist: Failed fallback TCP ping: dial tcp ${ip}:8301: connect: connection refused`,
  `[INFO]  agent.server.memberlist.lan: memberlist: Marking ${name} as failed, suspect timeout reached (2 peer confirmations)`,
  `[INFO]  agent.server.serf.lan: serf: EventMemberFailed: ${name} ${ip}`,
];

function read(text: string): { entries: string[]; facts: string[] } {
  const { messages, evidence } = readPaste(text, "leader.log");
  const facts = evidence.logs.flatMap((log) => log.facts);
  return {
    entries: messages.groups.map(({ match }) => `${match?.of.id} ${match?.names["member"] ?? ""}`.trim()),
    facts: [...new Set(facts.map((fact) => `${fact.kind} ${"name" in fact ? fact.name : ""}`))],
  };
}

const logOf = (lines: readonly string[]): string =>
  lines.map((line) => `2027-01-05T10:00:00.000Z ${line}`).join("\n");

it.each([OURS, "by:lanekeeper role:observer"])("takes the crash of a member with %s for routine", (tags) => {
  expect(read(logOf([...crash("laptop", "10.1.0.9"), skipped(tags)]))).toEqual({
    entries: ["reconcile-skipped-observer laptop"],
    facts: ["observerSeen laptop"],
  });
});

it("reads the tags from a log in JSON", () => {
  const member = {
    Name: "laptop",
    Addr: "10.1.0.9",
    Port: 8301,
    Tags: { by: "lanekeeper", role: "observer" },
  };
  const line = {
    "@level": "warn",
    "@message": "skipping reconcile of node",
    "@module": "agent.server",
    member,
  };
  expect(read(JSON.stringify(line)).facts).toEqual(["observerSeen laptop"]);
});

it("still sees an agent fail beside an observer, also one that has its name at another address", () => {
  for (const name of ["web-3", "laptop"]) {
    const { facts } = read(
      logOf([...crash("laptop", "10.1.0.9"), skipped(OURS), ...crash(name, "10.1.0.3")]),
    );
    expect(facts).toEqual(["observerSeen laptop", `memberFailed ${name}`]);
  }
});

it("doesn't go by the role alone", () => {
  expect(read(logOf([...crash("laptop", "10.1.0.9"), skipped("role:observer")])).facts).toEqual([
    "memberFailed laptop",
    "notReconciled laptop",
  ]);
});
