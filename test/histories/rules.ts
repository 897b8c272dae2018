/** The four rules that hold what we said against the truth. */
import { overlap, ROWS, TROUBLES as SCENE_TROUBLES } from "../scenes/rules.ts";
import { HOME, identify } from "./acts.ts";
import { mayExplain, tellsOf } from "./claims.ts";
import { isDownAt, type Source } from "./draw.ts";
import type { Check, Course } from "./play/play.ts";
import type { Claim, Page } from "./play/receiver.ts";
import {
  AFTER_OUTAGE_S,
  ELECTIONS_IN_A_ROW,
  ENDS_WITHIN_S,
  OUTAGES,
  RESTART_S,
  TROUBLES,
  type TroubleKind,
} from "./troubles.ts";
import { nameOf, type Moment, type Trouble } from "./truth.ts";

export interface Failure {
  readonly rule:
    | "wrongAllClear"
    | "wrongRow"
    | "silentAllClear"
    | "wrongServer"
    | "missedPage"
    | "pagedTwice"
    | "wrongPlace"
    | "earlyEnd"
    | "lateEnd"
    | "noOwnEnd"
    | "needlessPage"
    | "needlessError";
  /** The trouble, or where there is none, the topic of the page. */
  readonly about: TroubleKind | Claim["topic"] | "check";
  readonly atS: number;
}

/** One trouble, from its first second to its last. */
interface Span {
  readonly trouble: Trouble;
  readonly fromS: number;
  untilS: number;
  /** For each of its seconds, for how long the asked agent has been able to show it. */
  readonly shownForS: number[];
  /** The same, but counted anew when the watcher starts. */
  readonly watchedForS: number[];
}

/** Whether no watcher runs in this second. That excuses only a delay: pages and ends are owed as without a restart. */
type IsDown = (atS: number) => boolean;

/** A page may come this long after its trouble has ended, since it rests on readings from before. */
const LAG_S = 45;
/** Elections within this time are in a row. */
const IN_A_ROW_S = 300;
const CANT_TELL = 2;

export function findFailures(source: Source, course: Course): Failure[] {
  const { moments, momentsAtUrl = moments, pages, checks, restarts = [] } = course;
  const isDown = (atS: number): boolean => isDownAt(restarts, atS);
  const spans = spansOf(moments, isDown);
  const spansAtUrl = spansOf(momentsAtUrl, isDown);
  const pageable = spans.filter(({ trouble }) => mayPage(trouble));
  const incidents = [...Map.groupBy(pages, ({ incident }) => incident).values()];

  return [
    ...checks.flatMap((check) => wrongGoodNews(check, spansAtUrl, source)),
    ...checks.flatMap((check) => wrongServers(check, spansAtUrl, momentsAtUrl)),
    ...pageable.flatMap((span) => missingPage(span, pages, spans, source)),
    ...unfoundedPages(incidents, pageable, spans),
    ...pageable.flatMap((span) => earlyEnd(span, pages)),
    ...incidents.flatMap((incident) => lateEnd(incident, moments, isDown)),
    ...incidents.flatMap((incident) => missingOwnEnd(incident, moments, isDown)),
    ...checks.flatMap((check) => needlessError(check, momentsAtUrl)),
  ].sort((a, b) => a.atS - b.atS);
}

/** Such as `earlyEnd wave`. */
export function kindOf({ rule, about }: Failure): string {
  return `${rule} ${about}`;
}

