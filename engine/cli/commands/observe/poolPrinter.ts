/** What `observe` prints about one pool: its members, then a line for each change. */
import type { NamedAccess } from "../../../io/network/access/clusterAccess.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { paragraph, type Document } from "../../../base/document.ts";
import { jsonText } from "../../../base/json.ts";
import { t, textOf } from "../../../base/message.ts";
import { toTerminal } from "../../../base/terminal.ts";
import type { RecordedUpdate, UpdateSink } from "../../../observe/recording/updateSink.ts";
import { ownDatacenter } from "../../../view/members/datacenters.ts";
import type { ViewDelta } from "../../../view/pool/delta.ts";
import type { PoolEvent } from "../../../view/pool/event.ts";
import { isMerge } from "../../../view/kinds/findingKinds.ts";
import { clockText } from "../../../view/text/formatting.ts";
import type { IncidentEvent } from "../../../incidents/incident.ts";
import { opensIncident } from "../../../incidents/track.ts";
import { incidentSentence } from "../../../incidents/words.ts";
import { isAnswering, leadershipIn } from "../../../view/members/poolFacts.ts";
import { toPublicKind } from "../../../view/kinds/publicNames.ts";
import type { WholeCluster } from "../../../view/cluster/wholeCluster.ts";
import type { Hints } from "../../../view/report/inputs.ts";
import { isCompared, liveAmong } from "../../../view/report/places.ts";
import { findingsIn, hasMerge, hasProblem, knownMergesIn, type Report } from "../../../view/report/report.ts";
import { reportDocument, verboseParts } from "../../../view/report/reportDocument.ts";
import { hasLostMembers } from "../../../view/separation/knownMerge.ts";
import { isRingView } from "../../../view/members/ringRoles.ts";
import { isLastElected } from "../../../view/members/role.ts";
import { isLeaderRead, leaderSentences } from "../../../view/pool/raft.ts";
import { memberName, type FindingRow, type PoolView } from "../../../view/pool/poolView.ts";
import type { PoolWords } from "../../../service/advice/accessArguments.ts";
import { namedFinding } from "../../../service/alerts/namedFinding.ts";
import { separation } from "../../../service/advice/separation.ts";
import {
  censusPart,
  clusterJson,
  datacentersPart,
  eventText,
  membersPart,
  poolJson,
} from "../../poolOutput.ts";
import { findingParts } from "../../../diagnose/steps/findingText.ts";
import { streams, warn } from "../../../io/log.ts";
import { problemText } from "../../../service/advice/problemText.ts";
import { terminalOf } from "../../terminal.ts";
import { partingIn, PartingNews, withoutCut } from "./partingText.ts";
import { changeLine, Changes, incidentText, leaderChange, type PlacedChange } from "./watchText.ts";

export interface PoolPrintOptions {
  readonly format: "json" | "text";
  readonly once?: boolean;
  readonly verbose?: boolean;
  readonly federation?: boolean;
  /** Set for a cluster of `clusters.yaml`. A name stands for the whole federation. */
  readonly named?: NamedAccess;
  /** What the runbook in this folder changes about the advice. */
  readonly runbookHints?: (view: PoolView) => Hints;
  /** The table ends after this many members. */
  readonly rowsMax?: number;
}

export interface PrintedPool {
  /** Printed in front of each line; "" if this is the only pool. */
  readonly title: string;
  readonly words: PoolWords;
  /** Whether other pools were named too, which may turn out to be this one. */
  readonly isCompared: boolean;
  /** The pool and its cluster, as they are now. */
  readonly view: () => PoolView;
  readonly cluster: () => { readonly whole: WholeCluster; readonly report: Report };
  /** The same report, with these commands in its advice. */
  readonly reportWith: (hints: Hints) => Report;
}

export class PoolPrinter implements UpdateSink {
  private readonly changes: Changes;
  private readonly leaders: Map<string, string | undefined>;
  private lastPlan: string;
  private isOutOfReach = false;
  private readonly parting = new PartingNews();
  /** The ids of the findings whose start was printed here. */
  private readonly warnings = new Set<string>();

