/** The verdicts on the pools of the picture, in its words: what is wrong and where, the worst first. */
import type { CheckResult } from "../../engine/view/checkResult.ts";
import { clockText, escapeControlChars, listed, wholeText } from "../../engine/view/formatting.ts";
import { seenIn } from "../../engine/view/poolVerdict.ts";
import { uncheckedBy } from "../../engine/view/unchecked.ts";
import { compareReasons, findingsOf, outcomeOf, type Reason } from "../../engine/view/verdict.ts";
import { findMember, isTest, stateCode, type FindingRow } from "../../engine/view/view.ts";
import type { WholeCluster } from "../../engine/view/wholeCluster.ts";
import { t, textOf } from "../l10n.ts";
import { shortName } from "./dots.ts";
import type { Group } from "./groups.ts";
import type { Link, LinkKind } from "./links.ts";
import type { DividedPool, Picture } from "./picture.ts";

export interface Headline {
  readonly kind: LinkKind;
  readonly text: string;
}

const KINDS = { merged: "merge", trouble: "degraded", unknown: "question", well: "well" } as const;

/**
 * Never empty. What two pools both show is said once, by the one from which the whole cluster has it. A check sees
 * more than observing does, so there is no all-clear above a result that has none.
 */
export function headlinesOf(picture: Picture, check?: CheckResult): Headline[] {
  const { whole, pools, hidden } = picture;
  const reasons = pools
    .flatMap((pool) => pool.verdict.reasons.map((reason) => ({ pool, reason })))
    .filter(({ pool, reason }) => !isRepeated(reason, pool, whole))
    .sort((a, b) => compareReasons(a.reason, b.reason));
  const said = reasons.flatMap(({ pool, reason }) => linesOf(reason, pool, picture));
  const lines = [
    ...(said.length === 0 ? [aboutCheck(check) ?? allAlive(picture)] : said),
    ...(hidden === 0
      ? []
      : [{ kind: "question", text: t`${hidden} more groups aren't drawn. See Members.` } as const]),
  ];
  return lines
    .filter(({ text }, at) => lines.findIndex((other) => other.text === text) === at)
    .map(({ kind, text }) => ({ kind, text: escapeControlChars(text) }));
}

/** What an all-clear about the picture doesn't cover. A test cluster has nothing but its gossip. */
export function uncheckedText({ whole, pools }: Picture): string {
  const poolTypes = pools.map(({ view }) => view.info.poolType);
  return isTest(whole.own) ? "" : textOf(uncheckedBy({ ...seenIn(whole.own), poolTypes }).sentence);
}

function aboutCheck(check: CheckResult | undefined): Headline | undefined {
  if (check?.health === undefined || check.health.outcome === "well") return undefined;
  return {
    kind: KINDS[check.health.outcome],
    text: t`Checked at ${clockText(check.atMs)}: ${check.health.summary}`,
  };
}

function isRepeated(
  { kind, finding, names = [] }: Reason<FindingRow>,
  { view }: DividedPool,
  whole: WholeCluster,
): boolean {
  if (finding !== undefined) return !whole.showsFinding(view, finding);
  return (
    kind === "returned" && !names.some((name) => whole.shows({ view, id: findMember(view, name) ?? -1 }))
  );
}

/** A link that shows the reason has the better words for it: it knows the names of both ends. */
function linesOf(reason: Reason<FindingRow>, pool: DividedPool, { whole, links }: Picture): Headline[] {
  const { name } = pool.view.info;
  const kind = KINDS[outcomeOf(reason)];
  if (reason.kind === "silent")
    return [{ kind, text: t`No current data from ${name}: this is its last known state.` }];
  const shown = pool.links
    .filter((link) => isAbout(link, reason))
    // The pools of both sides have the same link, and the picture draws one of them.
    .map((link) => links.find(({ key, kind: drawn }) => key === link.key && drawn === link.kind) ?? link)
    .flatMap(({ kind: drawn, sentence }) =>
      sentence === undefined ? [] : [{ kind: drawn, text: sentence }],
    );
  if (reason.finding !== undefined && shown.length === 0) {
    const isDoubtful = reason.finding.certainty === "possible";
    return [{ kind, text: isDoubtful ? t`Possibly: ${reason.sentence}` : textOf(reason.sentence) }];
  }
  const line = (text: string): Headline => ({
    kind,
    text: pool.view === whole.own ? text : `${name} · ${text}`,
  });
  if (reason.kind === "failed" || reason.kind === "suspect")
    return [...shown, ...aboutOthers(pool, reason.kind, whole).map(line)];
  return shown.length > 0 ? shown : [line(textOf(reason.sentence))];
}

function isAbout(link: Link, { kind, finding }: Reason<FindingRow>): boolean {
  if (finding !== undefined) return link.finding === finding;
  if (kind === "split") return link.to.by === "split";
  if (kind === "failed") return link.kind === "broken" && link.to.by !== "split";
  return kind === "question" && link.kind === "question";
}

/** The members in this state for which no link or finding has said why, in one sentence or none. */
function aboutOthers(
  { view, groups, links, verdict }: DividedPool,
  state: "failed" | "suspect",
  whole: WholeCluster,
): string[] {
  const isExplained = (group: Group): boolean =>
    links.some(({ to, kind }) => to === group && to.by !== "split" && ["broken", "separated"].includes(kind));
  const named = new Set(findingsOf(verdict, "problem").flatMap(({ members }) => members));
  const code = stateCode(state);
  const ids = groups
    .filter((group) => !isExplained(group))
    .flatMap(({ ids, states }) => ids.filter((id) => states[id] === code && !named.has(id)))
    .filter((id) => whole.shows({ view, id }));
  if (ids.length === 0) return [];
  const names = listed(ids.map((id) => shortName(view, id)));
  return [
    state === "failed"
      ? t`${names} ${ids.length}{has|have} failed.`
      : t`${names} ${ids.length}{is|are} suspected.`,
  ];
}

function allAlive({ cards, links, hidden }: Picture): Headline {
  if (hidden > 0) return { kind: "well", text: t`No problems seen.` };
  const alive = cards.reduce((sum, { counts }) => sum + counts.alive, 0);
  const members = alive === 1 ? t`1 member is alive` : t`${wholeText(alive)} members are alive`;
  const where = listed(cards.map(({ title }) => title));
  const ends = links
    .filter(({ to }) => to.view.info.poolType === "wan")
    .flatMap(({ from, to }) => [from.key, to.key]);
  const isFederated = cards.every(({ key }) => ends.includes(key));
  return {
    kind: "well",
    text: isFederated
      ? t`No problems seen: ${members} in the federation of ${where}.`
      : t`No problems seen: ${members} in ${where}.`,
  };
}
