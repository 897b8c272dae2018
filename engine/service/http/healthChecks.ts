/** Runs a browser's “Check Pool Health”. Pages that ask at the same time share one check. */
import { t } from "../../base/message.ts";
import type { EarlierPings } from "../../view/report/inputs.ts";
import type { ShownResult } from "../../../webview/protocol.ts";
import { problemText } from "../advice/problemText.ts";
import type { WatchRun } from "../watchRun.ts";
import { planHealthCheck, runHealthCheck } from "../watch/healthCheck.ts";
import type { LocalSession } from "../watch/localSession.ts";
import { pingPool } from "../watch/pingPool.ts";
import type { ClusterFeed } from "./clusterFeed.ts";

type Outcome = readonly [ShownResult, (EarlierPings | undefined)?];

export class HealthChecks {
  private readonly running = new WeakMap<LocalSession, Promise<Outcome>>();

  constructor(private readonly stopped: Promise<void>) {}

  /** Returns at once, since a proxy wouldn't wait for the result. That comes with the page's updates. */
  start(run: WatchRun, chosen: LocalSession, feed: ClusterFeed): void {
    const check =
      this.running.get(chosen) ??
      this.check(run, chosen)
        .catch((error: unknown): Outcome => [
          note(t`The check has failed: ${error instanceof Error ? error.message : String(error)}`),
        ])
        .finally(() => this.running.delete(chosen));
    this.running.set(chosen, check);

    feed.showResult(note(t`Pinging the members, for up to two minutes …`));
    void check.then((outcome) => feed.showResult(...outcome));
  }

  private async check(run: WatchRun, chosen: LocalSession): Promise<Outcome> {
    const cluster = run.clusterOf(chosen);
    const sessions = [cluster.main, ...cluster.parts].filter(({ request }) => !request.isOnlyListed);
    const requests = new Map(sessions.map(({ pool, request }) => [pool.id, request]));
    const plan = planHealthCheck(
      sessions.map(({ pool }) => pool),
      chosen.pool,
      cluster,
    );
    if (plan.pools.length === 0)
      return [note(t`Nothing was checked, because the check needs a gossip address.`)];

    const result = await runHealthCheck(
      plan,
      () => run.clusterOf(chosen),
      async ({ id, host, port }, known) => {
        const request = { ...(requests.get(id) ?? chosen.request), seed: { host, port } };
        const pinged = await pingPool(request, known, this.stopped);
        if (!pinged.ok) throw new Error(problemText(pinged.error));
        return pinged.value;
      },
    );
    return [{ of: "health", atMs: Date.now(), blocks: result?.blocks ?? [] }, result?.pings];
  }
}

function note(text: string): ShownResult {
  return { of: "health", atMs: Date.now(), blocks: [{ kind: "paragraph", texts: [text] }] };
}
