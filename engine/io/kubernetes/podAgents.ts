/** Asks the agents in an installation's pods for their members. Each has its own view of the pool. */
import { setTimeout } from "node:timers/promises";
import { fail, ok, type Result } from "../../base/result.ts";
import type { Instant } from "../../base/time.ts";
import { podName, type Pod } from "../../diagnose/evidence/pods.ts";
import type { AgentReading, AgentView } from "../../observe/client/members/answer.ts";
import { noPools, podIsSlow } from "../../observe/client/kubernetes/kubeProblems.ts";
import { podsToCompare, type KubePool } from "../../observe/client/kubernetes/kubeTarget.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { ApiAgent } from "../network/api/apiPool.ts";

/** Most pods that are tried until one answers. */
const TRIES_MAX = 3;
/** While they agree and nothing changes, the other pods are asked only this often. */
const COMPARE_EVERY_MS = 30_000;
/** A pod on a dead node stays ready for a while, and must not hold up the warning before a merge. */
const WAIT_MS = 10_000;

export type PodReading = AgentReading & AgentView & { readonly pod: Pod };

export interface Comparison {
  /** The first is that of the pod that is asked in every round. */
  readonly answers: readonly PodReading[];
  readonly silent: readonly { readonly pod: Pod; readonly problem: PoolProblem }[];
}

export class PodAgents {
  /** By pod. An agent leaves out a list that hasn't changed, so its last one is kept beside it. */
  private readonly agents = new Map<string, { agent: ApiAgent; members: AgentView["members"] }>();
  /** The pod that is asked in every round. */
  first: Pod | undefined;
  /** What all pods said when they were last compared; undefined if they differed. */
  private agreed: string | undefined;
  private dueAt: Instant = -Infinity;

  constructor(private readonly createAgent: (pod: Pod) => ApiAgent) {}

  get current(): ApiAgent | undefined {
    return this.first && this.entryOf(this.first).agent;
  }

  /** Keeps to one pod while it answers. */
  async askOne(now: Instant, pool: KubePool): Promise<Result<PodReading, PoolProblem>> {
    const names = new Set(pool.pods.map(podName));
    for (const name of this.agents.keys()) if (!names.has(name)) this.agents.delete(name);
    const isCurrent = (pod: Pod): boolean => pod.name === this.first?.name;
    let problem: PoolProblem | undefined;
    const currentFirst = pool.pods.toSorted((a, b) => Number(isCurrent(b)) - Number(isCurrent(a)));
    for (const pod of currentFirst.slice(0, TRIES_MAX)) {
      const reading = await this.ask(now, pod);
      if (!reading.ok || !isCurrent(pod)) this.agreed = undefined;
      if (reading.ok) this.first = pod;
      if (reading.ok || ["rights", "forbidden", "kubectl"].includes(reading.error.kind)) return reading;
      problem ??= reading.error;
    }
    return fail(problem ?? noPools(pool.name));
  }

  /** Queries the other pods in one round, so that their answers are comparable. Undefined if no comparison is due. */
  async askOthers(now: Instant, pool: KubePool, first: PodReading): Promise<Comparison | undefined> {
    if (now < this.dueAt && this.agreed === gistOf(first)) return undefined;

    // Without a leader, no server of Consul is ready. A recovery needs the answer of each.
    const servers = pool.pods.filter(({ agent, status }) => agent?.isServer && status === "Running");
    const pods = new Set([
      ...podsToCompare(pool, first.members),
      ...(first.status?.leader === "" ? servers : []),
    ]);
    const others = [...pods].filter(({ name }) => name !== first.pod.name);
    const overdue = setTimeout(WAIT_MS, fail(podIsSlow()), { ref: false });
    const asked = await Promise.all(
      others.map(async (pod) => ({ pod, reading: await Promise.race([this.ask(now, pod), overdue]) })),
    );
    const answers = [first, ...asked.flatMap(({ reading }) => (reading.ok ? [reading.value] : []))];
    const [gist, ...differing] = new Set(answers.map(gistOf));
    this.agreed = differing.length === 0 ? gist : undefined;
    this.dueAt = now + COMPARE_EVERY_MS;
    return {
      answers,
      silent: asked.flatMap(({ pod, reading }) => (reading.ok ? [] : [{ pod, problem: reading.error }])),
    };
  }

  private async ask(now: Instant, pod: Pod): Promise<Result<PodReading, PoolProblem>> {
    const entry = this.entryOf(pod);
    const reading = await entry.agent.read(now);
    if (!reading.ok) return reading;
    const members = reading.value.members ?? entry.members;
    entry.members = members;
    const self = reading.value.self ?? members.find(({ ip }) => pod.ips.includes(ip))?.name;
    return ok({ ...reading.value, reporter: podName(pod), self, members, pod });
  }

  private entryOf(pod: Pod): { agent: ApiAgent; members: AgentView["members"] } {
    const entry = this.agents.get(podName(pod)) ?? { agent: this.createAgent(pod), members: [] };
    this.agents.set(podName(pod), entry);
    return entry;
  }
}

/** Who is alive, who is in Raft, who leads, and whether requests reach it. */
function gistOf({ members, raft = [], status, proof }: AgentView): string {
  const alive = members.flatMap((member) => (member.status === "alive" ? [member.name] : []));
  return JSON.stringify([alive.sort(), raft.map(({ id }) => id).sort(), status?.leader, proof?.outcome]);
}
