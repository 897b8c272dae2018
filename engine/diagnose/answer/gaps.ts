/**
 * Defines the gap, and finds the gaps in member lists and unread input. A "gap" is something that the pasted text leaves
 * unproved. It isn't a detected problem (a "finding"), but it keeps the diagnosis from saying that all is well (an
 * "all-clear"). It comes with a command whose output may supply what is missing.
 *
 * For example, the output of `consul members | grep web` gives "Filtered or incomplete: a.txt. Members that are missing
 * there may still be in the pool." `allClear.ts` calls these checks, and those in the other `…Gaps.ts` files.
 * - A `Pool` is one pasted member list. `from` says where it was found, `reporter` is the host on which it was taken, and
 *   `present` are its running members.
 * - A "lane" is a group of members that the user declares to be one pool, with `--lane`.
 * - A "ring" is the hash ring of Loki, Mimir or Tempo. Their lists have `ring: "instances"` for a ring's status page, and
 *   `ring: "members"` for the gossip pool's.
 */
import { ipOf } from "../../base/hostPort.ts";
import { hasLostBytes, LOST_BYTES } from "../../base/bytes.ts";
import { joinMessages, listed, msg, textOf, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { CLI } from "../../view/text/commandWords.ts";
import { wanName } from "../../protocol/products/wanNames.ts";
import type { Check, Step } from "../../view/kinds/reportParts.ts";
import { hostOf } from "../../view/members/ringRoles.ts";
import { environmentOf } from "../census/names.ts";
import { areInOneLane, isInLane } from "../census/sides.ts";
import type { InputCoverage, TextLine } from "../evidence/evidence.ts";
import { IP } from "../input/text/tokens.ts";
import { isClient, isLanSelf, isPresent, isServer, type Member } from "../evidence/member.ts";
import { showsMembers } from "../evidence/memberEvents.ts";
import { isOutOfRing } from "../evidence/pods.ts";
import type { Paste } from "../input/paste.ts";
import { ASK, askFor, askMembers, type Ask } from "../model/checks.ts";
import { areTwoViews, counterparts, membersByName, missingFrom } from "../model/comparison.ts";
import type { LogHistory } from "./history.ts";
import type { PoolCensus } from "../examine/poolCensus.ts";
import { grouped, hasOwnList, isComplete, unlistedFailures, type Pool, type Pools } from "../model/pools.ts";
import { namesOf } from "../model/words.ts";

export type GapKind =
  | "unread" //       a line or a text wasn't understood
  | "config" //       a text has an agent's config, which may be only a part
  | "configError" //  the linter finds an error in it
  | "incomplete" //   a list is missing, or lacks members
  | "excerpt" //      a log doesn't show every member; all other kinds matter more
  | "unfinished" //   a log ends before a join, an election or a suspicion does
  | "warning" //      a logged warning may still apply
  | "mismatch" //     lists, peers, pods or lanes disagree
  | "separate" //     lists that may be meant to be of one pool share no member
  | "question"; //    only the user knows whether these members belong together

/** Why there is no all-clear, and the command that may settle it. */
export interface DiagnosisGap {
  readonly kind: GapKind;
  /** The sentence that says what is unproved. */
  readonly what: Message;
  /** The command whose output may close the gap, and where to run it. */
  readonly ask: Ask;
  /** The report's status line that the gap belongs to, such as "leader"; "members" by default. */
  readonly check?: Check | undefined;
  /** The log lines that the gap is about. */
  readonly quotes?: readonly Message[];
  /** The name of the text that has those lines. */
  readonly loggedIn?: string | undefined;
  /** The repair, if a line names its cause. */
  readonly todo?: Message;
  /**
   * The usual causes of the quoted lines, and a command that tells them apart. It is shown in place of `ask`. Leave it
   * out to show `ask`; set it to [] to say that we have no advice for these lines.
   */
  readonly step?: Step;
}

/** Drops the gaps of kind "excerpt" if there are others. If there are only such gaps, keeps the first. */
export function gapsToShow(gaps: readonly DiagnosisGap[]): readonly DiagnosisGap[] {
  const major = gaps.filter(({ kind }) => kind !== "excerpt");
  return major.length > 0 ? major : gaps.slice(0, 1);
}

/** A text that was read, with its name for people, such as the file's. */
export interface ReadText extends Paste {
  readonly name: string;
  /** The command-line argument that the text came from, if that differs from `name`. Suggested commands repeat it. */
  readonly argument?: string;
}

/** An error or a warning of the linter, without secrets. `line` counts in the text called `from`. */
export interface ConfigMistake {
  readonly from: string;
  readonly line: number;
  readonly message: string;
  readonly isError: boolean;
}

/** The input of every check for gaps: the evidence, the texts that it came from, and what was derived from them. */
export interface Case extends Pools {
  readonly texts: readonly ReadText[];
  readonly history: LogHistory;
  readonly censuses: readonly PoolCensus[];
  /** What the linter finds in the texts' configs; undefined if it wasn't asked. */
  readonly mistakes: readonly ConfigMistake[] | undefined;
}

/** Gaps for lines that may name a member but weren't understood, and for texts that are too long or show no pool. */
export function* unreadLines(given: Case): Generator<DiagnosisGap> {
  const { lists, raft, logs } = given.evidence;
  const ask = askFor(given.program);
  const gaps = [
    ...unreadGap([...damagedLines(lists), ...unplacedRows(given)], ask.members),
    ...unreadGap(damagedLines(raft), ask.raft),
    ...unreadGap(damagedLines(logs), ask.log),
  ];
  yield* gaps.length > 0 ? gaps : unreadGap(linesWithUnknownAddress(given), ask.members);

  for (const text of given.texts) {
    if (text.isCutOff) yield { kind: "unread", what: tooLong(text.name), ask: ask.members };
    else if (text.config?.isWhole !== true && !showsPool(text, given))
      yield {
        kind: "excerpt",
        what: msg`Nothing in ${text.name} shows the members of a pool.`,
        ask: ask.members,
      };
  }
}

/**
 * The rows that can't be assigned to a lane, because lanes are IP ranges and the row has no readable address. An
 * example is `web-1 xx.xx.xx.xx:8301` with `--lane 10.1.0.0/16`.
 */
function unplacedRows({ lanes, evidence }: Case): TextLine[] {
  if (lanes.every(({ ranges }) => ranges.length === 0)) return [];

  return evidence.lists
    .flatMap(({ members }) => members)
    .filter((member) => member.ip === "" && !lanes.some((lane) => isInLane(lane, member)))
    .flatMap(({ row }) => row ?? []);
}

/** Whether the text says anything about who is in a pool. */
function showsPool({ evidence, isArchive }: ReadText, { pools }: Case): boolean {
  const { lists, raft, pods, logs, counts, stores } = evidence;
  if (lists.length + raft.length + pods.length > 0 || logs.some(showsMembers)) return true;
  if (isArchive === true && counts.length > 0) return true;

  // A ring's logs and metrics show no members by themselves, so they count only if a member list was given too.
  const isOfRing = stores.length > 0 || logs.some(({ product }) => product === "ring");
  return isOfRing && pools.some(({ ring }) => ring === "members");
}

export function tooLong(name: string): Message {
  return msg`${name} is too long to be read. Give at most 300,000 lines that aren't a log, and at most 128 different lists. \`jq -c\` shortens JSON.`;
}

function damagedLines(parts: readonly { readonly coverage: InputCoverage }[]): TextLine[] {
  return parts.flatMap(({ coverage }) => [...coverage.unread, ...coverage.truncated]);
}

/**
 * Which addresses `linesWithUnknownAddress` looks for. Usually only those with a gossip or Raft port, such as
 * 10.2.0.7:8301. Any address will do if the line has one of `POOL_WORDS`, or if no member list was given.
 */
const POOL_ADDRESS = new RegExp(String.raw`${IP}(?=\]?:(?:830[012]|464[78]|7946|9094)\b)`, "g");
const ANY_ADDRESS = new RegExp(String.raw`${IP}(?![\d/])`, "g");
const POOL_WORDS = /join|raft|peer|voter|leader|member|alive|failed/i;

/** Lines that no parser understood, and that name an address which appears in no member list, Raft peer or log event. */
function linesWithUnknownAddress({ texts, evidence }: Case): TextLine[] {
  const known = new Set([
    ...["0.0.0.0", "127.0.0.1"],
    ...evidence.lists.flatMap(({ members }) => members.map(({ ip }) => ip)),
    ...evidence.raft.flatMap(({ peers }) => peers.map(({ address }) => ipOf(address))),
    ...evidence.logs.flatMap(({ facts }) => facts.flatMap((fact) => ("ip" in fact ? fact.ip : []))),
  ]);
  return texts
    .flatMap(({ messages }) => messages.groups)
    .flatMap(({ match, first, lines }) => (match === undefined && first.level === "" ? lines : []))
    .filter(({ text }) =>
      text
        .match(evidence.lists.length === 0 || POOL_WORDS.test(text) ? ANY_ADDRESS : POOL_ADDRESS)
        ?.some((ip) => !known.has(ip)),
    );
}

/** One gap for all these lines, which quotes the first. Empty if there are no lines. */
export function unreadGap([first, ...others]: readonly TextLine[], ask: Ask): DiagnosisGap[] {
  if (first === undefined) return [];
  const { from, line, text } = first;
  const what =
    others.length === 0
      ? msg`${from}, line ${line} may name a member, but was not read completely: "${text}".`
      : msg`${from}, line ${line} may name a member, but was not read completely, like ${others.length}{one other|# others}: "${text}".`;
  return [{ kind: "unread", what: joinMessages([what, hasLostBytes(text) ? LOST_BYTES : ""]), ask }];
}

/**
 * A gap if the input seems to describe the cluster, but has no list of its members. An archive of `consul debug` lists
 * only the WAN pool, and an agent's own statistics only count the failed members.
 */
export function* missingList(given: Case): Generator<DiagnosisGap> {
  const name = given.texts.find(({ isArchive }) => isArchive)?.name ?? unlistedFailures(given)?.from;
  if (name === undefined || hasOwnList(given)) return;
  const { program } = given;
  const count = given.evidence.counts.find(({ plane }) => plane === "lan");
  const what = joinMessages([
    msg`${name} doesn't list the members of the ${PRODUCTS[program].clusterNoun}.`,
    count?.failed === 0 ? msg`The agent counts ${count.members}{only itself|#, and none has failed}.` : "",
  ]);
  yield { kind: "incomplete", what, ask: askFor(program).members };
}

/**
 * Gaps for ring instances that aren't active, or aren't in the gossip pool's member list. The latter matters because a
 * ring's page shows a crashed instance as active for minutes.
 */
export function* idleInstances({ pools }: Case): Generator<DiagnosisGap> {
  const members = pools.flatMap(({ ring, present }) => (ring === "members" ? present : []));
  const running = new Set(members.flatMap(({ name, ip }) => [hostOf(name), ip]));
  const isIdle = (one: Member): boolean =>
    isOutOfRing(one) || !(running.has(one.name) || running.has(one.ip));
  if (members.length === 0) return;

  for (const { from, ring, present } of pools) {
    const idle = ring === "instances" ? present.filter(isIdle) : [];
    if (idle.length > 0)
      yield {
        kind: "mismatch",
        what: msg`${from}: ${namesOf(idle)} ${idle.length}{is|are} in the ring, but not active or not in the pool. Writes may fail.`,
        ask: { command: textOf(CLI.checkKube), where: "" },
      };
  }
}

/**
 * Servers that a list shows as "leaving". One that was killed stays so in the WAN pool after Autopilot has forced it out,
 * but so can one that has returned and works.
 */
export function* leavingServers({ evidence, program }: Case): Generator<DiagnosisGap> {
  for (const { from, members, isOutdated } of evidence.lists) {
    const leaving = members.filter((member) => isServer(member) && member.state === "leaving");
    if (leaving.length > 0 && isOutdated !== true)
      yield {
        kind: "unfinished",
        check: "servers",
        what: msg`${from} lists ${namesOf(leaving)} as leaving. Such a server may have stopped or crashed.`,
        ask: askFor(program).raft,
      };
  }
}

/** Lists that are known to lack members, or to hide their addresses. */
export function* incompleteLists(given: Case): Generator<DiagnosisGap> {
  const { pools, evidence } = given;
  const ask = askFor(given.program).members;

  // A ring's page (/ring) was given, but not the list of the whole gossip pool (/memberlist).
  if (!pools.some(({ ring }) => ring === "members"))
    for (const { from } of pools.filter(({ ring }) => ring === "instances"))
      yield {
        kind: "incomplete",
        what: msg`${from} shows the instances of one ring. Members of another product may be in the pool without being in this ring.`,
        ask: askMembers("ring"),
      };

  // The agent counts more members than any list has: `consul info` says 43, whatever the token may read, and the list
  // has 5.
  for (const { from, plane, members: all, isDeployed } of evidence.counts) {
    if (isDeployed === true) continue;
    const lists = pools.filter((pool) => pool.plane === plane && !pool.isPartial);
    const most = Math.max(...lists.map(({ members }) => members.length));
    if (lists.length > 0 && most < all)
      yield {
        kind: "incomplete",
        what: msg`${from}: the agent knows ${all} members, but lists ${most}. ACLs may hide the others from this token.`,
        ask: ASK.allMembers,
      };
  }

  // A list of Consul's LAN pool has no servers.
  const serverless = pools.filter(lacksServers).map(({ from }) => from);
  if (serverless.length > 0)
    yield {
      kind: "incomplete",
      what: msg`No servers are in ${listed(serverless)}, but every datacenter has some. ACLs may hide them, and other members too.`,
      ask: ASK.allMembers,
    };

  // A list was filtered or cut off, as by `consul members | grep web`.
  const filtered = pools.filter(({ isPartial, coverage }) => isPartial && coverage.unread.length === 0);
  if (filtered.length > 0)
    yield {
      kind: "incomplete",
      what: msg`Filtered or incomplete: ${listed(filtered.map(({ from }) => from))}. Members that are missing there may still be in the pool.`,
      ask,
    };

  // Several members have the same partly masked address, such as web-1 and web-2 at xx.1.0.4:8301.
  for (const { from, present } of pools) {
    for (const [address, members] of grouped(present, maskedAddressOf))
      if (members.length > 1)
        yield {
          kind: "incomplete",
          what: msg`${from}: ${namesOf(members)} are all shown at ${address}. They may advertise one address.`,
          ask,
        };
  }
}

/** An address whose first part is masked, such as `xx.1.0.4:8301`; "" if the member's row has none. */
function maskedAddressOf({ row }: Member): string {
  return /\s(\S+(?:\.\d+){3}:\d+)\s/.exec(row?.text ?? "")?.[1] ?? "";
}

/**
 * Whether an unfiltered list of Consul's LAN pool shows no server. That includes a list whose roles weren't understood.
 */
function lacksServers({ kind, isPartial, isLoose, members }: Pool): boolean {
  const isWhole = kind === "members consul lan" && !isPartial && !isLoose;
  return (
    isWhole && members.every((member) => isClient(member) || (member.known === "type" && !isServer(member)))
  );
}

/**
 * A gap for the first difference between two lists of one pool. It isn't a finding, because the lists may have been
 * taken at different times. Lists whose members the user has declared to be one lane are skipped.
 */
export function unexplainedDifferences(given: Case): DiagnosisGap[] {
  const pairs = given.pools.flatMap((pool) =>
    counterparts(pool, given).map((other) => [pool, other] as const),
  );
  for (const [pool, other] of pairs) {
    const what = areInOneLane(given.lanes, pool.present) ? undefined : differenceBetween(pool, other);
    if (what !== undefined) return [{ kind: "mismatch", what, ask: ASK.collect }];
  }
  return [];
}

function differenceBetween(pool: Pool, other: Pool): DiagnosisGap["what"] | undefined {
  const missing = isComplete(other) ? missingFrom(other, pool) : [];
  // If both lists are from the same agent and differ by one member, a machine has simply joined in between.
  const isOneJoin = missing.length === 1 && pool.reporter !== "" && pool.reporter === other.reporter;
  if (missing.length > 0 && !isOneJoin)
    return msg`${pool.from} has ${namesOf(missing)}, and ${other.from} doesn't. They may be new, or another cluster.`;

  // One list has a server as down, and the other as alive. The report believes the worse list, so this gap mentions that
  // there is a better one.
  const isRunningIn = ({ present }: Pool, { name }: Member): boolean =>
    present.some((one) => one.name === name);
  const disputed = pool.members.filter((one) => isServer(one) && !isPresent(one) && isRunningIn(other, one));
  if (disputed.length > 0 && !areTwoViews(pool, other))
    return msg`${pool.from} has ${namesOf(disputed)} as down, and ${other.from} as alive. It isn't known which list is newer.`;

  // Members that have the same name in both lists, but a different address and a different node ID.
  const replaced = pool.present.filter(({ name, ip, agent }) => {
    const twin = membersByName(other).get(name);
    if (twin === undefined || twin.ip === ip) return false;
    return agent.nodeId !== "" && twin.agent.nodeId !== "" && agent.nodeId !== twin.agent.nodeId;
  });
  if (replaced.length > 0)
    return msg`${pool.from} and ${other.from} have ${namesOf(replaced)} with different node IDs. That may be a replacement, or two agents with one name.`;

  // The lists were taken on hosts that are named for different environments, such as prod-1 and test-1.
  const environments = new Set([environmentOf(pool.reporter), environmentOf(other.reporter)]);
  return environments.size === 2 && !environments.has("")
    ? msg`${pool.reporter} and ${other.reporter} are named for two environments, but list the same members.`
    : undefined;
}

/**
 * A gap if the WAN list has some of a datacenter's Consul servers, but not all. Since Consul 0.8, the servers of a
 * datacenter join each other's WAN pool automatically, so none should be missing.
 */
export function* serversOutsideWan({ pools }: Case): Generator<DiagnosisGap> {
  const wans = pools.filter((pool) => pool.plane === "wan" && isComplete(pool));
  for (const lan of pools.filter(({ plane }) => plane === "lan")) {
    const servers = lan.present.filter(isLanSelf);
    for (const wan of wans) {
      const outside = servers.filter(
        ({ name, agent }) => !membersByName(wan).has(wanName(name, agent.datacenter)),
      );
      if (outside.length === 0 || outside.length === servers.length) continue;
      yield {
        kind: "mismatch",
        what: msg`${lan.from} lists ${namesOf(outside)} among the servers, but the WAN pool (${wan.from}) doesn't. Such a server has just started, or can't reach the others' WAN port.`,
        ask: { command: "consul members -wan", where: msg`on every server` },
      };
      return;
    }
  }
}
