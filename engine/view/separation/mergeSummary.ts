/**
 * Writes a Markdown summary of a merge (two gossip pools that have become one), to paste into a chat during the
 * incident or into a postmortem. The dashboard and `observe/recording/incidentReport.ts` use it. It has lines such as:
 *
 *     First contact: 2026-03-02 09:12:03Z, stage-1 (10.2.0.4:8301)
 *     Joined through: probably stage-1
 *     Members of the other side: 5 at the peak, 0 alive in this pool now
 *
 * "The other side" are the members that came from the other pool, which the "finding" (the diagnosis of the merge)
 * lists. A "view" is the state of the pool at one moment. A "runbook" is the guided procedure that separates the pools;
 * its `now` is set while it is under way.
 */
import { literal, section, subtitle, title, type Document } from "../../base/document.ts";
import { toMarkdown } from "../../base/markdown.ts";
import { utcText } from "../../base/time.ts";
import { t } from "../../base/message.ts";
import { ORIGINS } from "../pool/columns.ts";
import { isActive } from "../members/memberStates.ts";
import type { RunbookView } from "./runbookPage.ts";
import type { JoinLine } from "./mergedPool.ts";
import { idsWith, memberRow, stateOf, type FindingRow, type PoolView } from "../pool/poolView.ts";
import { CERTAINTY_TEXTS } from "../text/formatting.ts";

/** How the other side first appeared in the pool. */
export interface FirstContact {
  /** The first member of the other side; undefined if several appeared together. */
  readonly member: { readonly name: string; readonly address: string } | undefined;
  /** When it appeared, ms since 1970; undefined if the other side was there before observing began. */
  readonly atMs: number | undefined;
  /** The member whose join merged the pools, if Serf's Lamport clock points to exactly one. */
  readonly through: string | undefined;
}

/** The course of one merge. Times are ms since 1970. */
export interface MergeHistory {
  /** The view and the finding at the peak, when most members of the other side were alive in the pool. */
  readonly view: PoolView;
  readonly finding: FindingRow;
  /** When observing began. */
  readonly fromMs: number;
  readonly noticedMs: number;
  readonly contact: FirstContact | undefined;
  /**
   * The latest state. `merge` is undefined once the merge is over. Its kind may have changed since the peak, and so may
   * the safe next step.
   */
  readonly last: { readonly atMs: number; readonly alive: number; readonly merge: FindingRow | undefined };
}

/** What was done about the merge: the runbook that separates the pools, and the config lines found to join them. */
export interface Response {
  readonly runbook: RunbookView | undefined;
  readonly lines: readonly JoinLine[];
  /** Whether to leave out all names. Only the steps, times and counts of a runbook remain. */
  readonly isRedacted: boolean;
}

/**
 * The first contact of the merge that the finding is about; undefined if it lists no members. Observing began at
 * `fromMs`.
 */
export function firstContact(
  view: PoolView,
  { members }: FindingRow,
  fromMs: number,
): FirstContact | undefined {
  const { firstSeenMs, origin } = view.columns;
  const [id, next] = members.toSorted((a, b) => (firstSeenMs[a] ?? 0) - (firstSeenMs[b] ?? 0));
  if (id === undefined) return undefined;

  const { name, address, firstSeenMs: atMs } = memberRow(view, id);

  const named = new Set(members);
  const bridge = ORIGINS.indexOf("bridge");
  const inviter = ORIGINS.indexOf("inviter");
  // The join came either from a member of the other side (origin `bridge`), or from one of this side (`inviter`).
  const [joiner, ...more] = [
    ...members.filter((each) => origin[each] === bridge),
    ...idsWith(view, origin, inviter).filter((each) => !named.has(each)),
  ];
  const through = joiner === undefined || more.length > 0 ? undefined : memberRow(view, joiner).name;

  const isInFirstList = atMs <= fromMs;
  const member = next !== undefined && firstSeenMs[next] === atMs ? undefined : { name, address };
  return { member, atMs: isInFirstList ? undefined : atMs, through };
}

