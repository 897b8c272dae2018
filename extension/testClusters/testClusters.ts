/** All test clusters of this window; stopped ones stay in the list until they are deleted. */
import * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import { CONTEXTS } from "../contributions.ts";
import { setContext } from "../log.ts";
import type { Sessions } from "../pools/sessions.ts";
import { readSettings } from "../settings.ts";
import { TestCluster, type ClusterStart } from "./testCluster.ts";

export class TestClusters implements vscode.Disposable {
  private readonly clusters = new Map<string, TestCluster>();
  private readonly emitter = new vscode.EventEmitter<void>();
  readonly onChange = this.emitter.event;

  constructor(
    private readonly workerPath: string,
    private readonly sessions: Sessions,
  ) {}

  list(): readonly TestCluster[] {
    return [...this.clusters.values()];
  }

  get(name: string): TestCluster | undefined {
    return this.clusters.get(name);
  }

  ofPool(poolId: string): TestCluster | undefined {
    return this.list().find((cluster) => cluster.sessionOf(poolId) !== undefined);
  }

  /** The one whose dashboard has the focus. */
  get inFront(): TestCluster | undefined {
    return this.ofPool(this.sessions.inFront ?? "");
  }

  /** Starts a test cluster. Rejects with the reason if it fails to start. */
  async start(start: ClusterStart): Promise<TestCluster> {
    const running = this.clusters.get(start.spec.name);
    if (running?.isRunning === true)
      throw new Error(t`The test cluster ${start.spec.name} is already running.`);
    const cluster = new TestCluster(
      start,
      () => this.changed(),
      (session) => this.sessions.adopt(session),
    );
    this.clusters.set(cluster.name, cluster);
    this.changed();
    await cluster.run(this.workerPath, readSettings().updatesPerSecondMax);
    this.changed();
    if (cluster.failure !== undefined) throw new Error(t`The test cluster didn't start: ${cluster.failure}.`);
    if (start.accident !== undefined) await cluster.order(start.accident);
    return cluster;
  }

  /**
   * Shows a pool of a test cluster again, and starts the cluster if it has stopped. Returns the pool's id, or
   * for `name/` that of the cluster's first pool; undefined if no cluster has it.
   */
  async observeAgain(poolId: string): Promise<string | undefined> {
    const known = this.list().find(({ name }) => poolId.startsWith(`${name}/`));
    const cluster = known?.isRunning === false ? await this.start(known.start) : known;
    await cluster?.watchAgain();
    return poolId.endsWith("/") ? cluster?.firstPoolId : cluster && poolId;
  }

  async delete(name: string): Promise<void> {
    await this.clusters.get(name)?.stop();
    this.clusters.delete(name);
    this.changed();
  }

  async stopAll(): Promise<void> {
    await Promise.all(this.list().map((cluster) => cluster.stop()));
  }

  dispose(): void {
    void this.stopAll();
    this.emitter.dispose();
  }

  private changed(): void {
    const isRunning = this.list().some((cluster) => cluster.isRunning);
    setContext(CONTEXTS.hasCluster, isRunning);
    this.emitter.fire();
  }
}
