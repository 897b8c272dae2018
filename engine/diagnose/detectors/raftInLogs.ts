/**
 * Kind `raft`, from an agent's log: Raft accepts peers that have a history of their own, a leader has to follow another one,
 * or the quorum is lost while several members fail.
 */
import { listed, msg } from "../../base/message.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import type { Finding } from "../verdict/finding.ts";
import type { Pools } from "../verdict/pools.ts";
import type { FirstStep } from "../verdict/steps.ts";
import { RAFT_UNREAD } from "../verdict/words.ts";
import { poolCame } from "./poolCame.ts";
import { ipOf } from "./raftState.ts";

/** Highest next log index of a new server. With a higher one, the server brings a Raft history of its own. */
const FRESH_LOG_NEXT_MAX = 2;

export function* raftInLogs({ evidence }: Pools): Generator<Finding> {
  yield* twoLeaders(evidence.logs);
  for (const log of evidence.logs) {
    const finding =
      takenIn(log) ??
      bootstrapConflict(log) ??
      losingSide(log) ??
      quorumLost(log) ??
      overruled(log) ??
      (log.product === "serf" ? undefined : poolCame(log, evidence.raft));
    if (finding !== undefined) yield finding;
  }
}

function takenIn(log: AgentLog): Finding | undefined {
  const added = of(log, "raftPeerAdded");
  const gone = [...of(log, "memberLeft"), ...of(log, "memberFailed")];
  const all = of(log, "raftHistoryForced").filter(
    ({ address, next }) => next > FRESH_LOG_NEXT_MAX && added.some((peer) => peer.address === address),
  );
  // Servers that restart or are replaced with their disks come one by one, each after one has gone.
  const isRolling = all.slice(1).every(({ line, address }, at) => {
    const before = all[at];
    return (
      address === before?.address || gone.some((fact) => fact.line > (before?.line ?? 0) && fact.line < line)
    );
  });
  const forced = isRolling ? all.slice(0, 1) : all;
  const [first] = forced;
  const peers = [...new Set(forced.map(({ address }) => address))];
  // In a mingle, Raft adds a server again and again under both its names. `lanWanMergesInLogs` reports that.
  const hasWanNames = of(log, "serverSeen").some(({ name, datacenter }) => name.endsWith(`.${datacenter}`));
  // One server that had a Raft alone, with old data, and overwrites another one.
  const isAlone = of(log, "raftWon").some(({ votes, line }) => votes === 1 && line < (added[0]?.line ?? 0));
  if (first === undefined || hasWanNames || (peers.length < 2 && !isAlone)) return undefined;
  const promoted = of(log, "raftPeerPromoted").filter(({ address }) => peers.includes(address));
  return {
    ...raftFinding(log, "likely", first),
    sentence: msg`${peers.length}{One server|# servers} with a Raft history of ${peers.length}{its|their} own ${peers.length}{was|were} added to this Raft cluster: two server sets merged.`,
    evidence: [
      msg`${log.from}, line ${first.line}: ${listed(peers)} added, and their logs overwritten from index ${first.next} on`,
      ...promoted.slice(0, 1).map(({ address, line }) => msg`line ${line}: ${address} became a voter`),
    ],
    step: saveFirst(log),
  };
}

function bootstrapConflict(log: AgentLog): Finding | undefined {
  const [first] = of(log, "bootstrapConflict");
  if (first === undefined) return undefined;
  return {
    ...raftFinding(log, "likely", first),
    id: `mix/P/bootstrap/${[first.node, first.other].sort().join("/")}`,
    kind: "pools",
    sentence: msg`${first.node} and ${first.other} each elected themselves and are in one pool. Raft keeps them separate for now.`,
    evidence: [msg`${log.from}, line ${first.line}: two nodes are in bootstrap mode`, RAFT_UNREAD],
    step: log.product === "nomad" ? "saveNomadRaft" : "readRaft",
  };
}

/**
 * The side that lost when two Rafts became one: it follows a leader whose address it does not have, and its log
 * was overwritten. A leader that has just failed or left is no sign.
 */
