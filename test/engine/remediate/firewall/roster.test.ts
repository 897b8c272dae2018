import { describe, expect, it } from "vitest";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import {
  placed,
  rosterOfEvidence,
  rosterOfView,
  type Roster,
} from "../../../../engine/remediate/firewall/roster.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import type { ListedMember } from "../../../../engine/protocol/serf/tags.ts";
import { clusterName, isServer } from "../../../../engine/diagnose/evidence/member.ts";
import { type Plane, type PoolView } from "../../../../engine/view/pool/poolView.ts";
import { askedAt, poolOf } from "../../../webview/overview/scenes.ts";
import { samplePool } from "../../../webview/samplePool.ts";
import { wholeOf } from "../../view/judged.ts";

const read = (text: string, plane?: Plane) =>
  rosterOfEvidence(readPaste(text, "pasted").evidence, "pasted", plane);

const short = (roster: Roster | undefined): unknown => ({
  kind: roster?.kind,
  plane: roster?.plane,
  members: roster?.members.map(({ name, ip, port, state, agent }) =>
    [
      name,
      `${ip} ${port}`,
      state,
      clusterName({ agent }),
      isServer({ agent }) ? "server" : "",
      agent.build,
    ].join("|"),
  ),
});

const LAN = `Node    Address          Status  Type    Build  Protocol  DC   Segment
s1      10.1.0.10:8301   alive   server  1.8.7  2         dc1  <all>
b2      10.2.0.12:7946   failed  unknown
`;
const WAN = `Node    Address          Status  Type    Build  Protocol  DC   Segment
s1.dc1  10.1.0.10:8302   alive   server  1.8.7  2         dc1  <all>
s2.dc2  10.2.0.10:8302   failed  server  1.8.7  2         dc2  <all>
`;

describe("a roster", () => {
  it("is the LAN list of pasted output, or the WAN list where that is asked for or alone", () => {
    const lan = {
      kind: "consul",
      plane: "lan",
      members: ["s1|10.1.0.10 8301|alive|dc1|server|1.8.7", "b2|10.2.0.12 7946|failed|||"],
    };
    const wan = {
      kind: "consul",
      plane: "wan",
      members: [
        "s1.dc1|10.1.0.10 8302|alive|dc1|server|1.8.7",
        "s2.dc2|10.2.0.10 8302|failed|dc2|server|1.8.7",
      ],
    };
    expect(short(read(LAN + WAN)?.roster)).toEqual(lan);
    expect(short(read(LAN + WAN, "wan")?.roster)).toEqual(wan);
    expect(short(read(WAN)?.roster)).toEqual(wan);
    expect(read(LAN, "wan")).toBeUndefined();
  });

  it("joins lists of both sides: a member that one of them hears is alive, and each list keeps its states", () => {
    const list = (a: string, b: string): string =>
      `a1  10.1.0.1:7946  ${a}  dc=dc1\nb1  10.2.0.1:7946  ${b}  dc=dc2\n`;
    const found = read(
      `[root@a1 ~]# serf members\n${list("alive", "failed")}[root@b1 ~]# serf members\n${list("failed", "alive")}`,
    );
    expect(short(found?.roster)).toMatchObject({
      kind: "serf",
      members: ["a1|10.1.0.1 7946|alive|dc1||", "b1|10.2.0.1 7946|alive|dc2||"],
    });
    expect(found?.lists.map(({ reporter, stateOf }) => [reporter, stateOf(0), stateOf(1)])).toEqual([
      ["a1", "alive", "failed"],
      ["b1", "failed", "alive"],
    ]);
  });

  it("knows the servers' other ports where the tags are shown", () => {
    const tags = { role: "consul", dc: "dc1", port: "8300", wan_join_port: "8302", build: "1.8.7:3a1fcb6c" };
    const found = read(
      JSON.stringify([{ Name: "s1", Addr: "10.1.0.10", Port: 8301, Status: 4, Tags: tags }]),
    );
    expect(found?.roster.members[0]).toMatchObject({
      state: "failed",
      agent: { rpcPort: 8300, wanJoinPort: 8302, build: "1.8.7" },
    });
  });

  it("is read from what observe --format json printed", () => {
    const member = {
      name: "a1",
      address: "fd77:1::11",
      port: 7946,
      state: "alive",
      incarnation: 3,
      tags: { dc: "dc1" },
    };
    expect(short(read(JSON.stringify({ version: 1, members: [member] }))?.roster)).toMatchObject({
      members: ["a1|fd77:1::11 7946|alive|dc1||"],
    });
  });

  it("is nothing where no list is", () => {
    expect(read("meeting at noon")).toBeUndefined();
  });

  it("is a live view by name, without the reaped", () => {
    const roster = rosterOfView(samplePool(12));
    expect(short({ ...roster, members: roster.members.slice(0, 1) })).toEqual({
      kind: "consul",
      plane: "lan",
      members: ["edge-1|10.2.0.11 8301|alive|dc2||1.8.7"],
    });
    expect(roster.members).toHaveLength(12);
  });
});

it("knows by its name where a server of another region was, of which gossip has only the name", () => {
  const observer = new Observer({
    id: "n",
    name: "n",
    kind: "nomad",
    plane: "wan",
    attach: "shadow",
    environment: "unknown",
    encrypted: false,
  });
  const server = (name: string, ip: string, region: string, status: "alive" | "failed"): ListedMember => ({
    name,
    ip,
    port: ip === "" ? 0 : 4648,
    status,
    tags:
      ip === ""
        ? []
        : [
            ["role", "nomad"],
            ["region", region],
            ["port", "4647"],
          ],
    versions: [1, 5, 2, 2, 5, 4],
  });
  observer.handleReading(1, {
    reporter: "10.1.0.1:4648",
    self: "a.b.global",
    members: [server("a.b.global", "10.1.0.1", "global", "alive"), server("c.d.eu", "", "", "failed")],
    partial: undefined,
    isEncrypted: false,
    problems: [],
    raft: undefined,
    coordinates: [],
  });
  const { members } = rosterOfView(observer.viewBuilder.snapshot(1));
  expect(members.map((member) => [member.name, clusterName(member)])).toEqual([
    ["a.b.global", "global"],
    ["c.d.eu", "eu"],
  ]);
});

it("learns from a member of the other side where those are whose addresses gossip has forgotten", () => {
  const told = (text: string): Roster => {
    const found = rosterOfEvidence(readPaste(text, "list").evidence, "list");
    if (found === undefined) throw new Error("no list");
    return found.roster;
  };
  const here = told("a1  10.1.0.1:7946  alive\nb1  10.2.0.1:7946  failed\n");
  const there = told("b1  10.2.0.1:7946  alive\na1  10.1.0.1:7946  failed\n");
  const forgotten = {
    ...here,
    members: here.members.map((member) => ({ ...member, ip: member.name === "b1" ? "" : member.ip })),
  };
  expect(placed(forgotten, [there])).toEqual(here);
});

it("has the address of a dead member that gossip has forgotten, if the API of that pool still lists it", () => {
  const poolIn = (name: string): PoolView => poolOf("lan", { [name]: `${name}-s1 web:failed` });
  const gossip = poolIn("east");
  gossip.columns.ip[1] = 0;

  const addressWith = (other: PoolView): string | undefined =>
    rosterOfView(wholeOf(gossip, other).completed(gossip)).members.find(({ name }) => name === "web")?.ip;
  expect(addressWith(askedAt(poolIn("east"), "east-s1", "api"))).toBe("10.1.0.1");
  expect(addressWith(poolIn("west"))).toBe("");
});
