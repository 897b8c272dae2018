/** What the texts lack, so that nobody can say whether pools are apart. Each gap has the command that closes it. */
import { parseIp } from "../../base/address.ts";
import { either, listed, msg, type Message } from "../../base/message.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { Coverage, Evidence, TextLine } from "../evidence/evidence.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import { isAlertmanager } from "../../view/ring.ts";
import { unclearServers } from "../detectors/poolCame.ts";
import { leaderMissing } from "../detectors/raftInLogs.ts";
import { ipOf, isOfNomad } from "../detectors/raftState.ts";
import { unclearSets } from "../detectors/serverSets.ts";
import { doubtsAbout, mayBeTwoSets, twoSets } from "./excerpts.ts";
import { SERVERS_MAX } from "../detectors/serversInLogs.ts";
import { isInLane, type Placed } from "./lane.ts";
import { grouped, type Pool, type Pools } from "./pools.ts";
import { ASK, type Ask } from "./steps.ts";
import { lanesHere, namesOf, wouldMatch } from "./words.ts";

export interface Gap {
  /** One sentence: what is missing. */
  readonly what: Message;
  readonly ask: Ask;
}

/** One of the given texts, with what it shows. */
export interface TextEvidence {
  readonly name: string;
  /** What stands for it on a command line, if that is not its name. */
  readonly argument?: string;
  readonly evidence: Evidence;
  readonly isCutOff: boolean;
}

export function gapsIn(pools: Pools, texts: readonly TextEvidence[]): Gap[] {
  const ask = askMembers(pools.evidence);
  // Logs, metrics and pages of single rings only add to the page of the members.
  const hasRingMembers = pools.pools.some(({ ring }) => ring === "members");
  const isSilent = ({ evidence }: TextEvidence): boolean =>
    !showsPool(evidence) &&
    !(
      hasRingMembers &&
      (evidence.stores.length > 0 || evidence.logs.some(({ product }) => product === "ring"))
    );
  return [
    ...unread(pools, ask),
    ...texts
      .filter(({ isCutOff }) => isCutOff)
      .map(({ name }) => ({ what: msg`${name} has more lines or lists than are read.`, ask })),
    ...texts
      .filter(isSilent)
      .map(({ name }) => ({ what: msg`Nothing in ${name} shows the members of a pool.`, ask })),
    ...(hasRingMembers ? [] : singleRings(pools)),
    ...hidden(pools, ask),
    ...maskedTwins(pools, ask),
    ...unclear(pools),
    ...doubled(pools),
    ...grown(pools),
    ...emptyLanes(pools, texts),
    ...withoutList(pools, ask),
  ];
}

/** A whole list shows who is there now. Logs and Raft alone have to show more. */
function withoutList({ pools, lanes, evidence: { logs, raft } }: Pools, ask: Ask): Gap[] {
  if (pools.some(({ isPartial }) => !isPartial)) return [];
  const sets = raft.flatMap(({ from, peers }) => {
    const names = peers.map(({ node, address }) => node || address);
    return lanes.length === 0 && mayBeTwoSets(names) ? [twoSets(from, names)] : [];
  });
  const told = new Set(logs.filter(isTelling).map(({ from }) => from));
  const doubts = doubtsAbout(
    logs.filter(({ from }) => told.has(from)),
    lanes.length > 0,
  );
  return [...doubts, ...sets].map((what) => ({ what, ask }));
}

/** What to type to close all gaps, or the first if no single command does. */
export function askAll(gaps: readonly Gap[]): Ask | undefined {
  const commands = new Set(gaps.map(({ ask }) => ask.command));
  return commands.size > 1 && [...commands].every((command) => COLLECTED.has(command))
    ? ASK.collect
    : gaps[0]?.ask;
}

const COLLECTED: ReadonlySet<string> = new Set(
  [
    ASK.consulMembers,
    ASK.nomadMembers,
    ASK.serfMembers,
    ASK.consulLog,
    ASK.nomadLog,
    ASK.consulRaft,
    ASK.nomadRaft,
  ].map(({ command }) => command),
);

