import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { membersCommand } from "../../../../engine/view/members/membersCommand.ts";
import { samplePool } from "../../../webview/samplePool.ts";

const CONSUL = `Node    Address            Status  Type    Build  Protocol  DC   Segment
srv-1   10.1.0.1:8301      alive   server  1.8.7  2         dc1  <all>
web-1   10.1.0.11:8301     failed  client  1.8.7  2         dc1  <default>
edge-1  10.2.0.9:8301      alive   client  1.8.7  2         dc2  <default>`;
const SERF = `srv-1   10.1.0.1:7946  alive   dc=dc1,role=db
web-1   10.1.0.11:7946  failed  role=web,dc=dc1
edge-1  10.2.0.9:7946  alive   dc=dc10`;
const { info } = samplePool(1);

/** Runs the command in a shell where the agent prints `printed`; returns the names that are listed. */
function listed(filter: string, kind: "consul" | "serf", printed: string): string[] {
  const command = membersCommand(filter, { ...info, kind })?.text ?? "false";
  const shell = spawnSync("sh", ["-c", `${kind}() { printf '%s\\n' "$PRINTED"; }\n${command}`], {
    env: { ...process.env, PRINTED: printed },
    encoding: "utf8",
  });
  expect(shell.stderr).toBe("");
  return shell.stdout.split("\n").flatMap((line) => (line === "" ? [] : [line.split(/\s+/)[0] ?? ""]));
}

it.each([
  ["", ["Node", "srv-1", "web-1", "edge-1"]],
  ["state:failed", ["Node", "web-1"]],
  ["-state:failed dc:dc1", ["Node", "srv-1"]],
  ["role:server | addr:10.2.0.0/16", ["Node", "srv-1", "edge-1"]],
  ["name:WEB|edge", ["Node", "web-1", "edge-1"]],
  ["addr:10.1.0.1/32", ["Node", "srv-1"]],
  [`name:it's\\"`, ["Node"]],
])("lists with Consul's command the members that %s matches", (filter, names) => {
  expect(listed(filter, "consul", CONSUL)).toEqual(names);
});

it("reads datacenter and role of Serf agents from their tags, whole", () => {
  expect(listed("dc:dc1", "serf", SERF)).toEqual(["srv-1", "web-1"]);
  expect(listed("role:web", "serf", SERF)).toEqual(["web-1"]);
});

it("names the keys that an agent can't filter by, and then lists more members, not fewer", () => {
  expect(membersCommand("state:suspect rtt>5", info)).toEqual({
    text: "consul members",
    leftOut: ["state", "rtt"],
  });
  expect(membersCommand("dc:dc1 | addr:10.0.0.0/12", { ...info, plane: "wan" })?.text).toBe(
    "consul members -wan",
  );
  expect(membersCommand("dc:dc1", { ...info, kind: "nomad" })).toBeUndefined();
});

it("asks for one name in any letters, and not for what begins like it", () => {
  const info = { kind: "consul", plane: "lan" } as Parameters<typeof membersCommand>[1];
  expect(membersCommand("name:=web名", info)?.text).toContain('$1 == "web\\345\\220\\215"');
});
