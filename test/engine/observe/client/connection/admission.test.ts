/** When an observer may join a pool as a member, and what the user reads first. */
import { describe, expect, it } from "vitest";
import {
  consequencesOfJoining,
  laneOf,
  refusalToJoin,
  type JoinIdentity,
} from "../../../../../engine/observe/client/connection/admission.ts";
import { coveringRanges, missingRanges } from "../../../../../engine/observe/client/connection/ranges.ts";
import { OBSERVER_TAGS } from "../../../../../engine/protocol/products/tags.ts";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import { encodeTags } from "../../../../../engine/protocol/serf/tags.ts";
import type { PoolInfo, PoolView } from "../../../../../engine/view/pool/poolView.ts";
import { encodePushPull } from "../../../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../../../engine/protocol/wire/pushPullColumns.ts";
import { worded } from "../../../../support/worded.ts";

type Row = readonly [name: string, ip: string, tags: Readonly<Record<string, string>>];

const client = (dc = "dc1"): Record<string, string> => ({ role: "node", dc });
const server = (dc = "dc1"): Record<string, string> => ({
  role: "consul",
  dc,
  port: "8300",
  vsn: "2",
  build: "1.8.7:",
});
const members: Row[] = [
  ["srv", "10.0.0.1", { ...server(), wan_join_port: "8302" }],
  ["web", "10.0.0.2", client()],
];
const identity: JoinIdentity = { name: "observer", address: { ip: "10.0.0.9", port: 8301 } };

describe("nobody joins", () => {
  it.each([
    [
      "a pool marked production",
      viewOf(members, { environment: "production" }),
      identity,
      /marked as production/,
    ],
    ["a WAN pool", viewOf(members, { plane: "wan" }), identity, /admits only servers/],
    ["a pool of Nomad servers", viewOf(members, { kind: "nomad" }), identity, /admits only servers/],
    [
      "a pool whose members are Nomad servers",
      viewOf([["n1.eu", "10.0.0.1", { role: "nomad", region: "eu" }]]),
      identity,
      /admits only servers/,
    ],
    [
      "under a name that the pool knows",
      viewOf(members),
      { ...identity, name: "web" },
      /knows a member web.*10\.0\.0\.2:8301/,
    ],
    [
      "under a name that upstream refuses",
      viewOf(members),
      { ...identity, name: "my laptop" },
      /isn't a valid member name/,
    ],
    [
      "at a member's address",
      viewOf(members),
      { ...identity, address: { ip: "10.0.0.2", port: 8301 } },
      /is the address of web/,
    ],
    [
      "a pool with two datacenters",
      viewOf([...members, ["x", "10.1.0.1", client("dc2")]]),
      identity,
      /dc1 and dc2.*merged/,
    ],
    [
      "a LAN with members of the WAN in it",
      viewOf([...members, ["srv.dc1", "10.0.0.1", server()]]),
      identity,
      /srv\.dc1 is a member of a WAN pool/,
    ],
    [
      "from an address that members cannot reach",
      viewOf(members),
      { ...identity, address: { ip: "127.0.0.1", port: 8301 } },
      /cannot reach 127\.0\.0\.1:8301/,
    ],
  ])("%s", (_, view, asked, message) => {
    expect(worded(refusalToJoin(asked, view))).toMatchObject({
      kind: "refused",
      message: expect.stringMatching(message),
    });
  });
});

it("lets an observer into a pool of one datacenter, under a free name and address", () => {
  expect(refusalToJoin(identity, viewOf(members))).toBeUndefined();
});

it("may take the name again that an observer has left", () => {
  const gone: Row = ["observer", "10.0.0.8", Object.fromEntries(OBSERVER_TAGS)];
  expect(refusalToJoin(identity, viewOf([...members, gone]))).toMatchObject({ kind: "refused" });
  expect(refusalToJoin(identity, viewOf([...members, gone], {}, ["observer"]))).toBeUndefined();
});

it("may join a pool of Serf that has WAN timings", () => {
  const pool = viewOf([["cache-1", "10.0.0.1", {}]], { kind: "serf", plane: "wan" });
  expect(refusalToJoin(identity, pool)).toBeUndefined();
});