/** A log may say no more than which product wrote it, and a ring's that its own member is there. */
export function isTelling({ product, facts, coverage }: AgentLog): boolean {
  const news = facts.filter(
    ({ kind }) => !["ringMember", "ringInstance", "ringJoin", "ringJoined"].includes(kind),
  );
  const seen = new Set(news.map((fact) => (fact.kind === "memberJoined" ? fact.name : fact.kind)));
  return seen.size > (product === "ring" && news[0]?.kind === "memberJoined" ? 1 : 0) || isDamaged(coverage);
}

function isDamaged({ cut, unread }: Coverage): boolean {
  return cut.length + unread.length > 0;
}

function showsPool({ lists, raft, logs }: Evidence): boolean {
  return lists.length + raft.length > 0 || logs.some(isTelling);
}

/** The command that lists the members of whatever the texts are about. */
export function askMembers({ lists, raft, logs, stores }: Evidence): Ask {
  const products = [
    ...logs.map(({ product }) => product),
    ...lists.flatMap(({ members }) => members.map(({ agent }) => agent.product)),
  ];
  if (products.includes("consul")) return ASK.consulMembers;
  if (raft.some(isOfNomad) || products.includes("nomad")) return ASK.nomadMembers;
  const ofProgram = askProgram(logs);
  if (ofProgram !== undefined) return ofProgram;
  if (isAlertmanager([...stores, ...lists.flatMap(({ members }) => members)])) return ASK.alertmanagerPeers;
  if (products.includes("ring") || stores.length > 0 || lists.some(({ ring }) => ring !== undefined))
    return ASK.ringMembers;
  return products.includes("serf") ? ASK.serfMembers : ASK.consulMembers;
}

/** Where no command or page lists the members, the log does from its start. */
function askProgram(logs: readonly AgentLog[]): Ask | undefined {
  const programs = logs.map(({ program }) => program);
  if (programs.includes("swarm")) return ASK.swarmLog;
  if (programs.includes("metallb")) return ASK.metallbLog;
  return programs.includes("alertmanager") ? ASK.alertmanagerPeers : undefined;
}

/** Rows and log lines that may name members but were not read, or not to their end. */
function* unread({ evidence, lanes }: Pools, askList: Ask): Generator<Gap> {
  const { lists, raft, logs } = evidence;
  // Without its address, nobody knows whether a member lies in a range.
  const isByRange = lanes.some(({ ranges }) => ranges.length > 0);
  const masked = isByRange ? lists.flatMap(({ members }) => members.filter(({ ip }) => ip === "")) : [];
  const unplaced = masked.filter((member) => !lanes.some((lane) => isInLane(lane, member)));
  yield* unreadGap([...linesOf(lists), ...unplaced.flatMap(({ row }) => row ?? [])], askList);
  yield* unreadGap(linesOf(raft), askList === ASK.nomadMembers ? ASK.nomadRaft : ASK.consulRaft);
  const isNomad = logs.some(({ product }) => product === "nomad");
  const askLog = isNomad ? ASK.nomadLog : ASK.consulLog;
  yield* unreadGap(linesOf(logs), askLog);
  const shortened = logs.find(({ isShortened }) => isShortened);
  if (shortened !== undefined)
    yield {
      what: msg`${shortened.from} has too many starts, hosts, or member events. Only the first and the last were compared.`,
      ask: {
        command: `${askLog.command} --since -1h`,
        where: msg`on one server (with the time of the trouble)`,
      },
    };
}

function linesOf(parts: readonly { readonly coverage: Coverage }[]): TextLine[] {
  return parts.flatMap(({ coverage }) => [...coverage.unread, ...coverage.cut]);
}

function* unreadGap(rows: readonly TextLine[], ask: Ask): Generator<Gap> {
  const [first] = rows;
  if (first === undefined) return;
  const { from, line, text } = first;
  const what =
    rows.length === 1
      ? msg`${from}, line ${line} may name a member, but was not read completely: "${text}".`
      : msg`${from}, line ${line} may name a member, but was not read completely, like ${rows.length - 1}{one other|# others}: "${text}".`;
  yield { what, ask };
}

