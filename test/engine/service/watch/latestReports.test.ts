import { expect, it } from "vitest";
import { LatestReports } from "../../../../engine/service/watch/latestReports.ts";
import type { JudgedCluster } from "../../../../engine/service/watchRun.ts";
import { WholeCluster } from "../../../../engine/view/cluster/wholeCluster.ts";
import { stateCode, type PoolProblem, type PoolView } from "../../../../engine/view/pool/poolView.ts";
import { SAMPLE_MS, samplePool } from "../../../webview/samplePool.ts";

/** Three servers whose states haven't changed for days. */
class Scene {
  nowMs = SAMPLE_MS;
  view: PoolView = { ...samplePool(3), overdueAtMs: SAMPLE_MS + 30_000 };
  problem: PoolProblem | undefined;
  problems: unknown[] = [];
  hasEnded = false;
  isBusy = false;
  private readonly reports = new LatestReports(
    {
      sessions: () => [{ view: this.view, problem: this.problem, hasEnded: this.hasEnded, aheadMs: 0 }],
      judge: () => [this.judged()],
      isBusy: () => this.isBusy,
    },
    () => this.nowMs,
  );

  /** The seconds in which the cluster is judged anew. `inSecond` may change the scene before each round. */
  play(seconds: number, inSecond: (second: number) => unknown = () => undefined): number[] {
    let last = this.reports.current();
    return Array.from({ length: seconds }, (_, at) => at + 1).filter((second) => {
      this.nowMs += 1_000;
      inSecond(second);
      return last !== (last = this.reports.current());
    });
  }

  change(parts: Partial<PoolView>, columns: Partial<PoolView["columns"]> = {}): void {
    const { view } = this;
    this.view = { ...view, ...parts, revision: view.revision + 1, columns: { ...view.columns, ...columns } };
  }

  private judged(): JudgedCluster {
    const whole = new WholeCluster({ view: this.view, nowMs: this.nowMs });
    return { whole, report: { problems: this.problems, accepted: [] } } as unknown as JudgedCluster;
  }
}

it("judges a cluster at rest every five seconds, however often it answers", () => {
  const scene = new Scene();
  const answer = (second: number): void => {
    const reporters = scene.view.reporters.map((each) => ({ ...each, answeredAtMs: scene.nowMs }));
    scene.change(
      { atMs: scene.nowMs, reporters, problems: [...scene.view.problems] },
      { rttMs: Float32Array.of(second, 1, 1) },
    );
  };
  expect(scene.play(12, answer)).toEqual([5, 10]);
});

it.each<[string, (scene: Scene) => unknown]>([
  ["a member's state", (scene) => scene.change({}, { state: Uint8Array.of(1, 1, stateCode("suspect")) })],
  ["an answer about Raft", (scene) => scene.change({ raftAnswers: [{ from: "srv-1", peers: [] }] })],
  ["a finding", (scene) => scene.change({ findings: [] })],
  ["a silence", (scene) => scene.change({ isSilent: true })],
  ["a lost reporter", (scene) => scene.change({ reporters: scene.view.reporters.slice(1) })],
  ["an overdue list", (scene) => scene.change({ overdueAtMs: scene.nowMs })],
  ["a failed session", (scene) => (scene.problem = { kind: "refused", message: "", advice: "" })],
  ["an ended session", (scene) => (scene.hasEnded = true)],
  ["a merge with another name", (scene) => (scene.isBusy = true)],
])("judges %s in the next round", (_news, bring) => {
  const scene = new Scene();
  expect(scene.play(2, (second) => second === 2 && bring(scene))).toEqual([2]);
});

it("judges a cluster with a problem in every round", () => {
  const scene = new Scene();
  scene.problems = ["a server is down"];
  expect(scene.play(3)).toEqual([1, 2, 3]);
});

it("does so for ten minutes after a member has changed its state, since deadlines count from then", () => {
  const scene = new Scene();
  scene.change({ overdueAtMs: Infinity }, { stateSinceMs: Float64Array.of(0, 0, scene.nowMs - 597_000) });
  expect(scene.play(9)).toEqual([1, 2, 3, 8]);
});
