/** What the pages show of one cluster at one moment. It is the report that the pager has, so the two can't disagree. */
import { assert } from "../../base/assert.ts";
import { t } from "../../base/message.ts";
import { poolTitle, PRODUCTS } from "../../base/products.ts";
import { clusterRow, unreadRow, type ClusterRow } from "../../incidents/clusterRows.ts";
import type { Incident } from "../../incidents/incident.ts";
import { leadOf } from "../../incidents/lead.ts";
import { byTone, poolStatus, type PoolStatus } from "../../incidents/poolStatus.ts";
import { shownReport } from "../../incidents/shownReport.ts";
import { startOf, type JournalEntry } from "../../incidents/journal.ts";
import { preflightReport } from "../../io/network/attach.ts";
import { givenIn } from "../../observe/cluster/session.ts";
import { acceptArgument } from "../../observe/monitor/decision.ts";
import type { MonitoredCluster } from "../../observe/monitor/monitor.ts";
import { federationName } from "../../view/cluster/clusterDatacenters.ts";
import type { PoolInfo, PoolView } from "../../view/pool/poolView.ts";
import { overallTone } from "../../view/report/report.ts";
import type { AcceptedBy, Push } from "../../../webview/protocol.ts";
import type { LocalSession } from "../watch/localSession.ts";
import { problemText } from "../advice/problemText.ts";
import { nameInAdvice } from "../../cli/commands/observe/incidentOutputs.ts";
import type { Watch } from "../../cli/commands/dashboard/servedCluster.ts";

export class ClusterOnPage {
  readonly atMs = Date.now();
  readonly judged: MonitoredCluster<LocalSession>;
  private readonly incidents: readonly Incident[];
  private readonly story: readonly JournalEntry[];
  private madeStatuses: PoolStatus[] | undefined;
  private madeCommands: Push | undefined;

  constructor(readonly watch: Watch) {
    const { monitor } = watch.cluster;
    nameInAdvice(watch.cluster);
    const paged = watch.run.incidents?.latest ?? watch.run.reports.judged();
    // The pager keeps some addresses apart that a page draws together, such as those of two datacenters.
    const [first, ...others] = paged.length === 1 ? paged : monitor.judge();
    assert(first !== undefined, "a cluster has no address");

    const toneOf = ({ report }: typeof first) => ({ tone: overallTone(report) });
    this.judged = others.reduce(
      (worst, each) => (byTone(toneOf(each), toneOf(worst)) < 0 ? each : worst),
      first,
    );
    this.incidents = paged.flatMap((each) => monitor.incidentsOf(each));
    this.story = paged.flatMap((each) => monitor.memory.journals.entriesOf(givenIn(each).pool.id));
  }

  /** Why there is no member list; "" if there is one. */
  get failure(): string {
    const problems = this.judged.whole
      ? []
      : this.watch.cluster.given.flatMap(({ problem }) => problem ?? []);
    return [...new Set(problems.map(problemText))].join(" ");
  }

  row(name: string): ClusterRow {
    const { judged, incidents, story, atMs, failure } = this;
    const blindSinceMs = incidents.find(({ topic }) => topic === "blind")?.startedAtMs;
    if (failure !== "") return unreadRow(name, failure, blindSinceMs);

    const lead = leadOf(judged.report, incidents, atMs);
    const sinceMs = lead === undefined ? undefined : startOf(lead, story, atMs);
    return clusterRow(name, shownReport(judged.report, incidents, atMs), sinceMs);
  }

  get statuses(): PoolStatus[] {
    return (this.madeStatuses ??= this.makeStatuses());
  }

  /** What only a terminal can do, the page's advice tells as the command. */
  get commands(): Push {
    return (this.madeCommands ??= this.makeCommands());
  }

  private makeCommands(): Push {
    const { cluster, run } = this.watch;
    const { main, whole, report } = this.judged;
    // With a gossip address, the page has a button that pings.
    const pinged = main.pool.api && whole;
    const { leader, wan, links, network } = run.wordsOf(main).hints(pinged);
    const {
      source = "",
      separate,
      onePool,
    } = report.status === "ok" ? {} : (run.reports.all().get(run.reports.mainOf(main))?.hints ?? {});
    const hints = {
      leader,
      wan,
      source,
      separate,
      ...(onePool && { onePool }),
      ...(pinged && { links, network }),
    };
    return {
      kind: "commands",
      hints,
      acceptCommand: cluster.state?.acceptCommand,
      accepted: acceptedIn(cluster),
    };
  }

  private makeStatuses(): PoolStatus[] {
    const { judged, incidents, watch, atMs } = this;
    const { main, parts, whole } = judged;
    const name =
      watch.options.clusterName ??
      (whole && federationName(whole)) ??
      (main.view ? shownInfo(main.view).name : main.pool.name);
    const report = shownReport(judged.report, incidents, atMs);

    return [main, ...parts].map((session) => {
      const story = session === main ? this.story : [];
      const title = watch.cluster.watch.titleOf(session, judged);
      return poolStatus({ ...title, name, address: "", story, incidents }, whole, report);
    });
  }
}

/** Those of `--accept` have no author, and aren't among them. */
function acceptedIn({ monitor }: Watch["cluster"]): AcceptedBy[] {
  return monitor.memory.decisions.active(Date.now()).flatMap((answer) => {
    const { kind, by, why, untilMs } = answer;
    return kind === "condition" && by !== undefined
      ? { condition: acceptArgument(answer), by, why, untilMs }
      : [];
  });
}

export function waitingRow(name: string): ClusterRow {
  return unreadRow(name, t`no answer yet`);
}

/** Names the pool after the datacenter of the agent that answered: `dc1 LAN`. */
export function shownInfo(view: PoolView): PoolInfo {
  const { datacenters, kind, plane } = preflightReport(view);
  const own = datacenters[0]?.name ?? "";
  const name = own === "" ? `${PRODUCTS[kind].name} at ${view.info.name}` : poolTitle(own, kind, "lan");
  return { ...view.info, name: plane === "wan" ? "WAN" : name, kind };
}
