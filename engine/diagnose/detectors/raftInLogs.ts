/** What logs show of Raft: peers with their own history, or a foreign leader. */
import { ipOf } from "../../base/hostPort.ts";
import { listed, msg, term } from "../../base/message.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import {
  BURST_MS,
  factsOf,
  memberEvents,
  strangersWithHistory,
  type FactOf,
} from "../evidence/memberEvents.ts";
import { aboutSidesInLog } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { merge, type Detection } from "../model/finding.ts";
import { grouped } from "../model/pools.ts";
import { RAFT_UNREAD } from "../model/words.ts";

export const raftInLogs: Detector = {
  inLog: (log) =>
    [addedWithHistory, bootstrapConflict, foreignLeader, overruled, strangerLeads].flatMap(
      (find) => find(log) ?? [],
    ),
  inAll: ({ evidence }) => twoLeaders(evidence.logs),
};

/** After a merge, all servers list the same peers. Only the stranger's log shows that it had a leader before. */
function mergedRaft(
  log: AgentLog,
  { atMs }: LogFact,
  stranger = "",
): Omit<Detection, "sentence" | "evidence"> {
  const { from, product } = log;
  const ownElection = msg`run \`journalctl -u ${term(product === "nomad" ? product : "consul")} | grep -iE 'election won|leader elected|MemberJoin'\` on ${stranger} and the servers that came with it: an election before yours joined confirms it`;
  const checks = [stranger === "" ? "raftBothSides" : ownElection, "lanes"] as const;
  return {
    ...merge("raft", from),
    subject: aboutSidesInLog(log),
    certainty: "likely",
    checks,
    raft: "merged",
    sinceMs: atMs,
  };
}

function twoRafts(log: AgentLog, fact: LogFact, servers: string[]): Omit<Detection, "sentence" | "evidence"> {
  return {
    ...mergedRaft(log, fact),
    ...merge("pools", `bootstrap/${servers.sort().join("/")}`),
    raft: "unread",
  };
}

/**
 * The side that won when two Rafts became one. A new server would begin at `next=1`.
 *
 *     updating configuration: command=AddNonvoter server-addr=10.2.0.1:8300
 *     appendEntries rejected, sending older logs: peer="{Nonvoter … 10.2.0.1:8300}" next=57
 */
function addedWithHistory(log: AgentLog): Detection | undefined {
  const added = factsOf(log, "raftPeerAdded");
  const addresses = new Set(added.map(({ address }) => address));
  const strangers = strangersWithHistory(log).filter(({ address }) => addresses.has(address));
  const [first] = strangers;
  if (first === undefined) return undefined;

  // When LAN and WAN pool have merged, Raft adds a server again and again under both its names.
  const hasWanNames = factsOf(log, "serverSeen").some(({ name, datacenter }) =>
    name.endsWith(`.${datacenter}`),
  );
  if (hasWanNames) return undefined;

  // One server at a time may be our own with its old disk, unless this server was the whole cluster.
  const peers = cameOneByOne(strangers, log)
    ? [first.address]
    : [...new Set(strangers.map(({ address }) => address))];
  const wasAlone = factsOf(log, "raftWon").some(
    ({ votes, line }) => votes === 1 && line < (added[0]?.line ?? 0),
  );
  if (peers.length < 2 && !wasAlone) return undefined;

  const promoted = factsOf(log, "raftPeerPromoted").find(({ address }) => peers.includes(address));
  return {
    ...mergedRaft(log, first, ipOf(first.address)),
    sentence: msg`${peers.length}{One server|# servers} with a Raft history of ${peers.length}{its|their} own ${peers.length}{was|were} added to this Raft cluster: two server sets merged.`,
    evidence: [
      msg`${log.from}, line ${first.line}: ${listed(peers)} added, and their logs overwritten from index ${first.next} on`,
      promoted === undefined ? "" : msg`line ${promoted.line}: ${promoted.address} became a voter`,
    ],
  };
}

