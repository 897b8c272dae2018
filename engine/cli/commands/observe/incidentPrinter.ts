/** Prints the incidents of a run, and what comparing its clusters shows. The dashboard's terminal gets nothing else. */
import { givenIn } from "../../../observe/cluster/session.ts";
import type { JudgedCluster, WatchRun } from "../../../service/watchRun.ts";
import type { LocalSession } from "../../../service/watch/localSession.ts";
import type { IncidentEnd, Watched } from "./healthSummary.ts";
import { ComparisonPrinter, isForPeople, printIncident, type PoolPrintOptions } from "./poolPrinter.ts";
import { IncidentNews } from "./watchText.ts";

/** Of a long watch, the summary has the latest incidents. */
const ENDED_MAX = 20;

export class IncidentPrinter {
  private readonly comparisons: ComparisonPrinter;
  private readonly news = new IncidentNews();
  private readonly startedAtMs = Date.now();
  private readonly past = new Map<
    LocalSession,
    { readonly ended: readonly IncidentEnd[]; readonly count: number }
  >();

  /** `isOneOfSeveral`: other runs print too, so each line names its cluster. */
  constructor(
    private readonly run: WatchRun,
    private readonly options: PoolPrintOptions,
    private readonly isOneOfSeveral: boolean,
  ) {
    this.comparisons = new ComparisonPrinter(options);
  }

  listen(): void {
    const { run, options } = this;
    run.onChange = () => this.printComparisons();
    run.onIncident = ({ cluster, event }, session) => {
      if (isForPeople(options) && this.news.isRepeat(event, cluster.report)) return;

      printIncident(
        event,
        cluster.report,
        { title: this.titleOf(session), isCompared: this.hasSeveralClusters },
        options,
      );
      if (event.kind === "ended") this.remember(givenIn(cluster), event);
    };
  }

  get hasSeveralClusters(): boolean {
    return this.isOneOfSeveral || this.run.latest().length > 1;
  }

  /** Printed in front of the pool's lines; "" if it is the only one. */
  titleOf(session: LocalSession): string {
    const isInKubernetes = session.pool.api?.kind === "kubernetes";
    const isOneOfMany = this.hasSeveralClusters || isInKubernetes || this.run.options.federation === true;
    return isOneOfMany ? this.run.nameOf(session) : "";
  }

  printComparisons(): void {
    // This runs at each change, and the addresses of one cluster need no new report to be compared.
    const clusters = this.run.latest().length > 1 ? this.run.clusters() : this.run.latest();
    this.comparisons.printNew(clusters.flatMap(({ compared = [] }) => compared));
  }

  watched(cluster: JudgedCluster): Watched {
    const given = givenIn(cluster);
    const { ended = [], count = 0 } = this.past.get(given) ?? {};
    const { open } = this.run.cluster.monitor.memory.journals.trackingOf([given.pool.id]);
    return { durationMs: Date.now() - this.startedAtMs, ended, open, count: count + open.length };
  }

  private remember(given: LocalSession, ending: IncidentEnd): void {
    const { ended = [], count = 0 } = this.past.get(given) ?? {};
    this.past.set(given, { ended: [...ended, ending].slice(-ENDED_MAX), count: count + 1 });
  }
}