/** Rule 1: no good news during a lasting trouble. A source that can't show one must say what it hasn't checked. */
function wrongGoodNews({ fromS, atS, code, said }: Check, spans: readonly Span[], source: Source): Failure[] {
  const viewer = identify(source.asked).role === "server" ? "serverCheck" : "clientCheck";
  const okRows = (said.checks ?? []).filter(({ status }) => status === "ok").map(({ check }) => check);

  return spans.flatMap((span): Failure | [] => {
    const { kind: about, datacenter, acceptance, isInDoubt } = span.trouble;
    const { like, shownBy, noticedS, waitS } = TROUBLES[about];
    const hasLasted = (span.shownForS[atS - span.fromS] ?? 0) > noticedS + atS - fromS;
    if (!hasLasted || acceptance !== undefined) return [];

    const isAllClear = said.outcome === "well" || (code === 0 && waitS !== undefined && !isInDoubt);
    if (!shownBy.includes(viewer)) {
      const excuses = datacenter === HOME && like ? SCENE_TROUBLES[like].excuses : ["otherDatacenters"];
      return isAllClear && !overlap(said.unchecked, excuses) ? { rule: "silentAllClear", about, atS } : [];
    }

    if (isAllClear) return { rule: "wrongAllClear", about, atS };
    const ruledOut = datacenter === HOME ? like && ROWS[like] : ["wan"];
    return overlap(okRows, ruledOut ?? []) ? { rule: "wrongRow", about, atS } : [];
  });
}

/** Rule 1: a check beside the watcher names the servers that are down, and none that runs or was retired. */
function wrongServers(
  { fromS, atS, findings = [] }: Check,
  spans: readonly Span[],
  moments: readonly Moment[],
): Failure[] {
  const troubles = moments.slice(Math.max(0, fromS - LAG_S), atS + 1).flat();
  const hides = (trouble: Trouble): boolean => hindersReading(trouble) || trouble.kind === "twinMerged";
  if (findings.length === 0 || troubles.some(hides)) return [];

  const isUnnamed = ({ trouble, shownForS, fromS: sinceS }: Span): boolean =>
    trouble.kind === "serverDown" &&
    !trouble.isInDoubt &&
    (shownForS[atS - sinceS] ?? 0) > LAG_S + atS - fromS &&
    !findings.some(({ members }) => members.includes(trouble.member ?? ""));
  const isNeedless = (name: string): boolean =>
    identify(name).datacenter === HOME && !troubles.some(({ member }) => member === name);
  const down = findings.flatMap(({ kind, members }) => (kind === "serversDown" ? members : []));
  return spans.some(isUnnamed) || down.some(isNeedless) ? [{ rule: "wrongServer", about: "check", atS }] : [];
}

/** Rule 2: a lasting trouble pages in time. */
function missingPage(span: Span, pages: readonly Page[], spans: readonly Span[], source: Source): Failure[] {
  const { trouble } = span;
  const { shownBy, noticedS, waitS = Infinity } = TROUBLES[trouble.kind];
  if (!shownBy.includes(source.reach) || trouble.acceptance === "lapsing") return [];

  const outages = spans.filter((each) => each !== span && OUTAGES.includes(each.trouble.kind));
  const dueAfterS = span.watchedForS.findIndex((shownS, second) => {
    const nowS = span.fromS + second;
    const followsOutage = outages.some((outage) => meets(outage, nowS - shownS - AFTER_OUTAGE_S, nowS));
    return shownS > noticedS + waitS + (followsOutage ? AFTER_OUTAGE_S : 0);
  });
  if (dueAfterS < 0) return [];

  const atS = span.fromS + dueAfterS;
  // New words in an old page wake nobody, so a lost datacenter needs a page that began with it.
  const waking = pages.filter(
    (page) => trouble.kind !== "datacenterUnreachable" || isToldAt(page.atS, trouble, [page]),
  );
  return isToldAt(atS, trouble, waking) ? [] : [{ rule: "missedPage", about: trouble.kind, atS }];
}

/**
 * Rules 2 and 4: each page needs a lasting trouble at the place that it names, and each incident one of its own. Maintenance
 * and the background make none.
 */