/** Lists that are known to lack members. An agent counts its own, whatever a token may read. */
function* hidden({ pools, evidence: { counts } }: Pools, askList: Ask): Generator<Gap> {
  for (const { from, poolType, members: all } of counts.filter(({ isDeployed }) => isDeployed !== true)) {
    const lists = pools.filter((pool) => pool.poolType === poolType && !pool.isPartial);
    const most = Math.max(...lists.map(({ members }) => members.length));
    if (lists.length > 0 && most < all)
      yield {
        what: msg`${from}: the agent knows ${all} members, but lists ${most}. ACLs hide the others from this token.`,
        ask: ASK.allMembers,
      };
  }
  const serverless = pools.filter(lacksServers).map(({ from }) => from);
  if (serverless.length > 0)
    yield {
      what: msg`No servers are in ${listed(serverless)}, but every datacenter has some. ACLs may hide them, and other members too.`,
      ask: ASK.allMembers,
    };
  const cut = pools.filter(({ isPartial, coverage }) => isPartial && coverage.unread.length === 0);
  if (cut.length > 0)
    yield {
      what: msg`Filtered or incomplete: ${listed(cut.map(({ from }) => from))}. Members that are missing there may still be in the pool.`,
      ask: askList,
    };
}

/** Members whose addresses were made unreadable in one part and are the same in all others. */
function* maskedTwins({ pools }: Pools, ask: Ask): Generator<Gap> {
  for (const { from, present } of pools) {
    const shown = grouped(present, ({ row }) => /\s(\S+(?:\.\d+){3}:\d+)\s/.exec(row?.text ?? "")?.[1] ?? "");
    for (const [address, members] of shown)
      if (members.length > 1)
        yield {
          what: msg`${from}: ${namesOf(members)} are all shown at ${address}. They may advertise one address.`,
          ask,
        };
  }
}

/** The page of a ring looks the same in a merged pool, unless the other side has that ring too. */
function singleRings({ pools }: Pools): Gap[] {
  return pools
    .filter(({ ring }) => ring === "instances")
    .map(({ from }) => ({
      what: msg`${from} shows the instances of one ring. Members of another product may be in the pool without being in this ring.`,
      ask: ASK.ringMembers,
    }));
}

function lacksServers({ product, poolType, isPartial, isLoose, members }: Pool): boolean {
  const isWhole = !isPartial && !isLoose && members.length > 0;
  return (
    isWhole &&
    product === "consul" &&
    poolType === "lan" &&
    members.every(({ agent }) => agent.role === "client")
  );
}

/** More servers than a cluster needs: their own logs tell whether they began a cluster before they came. */
function* doubled(pools: Pools): Generator<Gap> {
  // Where a list doesn't say who is a server, only names do.
  for (const { from, product, present } of pools.lanes.length === 0 ? pools.pools : []) {
    const unsaid = product === "consul" ? present.filter(({ agent }) => agent.role === "unknown") : [];
    const names = unsaid.map(({ name }) => name).filter((name) => /srv|server|master/i.test(name));
    if (names.length < SERVERS_MAX && mayBeTwoSets(names))
      yield { what: twoSets(from, names), ask: ASK.consulMembers };
  }
  for (const { pool, group } of unclearSets(pools)) {
    const { servers, name } = group;
    const log = pool.product === "nomad" ? ASK.nomadLog : ASK.consulLog;
    yield {
      what: msg`${pool.from}: ${servers.length} servers are in ${name}, and each waited for ${servers[0]?.agent.expect ?? 0}. Some may be about to replace the others, or belong to another cluster.`,
      ask: { ...log, where: msg`on one of the newer servers` },
    };
  }
}

/** One agent's lists of two times don't show whether the newcomers came one by one. */
function* grown({ pools, lanes }: Pools): Generator<Gap> {
  const whole = pools.filter(
    ({ isPartial, reporter }) => !isPartial && reporter !== "" && lanes.length === 0,
  );
  for (const own of grouped(
    whole,
    ({ reporter, poolType, product }) => `${reporter} ${poolType} ${product}`,
  ).values()) {
    const [first, last] = [own[0], own.at(-1)];
    if (first === undefined || last === undefined) continue;
    const before = new Set(first.members.map(({ name }) => name));
    const came = last.present.filter(({ name }) => !before.has(name));
    if (came.length < 2 || last.present.length - came.length < first.present.length) continue;
    yield {
      what: msg`${namesOf(came)} are in ${last.from} and not yet in ${first.from}. They may be new, or another cluster.`,
      ask: ASK.collect,
    };
  }
}

