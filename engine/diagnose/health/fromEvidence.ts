/** Turns member lists and logs into signals. */
import { nameStem } from "../../base/names.ts";
import { subnetOf } from "../../base/address.ts";
import { msg, type Message } from "../../base/message.ts";
import { gossipPortOf, hasRaft } from "../../base/products.ts";
import { isRandomName } from "../../view/pool/peerName.ts";
import type { Evidence, MemberList } from "../evidence/evidence.ts";
import { failedWith } from "../evidence/failure.ts";
import type { AgentLog, LoggedSymptom } from "../evidence/logFact.ts";
import { isPresent, memberByName, type Member } from "../evidence/member.ts";
import { distinctRafts, wrongEntryOf } from "../evidence/raft.ts";
import type { HealthMember, Listing, PoolSignals, Signal } from "../evidence/signals.ts";
import { memberKey } from "../model/comparison.ts";
import { isAnswerOf } from "./raftCluster.ts";
import { serversIn } from "./servers.ts";

/** The lists and logs of one pool; the logs have only that pool's symptoms. */
export interface PoolEvidence extends Pick<PoolSignals, "kind" | "plane"> {
  readonly lists: readonly Pick<MemberList, "reporter" | "members">[];
  readonly logs: readonly AgentLog[];
}

/**
 * Only a log's busiest period of this length counts, ms. Over weeks, every pool shows some of every symptom.
 */
const STRETCH_MS = 1_800_000;

export function signalsOf({ kind, plane, lists, logs }: PoolEvidence): PoolSignals {
  const members = membersOf(lists, logs, hasRaft(kind) ? gossipPortOf(kind, plane) : 0);
  const byIp = Map.groupBy([...members.values()], ({ ip }) => ip);

  const signalsPerLog = logs.map((log, at) => {
    const writer = writerOf(log, members) ?? unknownWriter(log, at);
    if (!members.has(writer.name)) members.set(writer.name, writer);
    const named = new Set((log.symptoms ?? []).map(({ member }) => member));
    // A sender of another pool has another key for a good reason.
    const isPeer = (name: string): boolean => named.has(name) || areListedTogether(lists, writer, name);
    const nameOf = ({ kind, member, ip }: LoggedSymptom): string => {
      const [only, other] = byIp.get(ip) ?? [];
      const name = member || (only !== undefined && other === undefined && ip !== "" ? only.name : "");
      return kind === "undecryptable" && !isPeer(name) ? "" : name;
    };
    return signalsInLog(writer.name, busiestStretch(log.symptoms ?? []), nameOf);
  });

  return { kind, plane, members: [...members.values()], signals: withoutEchoes(signalsPerLog) };
}

export function listingOf({ reporter, members }: Pick<MemberList, "reporter" | "members">): Listing {
  return {
    kind: "list",
    reporter,
    alive: members.filter(isPresent).map(({ name }) => name),
    failed: members.filter(({ state }) => state === "failed").map(({ name }) => name),
  };
}

/**
 * The states in each pool, and what Raft's peers show. Of several lists of a pool, any may be the newest. So the one
 * that misses the most servers counts, and among equals the one with the most running members.
 */
export function statesOf(lists: readonly MemberList[], { raft, failures }: Evidence): Signal[] {
  const isLeaderMissed = failedWith(failures, "noLeader", "noPeers").some(({ isCurrent }) => isCurrent);
  const readRafts = distinctRafts(raft.filter(({ coverage }) => coverage.unread.length === 0));

  const ranked = lists
    .filter(({ isOutdated }) => isOutdated !== true)
    .map(({ members, isPartial, isLoose, coverage }) => {
      const isComplete = !isPartial && !isLoose && coverage.unread.length === 0;
      const signal = { kind: "states", members, isComplete, raft: readRafts, isLeaderMissed } as const;
      const missed = serversIn(signal).reduce((sum, { size, running }) => sum + size - running.length, 0);
      return { signal, missed, present: members.filter(isPresent).map(memberKey) };
    });
  type Ranked = (typeof ranked)[number];
  const worstFirst = (a: Ranked, b: Ranked): number =>
    b.missed - a.missed || b.present.length - a.present.length;

  const worstWith = new Map<string, Ranked>();
  for (const list of ranked.toSorted(worstFirst))
    for (const key of list.present) if (!worstWith.has(key)) worstWith.set(key, list);
  const states = ranked
    .filter((list) => list.present.every((key) => worstFirst(worstWith.get(key) ?? list, list) === 0))
    .map(({ signal }) => signal);
  const withoutList = readRafts
    .filter((answer) => !lists.some(({ members }) => isAnswerOf(answer, members)))
    .map((answer): Signal => ({ kind: "states", members: [], isComplete: false, raft: [answer] }));
  return [...states, ...withoutList];
}

