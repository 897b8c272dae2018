import { expect, it } from "vitest";
import {
  judgeApi,
  judgeList,
  knownIdentity,
  type ListedAgent,
  type ShownIdentity,
} from "../../../../../engine/observe/client/connection/identity.ts";
import { agentFacts } from "../../../../../engine/protocol/products/agentFacts.ts";
import type { AttachRequest, ClusterIdentity } from "../../../../../engine/view/requests/poolProtocol.ts";

const ips = (hosts: string): string[] => Array.from(hosts, (host) => `10.1.0.${host}`);
const urls = (hosts: string) =>
  ips(hosts).map((host) => ({ seed: { host, port: 8500 }, url: `http://${host}:8500` }));
const gossip = (hosts: string) => ips(hosts).map((host) => ({ seed: { host, port: 8301 } }));

function known(entry: Partial<ClusterIdentity>, memory?: AttachRequest["memory"]) {
  const empty = { id: undefined, datacenter: undefined, servers: [], members: [], addresses: urls("123") };
  return knownIdentity({ name: "prod", words: "prod", urlOptions: "", ...empty, ...entry }, { memory });
}

const ENTRIES = {
  saved: known({ id: ["a"], datacenter: "fra", servers: ips("123") }),
  "saved without an ID": known({ datacenter: "fra", servers: ips("123") }),
  "of one server": known({ datacenter: "fra", servers: ips("1"), addresses: urls("1") }),
  "of 0.6.0": known({ id: ["a"] }),
  "of 0.6.0 with one URL": known({ id: ["a"], addresses: urls("1") }),
  "of clients": known({}),
  "with a client's gossip address": known({ addresses: [...urls("1"), ...gossip("9")] }),
  "whose servers a watcher saw replaced": known(
    { servers: ips("123") },
    { members: [], peerIps: ips("145") },
  ),
};

it.each<[keyof typeof ENTRIES, Partial<ShownIdentity>, string]>([
  ["saved", { datacenters: ["ams"], id: ["a"], peers: ips("123") }, "otherDatacenter"],
  ["saved", { id: ["a"], peers: ips("789") }, "ours"],
  ["saved", { id: ["b"], peers: ips("123") }, "changedId"],
  ["saved", { id: ["b"], peers: ips("1") }, "otherId"],
  ["saved", { id: ["b"], peers: ips("789") }, "otherId"],
  ["saved", { peers: ips("12") }, "ours"],
  ["saved", { peers: ips("1") }, "otherPeers"],
  ["saved", {}, "nothing"],
  ["saved", { product: "nomad", datacenters: ["ams", "fra"], id: ["b"], peers: ips("123") }, "ours"],
  ["saved", { product: "nomad", id: ["b"], peers: ips("178") }, "otherPeers"],
  ["saved without an ID", { peers: ips("178") }, "otherPeers"],
  ["of one server", { peers: ips("1") }, "unchallenged"],
  ["of one server", { peers: ips("789") }, "otherPeers"],
  ["of 0.6.0", { id: ["b"], peers: ips("1") }, "otherId"],
  ["of 0.6.0", { peers: ips("123") }, "ours"],
  ["of 0.6.0 with one URL", { id: ["b"], peers: ips("123") }, "changedId"],
  ["of 0.6.0 with one URL", { peers: ips("123") }, "nothing"],
  ["of 0.6.0 with one URL", { product: "nomad", id: ["b"], peers: ips("123") }, "unchallenged"],
  ["of clients", { peers: ips("789") }, "unchallenged"],
  ["with a client's gossip address", { peers: ips("123") }, "unchallenged"],
  ["whose servers a watcher saw replaced", { peers: ips("145") }, "ours"],
])("for an entry %s, the URL at 10.1.0.1 that shows %j is %s", (entry, shown, verdict) => {
  const nothing = { product: "consul", datacenters: [], id: undefined, peers: [] } as const;
  expect(judgeApi(ENTRIES[entry], { ...nothing, ...shown }, ips("1"))).toBe(verdict);
});

const ASKED = { host: "10.1.0.1", port: 8301 };
const member = (name: string, host: number, tags: Record<string, string> = {}): ListedAgent => ({
  name,
  ip: `10.1.0.${host}`,
  port: 8301,
  agent: agentFacts(tags),
});
const server = (host: number, id: string, dc = "fra") =>
  member(`srv-${host}`, host, { role: "consul", dc, id });

it("knows a gossip address of Consul by its datacenter and a node ID, whatever the names are", () => {
  const entry = known({ datacenter: "fra", members: ["n1", "n2"], addresses: gossip("12") });
  const lists = [
    [server(1, "n1")],
    [server(1, "n9"), server(5, "n2")],
    [server(1, "n9")],
    [server(1, "n1", "lab")],
  ];
  expect(lists.map((list) => judgeList(entry, list, ASKED))).toEqual([
    "ours",
    "ours",
    "otherMembers",
    "otherDatacenter",
  ]);
});

it("leaves new node IDs at the known addresses to the cluster's ID, if it has one", () => {
  const entry = { members: ["n1", "n2"], addresses: gossip("12") };
  const rebuilt = [server(1, "n8"), server(2, "n9")];
  expect(judgeList(known({ ...entry, id: ["a"] }), rebuilt, ASKED)).toBe("ours");
  expect(judgeList(known(entry), rebuilt, ASKED)).toBe("otherMembers");
});

it("knows a pool without IDs by a remembered name, also after a ring's member has restarted", () => {
  const members = [{ name: "ingester-0-5f3a9c1e", ip: "10.1.0.2", port: 8301, nodeId: "" }];
  const entry = known({ addresses: gossip("1") }, { members });
  expect(judgeList(entry, [member("ingester-0-0b1c2d3e", 7)], ASKED)).toBe("ours");
  expect(judgeList(entry, [member("cache-1", 1)], ASKED)).toBe("otherMembers");
  expect(judgeList(entry, [member("cache-1", 1)], { ...ASKED, host: "loki.example" })).toBe("ours");
});

it("goes by the other addresses of an entry that knows no member", () => {
  const entry = known({ addresses: gossip("12") });
  expect(judgeList(entry, [member("a", 1), member("b", 2)], ASKED)).toBe("ours");
  expect(judgeList(entry, [member("a", 1)], ASKED)).toBe("unchallenged");
});

it.each(["alertmanager", "loki"])("doesn't take the product %s for the datacenter of an entry", (system) => {
  const peer = member("01HZX3V5N8Q4K7T2M9B6C1D0EF", 1);
  const entry = { name: "prod", words: "prod", urlOptions: "", id: undefined, datacenter: undefined };
  const read = [{ ...peer, system }];
  const identity = knownIdentity({ ...entry, servers: [], members: [], addresses: gossip("1") }, {}, read);
  expect(judgeList(identity, [peer], ASKED)).toBe("ours");
});