/** Signs that Raft alone explains. */
function* unclear(pools: Pools): Generator<Gap> {
  const { logs } = pools.evidence;
  yield* unlistedPeers(pools);
  for (const log of logs) {
    const missing = leaderMissing(log);
    if (missing !== undefined)
      yield {
        what: msg`${log.from}, line ${missing.line}: Raft follows a leader that isn't a known server here. It may have just started, or belong to another cluster.`,
        ask: ASK.consulRaft,
      };
    const other = log.facts.find((fact) => fact.kind === "expectDiffers");
    if (other !== undefined)
      yield {
        what: msg`${log.from}, line ${other.line}: ${other.server} waits for another number of servers than this one. It may have a wrong setting, or belong to another cluster.`,
        ask: log.product === "nomad" ? ASK.nomadMembers : ASK.consulMembers,
      };
    const wave = unclearServers(log);
    if (wave === undefined) continue;
    const [names, line] = [listed(wave.strangers.map(({ name }) => name)), wave.strangers[0]?.line ?? 0];
    yield {
      what: wave.isHidden
        ? msg`${log.from}, line ${line}: ${names} joined a pool of ${wave.before} at once. They may be replacements, or another cluster.`
        : msg`${log.from}, line ${line}: ${names} joined a pool of ${wave.before} at once, from other networks. They may be replacements, or another cluster.`,
      ask:
        askProgram([log]) ??
        { consul: ASK.consulRaft, nomad: ASK.nomadRaft, serf: ASK.serfMembers, ring: ASK.ringMembers }[
          log.product
        ],
    };
  }
}

/** Raft counts on servers that a list with only some of the members does not have. */
function* unlistedPeers({ pools, evidence: { raft } }: Pools): Generator<Gap> {
  const ips = new Set(pools.flatMap(({ members }) => members.map(({ ip }) => ip)));
  const isPartial = pools.some((pool) => pool.isPartial);
  for (const { from, peers } of isPartial ? raft : []) {
    const unlisted = peers.filter(({ address, voter }) => voter && !ips.has(ipOf(address)));
    if (unlisted.length === 0 || unlisted.length === peers.length) continue;
    yield {
      what: msg`${from}: Raft counts on ${listed(unlisted.map(({ address }) => address))}, but the member list was filtered.`,
      ask: { ...ASK.consulMembers, where: msg`without a filter` },
    };
  }
}

/** Lanes that fit nobody. That is an answer if everybody is in another lane, and may be a misspelt name if not. */
function* emptyLanes({ lanes, pools, evidence }: Pools, texts: readonly TextEvidence[]): Generator<Gap> {
  const declared = lanes.filter(({ allBut }) => allBut === undefined);
  const members: readonly Placed[] = [...pools.flatMap((pool) => pool.members), ...named(evidence)];
  const empty = declared.filter((lane) => !members.some((member) => isInLane(lane, member)));
  const outside = members.filter((member) => !declared.some((lane) => isInLane(lane, member)));
  if (empty.length === 0 || outside.length === 0) return;
  const words = [
    ...lanesHere(outside).flatMap((name) => ["--lane", name]),
    ...texts.map(({ name, argument = name }) => argument),
  ];
  yield {
    what: msg`No member is in lane ${either(empty.map(({ name }) => name))}. ${wouldMatch(outside)}`,
    ask: { command: `lanekeeper diagnose ${words.map(quoteIfNeeded).join(" ")}`, where: "" },
  };
}

/** Whom Raft's configurations and logs name, with all that is said of them, unless a list has them. */
function named({ lists, raft, logs }: Evidence): Placed[] {
  const ips = new Set(lists.flatMap(({ members }) => members.map(({ ip }) => ip)));
  const found = new Map<string, Placed>();
  const take = (name: string, address: string, datacenter: string): void => {
    const ip = parseIp(address);
    if (!ip.ok || ips.has(ip.value)) return;
    const known = found.get(ip.value);
    found.set(ip.value, { name, ip: ip.value, datacenter: datacenter || (known?.datacenter ?? "") });
  };
  for (const { peers } of raft) for (const { node, address } of peers) take(node, ipOf(address), "");
  for (const fact of logs.flatMap(({ facts }) => facts)) {
    if (fact.kind === "serverSeen") take(fact.name, fact.ip, fact.datacenter);
    else if ("name" in fact && "ip" in fact) take(fact.name, fact.ip, "");
  }
  return [...found.values()];
}
