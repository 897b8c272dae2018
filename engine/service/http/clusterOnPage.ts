/** What the pages show of one cluster at one moment. It is the report that the alerts have. */
import { assert } from "../../base/assert.ts";
import { t, textOf } from "../../base/message.ts";
import { poolTitle, PRODUCTS } from "../../base/products.ts";
import { clusterRow, unreadRow } from "../../incidents/clusterRows.ts";
import { leadOf } from "../../incidents/lead.ts";
import { byTone, type PoolStatus } from "../../incidents/poolStatus.ts";
import { preflightReport } from "../../io/network/attach.ts";
import { givenIn } from "../../observe/cluster/session.ts";
import { acceptArgument } from "../../observe/monitor/decision.ts";
import { federationName } from "../../view/cluster/clusterDatacenters.ts";
import type { PoolInfo, PoolView } from "../../view/pool/poolView.ts";
import { acceptedNote, toleranceWarning } from "../../view/report/acceptedNote.ts";
import { conditionText } from "../../view/report/background.ts";
import { coversProblems, isAdvanceWarning, overallTone } from "../../view/report/report.ts";
import { clusterStateOf, productName, sketchOf } from "../../../webview/feeds/cards.ts";
import type { ClusterCard, ShownRow } from "../../../webview/feeds/shownRow.ts";
import { dayOf } from "../../../webview/feeds/day.ts";
import type { CardState } from "../../../webview/feeds/states.ts";
import { SteadyHeadline } from "../../../webview/feeds/steady.ts";
import type { AcceptedBy, Push } from "../../../webview/protocol.ts";
import { problemText } from "../advice/problemText.ts";
import type { JudgedCluster, WatchRun } from "../watchRun.ts";
import { storedDay } from "./storedDay.ts";

export class ClusterOnPage {
  readonly atMs = Date.now();
  readonly judged: JudgedCluster;
  private madeStatuses: PoolStatus[] | undefined;
  private madeCommands: Push | undefined;

  /** `steady` is that of the moment before. */
  constructor(
    readonly run: WatchRun,
    readonly steady = new SteadyHeadline(),
  ) {
    // Addresses that have parted, or are the sides of a merge, are two clusters. The second has a merge's incident.
    const toneOf = ({ report }: JudgedCluster) => ({ tone: overallTone(report) });
    const [worst] = run
      .latest()
      .toReversed()
      .toSorted((a, b) => byTone(toneOf(a), toneOf(b)));
    assert(worst !== undefined, "a cluster has no address");
    this.judged = worst;
  }

  /** Why there is no member list; "" if there is one. */
  get failure(): string {
    const problems = this.judged.whole ? [] : this.run.cluster.given.flatMap(({ problem }) => problem ?? []);
    return [...new Set(problems.map(problemText))].join(" ");
  }

  row(name: string): ShownRow {
    const { judged, atMs, failure } = this;
    const { monitor } = this.run.cluster;
    const incidents = monitor.incidentsOf(judged);
    const blindSinceMs = incidents.find(({ topic }) => topic === "blind")?.startedAtMs;
    if (failure !== "") return { ...unreadRow(name, failure, blindSinceMs), state: "unknown" };

    const lead = leadOf(judged.report, incidents, atMs);
    const sinceMs = lead && monitor.memory.journals.startOf(givenIn(judged).pool.id, lead, atMs);
    const report = monitor.shownReportOf(judged);
    const headline = this.steady.next(report, atMs);
    return { ...clusterRow(name, report, sinceMs), headline, state: clusterStateOf(report) };
  }

  card(state: CardState): ClusterCard {
    const { run, judged, atMs } = this;
    const report = run.cluster.monitor.shownReportOf(judged);
    const own = judged.whole?.own;
    const decisions = run.cluster.monitor.memory.decisions.active(atMs);
    const accepted = report.accepted.filter(coversProblems).map(({ condition }) => {
      const what = conditionText(condition);
      const { why, untilMs } = decisions.find((each) => acceptArgument(each) === what) ?? {};
      return { text: why ? t`${what} is accepted (${why})` : t`${what} is accepted`, untilMs };
    });
    // Worse news has the headline to itself.
    const warning = textOf(toleranceWarning(report.survey));
    const cautions = textOf(report.headline).includes(warning) ? [] : [{ text: warning }];

    return {
      product: own === undefined ? "" : productName(own, report),
      acceptedHeadline: report.status === "ok" ? textOf(acceptedNote(report)) : "",
      sketch: sketchOf(report),
      notes: [
        ...cautions,
        ...accepted,
        ...report.notes.filter(isAdvanceWarning).map(({ sentence }) => ({ text: textOf(sentence) })),
      ],
      day: dayOf(storedDay(run.cluster.monitor.logOf(judged), atMs), state, atMs),
    };
  }

  get statuses(): PoolStatus[] {
    return (this.madeStatuses ??= this.makeStatuses());
  }

  /** What only a terminal can do, the page's advice tells as the command. */
  get commands(): Push {
    return (this.madeCommands ??= this.makeCommands());
  }

  private makeCommands(): Push {
    const { cluster, wording } = this.run;
    const { main, whole } = this.judged;
    // With a gossip address, the page has a button that pings.
    const pinged = main.pool.api && whole;
    const { leader, wan, links, network } = wording.argumentsFor(main).hints(pinged);
    const {
      source = "",
      sides: _sides,
      ...commands
    } = wording.hintsFor(this.judged, cluster.state?.acceptCommand, true);
    const hints = { leader, wan, source, ...commands, ...(pinged && { links, network }) };
    return { kind: "commands", hints, accepted: acceptedIn(cluster) };
  }

  private makeStatuses(): PoolStatus[] {
    const { judged, run } = this;
    const { main, whole } = judged;
    const name =
      run.options.clusterName ??
      (whole && federationName(whole)) ??
      (main.view ? shownInfo(main.view).name : main.pool.name);
    return run.cluster.watch.statusesOf(judged, () => ({ name, address: "" }));
  }
}

/** Those of `--accept` have no author, and aren't among them. */
function acceptedIn({ monitor }: WatchRun["cluster"]): AcceptedBy[] {
  return monitor.memory.decisions.active(Date.now()).flatMap((answer) => {
    const { kind, by, why, untilMs } = answer;
    return kind === "condition" && by !== undefined
      ? { condition: acceptArgument(answer), by, why, untilMs }
      : [];
  });
}

/** Names the pool after the datacenter of the agent that answered: `dc1 LAN`. */
export function shownInfo(view: PoolView): PoolInfo {
  const { datacenters, kind, plane } = preflightReport(view);
  const own = datacenters[0]?.name ?? "";
  const name = own === "" ? `${PRODUCTS[kind].name} at ${view.info.name}` : poolTitle(own, kind, "lan");
  return { ...view.info, name: plane === "wan" ? "WAN" : name, kind };
}
