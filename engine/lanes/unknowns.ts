/** What else could be checked, each with the way to find out. */
import type { Product } from "../consul/agentFacts.ts";
import { mayBeRing } from "./detect/ringSystems.ts";
import { isMix, type Finding } from "./finding.ts";
import { byDatacenter, hasRaft, mayHide, type Pools } from "./pools.ts";
import { askMembers } from "./gaps.ts";
import { inWords, RUN } from "./steps.ts";
import { listed } from "./words.ts";

export interface Unknown {
  /** One sentence: what is not known. */
  readonly what: string;
  /** How to find out. */
  readonly run: string;
}

/** The most useful first. None of them hides a mix that the texts could show: those are `gaps.ts`. */
export function unknowns(pools: Pools, findings: readonly Finding[]): Unknown[] {
  return [...lists(pools, findings), ...raft(pools), ...ends(pools, findings), ...names(pools, findings)];
}

/** Option that makes each product's table show the members' tags. */
const DETAILS = [
  ["consul", "add `-detailed` to `consul members`"],
  ["nomad", "add `-verbose` to `nomad server members`"],
] as const;

function* lists({ pools, evidence }: Pools, findings: readonly Finding[]): Generator<Unknown> {
  if (pools.length === 0) {
    const isRing = evidence.logs.length > 0 && evidence.logs.every(({ product }) => product === "ring");
    yield {
      what: "No member list was given, so the current members are unknown.",
      run: isRing ? RUN.ringPages : inWords(askMembers(evidence)),
    };
  }
  const hiding = pools.filter((pool) => pool.members.length > 0 && mayHide(pool)).map(({ from }) => from);
  if (findings.length === 0 && hiding.length > 0) {
    yield {
      what: `ACLs may hide members from ${listed(hiding)}. Members that are missing there may be in the pool.`,
      run: RUN.allNames,
    };
  }
  for (const [product, run] of DETAILS) {
    const known = new Set(
      pools.flatMap((pool) => (pool.product === product ? pool.present.map((member) => member.known) : [])),
    );
    if (known.has("type") && !known.has("tags"))
      yield { what: "Node IDs, and the number of servers that each server waits for, were not given.", run };
  }
}

function* raft(pools: Pools): Generator<Unknown> {
  if (hasRaft(pools)) return;
  const hasServers = (product: Product): boolean =>
    pools.pools.some(({ present }) =>
      present.some(({ agent }) => agent.product === product && agent.role === "server"),
    );
  const what = "Raft was not read, so it may be merged.";
  const hasLog = (of: Product): boolean => pools.evidence.logs.some(({ product }) => product === of);
  if (hasServers("consul") || hasLog("consul")) yield { what, run: RUN.raftBothSides };
  if (hasServers("nomad") || hasLog("nomad")) yield { what, run: RUN.nomadRaftBothSides };
}

const BOTH_SIDES: Readonly<Record<Product, string>> = {
  consul: RUN.membersBothSides,
  nomad: RUN.nomadBothSides,
  serf: RUN.serfBothSides,
};

/** Each side accepts or refuses a join by itself, so the list of one side shows only half. */
function* ends({ pools, evidence }: Pools, findings: readonly Finding[]): Generator<Unknown> {
  const [first, ...others] = pools.filter(({ plane, product }) => plane === "lan" || product === "nomad");
  if (first !== undefined && others.length === 0 && evidence.logs.length === 0) {
    yield {
      what: "Only one side was seen. The other side may look different, because each side accepts or refuses a join by itself.",
      run: first.ring !== undefined || mayBeRing(first) ? RUN.ringPages : BOTH_SIDES[first.product],
    };
  }
  const isPlain = pools.some(
    ({ product, present }) => product === "serf" && byDatacenter(present).size === 0,
  );
  if (isPlain && findings.length === 0) {
    yield {
      what: "These members have no datacenter, so it is unknown which of them belong together.",
      run: RUN.lanes,
    };
  }
}

/** Tags have only the datacenter's name, and many clusters are called dc1. */
function* names({ pools, evidence, lanes }: Pools, findings: readonly Finding[]): Generator<Unknown> {
  if (lanes.length > 0 || findings.some(isMix)) return;
  const has = (product: Product): boolean => pools.some((pool) => pool.product === product);
  if (has("consul") || evidence.logs.some(({ product }) => product === "consul"))
    yield { what: "Two clusters can have the same datacenter name.", run: RUN.lanes };
  else if (has("nomad")) yield { what: "Two clusters can have the same region name.", run: RUN.lanes };
}