  constructor(
    private readonly pool: PrintedPool,
    private readonly options: PoolPrintOptions,
  ) {
    const first = this.view();
    this.changes = new Changes(first);
    this.leaders = new Map(first.servers?.map(({ cluster, leader }) => [cluster, leader]));
    this.lastPlan = planCommand(first, pool, options);
  }

  handle(update: RecordedUpdate): void {
    if (update.kind === "delta") this.handleDelta(update.delta);
    if (update.kind === "events") this.printEvents(update.events);
  }

  private handleDelta(delta: ViewDelta): void {
    const outOfReach = delta.problems?.find(({ kind }) => kind === "tunnelOnly");
    if (outOfReach !== undefined && !this.isOutOfReach) warn(problemText(outOfReach));
    this.isOutOfReach ||= outOfReach !== undefined;

    this.printLeaders(delta);
    if (delta.reporters !== undefined && isForPeople(this.options)) this.printParting(delta.atMs);
    // The events that announce these findings follow at once, and are printed first.
    if (delta.findings !== undefined) queueMicrotask(() => this.followFindings());
  }

  private printParting(atMs: number): void {
    const news = this.parting.of(partingIn(this.pool.cluster().report, this.pool.view()));
    this.printChanges(news.map((sentence) => ({ atMs, place: "", sentence })));
  }

  /** In a pipe this goes to standard error, because scripts read the events on stdout. */
  private printLeaders({ servers = [], atMs }: ViewDelta): void {
    const changed = servers.filter(
      ({ cluster, leader }) =>
        leader !== undefined && leader !== this.leaders.get(cluster) && this.tellsLeaderOf(cluster),
    );
    for (const { cluster, leader } of changed) this.leaders.set(cluster, leader);

    if (isForPeople(this.options)) this.printChanges(changed.map((each) => leaderChange(each, atMs)));
    else for (const sentence of leaderSentences(changed)) warn(`${clockText(atMs)}  ${textOf(sentence)}`);
  }

  /** Several pools may know a datacenter's leader. Its own LAN pool has the name. */
  private tellsLeaderOf(datacenter: string): boolean {
    const { own, pools } = this.pool.cluster().whole;
    const lan = pools.find(({ view }) => view.info.plane === "lan" && ownDatacenter(view) === datacenter);
    return (lan?.view ?? own).info.id === this.pool.view().info.id;
  }

  /** Whether a LAN pool that answers has this datacenter's members too, so that the WAN pool would repeat it. */
  private isToldByLan(datacenter: string): boolean {
    const { pools } = this.pool.cluster().whole;
    return (
      this.pool.view().info.plane === "wan" &&
      pools.some(
        ({ view }) => view.info.plane === "lan" && isAnswering(view) && ownDatacenter(view) === datacenter,
      )
    );
  }

  private printChanges(changes: readonly PlacedChange[]): void {
    for (const change of changes) print(changeLine(change, this.pool.isCompared ? this.pool.title : ""));
  }

  private printEvents(all: readonly PoolEvent[]): void {
    const { format } = this.options;
    const events = all.filter((event) => format === "json" || this.isToBePrinted(event));

    if (isForPeople(this.options))
      this.printChanges(
        this.changes
          .of(withoutCut(events, partingIn(this.pool.cluster().report, this.pool.view())), this.pool.view())
          .filter(({ place }) => !this.isToldByLan(place)),
      );
    else {
      const view = events.some(({ finding }) => finding !== undefined) ? this.view() : undefined;
      for (const event of events) {
        const finding = view?.findings.find(({ id }) => id === event.finding);
        print(
          eventText(
            event,
            format,
            this.pool.title,
            view && finding && namedFinding(view, finding, this.pool.cluster().report),
          ),
        );
      }
    }

    if (this.pool.isCompared && events.some(({ kind }) => kind === "memberJoined")) this.followFindings();
  }

  /** In text, an error is told by its incident, and what another pool overrules isn't told at all. */
  private isToBePrinted({ kind, finding: id }: PoolEvent): boolean {
    if (id === undefined) return true;
    // A warning also ends when it turns into an error, which must not read as good news.
    if (kind === "healthEnded")
      return this.warnings.delete(id) && this.pool.cluster().report.status !== "error";

    const finding = this.pool.view().findings.find((each) => each.id === id);
    const problem = liveAmong(this.pool.cluster().report.problems).find(
      ({ live }) => live.finding === finding,
    );
    if (problem === undefined || opensIncident(problem)) return false;
    this.warnings.add(id);
    return true;
  }

