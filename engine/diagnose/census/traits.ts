/** The traits that tell a pool's members apart. Each gives a member the key of its group. */
import { networkBase } from "../../base/address.ts";
import { UnionFind } from "../../base/collections.ts";
import type { RaftPeer } from "../../view/pool/poolView.ts";
import { clusterName, sidesByOrigin, type Member } from "../evidence/member.ts";
import { PRODUCTS } from "../../base/products.ts";
import { environmentOf, stemWords } from "./names.ts";

/** `origin` is the pool that a member joined first, which Serf's clock shows when two pools have merged. */
export type Trait =
  | "origin"
  | "datacenter"
  | "release"
  | "raft"
  | "tag"
  | "environment"
  | "name"
  | "network"
  | "version";

/** Whether these traits give the groups a name (a datacenter or release), so that member names aren't needed. */
export function haveOwnNames(by: readonly string[]): boolean {
  return by.includes("datacenter") || by.includes("release");
}

export interface GroupKey {
  readonly trait: Trait;
  /** "" if the trait says nothing about the member. */
  readonly keyOf: (member: Member) => string;
}

/** Prefix lengths at which networks are compared, for IPv4 and IPv6, the narrowest first. */
export const PREFIXES = [
  [24, 64],
  [16, 48],
  [8, 32],
] as const;

/** The strongest first. A trait may have several keys: a name has a first and a last word. */
export function groupKeys(
  members: readonly Member[],
  raft: readonly { readonly peers: readonly RaftPeer[] }[],
): GroupKey[] {
  return [
    byOrigin(members),
    { trait: "datacenter", keyOf: clusterName },
    { trait: "release", keyOf: ({ release = "" }) => release },
    byRaft(raft.map(({ peers }) => peers)),
    ...[0, 1].map((index): GroupKey => ({ trait: "tag", keyOf: (member) => tagsOf(member)[index] ?? "" })),
    { trait: "environment", keyOf: ({ name }) => environmentOf(name) },
    ...byName(members),
    ...PREFIXES.map((bits): GroupKey => ({ trait: "network", keyOf: ({ ip }) => networkOf(ip, bits) })),
    { trait: "version", keyOf: ({ agent }) => agent.build.split(":", 1)[0] ?? "" },
  ];
}

/** What its tags say about a member's place within its cluster: a region's datacenter, or Serf's `env` and `cluster`. */
export function tagsOf({ agent }: Member): string[] {
  const { product, datacenter, environment = "", cluster = "" } = agent;
  return PRODUCTS[product].clusterNoun === "region"
    ? [datacenter]
    : [environmentOf(environment) || environment, cluster];
}

export function networkOf(ip: string, [ipv4, ipv6]: (typeof PREFIXES)[number]): string {
  if (ip.includes(":")) return `${networkBase(ip, ipv6)}/${ipv6}`;
  // Finds the dot after the prefix without splitting, because this runs for every member.
  let end = 0;
  for (let bits = 0; bits < ipv4; bits += 8) end = ip.indexOf(".", end + 1);
  return end < 0 ? "" : `${ip.slice(0, end)}${".0".repeat(4 - ipv4 / 8)}/${ipv4}`;
}

function byOrigin(members: readonly Member[]): GroupKey {
  const sides = sidesByOrigin(members);
  const own = new Set(sides?.own);
  const joined = new Set(sides?.came);
  const keyOf = (member: Member): string => {
    if (own.has(member)) return "own";
    return joined.has(member) ? "joined" : "";
  };
  return { trait: "origin", keyOf };
}

/** Raft configurations that share a server are one server set. */
function byRaft(configurations: readonly (readonly RaftPeer[])[]): GroupKey {
  const peers = configurations.flat();
  const indexes = new Map(peers.map(({ address }, index) => [address, index]));
  const sets = new UnionFind(peers.length);
  for (const [first, ...others] of configurations)
    for (const { address } of others)
      sets.join(indexes.get(first?.address ?? "") ?? 0, indexes.get(address) ?? 0);

  return {
    trait: "raft",
    keyOf: ({ name, agent }) => {
      if (agent.role !== "server") return "";
      const peer = peers.find(({ id }) => id === agent.nodeId) ?? peers.find(({ node }) => node === name);
      return peer === undefined ? "" : String(sets.find(indexes.get(peer.address) ?? 0));
    },
  };
}

/** Drops the words that all names share, and returns three keys: the first remaining word, the last, and all. */
function byName(members: readonly Member[]): GroupKey[] {
  const stems = members.map(({ name }) => stemWords(name));
  const common = stems[0]?.filter((word) => stems.every((stem) => stem.includes(word))) ?? [];
  const own = new Map(members.map((one, at) => [one, stems[at]?.filter((word) => !common.includes(word))]));
  // Members without a word of their own are a group too: `consul-1` beside `staging-consul-1`.
  // The dash keeps their key from being empty.
  const keyBy = (pick: (words: string[]) => string | undefined): GroupKey => ({
    trait: "name",
    keyOf: (member) => `-${pick(own.get(member) ?? []) ?? ""}`,
  });
  return [keyBy((words) => words[0]), keyBy((words) => words.at(-1)), keyBy((words) => words.join())];
}
