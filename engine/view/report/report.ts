/**
 * The type of the report, which says what is wrong with a cluster and where, and the functions that query it.
 * `judge/makeReport.ts` makes the report. The terminal, the dashboard, the side bar and JSON only show it.
 *
 * A report has a headline, one next step, and a fixed set of rows (one per "check", such as Members or Leader).
 * `reportDocument.ts` prints them.
 *
 * A "problem" is anything that stands in the way of "healthy": a detector's finding, a member that is down, or
 * something that couldn't be read. A "merge" is two pools that have become one by accident, and a "split" is one pool
 * whose parts don't reach each other. A "leftover" is a client that failed long ago and is still listed.
 */
import { withAcceptCommand } from "../text/commandWords.ts";
import type { Mark } from "../../base/document.ts";
import { distinct, listed, msg, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { Condition } from "./background.ts";
import type { ClosedPath } from "../kinds/closedPath.ts";
import { isMerge } from "../kinds/findingKinds.ts";
import { hasNature, isKind, type ProblemKind } from "../kinds/problemKinds.ts";
import type { Survey } from "../cluster/survey.ts";
import { datacentersIn, type Subject } from "../kinds/subject.ts";
import type { FindingWords, PoolProblem, PoolView } from "../pool/poolView.ts";
import type { ServerList } from "../pool/serverList.ts";
import type { PoolFinding, WholeCluster } from "../cluster/wholeCluster.ts";
import type { PlainFinding } from "./inputs.ts";
import type { Check, Effect, Step } from "../kinds/reportParts.ts";
import { isPoolOf, type SeparatedMerge } from "../separation/knownMerge.ts";

/** The lines below the rows, in their order. */
export const BACKGROUND_LINES = [
  "certificates",
  "retired",
  "federated",
  "thisMachine",
  "leftovers",
  "accepted",
] as const;

export interface Report {
  /** The headline's mark, which decides the verdict. It is `ok` only if nothing is `unproved`. */
  readonly status: Mark;
  readonly headline: Message;
  /** What the headline leaves out of the first problem, such as why we can't tell; "" if it says it all. */
  readonly detail: Message;
  /** A line for each further problem that no row shows, such as "Also: ams is cut off from fra." */
  readonly further: readonly Message[];
  readonly rows: readonly CheckRow[];
  /** The worst first. The headline and `step` are about the first problem. */
  readonly problems: readonly Problem[];
  /** Problems that affect no row's status, because they are harmless or out of date. */
  readonly notes: readonly Problem[];
  /** Problems that affect no row's status, because they are only effects of the problem in their `explainedBy`. */
  readonly explained: readonly Problem[];
  /**
   * The conditions that the user has accepted as known, with the problems that they cover. Those affect no row's
   * status.
   */
  readonly accepted: readonly Accepted[];
  /** Problems caused by the old name of a server that was rebuilt under a new one. They affect no row's status. */
  readonly retired: readonly Problem[];
  /** Extra lines below the rows, such as "Accepted: the absence of web-7." A line is "" if there is nothing to say. */
  readonly backgroundLines: Readonly<Record<(typeof BACKGROUND_LINES)[number], Message>>;
  /** What the user should do next. */
  readonly step: Step;
  /** For each problem, what `step` would be if that problem came first. It includes the cautions of the other problems. */
  readonly steps: ReadonlyMap<Problem, Step>;
  /** The rows that "well" needs, and that weren't read. `judge/rate/proof.ts` says what that takes. */
  readonly unproved: readonly Check[];
  /** What was read, and what was counted there. */
  readonly survey: Survey;
  /** Only for a live cluster: its member lists. Incident tracking looks up there what has become of a member. */
  readonly whole?: WholeCluster;
  /** That of the report's `Hints`, for advice that is worded later, as in an alert. */
  readonly acceptCommand?: string | undefined;
  /** Only for a cluster that a monitor follows: which servers should run, and what has become of the others. */
  readonly serverLists?: readonly ServerList[] | undefined;
  /** For a cluster of several pools: the part of this report that concerns each pool, by pool id. */
  readonly shares: ReadonlyMap<string, Report>;
}

/**
 * A tone selects the colour and the icon of a problem on every screen. Lists of clusters are sorted in this order; an
 * outage comes before a merge, since a merge can last for hours.
 * - `silent`: no source of the cluster answers.
 * - `doubt`: something may be wrong, or wasn't checked.
 * - `recovering`: the trouble has just ended. Only `incidents/shownReport.ts` sets this tone.
 * - `known`: it needs no attention, like a few leftovers, or what the user has accepted.
 */
export const TONES = [
  "outage",
  "merge",
  "silent",
  "trouble",
  "doubt",
  "recovering",
  "known",
  "well",
] as const;
export type Tone = (typeof TONES)[number];

export interface Problem extends Effect {
  readonly kind: ProblemKind;
  readonly subject: Subject;
  readonly tone: Tone;
  /** A few words, such as `Quorum lost in ams` or `web-7 failed`. */
  readonly label: Message;
  readonly sentence: Message;
  readonly step?: Step | undefined;
  /** The members that it names, as people know them. */
  readonly names: readonly string[];
  /** For failed members: how long ago the first was seen to fail, if any was. */
  readonly failedForMs?: number;
  /** Why a source gives no answer. */
  readonly cause?: PoolProblem | undefined;
  /** The finding behind the problem, with its evidence, if a detector has found it. */
  readonly finding?: PlainFinding;
  /** The same finding with the view of its pool, if that pool is observed live. Buttons and alarms need it. */
  readonly live?: PoolFinding;
  /** For a merge that is remembered: its sides, and how far apart they are by now. */
  readonly merge?: SeparatedMerge;
  /** The problem that causes this one, by the table in `judge/explain/explanations.ts`. */
  readonly explainedBy?: Problem;
  /** Its known cause, such as "large packets don't reach it", which has also given the step. */
  readonly because?: Message;
  /** The addresses of its members, by their `names`, if a live list has them. */
  readonly ips?: ReadonlyMap<string, string>;
  /** True if it was found from afar, as in the WAN pool, and the datacenter's own answers agree. */
  readonly isConfirmed?: boolean;
  /** The traffic that a firewall may be blocking, if that could be the cause. */
  readonly closed?: ClosedPath;
  /** What the user would have to accept to set this problem aside. Absent if it can't be accepted. */
  readonly toAccept?: readonly Condition[];
}

export interface Accepted {
  readonly condition: Condition;
  /**
   * - `applies`: the condition is in effect.
   * - `back`: the accepted member, datacenter or link was seen to work again.
   * - `unknown`: no list has that name.
   * - `home`: it names the datacenter that Lanekeeper asks, whose absence can't be accepted.
   * - `exceeded`: there are more leftovers than the accepted number.
   */
  readonly state: "applies" | "back" | "unknown" | "home" | "exceeded";
  /** The datacenter that can't be seen because of the accepted absence or broken link. The report says nothing about it. */
  readonly datacenter?: string | undefined;
  readonly problems: readonly Problem[];
}

/** Whether something is wrong that the report would show without this acceptance. */
export function coversProblems({ problems, datacenter }: Accepted): boolean {
  return problems.length > 0 || datacenter !== undefined;
}

export interface CheckRow extends Effect {
  /** A few words of fact, such as `41 alive, 1 failed`. Empty if nothing was checked. */
  readonly lines: readonly RowLine[];
  /** The status to print. It is better than `status` if that is due to another row, as when a dead server at home is missing from the WAN pool too. */
  readonly mark: Mark;
  readonly omissions: readonly Omission[];
  /** The whole row as one text, for JSON and pages: `3 of 3 run; not checked: how many servers can be lost`. */
  readonly facts: Message;
  /** The worst first. */
  readonly problems: readonly Problem[];
}

export interface RowLine {
  readonly status: Mark;
  /** The datacenter, in a row that has a line for each. */
  readonly place?: string;
  readonly facts: Message;
}

/** Something that wasn't checked, such as "the leader", and how to get it checked: "add the URL of an agent". */
export interface Omission {
  readonly what: Message;
  readonly how?: Message | undefined;
  /** In place of `how`, if there is nothing to add or run. Only `--verbose` prints it. */
  readonly why?: Message | undefined;
}

export const CHECK_TITLES: Readonly<Record<Check, Message>> = {
  members: msg`Members`,
  servers: msg`Servers`,
  leader: msg`Leader`,
  wan: msg`WAN`,
  rings: msg`Rings`,
  merges: msg`Merges`,
  network: msg`Network`,
};

/** Nomad has regions, but no WAN pool. */
export function checkTitle(check: Check, { kind }: Survey): Message {
  return check === "wan" && PRODUCTS[kind].clusterNoun === "region" ? msg`Regions` : CHECK_TITLES[check];
}

const STATUS_TONES = { error: "outage", warning: "trouble", unchecked: "doubt", ok: "well" } as const;

/** The tone of a whole report or row, on every screen. Without a problem, it is `well` only if it was checked. */
export function overallTone(judged: Report | CheckRow): Tone {
  const { problems, status } = judged;
  if (status === "ok" && "accepted" in judged && judged.accepted.some(coversProblems)) return "known";

  // The status can be worse than all problems: a row says that there is no leader, and its only problem is a silent
  // API.
  const isOwnError = status === "error" && problems.every((problem) => problem.status !== "error");
  return problems.length === 0 || isOwnError ? STATUS_TONES[status] : toneOf(problems);
}

/** The tone of a selection of problems in the report's order. */
export function toneOf(problems: readonly Pick<Problem, "tone">[]): Tone {
  const [first] = problems;
  if (first?.tone === "merge") return "merge";

  // Take the worst tone, not the first: a new, minor problem may be ranked before an old outage.
  return TONES.find((tone) => tone !== "merge" && problems.some((each) => each.tone === tone)) ?? "well";
}

export function hasProblem(
  { problems }: { readonly problems: readonly Pick<Problem, "kind">[] },
  ...kinds: readonly ProblemKind[]
): boolean {
  return problems.some(({ kind }) => kinds.includes(kind));
}

/** Whether the problem is only that this machine can't reach a member which the other members do reach. */
export function isOnlyMissedHere({ kind, status }: Problem): boolean {
  return kind === "thisMachine" && status === "ok";
}

/** Whether the problem is only that a certificate will expire. It is one of the `notes`, and the only one that alerts. */
export function isAdvanceWarning({ kind }: Pick<Problem, "kind">): boolean {
  return kind === "certificateExpiring";
}

/** All that can be part of an incident, the worst first. */
export function trackedIn({ problems, notes }: Report): Problem[] {
  return [...problems, ...notes.filter(isAdvanceWarning)];
}

/** Whether pools are merged right now. */
export function hasMerge({ problems }: { readonly problems: readonly Pick<Problem, "kind">[] }): boolean {
  return problems.some((problem) => hasNature(problem, "merge"));
}

export function isOrWasMerge(problem: Pick<Problem, "kind">): boolean {
  return hasNature(problem, "merge") || problem.kind === "pastMerge";
}

/** Whether only an agent that is cut off itself says this of another datacenter. Its own cut comes first. */
export function isWordOfCutOffAgent({ check, explainedBy }: Problem): boolean {
  return check === "wan" && explainedBy?.kind === "cutOff";
}

/** Whether the problem asks about a second whole set of servers that has just arrived. Only that question has names. */
export function isAboutArrival({ kind, names }: Pick<Problem, "kind" | "names">): boolean {
  return kind === "question" && names.length > 0;
}

/** The merges, also those that are over but have left members behind. */
export function mergesIn({ problems, notes }: Report): Problem[] {
  return [...problems, ...notes].filter(isOrWasMerge);
}

/**
 * The first sign that the cluster has members of another one: a merge of any certainty, members left behind by a past
 * merge, or an unanswered "one pool or two?".
 */
export function suspectedMerge({
  problems,
  notes = [],
}: Pick<Report, "problems"> & Partial<Report>): Problem | undefined {
  return (
    problems.find(({ finding }) => finding !== undefined && isMerge(finding)) ??
    [...problems, ...notes].find((problem) => isOrWasMerge(problem) || problem.kind === "question")
  );
}

/**
 * The problem that makes it unsafe to offer rules that open ports, if any: a sign of a merge, or a split. A split may
 * be a deliberate separation, which open ports would undo.
 */
export function forbidsOpening({
  problems,
  notes,
  explained,
}: Pick<Report, "problems" | "notes" | "explained">): Problem | undefined {
  return suspectedMerge({ problems, notes: [...notes, ...explained] }) ?? suspectedSplit({ problems });
}

export function suspectedSplit({ problems }: Pick<Report, "problems">): Problem | undefined {
  return problems.find((problem) => hasNature(problem, "split"));
}

/**
 * All signs that members which are listed as failed may be running on the other side of a merge or a split. The checks
 * before a force-leave rely on this, so it includes problems that are explained, accepted or out of date.
 */
export function divisionsIn({ problems, notes, explained, accepted }: Report): Problem[] {
  return [...problems, ...notes, ...explained, ...accepted.flatMap((each) => each.problems)].filter(
    (problem) =>
      hasNature(problem, "merge", "split") ||
      isKind(problem, "pastMerge", "oneApart") ||
      asksAboutMerge(problem),
  );
}

/** Whether the problem is a sign that some members are another cluster's, which only the user can settle. */
export function asksAboutMerge(problem: Problem): boolean {
  const { kind, check, status } = problem;
  return hasNature(problem, "question") || (kind === "gap" && check === "merges" && status === "warning");
}

export function problemsIn({ problems }: Report, datacenter: string): Problem[] {
  return problems.filter(({ subject }) => datacentersIn(subject).includes(datacenter));
}

/** The findings behind the report's problems and notes, each once however many pools show it. */
export function findingsIn({ problems, notes, acceptCommand }: Report): PlainFinding[] {
  return [...problems, ...notes].flatMap(({ finding }) =>
    finding ? { ...finding, firstStep: withAcceptCommand(finding.firstStep, acceptCommand) } : [],
  );
}

/** The part of the report that concerns one pool; the whole report if the cluster has only that pool. */
export function shareOf(report: Report, { info }: PoolView): Report {
  return report.shares.get(info.id) ?? report;
}

/** All that wasn't checked, such as "the leader and whether all gossip ports are open"; "" if there is nothing. */
export function uncheckedIn({ rows }: Report): Message {
  const all = distinct(rows.flatMap(({ omissions }) => omissions.map(({ what }) => what)));
  return all.length === 0 ? "" : listed(all, Infinity);
}

/** The remembered merges, whether their sides still gossip or not. */
export function knownMergesIn(report: Pick<Report, "problems" | "notes">): NonNullable<Problem["merge"]>[] {
  return [...report.problems, ...report.notes].flatMap(({ merge }) => merge ?? []);
}

/** The names of the members whose suspicions and failures come from the cut between the sides of a merge. */
export function excusedIn(report: Report): ReadonlySet<string> {
  return new Set(
    knownMergesIn(report).flatMap(({ separation: { stage, excused, far } }) =>
      // Our side gave those up at the cut, whenever they died.
      stage === "onePool" ? excused : [...excused, ...far.failedAtHome],
    ),
  );
}

/** The remembered merges of the pool that this view shows. None while there is no report. */
export function knownMergesOf(report: Report | undefined, view: PoolView): NonNullable<Problem["merge"]>[] {
  return report === undefined ? [] : knownMergesIn(report).filter((merge) => isPoolOf(merge, view));
}

/**
 * The findings that every guard must heed: those of the view, and the merges that only the report remembers. Two merged
 * clusters of three servers look like one cluster once a server has died, but they still share Raft.
 */
export function standingFindings(report: Report | undefined, view: PoolView): FindingWords[] {
  const remembered = [...(report?.problems ?? []), ...(report?.notes ?? [])].flatMap((problem) => {
    const { merge } = problem;
    return merge !== undefined && hasNature(problem, "merge") && isPoolOf(merge, view)
      ? (merge.finding ?? [])
      : [];
  });
  return [
    ...view.findings,
    ...remembered.filter(({ kind }) => !view.findings.some((each) => each.kind === kind)),
  ];
}
