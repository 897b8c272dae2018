/** What faults do to real agents. Processes take time to stop and start, so each agent has a queue of changes. */
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { FaultTargets, StopFault } from "../../../view/testCluster/testCluster.ts";
import { namesOf, type FaultEffects } from "../faults.ts";
import type { AgentProcess } from "./agentProcess.ts";

/** How a change has ended: with a remark for the user, which may be "", or with an error. */
type Outcome = Promise<Result<string, string>>;

export class RealFaults implements FaultEffects<AgentProcess> {
  private readonly lastChanges = new Map<AgentProcess, Outcome>();
  /** The stopped servers that a peers.json has left out. With their old data, they could form a second Raft. */
  private readonly leftOut = new Set<AgentProcess>();

  constructor(readonly agents: readonly AgentProcess[]) {}

  stop(agents: readonly AgentProcess[], how: StopFault["kind"]): void {
    for (const agent of agents) this.enqueue(agent, () => agent.stop(how).then(() => ""));
  }

  bringBack(agents: readonly AgentProcess[], after: StopFault["kind"]): void {
    // An agent that was killed during its pause stays down.
    const meant = agents.filter(({ state }) => after !== "pause" || state === "paused");
    for (const agent of meant) this.enqueue(agent, () => this.run(agent));
  }

  restart(agents: readonly AgentProcess[]): void {
    for (const agent of agents) this.enqueue(agent, () => agent.stop("shutdown").then(() => this.run(agent)));
  }

  begin(): Result<never, string> {
    return fail(
      t`real agents can only have the faults kill, pause, leave, and loseQuorum; for the others, start a cluster of built-in members`,
    );
  }

  /** Runs `command`, and waits for the changes that it has asked for. Their remarks are added to its answer. */
  async complete(command: () => Result<string, string>): Outcome {
    const earlier = new Set(this.lastChanges.values());
    const answer = command();
    const changes = [...this.lastChanges.values()].filter((change) => !earlier.has(change));

    const outcomes = [answer, ...(await Promise.all(changes))];
    const lines = outcomes.flatMap((outcome) => (outcome.ok && outcome.value) || []);
    return outcomes.find((outcome) => !outcome.ok) ?? ok(lines.join("\n"));
  }

  /** The fewest servers whose loss costs each of these datacenters its quorum. The first running server is spared. */
  quorumOf(datacenters: FaultTargets): Result<string[], string> {
    const names: string[] = [];
    for (const datacenter of datacenters) {
      const servers = this.serversOf(datacenter);
      const running = servers.filter(({ state }) => state === "running");
      const spared = Math.floor(servers.length / 2);

      if (servers.length === 0) return fail(t`no datacenter is named ${datacenter}`);
      if (spared === 0) return fail(t`${datacenter} has one server, so none would be left to recover from`);
      if (running.length <= spared)
        return fail(t`too few servers of ${datacenter} are running; first undo the faults that stopped them`);
      names.push(...namesOf(running.slice(spared)));
    }
    return ok(names);
  }

  private async run(agent: AgentProcess): Promise<string> {
    this.noteRecovery(agent.datacenter);
    const isReplaced = this.leftOut.has(agent);
    if (isReplaced) {
      await agent.stop("kill");
      agent.becomeReplacement();
      this.leftOut.delete(agent);
    }

    await agent.run();
    return isReplaced ? t`${agent.name} started empty, because peers.json left it out.` : "";
  }

  /** Looks for a peers.json before any server starts, because a server deletes its own at the start. */
  private noteRecovery(datacenter: string): void {
    const servers = this.serversOf(datacenter);
    const lists = (file: string, { plan }: AgentProcess): boolean => file.includes(`:${plan.ports.rpc}"`);
    const file = servers.find((server) => lists(server.peersJson(), server))?.peersJson();
    if (!file) return;

    for (const server of servers) {
      if (lists(file, server)) this.leftOut.delete(server);
      else if (server.state !== "running") this.leftOut.add(server);
    }
  }

  private serversOf(datacenter: string): AgentProcess[] {
    return this.agents.filter(({ plan }) => plan.datacenter === datacenter && plan.role === "server");
  }

  private enqueue(agent: AgentProcess, change: () => Promise<string>): void {
    const outcome = Promise.resolve(this.lastChanges.get(agent))
      .then(change)
      .then(ok, (error: unknown) => fail(error instanceof Error ? error.message : String(error)));
    this.lastChanges.set(agent, outcome);
  }
}
