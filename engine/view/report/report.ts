/**
 * What is wrong with a cluster, and where: a headline, the same rows every time, and one next step. `judge/` makes it,
 * and every output only shows it.
 *
 *     ! Client web-7 of fra has failed; all else is healthy
 *       ! Members   41 alive; web-7 failed
 *       ✔ Leader    fra-server-2
 */
import {
  command,
  marked,
  paragraph,
  section,
  title,
  type Block,
  type Document,
  type Mark,
} from "../../base/document.ts";
import { msg, t, textOf, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { Condition } from "./background.ts";
import type { ClosedPath } from "../kinds/closedPath.ts";
import { isMerge } from "../kinds/findingKinds.ts";
import { hasNature, isKind, type ProblemKind } from "../kinds/problemKinds.ts";
import type { Survey } from "../cluster/survey.ts";
import { datacentersIn, type Subject } from "../kinds/subject.ts";
import type { PoolProblem, PoolView } from "../pool/poolView.ts";
import type { PoolFinding, WholeCluster } from "../cluster/wholeCluster.ts";
import type { PlainFinding } from "./inputs.ts";
import type { Check, Effect, Step } from "../kinds/reportParts.ts";

/** The lines below the rows, in their order. */
const BACKGROUND_LINES = ["retired", "federated", "thisMachine", "leftovers", "accepted"] as const;

export interface Report {
  /** It can be `ok` while the WAN or the network weren't checked. */
  readonly status: Mark;
  readonly headline: Message;
  readonly rows: readonly CheckRow[];
  /** The worst first. The headline and the step are about that one. */
  readonly problems: readonly Problem[];
  /** What marks no row, because it is harmless or out of date. */
  readonly notes: readonly Problem[];
  /** What marks no row, because the problem in its `explainedBy` says it all. */
  readonly explained: readonly Problem[];
  /** What the user has accepted. It marks no row. */
  readonly accepted: readonly Accepted[];
  /** What the old name of a rebuilt server causes. It marks no row. */
  readonly retired: readonly Problem[];
  /** A line is "" if there is nothing to say. */
  readonly backgroundLines: Readonly<Record<(typeof BACKGROUND_LINES)[number], Message>>;
  readonly step: Step;
  /** For each problem, the step as it would be if that one came first. It keeps the cautions of the others. */
  readonly steps: ReadonlyMap<Problem, Step>;
  /** Whether the whole member list was read and, where there is Raft, the leader. */
  readonly isRead: boolean;
  readonly survey: Survey;
  /** The lists of a live cluster, in which an incident looks up its members. */
  readonly whole?: WholeCluster;
  /** For a cluster of several pools, the part of this report that concerns each, by its id. */
  readonly shares: ReadonlyMap<string, Report>;
}

/**
 * The colour and the icon of a problem on every screen. Clusters are listed in this order, since a merge can last hours.
 * `known` is no news, like a few leftovers. Only `incidents/shownReport.ts` says `recovering`.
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
  /** Its evidence, if a detector has found it. */
  readonly finding?: PlainFinding;
  /** The same finding in the pool that shows it, if that is watched. Buttons and alarms need it. */
  readonly live?: PoolFinding;
  /** The problem that causes this one, by the table in `judge/explain/explanations.ts`. */
  readonly explainedBy?: Problem;
  /** Where a firewall may cause it. */
  readonly closed?: ClosedPath;
  /** What the user would have to accept to set this problem aside. Absent if it can't be accepted. */
  readonly toAccept?: readonly Condition[];
}

export interface Accepted {
  readonly condition: Condition;
  /** `back`: its subject was read as present. `unknown`: no list has that name. `home`: it names the datacenter that is asked. */
  readonly state: "applies" | "back" | "unknown" | "home" | "exceeded";
  /** The datacenter that is out of sight because of it. The report says nothing about that one. */
  readonly datacenter?: string | undefined;
  readonly problems: readonly Problem[];
}