function unfoundedPages(
  incidents: readonly (readonly Page[])[],
  pageable: readonly Span[],
  all: readonly Span[],
): Failure[] {
  const failures: Failure[] = [];
  const owners = new Map<Span, readonly Span[]>();

  for (const incident of incidents)
    for (const page of incident) {
      const { atS } = page;
      const claims = claimsAt(page, atS);
      const recent = pageable.filter((span) => meets(span, atS - LAG_S, atS));
      const fitting = recent.filter(({ trouble }) => claims.some((claim) => mayExplain(trouble, claim)));
      const causes = fitting.filter((span) => isLasting(span, all));
      const isElsewhere = fitting.length === 0 && recent.some((span) => isLasting(span, all));

      if (causes[0] === undefined)
        failures.push({ rule: isElsewhere ? "wrongPlace" : "needlessPage", about: topicOf(page), atS });
      else if (page === incident[0] && !assignOne(causes, owners))
        failures.push({ rule: "pagedTwice", about: causes[0].trouble.kind, atS });
    }
  return failures;
}

/** Gives an incident one of its possible causes. An earlier incident makes way if it has another. */
function assignOne(
  causes: readonly Span[],
  owners: Map<Span, readonly Span[]>,
  tried = new Set<Span>(),
): boolean {
  for (const cause of causes) {
    if (tried.has(cause)) continue;
    tried.add(cause);

    const earlier = owners.get(cause);
    if (earlier !== undefined && !assignOne(earlier, owners, tried)) continue;
    owners.set(cause, causes);
    return true;
  }
  return false;
}

/** Rule 3: of the pages that have told of a trouble, one stays open until the repair. They may be reworded meanwhile. */
function earlyEnd({ trouble, fromS, untilS }: Span, pages: readonly Page[]): Failure[] {
  if (trouble.isUnlisted) return [];

  // Until then, the page of an earlier trouble may still end.
  const noticedAtS = fromS + TROUBLES[trouble.kind].noticedS;
  const telling = new Set<Page>();

  for (let atS = fromS; atS < untilS; atS += 1) {
    for (const page of pages) if (isToldAt(atS, trouble, [page])) telling.add(page);
    const lastEndS = Math.max(...[...telling].map(({ endedAtS }) => endedAtS));
    if (lastEndS === atS && atS >= noticedAtS) return [{ rule: "earlyEnd", about: trouble.kind, atS }];
  }
  return [];
}

/** Rule 3: an incident ends soon after the repair can be read. */
function lateEnd(incident: readonly Page[], moments: readonly Moment[], isDown: IsDown): Failure[] {
  const [first] = incident as [Page];
  const claims = incident.flatMap(({ updates }) => updates.flatMap((update) => update.claims));
  const endedAtS = Math.max(...incident.map((page) => page.endedAtS));
  const keepsOpen = (trouble: Trouble): boolean =>
    hindersReading(trouble) || (mayPage(trouble) && claims.some((claim) => mayExplain(trouble, claim)));

  const atS = calmAtS(first.atS, endedAtS, moments, keepsOpen, isDown);
  return atS === undefined ? [] : [{ rule: "lateEnd", about: topicOf(first), atS }];
}

/** Rule 3: the page about a further server ends when that server is back, even if the first is still down. */
function missingOwnEnd(incident: readonly Page[], moments: readonly Moment[], isDown: IsDown): Failure[] {
  const namesIn = (page: Page): string[] =>
    claimsAt(page, page.atS).flatMap(({ kind, names }) => (kind === "serversDown" ? names : []));

  return incident.flatMap((page, index): Failure | [] => {
    const earlier = incident.slice(0, index).filter(({ endedAtS }) => endedAtS > page.atS);
    const own = namesIn(page).filter((name) => !earlier.flatMap(namesIn).includes(name));
    if (own.length === 0) return [];

    const keepsOpen = (trouble: Trouble): boolean =>
      hindersReading(trouble) ||
      trouble.kind === "datacenterUnreachable" ||
      own.includes(trouble.member ?? "");
    const atS = calmAtS(page.atS, page.endedAtS, moments, keepsOpen, isDown);
    const isOtherOpen = atS !== undefined && earlier.some(({ endedAtS }) => endedAtS > atS);
    return isOtherOpen ? { rule: "noOwnEnd", about: "serverDown", atS } : [];
  });
}

