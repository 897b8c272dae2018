/** Declared lanes against a log: whoever of another lane was in the pool is a stranger, however slowly they came. */
import type { AgentLog, LogFact } from "../../evidence/logFact.ts";
import type { Finding } from "../finding.ts";
import { isInLane, type Lane, type Placed } from "../lane.ts";
import type { Pools } from "../pools.ts";
import { RUN, type FirstStep } from "../steps.ts";
import { capital, counted, listed } from "../words.ts";
import { ipOf } from "./raftState.ts";
import { stepOfLog } from "./ringSystems.ts";

type Sighting = Extract<LogFact, { readonly name: string; readonly ip: string }>;

interface Side {
  readonly lane: Lane;
  readonly seen: readonly Sighting[];
}

export function* lanesInLogs({ evidence, lanes }: Pools): Generator<Finding> {
  if (lanes.length < 2) return;
  for (const log of evidence.logs) {
    yield* inRaft(log, lanes);
    for (const plane of ["lan", "wan"] as const) yield* inPool(log, lanes, plane);
  }
}

function* inPool(log: AgentLog, lanes: readonly Lane[], plane: "lan" | "wan"): Generator<Finding> {
  const all = log.facts.filter(
    (fact): fact is Sighting => "name" in fact && "ip" in fact && (fact.plane ?? "lan") === plane,
  );
  const sides = lanes
    .map((lane): Side => ({ lane, seen: all.filter((fact) => isInLane(lane, fact)) }))
    .filter(({ seen }) => seen.length > 0);
  // The pool is that of the agent itself, else of whoever was seen first.
  const own =
    sides.find(({ lane }) => isInLane(lane, selfOf(log))) ??
    [...sides].sort((a, b) => (a.seen[0]?.line ?? 0) - (b.seen[0]?.line ?? 0))[0];
  for (const other of sides) {
    if (own !== undefined && other !== own) yield findingOf(log, own, other, plane);
  }
}

function selfOf({ teller, ip }: AgentLog): Placed {
  return { name: teller, ip };
}

function findingOf(log: AgentLog, own: Side, other: Side, plane: "lan" | "wan"): Finding {
  const [first] = other.seen;
  const names = [...new Set(other.seen.map(({ name }) => name))];
  const last = new Map(other.seen.map(({ name, kind }) => [name, kind]));
  const isThere = [...last.values()].some((kind) => kind === "memberJoined" || kind === "serverSeen");
  const isFederation = plane === "wan";
  const certainty = isThere ? "certain" : "likely";
  return {
    id: `mix/${isFederation ? "W" : "P"}/${[own.lane.name, other.lane.name].sort().join("/")}`,
    kind: isFederation ? "W" : "P",
    certainty,
    sentence: `${capital(counted(names.length, "member"))} of lane ${other.lane.name} (${listed(names)}) ${isThere ? "joined" : "had joined"} the ${plane.toUpperCase()} pool of lane ${own.lane.name}.`,
    evidence: [
      `${log.from}, line ${first?.line ?? 0}: ${first?.name ?? ""} at ${first?.ip ?? ""}`,
      ...(log.product === "serf" || log.product === "ring" || isFederation
        ? []
        : ["Raft was not read, so it may be merged too"]),
    ],
    toBeCertain: isThere ? "" : log.product === "ring" ? RUN.ringPages : RUN.someMembers,
    step: isFederation ? "removeWanJoins" : stepOfLog(log, FIRST_STEPS[log.product]),
    members: [],
    sinceMs: first?.atMs,
  };
}

const FIRST_STEPS: Readonly<Record<AgentLog["product"], FirstStep>> = {
  consul: "readRaft",
  nomad: "saveNomadRaft",
  serf: "cut",
  ring: "labelRings",
};

/** A leader that took servers of two lanes into its Raft. */
function* inRaft(log: AgentLog, lanes: readonly Lane[]): Generator<Finding> {
  const added = log.facts.flatMap((fact) =>
    fact.kind === "raftPeerAdded" || fact.kind === "raftPeerPromoted" ? [fact] : [],
  );
  const [own, other] = lanes
    .map((lane) => ({ lane, peers: added.filter(({ address }) => isInLane(lane, { ip: ipOf(address) })) }))
    .filter(({ lane, peers }) => peers.length > 0 || isInLane(lane, selfOf(log)))
    .sort((a, b) => Number(isInLane(b.lane, selfOf(log))) - Number(isInLane(a.lane, selfOf(log))));
  const [first] = other?.peers ?? [];
  if (own === undefined || other === undefined || first === undefined) return;
  yield {
    id: `mix/R/${[own.lane.name, other.lane.name].sort().join("/")}`,
    kind: "R",
    certainty: "certain",
    sentence: `Servers of lane ${other.lane.name} were added to the Raft cluster of lane ${own.lane.name}.`,
    evidence: [`${log.from}, line ${first.line}: ${first.address}`],
    toBeCertain: "",
    step: log.product === "nomad" ? "saveNomadRaft" : "saveRaft",
    members: [],
    sinceMs: first.atMs,
  };
}