/** Raft's state according to logs that show why their server has no leader. Pasted peers are newer, and win. */
export function statesInLogs({ logs, failures, raft }: Evidence): Signal[] {
  return logs.flatMap(({ from, isOutdated, raftStart: { peers, address, id, isCurrent } }): Signal[] => {
    const open = failedWith(failures, "noLeader", "noPeers").filter(({ first }) => first.from === from);
    if (raft.length > 0 || isOutdated || open.length === 0 || !isCurrent || address === "") return [];
    const wrongEntry = wrongEntryOf(peers, address, id);
    if (wrongEntry === undefined) return [];
    // The log may lack the ID, so another ID counts only if a voter says that it holds no election.
    const holdsNoElection = failedWith(open, "noPeers").length > 0;
    if (wrongEntry.fault === "id" && !(wrongEntry.entry.voter && holdsNoElection)) return [];
    const answer = { from, peers, leader: "", wrongEntry };
    return [{ kind: "states", members: [], isComplete: false, raft: [answer] }];
  });
}

/** The list that an agent had when its log ended. Only a log from its start has all members. */
export function listingInLog({ reporter, symptoms = [] }: AgentLog): Listing {
  const events = symptoms.filter(({ kind }) => kind === "joined" || kind === "failed" || kind === "left");
  const last = [...new Map(events.map(({ member, kind }) => [member, kind]))];
  const named = (wanted: LoggedSymptom["kind"]): string[] =>
    last.flatMap(([name, kind]) => (kind === wanted ? [name] : []));
  return { kind: "list", reporter, alive: named("joined"), failed: named("failed") };
}

/** A hint that these lists are of one pool, if all their members look alike. */
export function onePoolHint(members: readonly Member[]): Message | undefined {
  const stemOf = (name: string): string => (isRandomName(name) ? "" : nameStem(name));
  const traits = members.map(({ name, ip, port, agent }) =>
    [stemOf(name), subnetOf(ip), port, agent.datacenter, agent.region, agent.segment].join(" "),
  );
  const ip = members[0]?.ip ?? "";
  if (ip === "" || new Set(traits).size > 1) return undefined;
  return msg`All members are in ${subnetOf(ip)}, and their names, ports and tags look alike.`;
}

/** Lists override logs. Of several lists, the one with the most alive members counts. */
function membersOf(
  lists: PoolEvidence["lists"],
  logs: readonly AgentLog[],
  port: number,
): Map<string, HealthMember> {
  const members = new Map<string, HealthMember>();
  for (const { kind, member: name, ip } of logs.flatMap(({ symptoms = [] }) => symptoms)) {
    const known = members.get(name) ?? { ...memberByName(name), ip, port };
    let { state } = known;
    if (kind === "joined") state = "alive";
    if (kind === "failed" || kind === "left") state = kind;
    if (name !== "") members.set(name, { ...known, ip: ip || known.ip, state });
  }

  const sized = lists.map((list) => ({ list, size: list.members.filter(isPresent).length }));
  for (const { list } of sized.sort((a, b) => a.size - b.size)) {
    for (const member of list.members) members.set(member.name, member);
  }
  return members;
}

