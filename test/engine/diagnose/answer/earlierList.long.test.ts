/** Good news never hides bad: each pasted fixture that shows trouble gets a healthy list of its own members above it. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { isServer, type Member } from "../../../../engine/diagnose/evidence/member.ts";
import { diagnose } from "./answer.ts";

const FIXTURES = path.join(import.meta.dirname, "../../../fixtures");

const troubled = ["cases/text", "logs", "outputs", "quorum", "troubles"]
  .flatMap((folder) =>
    readdirSync(path.join(FIXTURES, folder), { recursive: true, encoding: "utf8" }).map((file) =>
      path.join(folder, file),
    ),
  )
  .filter((name) => /\.(?:txt|log)$/.test(name))
  .map((name) => ({ name, text: readFileSync(path.join(FIXTURES, name), "utf8") }))
  .map((paste) => ({ ...paste, before: diagnose([paste]) }))
  .filter(({ before }) => showsTrouble(before));

/** "Can't tell" for want of a list is no trouble, even if it explains an INFO line. A list may rightly settle it. */
function showsTrouble({ verdict, report, warnings }: ReturnType<typeof diagnose>): boolean {
  if (verdict !== "unknown") return verdict !== "apart";
  const hasWarning = warnings.some(({ end, level }) => end === undefined && !/^(?:INFO|DEBUG)/.test(level));
  return report.status !== "unchecked" && (hasWarning || report.problems.some(({ kind }) => kind !== "gap"));
}

/** What the agent printed while all these members ran. Without any, such as for a bare error, three servers. */
function healthyList(members: readonly Member[], program: string, host: string): string {
  const named = members.filter(({ ip, name }) => ip !== "" && !/\s/.test(name));
  const rows =
    named.length > 0
      ? named.map((one) => ({ ...one, isServer: isServer(one), dc: one.agent.datacenter || "dc1" }))
      : [1, 2, 3].map((at) => ({
          name: `srv-${at}`,
          ip: `10.1.0.${at}`,
          port: 0,
          isServer: true,
          dc: "dc1",
        }));
  const table = (
    command: string,
    head: string,
    row: (one: (typeof rows)[number], at: number) => string,
  ): string => [`${host && `ops@${host}:~`}$ ${command}`, head, ...rows.map(row), ""].join("\n");

  if (program === "consul")
    return table(
      "consul members",
      "Node  Address  Status  Type  Build  Protocol  DC",
      ({ name, ip, port, isServer, dc }) =>
        `${name}  ${ip}:${port || 8301}  alive  ${isServer ? "server" : "client"}  1.21.4  2  ${dc}`,
    );
  if (program === "nomad")
    return table(
      "nomad server members",
      "Name  Address  Port  Status  Leader  Raft Version  Build  Datacenter  Region",
      ({ name, ip, dc }, at) =>
        `${name}  ${ip}  4648  alive  ${at === 0}  3  1.11.3  ${dc}  ${name.split(".")[1] ?? "global"}`,
    );
  if (program === "alertmanager")
    return table("amtool cluster show -o extended", "Address  Name", ({ name, ip }) => `${ip}:9094  ${name}`);
  return table("serf members", "", ({ name, ip, port }) => `${name}  ${ip}:${port || 7946}  alive`);
}

it("there are fixtures to try", () => {
  expect(troubled.length).toBeGreaterThan(200);
});

it.each(troubled)("a healthy earlier list gives $name no all-clear", ({ name, text, before }) => {
  const pools = before.censuses.map(({ pool }) => pool);
  const lists = (pools.length > 0 ? pools : [{ members: [], reporter: "" }]).flatMap(
    ({ members, reporter }) =>
      [...new Set([reporter, "", members[0]?.name ?? ""])].map((host) =>
        healthyList(members, before.program, host),
      ),
  );

  for (const list of lists) {
    expect(diagnose([{ name: "list", text: list }]).read.lists, list).toBe(1);
    expect(diagnose([{ name, text: `${list}\n${text}` }]).verdict, `above it:\n${list}`).not.toBe("apart");
    expect(
      diagnose([
        { name: "list", text: list },
        { name, text },
      ]).verdict,
      `as a file:\n${list}`,
    ).not.toBe("apart");
  }
});
