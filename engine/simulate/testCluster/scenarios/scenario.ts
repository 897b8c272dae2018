/**
 * A guided scenario: a cluster, steps with expectations, and a verdict. Its script is a generator that yields
 * the conditions it waits for, so that it can run instantly in tests and at a watchable speed in the editor.
 */
import { assert } from "../../../base/assert.ts";
import type { ClusterSpec, DatacenterSpec, Fault } from "../../../view/testCluster/testCluster.ts";
import { simulateCluster } from "../simulatedCluster.ts";
import { t, textOf, type Message } from "../../../base/message.ts";
import type { SerfStatus } from "../../../protocol/serf/tags.ts";
import type { ClusterAgent } from "../agent.ts";
import type { Cluster } from "../cluster.ts";
import type { MergeKind } from "../../../view/kinds/findingKinds.ts";
import type { FindingRow } from "../../../view/pool/poolView.ts";
import { faultText } from "../../../view/testCluster/faultTexts.ts";

export interface ClusterScenario {
  readonly id: string;
  readonly title: Message;
  /** What it shows, in a sentence or two. */
  readonly teaches: Message;
  /** Rules whose pages explain how this accident gets into configurations. */
  readonly rules: readonly string[];
  readonly product: ClusterSpec["product"];
  readonly datacenters: readonly DatacenterSpec[];
  /** How often it calls `run.next`. */
  readonly steps: number;
  script(run: ScenarioRun): ScenarioSteps;
}

/** The API of a scenario's script: the cluster, its members' tables, and the transcript. */
export class ScenarioRun {
  readonly lines: string[] = [];
  step = 0;
  words = "";
  hasFailed = false;
  private readonly startedAt: number;

  constructor(readonly cluster: Cluster) {
    this.startedAt = cluster.runtime.now;
  }

  /** Begins the next step. */
  next(words: string): void {
    this.step += 1;
    this.words = words;
    this.log(t`step ${this.step}: ${words}`);
  }

  private log(words: string): void {
    const seconds = ((this.cluster.runtime.now - this.startedAt) / 1_000).toFixed(3);
    this.lines.push(`${seconds.padStart(8)}  ${words}`);
  }

  agent(name: string): ClusterAgent {
    const found = this.cluster.agent(name);
    assert(found !== undefined, `the scenario's cluster has a ${name}`);
    return found;
  }

  /** Starts a fault; the returned function undoes it. */
  inject(fault: Fault): () => void {
    const active = this.cluster.inject({ fault });
    assert(active.ok, `${textOf(faultText(fault))} can be done`);
    this.log(t`fault: ${active.value.text}`);
    return () => {
      this.cluster.faults.undo(active.value.id);
      this.log(t`undone: ${active.value.text}`);
    };
  }

  /** Waits for a condition, and writes to the transcript whether it was met. */
  *until(words: string, isSo: () => boolean, maxMs: number): ScenarioSteps {
    yield { isSo, maxMs };
    this.expect(words, isSo());
  }

  *wait(ms: number): ScenarioSteps {
    yield { isSo: () => false, maxMs: ms };
  }

  expect(words: string, isSo: boolean): void {
    if (!isSo) this.hasFailed = true;
    this.log(`${isSo ? "✓" : "✗"} ${words}`);
  }

  /** The status of one agent in another's LAN table; undefined if it isn't listed there. */
  sees(viewer: string, whom: string): SerfStatus | undefined {
    return this.agent(viewer).nodes.get("lan")?.node.members.find(whom)?.status;
  }

  /** Whether all running `viewers` list all of `whom` with one of these statuses. */
  allSee(
    viewers: readonly string[],
    whom: readonly string[],
    ...statuses: (SerfStatus | undefined)[]
  ): boolean {
    return viewers.every(
      (viewer) =>
        !this.agent(viewer).isThere ||
        whom.every((name) => name === viewer || statuses.includes(this.sees(viewer, name))),
    );
  }

  /** Names of the agents of a datacenter. */
  namesOf(datacenter: string): string[] {
    return this.cluster.agents.filter(({ plan }) => plan.datacenter === datacenter).map(({ name }) => name);
  }

  /** Whether Lanekeeper reports a merge of this kind in the pool now, optionally with a given certainty. */
  reports(pool: string, kind: MergeKind, certainty?: FindingRow["certainty"]): boolean {
    const source = this.cluster.pools.get(pool);
    source?.read();
    return (source?.snapshot().findings ?? []).some(
      (finding) => finding.kind === kind && (certainty === undefined || finding.certainty === certainty),
    );
  }
}

/** A condition that a script waits for, for at most `maxMs` of runtime. */
export interface ScenarioWait {
  readonly isSo: () => boolean;
  readonly maxMs: number;
}

export type ScenarioSteps = Generator<ScenarioWait, void>;

export interface ScenarioResult {
  readonly transcript: string;
  readonly isPassed: boolean;
}

/** 2026-01-01, because transcripts must not depend on when they are made. */
const STARTED_MS = 1_767_225_600_000;

/** The cluster of a scenario. */
export function scenarioSpec({ id, product, datacenters }: ClusterScenario, seed: number): ClusterSpec {
  const open = { isEncrypted: false, label: "", addressRange: "127.77.0.0/16" } as const;
  return { name: id, product, datacenters, runs: "simulated", seed, ...open };
}

/** Runs a scenario in virtual time, as fast as possible. The same scenario and seed give the same transcript on every machine. */
export function runScenario(scenario: ClusterScenario, seed: number): ScenarioResult {
  const simulated = simulateCluster(scenarioSpec(scenario, seed), STARTED_MS);
  assert(simulated.ok, "a scenario's cluster can be made");
  const { cluster, runtime } = simulated.value;
  const run = new ScenarioRun(cluster);
  for (const { isSo, maxMs } of scenario.script(run)) {
    if (!isSo()) runtime.runFor(maxMs, isSo);
  }
  cluster.stop();
  const verdict = verdictText(run);
  const text = [
    `# ${t`${scenario.title} (random seed ${seed})`}`,
    `# ${textOf(scenario.teaches)}`,
    ...run.lines,
    verdict,
  ];
  return { transcript: `${text.join("\n")}\n`, isPassed: !run.hasFailed };
}

export function verdictText({ hasFailed }: ScenarioRun): string {
  return hasFailed ? t`verdict: failed; see the lines marked ✗` : t`verdict: passed`;
}
