/** A running test cluster of real Consul agents. It takes the same commands as one of built-in members. */
import { msg, t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type {
  ClusterAnswer,
  ClusterCommand,
  ClusterSpec,
  ClusterStatus,
  FaultRequest,
} from "../../../view/testCluster/testCluster.ts";
import { expectedOf } from "../../../view/testCluster/faultTexts.ts";
import { answerTo, Faults } from "../faults.ts";
import type { AgentProcess } from "./agentProcess.ts";
import { launch, type Launched, type LaunchOptions } from "./launch.ts";
import { RealFaults } from "./realFaults.ts";
import { SHARED_IP } from "../../../view/pool/testClusterInfo.ts";

const WALL_CLOCK = {
  get wallMs() {
    return Date.now();
  },
  after(ms: number, action: () => void) {
    const timer = setTimeout(action, ms);
    return () => clearTimeout(timer);
  },
};

/** By their number in the API. Source: serf serf/serf.go, MemberStatus. */
const MEMBER_STATES = ["none", "alive", "leaving", "left", "failed"];

export class RealRun {
  private readonly effects: RealFaults;
  private readonly faults: Faults<AgentProcess>;
  private ending: Promise<void> | undefined;

  static async start(spec: ClusterSpec, options: LaunchOptions = {}): Promise<Result<RealRun, string>> {
    const launched = await launch(spec, options);
    return launched.ok ? ok(new RealRun(spec, launched.value)) : launched;
  }

  private constructor(
    private readonly spec: ClusterSpec,
    readonly launched: Launched,
  ) {
    this.effects = new RealFaults(launched.agents);
    this.faults = new Faults(this.effects, WALL_CLOCK);

    // As a fault, a lost agent is listed, and can be brought back like any other.
    const why = msg`Its process has ended by itself. Its log says why.`;
    for (const agent of launched.agents)
      agent.onLost = () => void this.faults.inject({ fault: { kind: "kill", targets: [agent.name] } }, why);
  }

  get status(): ClusterStatus {
    const { agents, real, version } = this.launched;
    // Stays English: it is the name of the pool.
    const lans = this.spec.datacenters.map(({ name }) => ({ key: `lan/${name}`, name: `${name} LAN` }));
    return {
      name: this.spec.name,
      runs: "real",
      state: this.ending === undefined ? "running" : "stopped",
      speed: 1,
      reachedSpeed: 1,
      scenario: undefined,
      notes: [t`Consul ${version} keeps its data and logs in ${real.folder} until the cluster stops.`],
      agents: agents.map(({ status }) => status),
      pools: [...lans, { key: "wan", name: "WAN" }],
      faults: this.faults.active,
      real,
    };
  }

  get addresses(): string[] {
    const ports = this.launched.real.agents.flatMap(({ ports: { http, lan, wan } }) => [http, lan, wan]);
    return ports.map((port) => `${SHARED_IP}:${port}`);
  }

  /** Answers when the agents have stopped, or have started and answer requests. */
  async execute(command: ClusterCommand): Promise<ClusterAnswer> {
    const done = await this.dispatch(command);
    return done.ok
      ? { isDone: true, text: done.value, status: this.status }
      : { isDone: false, text: done.error };
  }

  stop(): Promise<void> {
    this.faults.cancelAllTimers();
    for (const agent of this.launched.agents) agent.onLost = () => undefined;
    this.ending ??= this.launched.end();
    return this.ending;
  }

  private async dispatch(command: ClusterCommand): Promise<Result<string, string>> {
    switch (command.kind) {
      case "status":
        return ok("");
      case "fault":
        return this.effects.complete(() => this.inject(command.request));
      case "undo":
      case "clearFaults":
      case "start":
      case "restart":
        return this.effects.complete(() => this.faults.execute(command));
      case "table":
        return this.table(command.agent);
      case "forceLeave":
        return this.forceLeave(command);
      case "stop":
        await this.stop();
        return ok("stopped");
      case "join":
      case "joinNewCluster":
      case "attachAgent":
      case "slowMotion":
      case "pause":
      case "step":
      case "speed":
      case "runUntil":
      case "nextStep":
      case "cancel":
        return fail(t`that needs a test cluster of built-in members; this one has real agents`);
    }
  }

  private inject(request: FaultRequest): Result<string, string> {
    const { fault } = request;
    if (fault.kind !== "loseQuorum") return answerTo(this.faults.inject(request));

    const servers = this.effects.quorumOf(fault.targets);
    if (!servers.ok) return servers;
    const kill = { kind: "kill", targets: servers.value } as const;
    return answerTo(this.faults.inject({ ...request, fault: kill }, expectedOf(fault)));
  }

  private async table(name: string): Promise<Result<string, string>> {
    const answer = await this.running(name)?.ask("/v1/agent/members");
    if (answer === undefined) return fail(t`no running member is named ${name}`);

    const members = JSON.parse(answer) as { readonly Name: string; readonly Status: number }[];
    const rows = members.map(({ Name, Status }) => `${Name}  ${MEMBER_STATES[Status]}`);
    return ok(rows.sort().join("\n"));
  }

  private async forceLeave(
    command: Extract<ClusterCommand, { kind: "forceLeave" }>,
  ): Promise<Result<string, string>> {
    const agent = this.running(command.agent);
    if (agent === undefined) return fail(t`no running member is named ${command.agent}`);

    for (const member of command.members) {
      const route = `/v1/agent/force-leave/${encodeURIComponent(member)}${command.prune ? "?prune" : ""}`;
      if ((await agent.ask(route, "PUT")) === undefined)
        return fail(t`${agent.name} didn't confirm the force-leave of ${member}; see ${agent.plan.logFile}`);
    }
    return ok("sent");
  }

  private running(name: string): AgentProcess | undefined {
    return this.launched.agents.find((agent) => agent.name === name && agent.state === "running");
  }
}
