/**
 * The four numbers of the Overview page. They only count what the report has read, and take their tones from it.
 * Pure.
 *
 *     Consul, Nomad            Members   Servers   Leader    Suspicions
 *     with other datacenters   Members   Leaders   Links     Suspicions
 *     Loki, Mimir, Tempo       Members   Rings     Merges    Suspicions
 *     Serf and the rest        Members   Merges    Network   Suspicions
 */
import { hasRaft } from "../../../engine/base/products.ts";
import { isSuspicion } from "../../../engine/incidents/past/concludedEvents.ts";
import type { JournalEvent } from "../../../engine/view/cluster/journalEvents.ts";
import { RECENT_MS } from "../../../engine/view/cluster/recentSuspicions.ts";
import { leadershipOf, ownServers } from "../../../engine/view/cluster/survey.ts";
import { type WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
import { isKind } from "../../../engine/view/kinds/problemKinds.ts";
import type { Check } from "../../../engine/view/kinds/reportParts.ts";
import {
  countStates,
  memberDatacenter,
  stateCode,
  type MemberId,
} from "../../../engine/view/pool/poolView.ts";
import { isLeaderRead, type Leadership } from "../../../engine/view/pool/raft.ts";
import { linkMark } from "../../../engine/view/report/linkMarks.ts";
import {
  countShown,
  forgottenPeers,
  isOffWan,
  markCounts,
  memberMarks,
  type Look,
} from "../../../engine/view/report/memberMarks.ts";
import {
  CHECK_TITLES,
  overallTone,
  TONES,
  type Report,
  type Tone,
} from "../../../engine/view/report/report.ts";
import { wholeText } from "../../../engine/view/text/formatting.ts";
import { t, textOf } from "../../l10n.ts";

/** Reads as "Links: 2 of 3 broken". */
export interface ShownNumber {
  readonly title: string;
  readonly value: string;
  readonly detail: string;
  /** The checks behind the number. */
  readonly checks: readonly Check[];
  /** Undefined if no check is behind it. */
  readonly tone: Tone | undefined;
}

const UNKNOWN = "–";
const LOOK_TONES: Partial<Record<Look, Tone>> = {
  failed: "trouble",
  suspect: "trouble",
  warned: "trouble",
  unknown: "doubt",
};

/** `events` are the journal's concluded ones. */
export function numbersOf(
  whole: WholeCluster,
  report: Report,
  events: readonly JournalEvent[],
): ShownNumber[] {
  const has = (check: Check): boolean => report.rows.some((row) => row.check === check);
  const linked = linkedDatacenters(whole, report);
  const isFederated = linked.length > 1;

  const ofProduct = [
    has("servers") && !isFederated && servers(whole, report),
    has("leader") && leaders(whole, report, isFederated),
    isFederated && links(report, linked),
    ...(["rings", "merges", "network"] as const).map((check) => has(check) && ofCheck(check, report)),
  ].filter((count) => count !== false);

  return [members(whole, report), ...ofProduct.slice(0, 2), suspicions(whole, events)];
}

/** The worst tone of these checks, and of `more`. */
function judged({ rows }: Report, checks: readonly Check[], ...more: readonly Tone[]) {
  const tones = new Set([...rows.filter(({ check }) => checks.includes(check)).map(overallTone), ...more]);
  return { checks, tone: TONES.find((tone) => tones.has(tone)) };
}

/** `92 alive (1 flapping, 3 out of reach over the WAN) · 1 failed · 5 leftovers` */
export function members(whole: WholeCluster, report: Report): ShownNumber {
  const { isOld } = whole;
  const { members: marks, wan, states } = memberMarks(whole, report);
  // A hollow member is counted by its mark, although it may still be listed as alive.
  const isHollow = (row: MemberId): boolean => !isOld && marks.get(row)?.look === "unknown";
  const isListedAlive = (id: MemberId): boolean => states[id] === stateCode("alive");
  const { alive: listed, failed } = countShown(whole, report);
  const alive = listed - [...marks.keys()].filter((row) => isHollow(row) && isListedAlive(row)).length;

  // Another check may have marked a member: a dead server is a problem of Servers.
  const tones = new Set([...marks.values()].map(({ look }) => LOOK_TONES[look] ?? "well"));
  const count = { title: t`Members`, value: wholeText(alive), ...judged(report, ["members"], ...tones) };
  if (isOld)
    return { ...count, title: t`Members, last known`, detail: t`alive · ${wholeText(failed)} failed` };

  const isAlive = (row: MemberId): boolean => isListedAlive(row) && !isHollow(row);
  const countsOf = (areAlive: boolean): string[] =>
    markCounts([...marks].flatMap(([row, mark]) => (isAlive(row) === areAlive ? mark : [])));

  const offWan = [...wan].filter(([row, tone]) => isAlive(row) && isOffWan(tone)).length;
  const notes = [...countsOf(true), ...(offWan === 0 ? [] : [t`${offWan} out of reach over the WAN`])];
  const first = notes.length === 0 ? t`alive` : t`alive (${notes.join(", ")})`;
  return {
    ...count,
    detail: joined(first, ...countsOf(false), ...markCounts(forgottenPeers(whole, report))),
  };
}

/** `3 of 3 run · 1 not ready` */
function servers({ isOld }: WholeCluster, report: Report): ShownNumber {
  const count = { title: t`Servers`, ...judged(report, ["servers"]) };
  const all = ownServers(report.survey);
  const size = sum(all, (each) => each.size);
  if (isOld || size === 0) return { ...count, value: UNKNOWN, detail: t`not checked` };

  const running = sum(all, (each) => each.running);
  return {
    ...count,
    value: wholeText(running),
    detail: joined(t`of ${size} ${running}{runs|run}`, votesText(all)),
  };
}

/** A server that runs may still lack its vote, as after a restart. */
function votesText(all: readonly Leadership[]): string {
  const unready = sum(all, (each) => each.unready?.length);
  if (unready > 0) return t`${unready} not ready`;
  return all.some(({ leader, mayFail }) => leader !== "" && mayFail === undefined)
    ? t`votes not checked`
    : "";
}

/** `2 of 3 · 1 unknown`. In a federation, this number stands for the servers too. */
function leaders({ isOld }: WholeCluster, report: Report, isFederated: boolean): ShownNumber {
  const { survey } = report;
  const all = [...ownServers(survey), ...survey.remote.map((name) => leadershipOf(name, survey))];
  const read = isOld ? [] : all.filter(isLeaderRead);
  const led = read.filter(({ leader }) => leader !== "").length;
  // The lost leader of another datacenter is a problem of the check WAN.
  const lost = report.problems.filter((problem) => isKind(problem, "noLeader", "quorumLost"));
  const tones = [led < all.length ? "doubt" : "well", ...lost.map(({ tone }) => tone)] as const;
  const count = {
    title: all.length > 1 ? t`Leaders` : t`Leader`,
    ...judged(report, isFederated ? ["leader", "servers"] : ["leader"], ...tones),
  };
  if (read.length === 0)
    return {
      ...count,
      value: UNKNOWN,
      detail: lost.length > 0 && !isFederated ? t`none seen` : t`not checked`,
    };

  const unknown = all.length - read.length;
  const missing = isFederated
    ? sum(read, ({ size = 0, running = 0, gone = [] }) => Math.min(gone.length, size - running))
    : 0;
  return {
    ...count,
    value: wholeText(led),
    detail: joined(
      t`of ${all.length}`,
      unknown === 0 ? "" : t`${unknown} unknown`,
      missing <= 0 ? "" : t`${missing}{1 server|# servers} down`,
    ),
  };
}

/** The datacenters of the WAN pool, and those that an API names. Two pools that have merged are not linked. */
function linkedDatacenters({ pools }: WholeCluster, { survey }: Report): string[] {
  const wan = pools.find(({ view }) => view.info.plane === "wan")?.view;
  const known = [...survey.clusters, ...survey.remote];
  if (wan === undefined)
    return hasRaft(survey.kind) && pools.every(({ view }) => view.edges.length === 0) ? known : [];

  const inWan = new Set(Array.from({ length: wan.count }, (_, id) => memberDatacenter(wan, id)));
  return known.filter((name) => inWan.has(name));
}

/** Counts the links that have the worst mark: `2 of 3 broken`, `3 of 3 good`. */
function links(report: Report, names: readonly string[]): ShownNumber {
  const marks = names.flatMap((near, at) => names.slice(at + 1).map((far) => linkMark(report, [near, far])));
  const { word = "", tone = "doubt" } =
    marks.sort((a, b) => TONES.indexOf(a.tone) - TONES.indexOf(b.tone))[0] ?? {};
  return {
    title: t`Links`,
    value: wholeText(marks.filter((mark) => mark.word === word).length),
    detail: t`of ${marks.length} ${word}`,
    checks: ["wan"],
    tone,
  };
}

/** For a check that counts nothing but its problems. */
function ofCheck(check: Check, report: Report): ShownNumber {
  const { status, problems = [] } = report.rows.find((row) => row.check === check) ?? {};
  const count = { title: textOf(CHECK_TITLES[check]), ...judged(report, [check]) };
  if (status === "unchecked") return { ...count, value: UNKNOWN, detail: t`not checked` };
  return {
    ...count,
    value: wholeText(problems.length),
    detail: t`${problems.length}{problem|problems} found`,
  };
}

function suspicions({ view, pools, isOld }: WholeCluster, events: readonly JournalEvent[]): ShownNumber {
  const count = { title: t`Suspected in 10 min`, checks: [], tone: undefined };
  if (pools.every((pool) => pool.view.info.attach === "api"))
    return { ...count, value: UNKNOWN, detail: t`an API doesn't tell` };
  if (isOld) return { ...count, value: UNKNOWN, detail: t`not checked` };

  const nowMs = pools[0]?.nowMs ?? view.atMs;
  const suspected = events.filter((event) => isSuspicion(event) && nowMs - event.atMs < RECENT_MS);
  const { suspect } = countStates(view);
  const total = Math.max(suspect, new Set(suspected.map(({ member }) => member)).size);
  const open = suspect === 0 ? t`none now` : t`${wholeText(suspect)} now`;
  return {
    ...count,
    value: wholeText(total),
    detail: joined(t`${total}{member|members}`, total === 0 ? "" : open),
  };
}

function sum(all: readonly Leadership[], countOf: (each: Leadership) => number | undefined): number {
  return all.reduce((total, each) => total + (countOf(each) ?? 0), 0);
}

function joined(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join(" · ");
}
