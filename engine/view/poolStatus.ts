/**
 * The status of a pool at a glance. The status bar, trees, tabs and pages all show this one status, so that
 * they can't contradict each other.
 */
import { series, t, textOf } from "../base/message.ts";
import { isAboutHealth, titleOf } from "./findingKinds.ts";
import { edgeOfFinding, isPartialView } from "./remediation.ts";
import { compareNames } from "./nameOrder.ts";
import {
  countStates,
  isMerge,
  isTest,
  memberName,
  stateOf,
  type FindingRow,
  type MemberId,
  type PoolInfo,
  type PoolView,
  type Reporter,
} from "./view.ts";

export interface PoolStatus {
  readonly id: string;
  /** Unique among the pools that are shown. */
  readonly name: string;
  /** Where the pool is asked. */
  readonly address: string;
  readonly environment: PoolInfo["environment"];
  /** Whether it belongs to a test cluster, on loopback or in virtual time. */
  readonly isTest: boolean;
  readonly merge: PoolMerge | undefined;
  /** The first health finding that is at least likely, in a few words: `UDP blocked: web-3`. */
  readonly health?: string | undefined;
  /** No reporter answers anymore, or none ever did, so the view is outdated. */
  readonly isSilent: boolean;
  /** Members that answer report each other as failed: the network between them is partitioned. */
  readonly isSplit: boolean;
  /** ms since 1970 of the last answer; 0 before the first. */
  readonly answeredAtMs: number;
  readonly alive: number;
  readonly suspect: number;
  readonly failed: number;
  /** The failed and suspect members by name: `web-1 failed · db-1 suspect`. */
  readonly trouble?: string;
  /** The number of findings other than the merge. */
  readonly findings: number;
  /** Every list was filtered by ACLs, so there may be more members and more findings. */
  readonly isPartial: boolean;
  /** Absent if it is not known. */
  readonly isEncrypted?: boolean | undefined;
  /** Merges that the user has marked as intended. */
  readonly meant?: readonly MeantPool[];
}

/** Two sides that are meant to be one pool. */
export interface MeantPool {
  /** Id of the finding about them. */
  readonly finding: string;
  readonly sides: readonly string[];
}

/** The most certain merge that the pool shows. */
export interface PoolMerge {
  readonly certainty: FindingRow["certainty"];
  /** The two sides no longer reach each other, but still list each other's members. */
  readonly isOver: boolean;
  /** The datacenters that have merged, the pool's own first; empty if they are unknown. */
  readonly sides: readonly string[];
  readonly finding: string;
  readonly sentence: string;
  readonly sinceMs: number;
}

/** The parts of a status that don't come from the view. */
export type PoolTitle = Pick<PoolStatus, "id" | "name" | "address" | "environment" | "meant">;

/** One lost answer doesn't make a pool silent: the next request follows within this time, ms. */
const SILENT_AFTER_MS = 15_000;
/**
 * The largest pools are read about once a minute. A pool whose last answer is older than this, ms, is silent
 * if any request has failed since.
 */
const OLD_AFTER_MS = 150_000;

/** `view` is undefined before the first answer. `isFailing`: a problem keeps the observer from asking. */
export function poolStatus(
  title: PoolTitle,
  view: PoolView | undefined,
  isFailing: boolean,
  nowMs: number,
): PoolStatus {
  if (view === undefined) {
    const nothing = { alive: 0, suspect: 0, failed: 0, findings: 0, answeredAtMs: 0 };
    return {
      ...title,
      ...nothing,
      isTest: false,
      isPartial: false,
      isSplit: false,
      isSilent: isFailing,
      merge: undefined,
    };
  }
  const answeredAtMs = lastAnswerMs(view);
  const { alive, suspect, failed } = countStates(view);
  return {
    ...title,
    isTest: isTest(view),
    isEncrypted: view.info.encrypted,
    merge: mergeOf(view),
    health: healthOf(view),
    isSilent: isFailing || isSilent(view, answeredAtMs, nowMs),
    isSplit: opposingReporters(view, nowMs) !== undefined,
    answeredAtMs,
    alive,
    suspect,
    failed,
    findings: view.findings.filter((finding) => !isAlarm(finding)).length,
    isPartial: isPartialView(view),
  };
}

/**
 * Whether a finding means that pools have merged by accident. A merely possible federation may be intended.
 */
export function isAlarm(finding: FindingRow): boolean {
  return isMerge(finding) && !(finding.kind === "federation" && finding.certainty === "possible");
}

/** Whether all members of the other side are gone. That doesn't end a merge in which the Rafts merged too. */
export function isOver({ columns }: PoolView, { kind, members }: FindingRow): boolean {
  const isGone = (id: MemberId): boolean => ["failed", "left", "reaped"].includes(stateOf(columns.state[id]));
  return kind === "pools" && members.length > 0 && members.every(isGone);
}