  private followFindings(): void {
    const view = this.view();

    // While the sides part, the detectors see fewer and fewer members. The command that was printed still has all of them.
    const merges = knownMergesIn(this.pool.cluster().report);
    if (
      this.lastPlan !== "" &&
      merges.some((merge) => merge.partingAtMs !== undefined || hasLostMembers(merge, view))
    )
      return;

    // The command is printed again when the sides change. In a ring, `--from` changes with every restart.
    const plan = this.options.format === "text" ? planCommand(view, this.pool, this.options) : "";
    const comparable = isRingView(view) ? plan.replace(/--from \S+/, "") : plan;
    const isInIncident =
      isForPeople(this.options) && this.lastPlan === "" && hasMerge(this.pool.cluster().report);
    if (plan !== "" && comparable !== this.lastPlan && !isInIncident) print(plan);
    this.lastPlan = comparable;
  }

  /** In text, the view lacks the findings that another pool of its cluster overrules. */
  private view(): PoolView {
    const view = this.pool.view();
    if (this.options.format === "json") return view;

    const { problems, notes } = this.pool.cluster().report;
    const counted = [...problems, ...notes].map(({ live }) => live?.finding);
    return { ...view, findings: view.findings.filter((finding) => counted.includes(finding)) };
  }
}

/** JSON has every finding of every pool as an event, so there an incident is a `note` that scripts don't count twice. */
export function printIncident(
  event: IncidentEvent,
  report: Report,
  pool: Pick<PrintedPool, "title" | "isCompared">,
  options: PoolPrintOptions,
): void {
  const { format } = options;
  const { incident } = event;
  const problem = "problem" in event ? event.problem : undefined;
  const isBlind = incident.topic === "blind";
  if ((isBlind && event.kind === "changed") || (problem?.live && isCompared(problem.live))) return;

  if (isForPeople(options)) {
    // That a source is silent has its own line, and an incident stays open until it is seen to end.
    if (event.kind === "unread") return;
    const start = `${clockText(Date.now())}  ${pool.isCompared ? `${escapeControlChars(pool.title)}  ` : ""}`;
    return print(incidentText(event, report, start, terminalOf(streams().stdout)));
  }

  const line = {
    atMs: Date.now(),
    kind: "note",
    member: "",
    by: "",
    incarnation: 0,
    detail: incidentSentence(event, report),
  } as const;
  if (format === "json") return print(eventText(line, format, pool.title));

  print(
    eventText(
      { ...line, kind: eventKindOf(event) },
      format,
      pool.title,
      problem?.live && namedFinding(problem.live.view, problem.live.finding, report),
    ),
  );
}

function eventKindOf({ kind, incident: { topic } }: IncidentEvent): PoolEvent["kind"] {
  if (topic === "blind" || kind === "unread" || kind === "eased") return "note";
  if (kind === "ended") return "healthEnded";
  return topic === "merge" ? "mixFound" : "healthFound";
}

export function isForPeople({ format }: PoolPrintOptions): boolean {
  return format === "text" && streams().stdout.isTTY === true;
}

/** The command that starts the runbook, with both sides; "" if they are not known. */
function planCommand(view: PoolView, { words }: PrintedPool, options: PoolPrintOptions): string {
  const { sides, separate } = { ...separation(view, words), ...options.runbookHints?.(view) };
  if (sides === undefined) return "";

  const condition = view.census?.question === undefined ? "If these are two pools:" : "If not   ";
  return escapeControlChars(`  ${view.findings.some(isMerge) ? "Then     " : condition} ${separate ?? ""}`);
}

/** Prints what comparing the pools shows, each finding once. */
export class ComparisonPrinter {
  private readonly printed = new Set<string>();

  constructor(private readonly options: PoolPrintOptions) {}