function losingSide(log: AgentLog): Finding | undefined {
  const [differs] = of(log, "raftLogDiffers");
  const strange = of(log, "leaderUntracked").find(
    ({ leader }) => leader !== "" && !hasGone(log, ipOf(leader)),
  );
  const first = strange ?? (isLeaderLost(log) ? of(log, "leaderUntracked")[0] : undefined) ?? differs;
  if (first === undefined) return undefined;
  const sentence =
    strange !== undefined
      ? msg`This server follows a leader that isn't a server of its own cluster, ${strange.leader}: another cluster may have added it to its Raft.`
      : first === differs
        ? msg`This server follows another history: another cluster may have added it to its Raft.`
        : msg`This server follows a leader that it does not know as a server of its own cluster: another cluster may have added it to its Raft.`;
  return {
    ...raftFinding(log, strange !== undefined && differs !== undefined ? "likely" : "possible", first),
    sentence,
    evidence: [
      ...(first === differs
        ? []
        : [
            msg`${log.from}, line ${first.line}: ${strange?.leader ?? msg`a server of unknown address`} leads, but isn't a live server here`,
          ]),
      ...(differs === undefined
        ? []
        : [msg`${log.from}, line ${differs.line}: the Raft log differs from the leader's`]),
    ],
    step: saveFirst(log),
  };
}

/** How long a server may look for the leader among its members after a start or an election, ms. */
const LOOKING_MS_MAX = 10_000;

/** Whether the leader was no known server for a while, though none had failed or left. */
function isLeaderLost(log: AgentLog): boolean {
  const lost = of(log, "leaderUntracked");
  const lastingMs = (lost.at(-1)?.atMs ?? 0) - (lost[0]?.atMs ?? 0);
  const hasLost = log.facts.some(
    ({ kind, line, poolType }) =>
      (kind === "memberFailed" || kind === "memberLeft") && poolType !== "wan" && line < (lost[0]?.line ?? 0),
  );
  return lastingMs > LOOKING_MS_MAX && !hasLost;
}

/** The last sign in the log that the leader is no known server, if nothing shows that this is over. */
export function leaderMissing(log: AgentLog): LogFact | undefined {
  const last = of(log, "leaderUntracked").at(-1);
  const isOver = log.facts.some(
    ({ kind, line }) => line > (last?.line ?? 0) && (kind === "leaderElected" || kind === "serverSeen"),
  );
  return isOver ? undefined : last;
}

/** Consul forgets a server's address when its member fails or leaves, which the log tells right before. */
function hasGone({ facts }: AgentLog, ip: string): boolean {
  const until = facts.findIndex(({ kind }) => kind === "leaderUntracked");
  const last = facts
    .slice(0, until)
    .filter((fact) => "ip" in fact && fact.ip === ip && fact.poolType !== "wan")
    .at(-1);
  return last !== undefined && last.kind !== "memberJoined" && last.kind !== "serverSeen";
}

/** Servers that were each elected by their own vote alone, never followed another, and are in one pool. */
function* twoLeaders(logs: readonly AgentLog[]): Generator<Finding> {
  const reporters = [...new Set(logs.map(({ reporter }) => reporter))].filter((reporter) => reporter !== "");
  const leaders = reporters.flatMap((name) => {
    const own = logs.filter(({ reporter }) => reporter === name);
    const [log] = own;
    const won = own.flatMap((each) => of(each, "raftWon")).at(-1);
    const follows = own.flatMap((each) => of(each, "raftFollows"));
    const isAlone = won?.votes === 1 && !follows.some(({ leader, line }) => leader !== "" && line > won.line);
    return isAlone && log !== undefined
      ? [{ name, log, won, met: own.flatMap((each) => of(each, "memberJoined")) }]
      : [];
  });
  for (const one of leaders) {
    const isLeader = (met: string): boolean =>
      leaders.some(({ name }) => name !== one.name && (met === name || met.startsWith(`${name}.`)));
    const met = one.met.find(({ name }) => isLeader(name));
    if (met === undefined) continue;
    yield {
      ...raftFinding(one.log, "likely", met),
      id: `mix/P/bootstrap/${[one.name, met.name].sort().join("/")}`,
      kind: "pools",
      sentence: msg`${one.name} and ${met.name} each elected themselves and are in one pool: two Raft clusters.`,
      evidence: [
        msg`${one.log.from}, line ${one.won.line}: ${one.name} was elected by its own vote`,
        msg`line ${met.line}: it meets ${met.name}`,
        RAFT_UNREAD,
      ],
      step: one.log.product === "nomad" ? "saveNomadRaft" : "readRaft",
    };
  }
}

