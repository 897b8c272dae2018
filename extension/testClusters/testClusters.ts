/** All test clusters of this window; stopped ones stay in the list until they are deleted, also after a reload. */
import * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import { CONTEXTS } from "../contributions.ts";
import { setContext } from "../workbench/log.ts";
import { requireNetwork, type Sessions } from "../pools/sessions.ts";
import { readSettings } from "../workbench/settings.ts";
import { requireConsul } from "./consulProgram.ts";
import { DEMO_NAME, TestCluster, type ClusterStart } from "./testCluster.ts";
import { testClusterOf } from "../../engine/index.ts";

/** Workspace state entry: the `ClusterStart` of each listed cluster. */
const STORED = "lanekeeper.testClusters";

export class TestClusters implements vscode.Disposable {
  private readonly clusters = new Map<string, TestCluster>();
  private readonly emitter = new vscode.EventEmitter<void>();
  readonly onChange = this.emitter.event;

  constructor(
    private readonly workerPath: string,
    private readonly sessions: Sessions,
    private readonly memento: vscode.Memento,
  ) {
    for (const start of memento.get<readonly ClusterStart[]>(STORED, [])) this.add(start);
  }

  list(): readonly TestCluster[] {
    return [...this.clusters.values()];
  }

  get(name: string): TestCluster | undefined {
    return this.clusters.get(name);
  }

  ofPool(poolId: string): TestCluster | undefined {
    const session = this.sessions.get(poolId);
    return session && this.get(testClusterOf(session) ?? "");
  }

  /** The one whose dashboard has the focus. */
  get inFront(): TestCluster | undefined {
    return this.ofPool(this.sessions.inFront ?? "");
  }

  /** Starts a test cluster. Rejects with the reason if it fails to start; one that has never run isn't listed then. */
  async start(start: ClusterStart): Promise<TestCluster> {
    const { name, runs } = start.spec;
    const { consulPath } = readSettings();
    if (runs !== "simulated") requireNetwork();
    if (runs === "real") await requireConsul(consulPath, start);

    const earlier = this.clusters.get(name);
    if (earlier?.isRunning === true) throw new Error(t`The test cluster ${name} is already running.`);

    const cluster = this.add(start);
    const started = cluster.run(this.workerPath, consulPath);
    this.changed();
    await started;

    this.changed();
    const { failure } = cluster;
    await (failure !== undefined && earlier === undefined ? this.delete(name) : this.store());
    if (failure !== undefined) throw new Error(t`The test cluster didn't start: ${failure}.`);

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
    if (cluster !== undefined) await this.observe(cluster);
    return this.sessions.get(poolId) === undefined ? cluster?.firstPoolId : cluster && poolId;
  }

  /** Attaches those of a running cluster's pools that aren't attached. */
  async observe(cluster: TestCluster): Promise<void> {
    if (cluster.start.spec.runs !== "real") return cluster.watchAgain();
    const attached = await Promise.all(cluster.realPools.map((pool) => this.sessions.attach(pool)));
    await Promise.all(attached.map((session) => session.settled()));
  }

  async delete(name: string): Promise<void> {
    await this.clusters.get(name)?.stop();
    this.clusters.delete(name);
    this.changed();
    await this.store();
  }

  async stopAll(): Promise<void> {
    await Promise.all(this.list().map((cluster) => cluster.stop()));
  }

  dispose(): void {
    void this.stopAll();
    this.emitter.dispose();
  }

  private add(start: ClusterStart): TestCluster {
    const cluster = new TestCluster(
      start,
      () => this.changed(),
      (session) => this.sessions.adopt(session),
    );
    this.clusters.set(cluster.name, cluster);
    return cluster;
  }

  /** The demo and the guided accidents have their own commands to start them. */
  private async store(): Promise<void> {
    const starts = this.list().map(({ start }) => start);
    const own = starts.filter(({ spec, scenario }) => spec.name !== DEMO_NAME && scenario === undefined);
    await this.memento.update(STORED, own);
  }

  private changed(): void {
    for (const { pool } of this.sessions.given())
      if (pool.testCluster && this.get(pool.testCluster.name)?.isRunning !== true)
        void this.sessions.detach(pool.id);

    const isRunning = this.list().some((cluster) => cluster.isRunning);
    setContext(CONTEXTS.hasCluster, isRunning);
    this.emitter.fire();
  }
}
