/** What `observe` prints about one pool: its members, then a line for each change, and a summary at the end. */
import { escapeControlChars } from "../../../base/controlChars.ts";
import { list, paragraph, type Document } from "../../../base/document.ts";
import { jsonText } from "../../../base/json.ts";
import { t, textOf } from "../../../base/message.ts";
import { toTerminal } from "../../../base/terminal.ts";
import type { OnePoolFinding } from "../../../diagnose/verdict/twoPools.ts";
import type { RecordedUpdate, UpdateSink } from "../../../observe/recording/updateSink.ts";
import type { ViewDelta } from "../../../view/delta.ts";
import type { PoolEvent } from "../../../view/event.ts";
import { eventSentence } from "../../../view/eventWords.ts";
import { isMerge } from "../../../view/findingKinds.ts";
import { clockText } from "../../../view/formatting.ts";
import { leadershipIn } from "../../../view/poolVerdict.ts";
import { reportDocument, reportOf } from "../../../view/report/report.ts";
import { hasReason } from "../../../view/verdict.ts";
import { isRingView } from "../../../view/ring.ts";
import { isLastElected } from "../../../view/role.ts";
import { isLeaderRead, leaderSentences } from "../../../view/servers.ts";
import { memberName, type FindingRow, type PoolView } from "../../../view/view.ts";
import type { WholeCluster } from "../../../view/wholeCluster.ts";
import type { PoolWords } from "../../input/accessArguments.ts";
import {
  censusPart,
  datacentersPart,
  eventText,
  findingParts,
  namedFinding,
  clusterJson,
  poolJson,
  membersPart,
  separation,
} from "../../poolOutput.ts";
import { problemText, streams, terminalOf, verdictLine, warn } from "../../terminal.ts";
import { HealthSummary } from "./healthSummary.ts";
import type { PoolComparison } from "./poolComparison.ts";

export interface PrintOptions {
  readonly output: "json" | "text";
  readonly once?: boolean;
  readonly verbose?: boolean;
  readonly federation?: boolean;
  /** The table ends after this many members. */
  readonly rowsMax?: number;
}

export interface ShownPool {
  /** Printed in front of each line; "" if this is the only pool. */
  readonly title: string;
  readonly words: PoolWords;
  /** Compares this pool with the others; absent if it is the only one. */
  readonly comparison: PoolComparison | undefined;
  /** The pool as it is now, with the other pools of its cluster. */
  readonly whole: () => WholeCluster;
}

export class PoolPrinter implements UpdateSink {
  private readonly summary: HealthSummary;
  private readonly showLeaders: (delta: ViewDelta) => void;
  private lastPlan: string;
  private isOutOfReach = false;

  constructor(
    private readonly pool: ShownPool,
    private readonly options: PrintOptions,
  ) {
    const first = this.view();
    this.summary = new HealthSummary(first);
    this.showLeaders = leaderChanges(first);
    this.lastPlan = planCommand(first, pool);
  }

  handle(update: RecordedUpdate): void {
    if (update.kind === "delta") this.handleDelta(update.delta);
    if (update.kind === "events") this.printEvents(update.events);
  }

  printSummary(): void {
    const { title, words } = this.pool;
    if (this.options.output === "text") printBelow(this.summary.document(this.view(), title, words));
  }

  private handleDelta(delta: ViewDelta): void {
    const outOfReach = delta.problems?.find(({ kind }) => kind === "tunnelOnly");
    if (outOfReach !== undefined && !this.isOutOfReach) warn(problemText(outOfReach));
    this.isOutOfReach ||= outOfReach !== undefined;

    this.showLeaders(delta);
    // The events that announce these findings follow at once, and are printed first.
    if (delta.findings !== undefined) queueMicrotask(() => this.followFindings());
  }

  private printEvents(events: readonly PoolEvent[]): void {
    const { title, comparison } = this.pool;
    const { output, federation = false } = this.options;
    const view = events.some(({ finding }) => finding !== undefined) ? this.view() : undefined;

    for (const event of events) {
      const finding = view?.findings.find(({ id }) => id === event.finding);
      const isAboutFinding = event.kind === "healthFound" || event.kind === "healthEnded";
      const isOverruled = isAboutFinding && finding === undefined && !this.summary.hasSeen(event.finding);
      if (federation && output === "text" && isOverruled) continue;

      if (output === "text" && streams().stdout.isTTY === true) printForPeople(event, title, finding);
      else print(eventText(event, output, title, view && finding && namedFinding(view, finding)));
    }

    if (comparison !== undefined && events.some(({ kind }) => kind === "memberJoined")) {
      this.followFindings();
      printComparison(this.view(), this.options, this.pool);
    }
  }

  private followFindings(): void {
    const view = this.view();
    this.summary.update(view);

    // The command is printed again when the sides change. In a ring, `--from` changes with every restart.
    const plan = this.options.output === "text" ? planCommand(view, this.pool) : "";
    const comparable = isRingView(view) ? plan.replace(/--from \S+/, "") : plan;
    if (plan !== "" && comparable !== this.lastPlan) print(plan);
    this.lastPlan = comparable;
  }

  /** In text, the view lacks the findings that another pool of its cluster overrules. */
  private view(): PoolView {
    const { own, view } = this.pool.whole();
    if (this.options.output === "json") return own;
    return { ...own, findings: own.findings.filter((finding) => view.findings.includes(finding)) };
  }
}