/** Whether the pool's owners can dismiss a merge as intended. A certain merge can't be dismissed. */
export function mayBeOnePool({
  kind,
  certainty,
  needsLanes,
}: Pick<FindingRow, "kind" | "certainty" | "needsLanes">): boolean {
  return kind === "pools" && certainty !== "certain" && needsLanes === true;
}

/** The view's findings and edges, without the merges with these ids, which the user marked as intended. */
export function withoutMeant(view: PoolView, ids: readonly string[]): Pick<PoolView, "findings" | "edges"> {
  const meant = view.findings.filter((finding) => mayBeOnePool(finding) && ids.includes(finding.id));
  const findings = view.findings.filter((finding) => !meant.includes(finding));
  const edges = new Set(meant.map((finding) => edgeOfFinding(view, finding)));
  for (const finding of findings.filter(isMerge)) edges.delete(edgeOfFinding(view, finding));
  return { findings, edges: view.edges.filter((edge) => !edges.has(edge)) };
}

/** The worst first; equally bad ones by name. Test clusters come last, whatever happens there. */
export function byUrgency(a: PoolStatus, b: PoolStatus): number {
  return Number(a.isTest) - Number(b.isTest) || urgencyOf(a) - urgencyOf(b) || compareNames(a.name, b.name);
}

const CERTAINTIES: readonly FindingRow["certainty"][] = ["certain", "likely", "possible"];

function urgencyOf({ merge, isSilent, failed, suspect, findings }: PoolStatus): number {
  if (merge !== undefined && !merge.isOver) return CERTAINTIES.indexOf(merge.certainty);
  if (isSilent) return 3;
  if (merge !== undefined) return 4;
  return findings > 0 ? 5 : failed + suspect > 0 ? 6 : 7;
}

function healthOf(view: PoolView): string | undefined {
  const finding = view.findings.filter(isAboutHealth).find(({ certainty }) => certainty !== "possible");
  if (finding === undefined) return undefined;
  const names = finding.members.map((id) => memberName(view, id));
  const title = titleOf(finding.kind);
  return names.length === 0 ? textOf(title) : t`${title}: ${series(names, 2)}`;
}

function mergeOf(view: PoolView): PoolMerge | undefined {
  const alarms = view.findings.filter(isAlarm);
  const finding = alarms.find((each) => !isOver(view, each)) ?? alarms[0];
  if (finding === undefined) return undefined;
  const ends = view.edges.filter(({ expected }) => !expected).flatMap(({ from, to }) => [from, to]);
  const { certainty, id, sentence, sinceMs } = finding;
  const sides = [...new Set(ends.filter((name) => name !== ""))];
  return {
    certainty,
    isOver: isOver(view, finding),
    sides,
    finding: id,
    sentence: textOf(sentence),
    sinceMs,
  };
}

/** Only guests and API readers poll. Other sources push their changes, so they are never silent. */
function isAsking({ info }: PoolView): boolean {
  return info.attach === "shadow" || info.attach === "api";
}

/** ms since 1970 of the last answer; for a source that isn't asked, of the last change. */
export function lastAnswerMs(view: PoolView): number {
  const answers = isAsking(view) ? view.reporters.map(({ answeredAtMs }) => answeredAtMs) : [];
  return Math.max(0, ...answers) || view.atMs;
}

function isSilent(view: PoolView, answeredAtMs: number, nowMs: number): boolean {
  if (!isAsking(view)) return false;
  const failing = view.reporters.filter(({ problem }) => problem !== undefined).length;
  const ageMs = nowMs - answeredAtMs;
  const isAll = failing > 0 && failing === view.reporters.length;
  return (isAll && ageMs >= SILENT_AFTER_MS) || (failing > 0 && ageMs >= OLD_AFTER_MS);
}

/** Two members that both answer, and report each other as failed: one of each side of a split. */
export function opposingReporters(
  { reporters, columns }: PoolView,
  nowMs: number,
): readonly [Reporter, Reporter] | undefined {
  const answering = reporters.filter(
    ({ problem, answeredAtMs }) => problem === undefined && nowMs - answeredAtMs < OLD_AFTER_MS,
  );
  const holdsFailed = ({ states }: Reporter, { member }: Reporter): boolean =>
    member !== undefined && stateOf(states[member]) === "failed";
  // An answer from before the member was marked as failed shows no partition: it may have died since.
  const hasAnsweredSince = ({ member = 0, answeredAtMs }: Reporter): boolean =>
    answeredAtMs > (columns.stateSinceMs[member] ?? 0);
  const opposes = (one: Reporter, other: Reporter): boolean =>
    one !== other && holdsFailed(one, other) && hasAnsweredSince(one);
  for (const one of answering) {
    const other = answering.find((each) => opposes(one, each) && opposes(each, one));
    if (other !== undefined) return [one, other];
  }
  return undefined;
}