/** The first second in this time by which no such trouble has been there for `ENDS_WITHIN_S`. */
function calmAtS(
  fromS: number,
  untilS: number,
  moments: readonly Moment[],
  isSuch: (trouble: Trouble) => boolean,
  isDown: IsDown,
): number | undefined {
  let goodForS = 0;
  for (const [second, moment] of moments.slice(fromS, untilS).entries()) {
    goodForS = moment.some(isSuch) || isDown(fromS + second) ? 0 : goodForS + 1;
    if (goodForS > ENDS_WITHIN_S) return fromS + second;
  }
  return undefined;
}

/** Rule 4, for a single check. It can't date a failure, so any trouble that isn't accepted excuses an error. */
function needlessError({ fromS, atS, code }: Check, moments: readonly Moment[]): Failure[] {
  const recent = moments.slice(Math.max(0, fromS - LAG_S), atS + 1).flat();
  const isExcused = recent.some(
    ({ kind, acceptance }) => acceptance === undefined && (kind !== "datacenterPruned" || code === CANT_TELL),
  );
  return code !== 0 && !isExcused ? [{ rule: "needlessError", about: "check", atS }] : [];
}

/** While it lasts, no request proves a recovery. */
function hindersReading({ kind }: Trouble): boolean {
  return OUTAGES.includes(kind) || kind === "askedLeaderUnreachable";
}

function mayPage({ kind, acceptance }: Trouble): boolean {
  return TROUBLES[kind].waitS !== undefined && acceptance !== "holds";
}

/** Whether it is more than a restart. Short outages add up if one leads into the next. */
function isLasting(span: Span, all: readonly Span[]): boolean {
  if (["quorumLost", "merged", "twinMerged"].includes(span.trouble.kind)) return true;

  const elections = all.filter(
    ({ trouble, untilS }) => trouble.kind === "noLeader" && untilS > span.fromS - IN_A_ROW_S,
  );
  if (elections.indexOf(span) + 1 >= ELECTIONS_IN_A_ROW) return true;

  const before = all.filter(
    (each) => OUTAGES.includes(each.trouble.kind) && meets(each, span.fromS - 1, span.fromS),
  );
  return span.untilS - Math.min(span.fromS, ...before.map(({ fromS }) => fromS)) >= RESTART_S;
}

function isToldAt(atS: number, trouble: Trouble, pages: readonly Page[]): boolean {
  return pages.some((page) => claimsAt(page, atS).some((claim) => tellsOf(claim, trouble)));
}

function claimsAt({ updates, endedAtS }: Page, atS: number): readonly Claim[] {
  return atS >= endedAtS ? [] : (updates.findLast((update) => update.atS <= atS)?.claims ?? []);
}

function topicOf(page: Page): Claim["topic"] {
  return (page.updates[0]?.claims[0] as Claim).topic;
}

function meets(span: Span, fromS: number, untilS: number): boolean {
  return span.fromS <= untilS && span.untilS >= fromS;
}

function spansOf(moments: readonly Moment[], isDown: IsDown): Span[] {
  const spans: Span[] = [];
  const latest = new Map<string, Span>();

  for (const [atS, moment] of moments.entries())
    for (const trouble of moment.filter(({ mayBeOver }) => mayBeOver !== true)) {
      let span = latest.get(nameOf(trouble));
      if (span?.untilS !== atS - 1) {
        span = { trouble, fromS: atS, untilS: atS, shownForS: [], watchedForS: [] };
        latest.set(nameOf(trouble), span);
        spans.push(span);
      }

      span.untilS = atS;
      span.shownForS.push(trouble.isHidden ? 0 : (span.shownForS.at(-1) ?? 0) + 1);
      span.watchedForS.push(trouble.isHidden || isDown(atS) ? 0 : (span.watchedForS.at(-1) ?? 0) + 1);
    }
  return spans;
}