/** The member that wrote a log. In a WAN pool, its name ends with its datacenter. */
function writerOf(log: AgentLog, members: ReadonlyMap<string, HealthMember>): HealthMember | undefined {
  const [first] = log.symptoms ?? [];
  // An agent's first event after its start is its own join.
  const own = log.hasStart && first?.kind === "joined" && log.reporter === "" ? first.member : log.reporter;
  if (members.has(own)) return members.get(own);
  const fitting = [...members.values()].filter(
    ({ name, ip }) => (own !== "" && name.startsWith(`${own}.`)) || (ip !== "" && ip === log.ip),
  );
  return fitting.length === 1 ? fitting[0] : undefined;
}

function unknownWriter({ reporter, from, ip }: AgentLog, at: number): HealthMember {
  const label = reporter || msg`the agent that wrote ${from}`;
  return { ...memberByName(reporter || `${from} ${at + 1}`), label, ip, state: "alive" };
}

function areListedTogether(lists: PoolEvidence["lists"], writer: HealthMember, name: string): boolean {
  const has = (list: PoolEvidence["lists"][number], wanted: string): boolean =>
    list.members.some((member) => member.name === wanted);
  return lists.some((list) => has(list, name) && has(list, writer.name));
}

function busiestStretch(symptoms: readonly LoggedSymptom[]): readonly LoggedSymptom[] {
  let start = 0;
  let count = 0;
  let bestCount = 0;
  let bestStart = 0;
  let bestEnd = 0;
  const weight = (at: number): number => Number(!["joined", "left"].includes(symptoms[at]?.kind ?? ""));

  for (const [end, { atMs = 0 }] of symptoms.entries()) {
    count += weight(end);
    for (; Math.abs(atMs - (symptoms[start]?.atMs ?? atMs)) > STRETCH_MS; start += 1) count -= weight(start);
    if (count >= bestCount) {
      bestCount = count;
      bestStart = start;
      bestEnd = end + 1;
    }
  }
  return symptoms.slice(bestStart, bestEnd);
}

function signalsInLog(
  from: string,
  symptoms: readonly LoggedSymptom[],
  nameOf: (symptom: LoggedSymptom) => string,
): Signal[] {
  const failed = new Set<string>();
  return symptoms.flatMap((symptom): Signal[] => {
    const { kind } = symptom;
    const to = nameOf(symptom);
    if (to === "") return [];

    switch (kind) {
      case "udpSilent":
        return [{ kind: "probe", from, to, over: "udp", outcome: "silent" }];
      case "tcpSilent":
      case "tcpRefused":
      case "tcpLate":
        return [{ kind: "probe", from, to, over: "tcp", outcome: TCP_OUTCOMES[kind] }];
      case "tcpOnly":
      case "suspected":
      case "undecryptable":
        return [{ kind, from, to }];
      case "accusedBy":
        return [
          { kind: "suspected", from: to === from ? "" : to, to: from },
          { kind: "rise", member: from },
        ];
      case "failed":
        failed.add(to);
        return [{ kind, member: to }];
      case "joined":
        return failed.delete(to) ? [{ kind: "returned", member: to }] : [];
      case "left":
        failed.delete(to);
        return [];
    }
  });
}

const TCP_OUTCOMES = { tcpSilent: "silent", tcpRefused: "refused", tcpLate: "late" } as const;

/** Drops duplicate failures and returns, which every agent logs. For each member, the log with the most counts. */
function withoutEchoes(logs: readonly (readonly Signal[])[]): Signal[] {
  const memberOf = (signal: Signal): string =>
    signal.kind === "failed" || signal.kind === "returned" ? signal.member : "";
  const fullest = new Map<string, { readonly log: readonly Signal[]; readonly count: number }>();
  for (const log of logs) {
    for (const [member, { length: count }] of Map.groupBy(log, memberOf))
      if (count > (fullest.get(member)?.count ?? 0)) fullest.set(member, { log, count });
  }
  return logs.flatMap((log) =>
    log.filter((signal) => memberOf(signal) === "" || fullest.get(memberOf(signal))?.log === log),
  );
}