it("says before joining which pool it is, what is gained, and what a bad link costs", () => {
  const consul = consequencesOfJoining(identity, viewOf(members, { name: "ams, dc1 and nyc" }));
  expect(consul).toMatch(/who suspects whom.*the LAN pool of dc1 list observer at 10\.0\.0\.9:8301/);
  expect(consul).toMatch(/^A small pool takes longer to call a member failed/m);
  expect(consul).toMatch(/lose a relay.*list observer as failed/);
  expect(consul).toMatch(/the leader logs a warning/);
  expect(consul).not.toContain("ams");
  expect(consul).not.toContain("keyring");
  expect(consequencesOfJoining(identity, viewOf(members, { encrypted: true }))).toContain("keyring commands");
  expect(consequencesOfJoining(identity, viewOf(members, { kind: "serf" }))).toContain("event handlers");
});

it.each([
  ["consul", ["2.0.3:abc", "1.9.0:abc"], "about 2 minutes"],
  ["consul", ["2.0.3:abc", "1.8.7:"], "up to 72 hours"],
  ["serf", [], "up to 24 hours"],
] as const)("says how long %s %j lists an observer that is gone", (kind, builds, time) => {
  const agents = builds.map((build, at): Row => [`a${at}`, `10.0.0.${at + 1}`, { ...client(), build }]);
  expect(consequencesOfJoining(identity, viewOf(agents, { kind }))).toContain(`stays listed for ${time}`);
});

it.each([
  ["this release", Object.fromEntries(OBSERVER_TAGS)],
  ["0.5.0", { role: "observer", by: "lanekeeper" }],
  ["any order of tags", { zone: "laboratory", by: "lanekeeper", role: "observer" }],
])("gives an observer of %s no row, whether it runs or has left", (_, tags) => {
  const own: Row = ["observer", "10.0.0.8", tags];
  for (const left of [[], ["observer"]]) {
    const { count, observers } = viewOf([...members, own], {}, left);
    expect([count, observers?.map(({ name }) => name)]).toEqual([2, ["observer"]]);
  }
});

it("takes nobody for an observer by its name or its role alone", () => {
  expect(viewOf([...members, ["observer-a", "10.0.0.8", { role: "observer" }]]).count).toBe(3);
});

it("joins under a role that Consul's leader does not register", () => {
  expect(Object.fromEntries(OBSERVER_TAGS)["role"]).toBe("observer");
  expect(OBSERVER_TAGS.map(([name]) => name)).not.toContain("id");
});

it("counts the members that the guest saw as the pool, and those that joined since", () => {
  const lane = laneOf(viewOf([...members, ["probe", "10.0.0.3", {}]]), [], (name) => name === "new");
  expect(lane).toMatchObject({ product: "consul", datacenter: "dc1", guests: ["probe"] });
  expect(["srv", "new", "other"].map((name) => lane.isKnown(name))).toEqual([true, true, false]);
});

function viewOf(rows: readonly Row[], info: Partial<PoolInfo> = {}, left: readonly string[] = []): PoolView {
  const observer = new Observer({
    id: "p",
    name: "dc1 LAN",
    kind: "consul",
    plane: "lan",
    attach: "shadow",
    environment: "development",
    encrypted: false,
    ...info,
  });
  const nodes = rows.map(([name, ip, tags]) => {
    const meta = encodeTags(Object.entries(tags));
    return {
      name,
      ip,
      port: 8301,
      incarnation: 1,
      state: left.includes(name) ? ("left" as const) : ("alive" as const),
      meta: meta.ok ? meta.value : new Uint8Array(0),
      versions: [1, 5, 2, 2, 5, 4] as const,
    };
  });
  const state = encodePushPull({ kind: "pushPull", join: false, nodes, userState: new Uint8Array(0) });
  const columns = decodePushPullColumns(state);
  if (!columns.ok) throw new Error(columns.error.message);
  observer.handleState(1, "10.0.0.1:8301", columns.value, undefined);
  return observer.viewBuilder.snapshot(2);
}

it("covers addresses by ranges that a person can judge, and says which were not confirmed", () => {
  const ips = ["10.1.0.4", "10.1.0.9", "10.2.0.4", "fd00:1::4", ""];
  expect(coveringRanges(ips)).toEqual(["10.1.0.0/24", "10.2.0.0/24", "fd00:1::/64"]);
  expect(missingRanges(ips, ["10.1.0.0/16", "fd00::/16"])).toEqual(["10.2.0.0/24"]);
  expect(missingRanges(ips, ["10.0.0.0/8", "::/0"])).toEqual([]);
});