/** Whether a member went away between each two of them, as in a rolling restart. */
function cameOneByOne(servers: readonly FactOf<"raftHistoryForced">[], log: AgentLog): boolean {
  const gone = factsOf(log, "memberLeft", "memberFailed");
  return servers.every((next, index) => {
    const before = servers[index - 1] ?? next;
    return before.address === next.address || gone.some(({ line }) => line > before.line && line < next.line);
  });
}

/** "'db-1' and 'db-2' are both in bootstrap mode" */
function bootstrapConflict(log: AgentLog): Detection | undefined {
  const conflicts = factsOf(log, "bootstrapConflict");
  const [first] = conflicts;
  if (first === undefined) return undefined;
  const servers = [...new Set(conflicts.flatMap(({ node, other }) => [node, other]))].sort();

  // Three or more are one cluster whose servers all have the same setting.
  if (servers.length > 2 && log.isOutdated) return undefined;
  if (servers.length > 2)
    return {
      id: `raft/split/${log.from}`,
      kind: "splitRaft",
      subject: aboutSidesInLog(log),
      certainty: "likely",
      sentence: msg`${listed(servers)} all run in bootstrap mode, so each elected itself instead of joining the others.`,
      evidence: [msg`${log.from}, line ${first.line}: two nodes are in bootstrap mode`],
      checks: ["raftEach"],
      raft: "split",
    };

  // Two may be two clusters.
  return {
    ...twoRafts(log, first, [first.node, first.other]),
    sentence: msg`${first.node} and ${first.other} each elected themselves and are in one pool. Raft keeps them separate for now.`,
    evidence: [msg`${log.from}, line ${first.line}: two nodes are in bootstrap mode`, RAFT_UNREAD],
  };
}

/**
 * The side that lost when two Rafts became one: an unknown leader overwrites its log. An unknown leader alone is
 * only a warning, because followers log that whenever their leader stops.
 */
function foreignLeader(log: AgentLog): Detection | undefined {
  const [differs] = factsOf(log, "raftLogDiffers");
  if (differs === undefined) return undefined;

  const leaders = [...grouped(factsOf(log, "leaderUntracked"), ({ leader }) => leader).values()];
  const unknown = leaders.find(([fact]) => fact !== undefined && !hadGone(log, fact))?.[0];
  return {
    ...mergedRaft(log, unknown ?? differs),
    certainty: unknown === undefined ? "possible" : "likely",
    sentence:
      unknown === undefined
        ? msg`This server follows another history: another cluster may have added it to its Raft.`
        : msg`This server follows a leader that isn't a server of its own cluster, ${unknown.leader}: another cluster may have added it to its Raft.`,
    evidence: [
      unknown
        ? msg`${log.from}, line ${unknown.line}: ${unknown.leader} leads, but isn't a live server here`
        : "",
      msg`${log.from}, line ${differs.line}: the Raft log differs from the leader's`,
    ],
  };
}

/** Whether the log shows that the leader failed or left before this line. Consul then forgets the server's address. */
function hadGone({ facts }: AgentLog, { leader, line }: FactOf<"leaderUntracked">): boolean {
  const last = facts.findLast(
    (fact) => fact.line < line && "ip" in fact && fact.ip === ipOf(leader) && fact.plane !== "wan",
  );
  return last !== undefined && last.kind !== "memberJoined" && last.kind !== "serverSeen";
}

/**
 * A leader had to follow another one without having lost its quorum. Within one Raft, that happens only after a
 * pause, and never to the only voter.
 *
 *     election won: tally=1
 *     entering follower state: leader-address=10.2.0.1:8300
 */
