import { expect, it } from "vitest";
import { tornBy } from "../../../../engine/diagnose/census/oneCluster.ts";
import { sideArguments, sidePairs, sidesOfMerge } from "../../../../engine/diagnose/census/sidePairs.ts";
import { member, withFacts, type MemberPart } from "../../remediate/firewall/rosters.ts";
import { isServer, type Member } from "../../../../engine/diagnose/evidence/member.ts";

/** Members `NAME-1` and on, in 10.SUBNET.0.0/24. */
function some(name: string, count: number, subnet: number, more: MemberPart = {}): Member[] {
  return Array.from({ length: count }, (_, at) =>
    member({
      id: at,
      name: `${name}-${subnet}${at + 1}`,
      ip: `10.${subnet}.0.${name.length * 10 + at}`,
      datacenter: "dc1",
      isServer: false,
      build: "1.16.4",
      ...more,
    }),
  );
}

const SERVER = { isServer: true, expect: 3 };
const [SERVERS, CLIENTS] = [some("consul", 3, 1, SERVER), some("app", 2, 1)];
const [OTHER_SERVERS, OTHER_CLIENTS] = [some("consul", 3, 2, SERVER), some("app", 2, 2)];
const INGESTERS = some("loki-ingester", 3, 1, { datacenter: "" });
const NETWORKS = "--a 10.1.0.0/24 --b 10.2.0.0/24";

it("a finding that names all servers gets the two clusters as its sides", () => {
  const members = [...SERVERS, ...CLIENTS, ...OTHER_SERVERS, ...OTHER_CLIENTS];
  const pairs = sidePairs(members);
  const pair = sidesOfMerge(members, [], isServer);
  expect(pair && sideArguments(pair)).toBe(NETWORKS);
  expect(pairs.map(sideArguments)).toEqual([NETWORKS]);
});

it("doesn't guess whose clients they are, beside two sets of servers", () => {
  const members = [...some("fra", 3, 1, SERVER), ...some("stage", 3, 1, SERVER), ...some("webs", 2, 1)];
  const pair = sidesOfMerge(members, [], isServer);
  expect(pair && sideArguments(pair)).toBe("--a 'fra-*' --b 'stage-*'");
  expect(pair?.unplaced.map(({ name }) => name)).toEqual(["webs-11", "webs-12"]);
});

it.each([
  ["prod", "stage", ["prod-*", "stage-*"]],
  ["consul", "consul", ["10.1.0.0/24", "10.2.0.0/24"]],
])("the sides of %s-* and %s-* in two networks are called %j", (one, other, names) => {
  const [pair] = sidePairs([...some(one, 3, 1, SERVER), ...some(other, 3, 2, SERVER)]);
  expect(pair && [sideArguments(pair), pair.a.name, pair.b.name]).toEqual([NETWORKS, ...names]);
});

it("the servers of one of two clusters aren't proposed without their clients", () => {
  const members = ["blue", "green"].flatMap((name) => [
    ...some(`${name}-consul`, 3, 1, SERVER),
    ...some(`${name}-web`, 2, 2),
  ]);
  expect(sidePairs(members).map(sideArguments)).toEqual(["--a 'blue-*' --b 'green-*'"]);
});

it.each([
  ["names by role", [...SERVERS, ...CLIENTS, ...some("db", 2, 1)]],
  ["versions by role", [...SERVERS, ...some("consul-client", 2, 1, { build: "1.15.0" })]],
  ["a network of clients", [...SERVERS, ...CLIENTS, ...OTHER_CLIENTS]],
  [
    "a server in each zone",
    [1, 2, 3].flatMap((zone) => [...some("consul", 1, zone, SERVER), ...some("app", 2, zone)]),
  ],
  [
    "a Nomad server in each datacenter",
    [1, 2, 3].flatMap((zone) =>
      some("nomad", 1, zone, SERVER).map((server) =>
        withFacts(server, { product: "nomad", region: "global", datacenter: `dc${zone}` }),
      ),
    ),
  ],
  [
    "a ring's queriers in their own network",
    [...INGESTERS, ...some("loki-querier", 2, 2, { datacenter: "" })],
  ],
])("one cluster with %s has no sides to propose", (_, members) => {
  expect(sidePairs(members).map(sideArguments)).toEqual([]);
});

it.each([
  ["clients of another datacenter", some("web", 2, 2, { datacenter: "dc2" }), "--a dc1 --b dc2"],
  ["a server that leads itself", some("laptop", 1, 2, { isServer: true, expect: 1 }), NETWORKS],
])("%s are proposed as a side", (_, strays, sides) => {
  const pair = sidesOfMerge([...SERVERS, ...CLIENTS, ...strays], [], (one) => strays.includes(one));
  expect(pair && sideArguments(pair)).toBe(sides);
});

it.each([
  ["all clients", CLIENTS, SERVERS, "clients"],
  [
    "the clients of one of two clusters",
    OTHER_CLIENTS,
    [...SERVERS, ...CLIENTS, ...OTHER_SERVERS],
    "clients",
  ],
  ["a ring's queriers", some("loki-querier", 2, 1, { datacenter: "" }), INGESTERS, "clients"],
  ["one server of three", SERVERS.slice(0, 1), [...SERVERS.slice(1), ...CLIENTS], "server"],
  ["clients of another network", OTHER_CLIENTS, [...SERVERS, ...CLIENTS], undefined],
  ["clients of another datacenter", some("app", 2, 1, { datacenter: "dc2" }), SERVERS, undefined],
  ["clients of another environment", some("qa-app", 2, 1), some("prod-consul", 3, 1, SERVER), undefined],
  ["queriers of another product", some("tempo-querier", 2, 1, { datacenter: "" }), INGESTERS, undefined],
  ["a fourth server", some("laptop", 1, 2, { isServer: true }), SERVERS, undefined],
  ["servers without clients", OTHER_SERVERS, [...SERVERS, ...CLIENTS], undefined],
])("a side of %s", (_, side, rest, kind) => {
  expect([tornBy([side, rest])?.kind, tornBy([rest, side])?.kind]).toEqual([kind, kind]);
});

it("doesn't propose two regions as the sides of a stray server in one of them", () => {
  const strays = some("laptop", 1, 3, SERVER);
  const members = [...SERVERS, ...strays, ...some("consul", 3, 2, { ...SERVER, datacenter: "dc2" })];
  expect(sidesOfMerge(members, [], (one) => strays.includes(one), "raft")?.b.members).toEqual(strays);
});
