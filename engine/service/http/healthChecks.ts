/** Runs `check-pool` for a browser's "Check Pool Health". Pages that ask at the same time share one check. */
import { formatAddress } from "../../base/address.ts";
import { t } from "../../base/message.ts";
import { makeReport } from "../../judge/makeReport.ts";
import { checkBlocks, pingHints } from "../../observe/check/reportText.ts";
import { isGiven } from "../../observe/cluster/session.ts";
import type { EarlierPings } from "../../view/report/inputs.ts";
import type { ShownResult } from "../../../webview/protocol.ts";
import { checkCluster } from "../../cli/input/checkCluster.ts";
import type { LocalSession } from "../watch/localSession.ts";
import { nameInAdvice } from "../../cli/commands/observe/incidentOutputs.ts";
import type { ClusterFeed } from "./clusterFeed.ts";
import type { Watch } from "../../cli/commands/dashboard/servedCluster.ts";

type Outcome = readonly [ShownResult, EarlierPings?];

export class HealthChecks {
  private readonly running = new WeakMap<object, Promise<Outcome>>();

  constructor(private readonly stopped: Promise<void>) {}

  /** Returns at once, since a proxy wouldn't wait for the result. That comes with the page's updates. */
  start(watch: Watch, session: LocalSession, feed: ClusterFeed): void {
    // The cluster's own check covers the WAN pool too.
    const other = isGiven(session.pool) || session.pool.plane === "wan" ? undefined : session;
    const key = other ?? watch;
    const check =
      this.running.get(key) ??
      this.check(watch, other)
        .catch((error: unknown): Outcome => [note(t`The check has failed: ${String(error)}`)])
        .finally(() => this.running.delete(key));
    this.running.set(key, check);

    feed.showResult(note(t`Pinging the members, for up to two minutes …`));
    void check.then((outcome) => feed.showResult(...outcome));
  }

  /** `other` reads another datacenter, which is checked instead. */
  private async check(
    { addresses, options, cluster }: Watch,
    other: LocalSession | undefined,
  ): Promise<Outcome> {
    const places = other ? [formatAddress({ ip: other.pool.host, port: other.pool.port })] : addresses;
    const checked = await checkCluster(places, { ...options, format: "text" }, this.stopped);
    if (!checked.ok) return [note(t`Nothing was checked: ${checked.error}`)];

    nameInAdvice(cluster);
    const { run, readings } = checked.value;
    const atMs = Date.now();
    const blocks = checkBlocks(run, makeReport(readings, { ...pingHints(run), isOneLook: true }));
    const pools = [
      readings.examined && { ...readings.examined, name: other?.pool.name ?? "LAN" },
      readings.links && { ...readings.links, name: "WAN" },
    ].filter((pool) => pool !== undefined);
    const result = { of: "health", atMs, blocks } as const;
    return pools.length === 0 ? [result] : [result, { atMs, pools, skipped: [] }];
  }
}

function note(text: string): ShownResult {
  return { of: "health", atMs: Date.now(), blocks: [{ kind: "paragraph", texts: [text] }] };
}