function overruled(log: AgentLog): Detection | undefined {
  const facts = factsOf(log, "raftWon", "quorumLost", "raftFollows");
  for (const [index, won] of facts.entries()) {
    const next = facts[index + 1];
    if (won.kind !== "raftWon" || next?.kind !== "raftFollows" || next.leader === "") continue;

    const hasPeers =
      won.votes > 1 || factsOf(log, "raftPeerAdded").some(({ line }) => line > won.line && line < next.line);
    // After a pause, the new leader is a server that was there at the election.
    const wasThere = factsOf(log, "memberJoined").some(
      ({ ip, line }) => ip === ipOf(next.leader) && line < won.line,
    );
    if (hasPeers && wasThere) continue;

    return {
      ...mergedRaft(log, next, ipOf(next.leader)),
      ...merge("raft", `leader/${log.from}`),
      certainty: hasPeers ? "possible" : "likely",
      sentence: hasPeers
        ? msg`A leader had to follow another one, ${next.leader}: two server sets merged, or this server was paused for a while.`
        : msg`A server that was a Raft cluster by itself had to follow another leader, ${next.leader}: two server sets merged.`,
      evidence: [
        msg`${log.from}, line ${won.line}: elected with ${won.votes}{one vote|# votes}`,
        msg`line ${next.line}: follows ${next.leader}, and had not lost its quorum`,
      ],
    };
  }
  return undefined;
}

/** Finds a server that leads as soon as it joins. New servers wait seconds for a vote, so it was already a leader. */
function strangerLeads(log: AgentLog): Detection | undefined {
  const eventsByName = grouped(memberEvents(log), ({ name }) => name);
  const elections = factsOf(log, "leaderElected");
  for (const [index, election] of elections.entries()) {
    const before = elections[index - 1];
    const join = eventsByName.get(election.leader)?.[0];
    if (before === undefined || before.leader === election.leader || join?.kind !== "memberJoined") continue;

    // "New leader elected: a-1", and later in one second "EventMemberJoin: b-1" and "New leader elected: b-1".
    const isAtOnce = Math.abs((election.atMs ?? NaN) - (join.atMs ?? NaN)) <= BURST_MS;
    if (!isAtOnce || join.line < before.line) continue;

    // An excerpt may begin while a voter is away, and then the old leader goes.
    const hasOldLeaderGone = eventsByName
      .get(before.leader)
      ?.some(({ kind, line }) => kind !== "memberJoined" && line > before.line && line < election.line);
    if (hasOldLeaderGone) continue;

    return {
      ...mergedRaft(log, join, join.name),
      certainty: log.hasStart ? "likely" : "possible",
      sentence: msg`${join.name} took the lead from ${before.leader} the moment it first joined, so it brought a Raft cluster of its own.`,
      evidence: [
        msg`${log.from}: ${join.name} joins in line ${join.line}, and leads in line ${election.line}`,
      ],
    };
  }
  return undefined;
}

/** Servers that were each elected by their own vote alone, never followed another, and are in one pool. */
function* twoLeaders(logs: readonly AgentLog[]): Generator<Detection> {
  const leaders = [...grouped(logs, ({ reporter }) => reporter)].flatMap(([name, own]) => {
    const log = own[0] && { ...own[0], facts: own.flatMap(({ facts }) => facts) };
    const won = log && factsOf(log, "raftWon").at(-1);
    if (log === undefined || won?.votes !== 1) return [];
    const hasFollowed = factsOf(log, "raftFollows").some(
      ({ leader, line }) => leader !== "" && line > won.line,
    );
    return hasFollowed ? [] : [{ name, log, won }];
  });
  for (const { name, log, won } of leaders) {
    const joined = factsOf(log, "memberJoined").find((member) =>
      leaders.some((other) => other.name !== name && `${member.name}.`.startsWith(`${other.name}.`)),
    );
    if (joined === undefined) continue;

    yield {
      ...twoRafts(log, joined, [name, joined.name]),
      sentence: msg`${name} and ${joined.name} each elected themselves and are in one pool: two Raft clusters.`,
      evidence: [
        msg`${log.from}, line ${won.line}: ${name} was elected by its own vote`,
        msg`line ${joined.line}: it meets ${joined.name}`,
        RAFT_UNREAD,
      ],
    };
  }
}