/** How many of the finding's members still gossip in the pool. */
export function countAlive({ columns }: PoolView, { members }: FindingRow): number {
  return members.filter((id) => isActive(stateOf(columns.state[id]))).length;
}

/** Markdown that ends with `appendix`. Times are in UTC, because readers may be in other time zones. */
export function incidentSummary(incident: MergeHistory, response: Response, appendix: Document = []): string {
  const { view, finding, noticedMs, last } = incident;
  const { certainty, sentence, evidence } = last.merge ?? finding;
  const lines = response.isRedacted ? [] : response.lines;

  // A runbook that ended before this merge is about an earlier one.
  const isEarlier = response.runbook?.now === undefined && endOf(response.runbook) < noticedMs;
  const runbook = isEarlier ? undefined : response.runbook;

  return toMarkdown([
    section(title(literal(`${view.info.name}, ${utcText(last.atMs)}`)), [
      stateText(incident, runbook, response.isRedacted),
      last.merge === undefined
        ? t`Finding at the peak (${CERTAINTY_TEXTS[certainty]}): ${sentence}`
        : t`Finding (${CERTAINTY_TEXTS[certainty]}): ${sentence}`,
      ...contactLines(incident),
      t`Noticed: ${utcText(noticedMs)}`,
      ...lines.map((each) => `${each.path}:${each.line}: ${each.sentence}`),
      t`Members of the other side: ${finding.members.length} at the peak, ${last.alive} alive in this pool now`,
    ]),
    section(subtitle(t`What was done`), runbook === undefined ? [] : doneLines(runbook, response.isRedacted)),
    section(subtitle(t`Evidence`), evidence),
    ...appendix,
  ]);
}

function contactLines({ contact, fromMs }: MergeHistory): string[] {
  if (contact === undefined) return [];
  const { atMs, member, through } = contact;
  const joined = through === undefined ? t`Joined through: unknown` : t`Joined through: probably ${through}`;
  if (atMs === undefined) return [t`First contact: before observing began at ${utcText(fromMs)}`, joined];
  if (member === undefined) return [t`First contact: ${utcText(atMs)}, several members at once`, joined];
  return [t`First contact: ${utcText(atMs)}, ${member.name} (${member.address})`, joined];
}

/**
 * The summary's first sentence: how far the separation has come. It calls the pools separate only if a runbook has
 * finished and the view shows no merge.
 */
function stateText({ last }: MergeHistory, runbook: RunbookView | undefined, isRedacted: boolean): string {
  if (runbook?.now !== undefined) {
    const { steps, now, alarm } = runbook;
    const at = steps.findIndex(({ state }) => state === "current");
    const title = steps[at]?.title ?? "";
    const step =
      alarm === ""
        ? t`Now at step ${at + 1} of ${steps.length}, ${title}`
        : t`Stopped at step ${at + 1} of ${steps.length}, ${title}`;
    return isRedacted ? step : `${step}: ${alarm || now.progress}`;
  }
  if (last.merge !== undefined) return t`Not separated yet. Next: ${last.merge.firstStep}`;
  return runbook === undefined
    ? t`No member of the other side is alive in this pool. No runbook has verified that the pools stay separate.`
    : t`Separate again: all steps of the runbook were done at ${utcText(endOf(runbook))}`;
}

function endOf(runbook: RunbookView | undefined): number {
  return runbook?.steps.at(-1)?.verifiedAtMs ?? 0;
}

function doneLines({ steps, record, isolation }: RunbookView, isRedacted: boolean): string[] {
  if (!isRedacted) return record.toReversed().map(({ atMs, text }) => `${utcText(atMs)} ${text}`);
  const done = steps
    .filter(({ state }) => state === "done")
    .map(({ title, verifiedAtMs }) => t`${utcText(verifiedAtMs)} ${title}: done`);
  if (isolation === undefined || isolation.atMs === 0) return done;
  const blocked = isolation.pairs.filter(({ verdict }) => verdict === "blocked").length;
  return [
    ...done,
    t`Last test of the isolation, ${utcText(isolation.atMs)}: ${blocked} of ${isolation.pairs.length} pairs blocked`,
  ];
}