/** At least three members failed, and there is no leader: an outage, or a cut through merged Rafts. */
function quorumLost(log: AgentLog): Finding | undefined {
  const [lost] = of(log, "quorumLost");
  const failed = of(log, "memberFailed").filter(({ poolType }) => poolType !== "wan");
  if (lost === undefined || failed.length < 3) return undefined;
  return {
    ...raftFinding(log, "possible", lost),
    sentence: msg`${listed(failed.map(({ name }) => name))} failed together and there is no leader. This is an outage, or servers that shared one Raft cluster were cut off from each other.`,
    evidence: [
      msg`${log.from}, line ${failed[0]?.line ?? 0}: first failure`,
      msg`line ${lost.line}: no leader`,
    ],
    step: "reopenRpc",
  };
}

/**
 * Finds a leader that follows another one although it had not lost its quorum. Within one Raft, this happens only after
 * the server was paused for a while, and never if it is the only voter.
 */
function overruled(log: AgentLog): Finding | undefined {
  let won: (LogFact & { readonly kind: "raftWon" }) | undefined;
  let hasPeers = false;
  for (const fact of log.facts) {
    if (fact.kind === "raftWon") {
      won = fact;
      hasPeers = fact.votes > 1;
    } else if (fact.kind === "raftPeerAdded") hasPeers = true;
    else if (fact.kind === "quorumLost") won = undefined;
    else if (fact.kind === "raftFollows") {
      if (won !== undefined && fact.leader !== "") return overruledBy(log, won, fact, hasPeers);
      won = undefined;
    }
  }
  return undefined;
}

function overruledBy(
  log: AgentLog,
  won: LogFact & { readonly kind: "raftWon" },
  fact: LogFact & { readonly kind: "raftFollows" },
  hasPeers: boolean,
): Finding {
  return {
    ...raftFinding(log, hasPeers ? "possible" : "likely", fact),
    // Not the id of a lost quorum: that is another finding, with another first step.
    id: `mix/R/leader/${log.from}`,
    sentence: hasPeers
      ? msg`A leader had to follow another one, ${fact.leader}: two server sets merged, or this server was paused for a while.`
      : msg`A server that was a Raft cluster by itself had to follow another leader, ${fact.leader}: two server sets merged.`,
    evidence: [
      msg`${log.from}, line ${won.line}: elected with ${won.votes}{one vote|# votes}`,
      msg`line ${fact.line}: follows ${fact.leader}, and had not lost its quorum`,
    ],
    step: saveFirst(log),
  };
}

function saveFirst({ product }: AgentLog): FirstStep {
  return product === "nomad" ? "saveNomadRaft" : "saveRaft";
}

function raftFinding(
  { from, product }: AgentLog,
  certainty: "likely" | "possible",
  { atMs }: LogFact,
): Omit<Finding, "sentence" | "evidence" | "step"> {
  return {
    id: `mix/R/${from}`,
    kind: "raft",
    certainty,
    checks: [product === "nomad" ? "nomadRaftBothSides" : "raftBothSides", "lanes"],
    members: [],
    sinceMs: atMs,
  };
}

function of<Kind extends LogFact["kind"]>(
  { facts }: AgentLog,
  kind: Kind,
): (LogFact & { readonly kind: Kind })[] {
  return facts.filter((fact): fact is LogFact & { readonly kind: Kind } => fact.kind === kind);
}