  printNew(findings: readonly FindingRow[]): void {
    for (const found of findings) {
      const { id, certainty, sentence, evidence, toBeCertain, firstStep } = found;
      const key = isMerge(found) ? textOf(sentence) : id;
      if (this.printed.has(key)) continue;
      this.printed.add(key);

      const finding = {
        kind: toPublicKind(found.kind),
        certainty,
        sentence,
        evidence,
        toBeCertain,
        firstStep,
      };
      if (this.options.format === "json") print(jsonText({ version: 1, finding }));
      else printBelow(findingParts([found]));
    }
  }
}

/** JSON has a line for each pool. In text, the verdict comes last, because a terminal shows the end. */
export function printFirst(shown: PrintedPool, options: PoolPrintOptions): void {
  const { whole, report } = shown.cluster();
  const { own } = whole;
  const pools = whole.pools.filter(
    (pool) => options.federation === true || pool.view.info.plane === own.info.plane,
  );
  const view =
    options.federation === true ||
    options.named !== undefined ||
    (whole.federated === undefined && pools.length === whole.pools.length)
      ? whole.view
      : own;
  for (const problem of new Set(pools.flatMap((pool) => pool.view.problems.map(problemText)))) warn(problem);

  const leader =
    options.federation === true && own.info.attach !== "api" ? [leaderText(own, options.format)] : [];
  if (options.format === "json") {
    const [first = "", ...others] = pools.map((pool) => jsonText(poolJson(pool.view, report)));
    const cluster = others.length === 0 ? [] : [jsonText(clusterJson(whole, report))];
    // The WAN pool is last in `pools`, but the published format has it as the second pool.
    return [first, ...leader, ...others.reverse(), ...cluster].forEach(print);
  }
  const title = options.federation === true ? "" : shown.title;
  const table = [paragraph(title), ...membersPart(view, options.rowsMax)];
  const isAlone = !shown.isCompared;
  const isVerbose = options.verbose === true || !isAlone;
  const parting = separation(own, shown.words);
  const groups = [
    isVerbose || parting.sides !== undefined ? censusPart(own) : [],
    pools.length > 1 ? datacentersPart(whole) : [],
  ];
  const compared = pools[0]?.compared ?? [];
  const findings = findingsIn(report).filter(({ id }) => !compared.some((each) => each.id === id));
  const document = [table, ...groups, ...(isVerbose ? findingParts(findings) : [])];
  const plan =
    isAlone && (hasMerge(report) || hasProblem(report, "pastMerge", "question"))
      ? ""
      : planCommand(own, shown, options);
  print(`${toTerminal(document, terminalOf(streams().stdout))}${plan}`.trimEnd());
  if (!leadershipIn(own).some(isLeaderRead)) leader.forEach(print);

  printReport(shown, options);
}

function printReport(
  { title, words, isCompared, cluster, reportWith }: PrintedPool,
  options: PoolPrintOptions,
): void {
  const { whole } = cluster();
  const { own } = whole;
  const onePool = `lanekeeper observe ${words.observing()}${options.once === true ? " --once" : ""} --one-pool`;
  const report = reportWith({
    ...words.hints(whole),
    ...separation(own, words),
    isOneLook: options.once === true,
    ...options.runbookHints?.(own),
    onePool,
  });
  printBelow([
    paragraph(isCompared ? title : ""),
    ...(options.verbose === true ? verboseParts(report) : []),
    ...reportDocument(report),
  ]);
}

export function printBelow(document: Document): void {
  streams().stdout.write(`\n${toTerminal(document, terminalOf(streams().stdout))}`);
}

function print(line: string): void {
  streams().stdout.write(`${line}\n`);
}

function leaderText(view: PoolView, format: PoolPrintOptions["format"]): string {
  const { lastElected = -1 } = view;
  const name = isLastElected(view, lastElected) ? memberName(view, lastElected) : null;
  if (format === "json") return jsonText({ version: 1, lastElected: name });
  const text =
    name === null
      ? t`No leader heard of. A member that joined after the last election doesn't know it: ask a server.`
      : t`Last leader heard of: ${escapeControlChars(name)}. Gossip doesn't show whether it still leads.`;
  return `\n${text}`;
}