export interface CheckRow extends Effect {
  readonly facts: Message;
  /** The part of `facts` that is not from a problem; "" if there is none. */
  readonly ownFacts: Message;
  /** A line for each error besides the one in `facts`. */
  readonly moreErrors: readonly Message[];
  /** The worst first. */
  readonly problems: readonly Problem[];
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
export function overallTone({ problems, status }: Report | CheckRow): Tone {
  // A row's own facts can be worse than its problems: there is no leader, and one API doesn't answer.
  const isOwnError = status === "error" && problems.every((problem) => problem.status !== "error");
  return problems.length === 0 || isOwnError ? STATUS_TONES[status] : toneOf(problems);
}

/** The tone of a selection of problems in the report's order. */
export function toneOf(problems: readonly Pick<Problem, "tone">[]): Tone {
  const [first] = problems;
  if (first?.tone === "merge") return "merge";

  // News may rank before an old outage or old failures, but doesn't make them look better.
  return TONES.find((tone) => tone !== "merge" && problems.some((each) => each.tone === tone)) ?? "well";
}

export function hasProblem(
  { problems }: { readonly problems: readonly Pick<Problem, "kind">[] },
  ...kinds: readonly ProblemKind[]
): boolean {
  return problems.some(({ kind }) => kinds.includes(kind));
}

/** The members reach one that this machine doesn't, so it is no trouble of the pool. */
export function isOnlyMissedHere({ kind, status }: Problem): boolean {
  return kind === "thisMachine" && status === "ok";
}

/** Whether pools are merged right now. */
export function hasMerge({ problems }: { readonly problems: readonly Pick<Problem, "kind">[] }): boolean {
  return problems.some((problem) => hasNature(problem, "merge"));
}

export function isOrWasMerge(problem: Pick<Problem, "kind">): boolean {
  return hasNature(problem, "merge") || problem.kind === "pastMerge";
}

/** The merges, also those that are over but have left members behind. */
export function mergesIn({ problems, notes }: Report): Problem[] {
  return [...problems, ...notes].filter(isOrWasMerge);
}

/** Any sign that the cluster has another one's members: a merge, what it left behind, a doubt, or an open question. */
export function suspectedMerge({
  problems,
  notes = [],
}: Pick<Report, "problems"> & Partial<Report>): Problem | undefined {
  return (
    problems.find(({ finding }) => finding !== undefined && isMerge(finding)) ??
    [...problems, ...notes].find((problem) => isOrWasMerge(problem) || problem.kind === "question")
  );
}

/** Why no port may be opened: a merge, what it has left behind, or a split, which may be a separation. */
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
 * Any sign that members which are listed as failed may be running on another side. A guard minds those that are explained,
 * accepted or out of date too.
 */
export function divisionsIn({ problems, notes, explained, accepted }: Report): Problem[] {
  return [...problems, ...notes, ...explained, ...accepted.flatMap((each) => each.problems)].filter(
    (problem) => hasNature(problem, "merge", "question", "split") || isKind(problem, "pastMerge", "oneApart"),
  );
}

export function problemsIn({ problems }: Report, datacenter: string): Problem[] {
  return problems.filter(({ subject }) => datacentersIn(subject).includes(datacenter));
}

/** The findings that count, each once however many pools show it. */
export function findingsIn({ problems, notes }: Report): PlainFinding[] {
  return [...problems, ...notes].flatMap(({ finding }) => finding ?? []);
}

export function shareOf(report: Report, { info }: PoolView): Report {
  return report.shares.get(info.id) ?? report;
}

/** The report for a terminal, a pipe, an assistant or a page. */
export function reportDocument({ status, headline, rows, backgroundLines, step, survey }: Report): Document {
  return [
    marked(status, headline),
    rows.flatMap(({ check, status, facts, moreErrors }) =>
      [facts, ...moreErrors].map((line) => marked(status, line, checkTitle(check, survey))),
    ),
    BACKGROUND_LINES.map((name) => backgroundLines[name])
      .filter((line) => line !== "")
      .map((line) => paragraph(line)),
    step.flatMap(({ text, commands = [] }) => [
      paragraph(text),
      ...commands.map((line) => command(textOf(line))),
    ]),
  ];
}

/** For `--verbose`: each problem that another one explains, with that cause. */
export function explainedBlocks({ problems, explained }: Report): Block[] {
  const lines = [...problems, ...explained].flatMap(({ sentence, explainedBy }) =>
    explainedBy === undefined ? [] : msg`${sentence} Explained by: ${explainedBy.label}.`,
  );
  return section(title(t`Effects of other problems`), lines);
}
