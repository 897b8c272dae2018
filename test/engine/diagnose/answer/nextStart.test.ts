import { expect, it } from "vitest";
import {
  isSnapshot,
  readStartFile,
  type StartFile,
} from "../../../../engine/protocol/products/dataFolder.ts";
import { parseLane } from "../../../../engine/diagnose/census/sides.ts";
import { nextStart } from "../../../../engine/diagnose/answer/nextStart.ts";

function read(path: string, text: string): StartFile {
  const file = readStartFile(path, text);
  if (!file.ok) throw new Error(file.error);
  return file.value;
}

const LOCAL = read(
  "/opt/consul/serf/local.snapshot",
  "alive: s1 10.1.0.1:8301\nclock: 4\nalive: web 7 10.2.0.9:8301\nalive: old 10.9.0.1:8301\nnot-alive: old\n",
);
const lane = parseLane("10.1.0.0/16");
const lanes = lane.ok ? [lane.value] : [];

it("an agent rejoins whoever its snapshot shows as alive, and members outside the named lane are a problem", () => {
  const { verdict, lines } = nextStart([LOCAL], lanes, new Set());
  expect(verdict).toBe("problem");
  expect(lines.join("\n")).toContain(
    "it names both s1 (10.1.0.1) of 10.1.0.0/16 and web 7 (10.2.0.9) outside 10.1.0.0/16.",
  );
  expect(lines.join("\n")).not.toContain("old");
});

it("a member that no list of today shows as alive is a problem; without lists and lanes nobody can tell", () => {
  expect(nextStart([LOCAL], [], new Set(["s1"])).verdict).toBe("problem");
  expect(nextStart([LOCAL], [], new Set(["s1", "web 7"])).verdict).toBe("apart");
  expect(nextStart([LOCAL], [], new Set()).verdict).toBe("unknown");
});

it("a WAN pool holds other datacenters on purpose, and its names are not those of a LAN list", () => {
  const wan = read("serf/remote.snapshot", "alive: s1.east 10.1.0.1:8302\nalive: t1.west 10.2.0.1:8302\n");
  expect(wan.members.map(({ datacenter }) => datacenter)).toEqual(["east", "west"]);
  expect(nextStart([wan], lanes, new Set(["s1"])).verdict).toBe("apart");
});

it("an agent that left on purpose rejoins nobody, except with rejoin_after_leave", () => {
  const left = read("local.snapshot", "alive: s1 10.1.0.1:8301\nleave\n");
  expect(left).toMatchObject({ members: [], afterLeave: [{ name: "s1" }] });
});

it.each([
  ["2", '["10.1.0.1:8300"]', [{ name: "", ip: "10.1.0.1", port: 8300, datacenter: "" }]],
  [
    "3",
    '[{"id":"a-1","address":"10.1.0.1:8300","non_voter":false}]',
    [{ name: "a-1", ip: "10.1.0.1", port: 8300, datacenter: "" }],
  ],
])("peers.json of Raft protocol %s names the next peers", (_, text, members) => {
  expect(read("/opt/consul/raft/peers.json", text)).toMatchObject({ pool: "Raft peers", members });
});

it("a snapshot is known by its lines, whatever the file is called, and a member table is none", () => {
  expect(isSnapshot("alive: s1 10.1.0.1:8301\n")).toBe(true);
  expect(isSnapshot("Node  Address  Status\ns1  10.1.0.1:8301  alive\n")).toBe(false);
});

it("one region of Nomad must be in one lane", () => {
  const file = read("server/serf/snapshot", "alive: a.global 10.1.0.1:4648\nalive: b.global 10.2.0.1:4648\n");
  expect(nextStart([file], lanes, new Set()).verdict).toBe("problem");
});

it.each([
  ["raft/peers.json", '[{"id":"a-1","address":"10.1.0.1:8300"}]', "unknown"],
  ["serf/remote.snapshot", "alive: t1.west 10.2.0.1:8302\n", "unknown"],
  ["serf/remote.snapshot", "alive: s1.east 10.1.0.1:8302\n", "apart"],
])("beside a LAN list, %s with %j is %s", (path, text, verdict) => {
  expect(nextStart([read(path, text)], [], new Set(["s1"])).verdict).toBe(verdict);
});

it("lanes that hold none of its members prove nothing", () => {
  const others = ["10.8.0.0/16", "10.9.0.0/16"]
    .map(parseLane)
    .flatMap((each) => (each.ok ? [each.value] : []));
  expect(nextStart([LOCAL], others, new Set()).verdict).toBe("unknown");
});

it("members of two lanes before a leave get no all-clear, because rejoin_after_leave joins both", () => {
  const after = (ip: string) =>
    nextStart(
      [read("local.snapshot", `alive: s1 10.1.0.1:8301\nalive: t1 ${ip}:8301\nleave\n`)],
      lanes,
      new Set(),
    );
  expect(after("10.2.0.1").verdict).toBe("unknown");
  expect(after("10.2.0.1").lines[0]).toContain("rejoin_after_leave");
  expect(after("10.1.0.2").verdict).toBe("apart");
});