/** Returns a handler that prints leader changes. It uses standard error, because scripts read the events on stdout. */
function leaderChanges(first: PoolView): (delta: ViewDelta) => void {
  const leaders = new Map(first.servers?.map(({ cluster, leader }) => [cluster, leader]));
  return ({ servers = [], atMs }) => {
    const changed = servers.filter(
      ({ cluster, leader }) => leader !== undefined && leader !== leaders.get(cluster),
    );
    for (const { cluster, leader } of changed) leaders.set(cluster, leader);
    for (const sentence of leaderSentences(changed)) warn(`${clockText(atMs)}  ${textOf(sentence)}`);
  };
}

/** Prints an event for a terminal. A pipe gets `eventText` instead, which scripts rely on. */
function printForPeople(event: PoolEvent, pool: string, finding: FindingRow | undefined): void {
  const start = `${clockText(event.atMs)}  ${pool === "" ? "" : `${pool}  `}`;
  if (finding === undefined) return print(escapeControlChars(start + eventSentence(event)));
  printBelow([[paragraph(start.trimEnd()), ...findingParts([finding]).flat()]]);
}

/** The command that starts the runbook, with both sides; "" if they are not known. */
function planCommand(view: PoolView, { words }: ShownPool): string {
  const { separate } = separation(view, words);
  if (separate === undefined) return "";

  const condition = view.census?.question === undefined ? "If these are two pools:" : "If not   ";
  return escapeControlChars(`  ${view.findings.some(isMerge) ? "Then     " : condition} ${separate}`);
}

/** Prints and returns what comparing this pool with the others shows. */
export function printComparison(
  view: PoolView,
  { output }: PrintOptions,
  { title, comparison, words }: ShownPool,
): OnePoolFinding[] {
  const findings = comparison?.update({ name: title, view, source: words.reading(view) }) ?? [];
  if (output === "json") for (const finding of findings) print(jsonText({ version: 1, finding }));
  else if (findings.length > 0) printBelow(findingParts(findings));
  return findings;
}

/** JSON has a line for each pool. In text, the verdict comes last, because a terminal shows the end. */
export function printFirst(whole: WholeCluster, options: PrintOptions, shown: ShownPool): void {
  const { own, view, verdict, pools } = whole;
  for (const problem of new Set(pools.flatMap((pool) => pool.view.problems.map(problemText)))) warn(problem);

  const leader =
    options.federation === true && own.info.attach !== "api" ? [leaderText(own, options.output)] : [];
  if (options.output === "json") {
    const [first = "", ...others] = pools.map((pool) => jsonText(poolJson(pool.view, pool.verdict)));
    const cluster = others.length === 0 ? [] : [jsonText(clusterJson(whole))];
    // The WAN pool is last in `pools`, but the published format has it as the second pool.
    return [first, ...leader, ...others.reverse(), ...cluster].forEach(print);
  }
  const title = options.federation === true ? "" : shown.title;
  const table = [paragraph(title), ...membersPart(view, options.rowsMax)];
  // A pool that looks fine by itself may still be the same as the next one, so its report has to wait.
  const isAlone = shown.comparison === undefined;
  const isVerbose = options.verbose === true || !isAlone;
  const parting = separation(own, shown.words);
  const groups = [
    isVerbose || parting.sides !== undefined ? censusPart(own) : [],
    pools.length > 1 ? datacentersPart(whole) : [],
  ];
  const document = [table, ...groups, ...(isVerbose ? findingParts(view.findings) : [])];
  const plan = isAlone && hasReason(verdict, "merge", "pastMerge", "question") ? "" : planCommand(own, shown);
  print(`${toTerminal(document, terminalOf(streams().stdout))}${plan}`.trimEnd());
  if (!leadershipIn(own).some(isLeaderRead)) leader.forEach(print);
  if (!isAlone) return;

  printReport(whole, options, shown);
  if (options.once === true && streams().stdout.isTTY !== true)
    printBelow([paragraph(`${title === "" ? "" : `${title}: `}${verdictLine(verdict.outcome)}`)]);
}

export function printReport(
  { own, verdict }: WholeCluster,
  options: PrintOptions,
  { title, words, comparison }: ShownPool,
): void {
  const wan = options.federation !== true && {
    wan: comparison ? t`observe it by itself, with --federation` : t`add --federation`,
  };
  const report = reportOf(verdict, { ...words.hints(own), ...separation(own, words), ...wan });
  const others =
    options.verbose === true ? verdict.reasons.filter(({ finding }) => finding === undefined) : [];
  printBelow([
    paragraph(comparison ? title : ""),
    list(others.map(({ sentence }) => sentence)),
    ...reportDocument(report),
  ]);
}

function printBelow(document: Document): void {
  streams().stdout.write(`\n${toTerminal(document, terminalOf(streams().stdout))}`);
}

function print(line: string): void {
  streams().stdout.write(`${line}\n`);
}

function leaderText(view: PoolView, output: PrintOptions["output"]): string {
  const { lastElected = -1 } = view;
  const name = isLastElected(view, lastElected) ? memberName(view, lastElected) : null;
  if (output === "json") return jsonText({ version: 1, lastElected: name });
  const text =
    name === null
      ? t`No leader heard of. A member that joined after the last election doesn't know it: ask a server.`
      : t`Last leader heard of: ${escapeControlChars(name)}. Gossip doesn't show whether it still leads.`;
  return `\n${text}`;
}
