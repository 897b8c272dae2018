/** Carries out the runbook's actions on the simulated pool, with the same effects as the real commands. */
import { unreachable } from "../../../base/assert.ts";
import { listed, t } from "../../../base/message.ts";
import { hasRaft } from "../../../base/products.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import { lanWanMerge } from "../../../remediate/firewall/refusal.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { caseRoster, caseSplit, type CaseMember } from "../../../remediate/runbook/state/case.ts";
import { planIsolation, type PingRound } from "../../../remediate/runbook/isolation/isolation.ts";
import type { IsolationRow, Observation } from "../../../remediate/runbook/state/observation.ts";
import { ruleSetOf, type BlockedPorts } from "../../../remediate/runbook/commands/ruleSet.ts";
import type { Action } from "../../../remediate/runbook/state/step.ts";
import { Rafts } from "./rafts.ts";
import type { RehearsalCase } from "./selection.ts";
import { SimulatedPool } from "./simulatedPool.ts";

/** Time for one `force-leave` on an agent, ms: measured 200 to 400 with serf, 1,000 to 1,500 with consul. */
const LEAVE_MS = { serf: 300, consul: 1_200 } as const;
/** Time to restart an agent by hand. */
const RESTART_MS = 5_000;
const RETRY_EVERY_MS = 30_000;

export class RunbookOperator {
  readonly pool: SimulatedPool;
  /** Why there were no rules when a step asked for them. */
  refusal: string | undefined;
  private readonly rafts: Rafts;
  /** Kind `lan-wan`: the second entries of servers that are listed twice. */
  private readonly duplicates: ReadonlySet<number>;
  private isCleaned = false;

  constructor(
    private readonly selection: RehearsalCase,
    seed: number,
  ) {
    const { case: own, addresses } = selection;
    this.pool = new SimulatedPool(own, seed, addresses);
    this.duplicates = new Set(lanWanMerge(caseRoster(own))?.members.map(({ id }) => id) ?? []);
    const servers = own.members.filter((member) => isServer(member) && !this.duplicates.has(member.id));
    this.rafts = new Rafts(hasRaft(own.poolKind) ? servers : [], own, this.pool);
  }

  get members(): readonly CaseMember[] {
    return this.selection.case.members;
  }

  /** Lets time pass, then updates Raft from the members' lists. */
  pass(ms: number): void {
    this.pool.world.runFor(ms);
    this.rafts.update();
  }

  /** What every running agent would answer now. */
  read(atMs: number): Observation {
    const read = this.members.filter(
      ({ id, side }) =>
        side !== "apart" && this.pool.isRunning(id) && !(this.isCleaned && this.duplicates.has(id)),
    );
    return {
      atMs,
      lists: read.map(({ id: agent }) => {
        const states = this.members.map(({ id }) => this.pool.stateOn(agent, id));
        return { agent, atMs, stateOf: (id: number) => states[id] };
      }),
      raft: this.rafts.readings(atMs),
      unknownMembers: [],
      returns: [],
    };
  }

  do(action: Action): void {
    switch (action.kind) {
      case "block":
        return this.block(action.ports);
      case "lift":
      case "rollBack":
        return this.lift();
      case "forceLeave":
        return this.forceLeave(action.on, action.members);
      case "rejoin":
        return this.rejoin(action.members);
      case "recoverPeers":
        return this.recover(action.on);
      case "stopAll":
        for (const { id } of this.members)
          if (!this.selection.whatIf.forgotten.includes(id)) this.pool.stop(id);
        return;
      case "clean":
        for (const { id } of this.members) if (!this.pool.isRunning(id)) this.pool.clean(id);
        this.isCleaned = true;
        return;
      case "startServers":
        return this.startMembers(isServer);
      case "startClients":
        return this.startMembers((member) => !isServer(member));
      case "forgetWan":
        // Only the pool of the case is simulated; the WAN pool of a LAN pool's servers is not.
        return this.selection.case.plane === "wan" ? this.rollingRestart() : undefined;
      case "leaveWan":
      case "cure":
      case "saveSnapshots":
      case "saveAgain":
      case "guardRpc":
      case "resetServer":
      case "restoreSnapshot":
      case "readSnapshots":
      case "restart":
      case "forget":
        // The key-value store, rings, a second pool and the files of hosts are not simulated.
        return;
      default:
        return unreachable(action);
    }
  }

  /** Applies the rules of the case to every host, except where `whatIf` says otherwise. */
  block(ports: BlockedPorts): void {
    const { case: own, whatIf } = this.selection;
    const set = ruleSetOf(own, ports);
    if (!set.ok) {
      this.refusal = set.error;
      return;
    }

    const { policy } = set.value;
    for (const { id } of hostsWithRules(this.selection))
      this.pool.network.apply(id, { policy, protocols: whatIf.protocols });
  }

  lift(): void {
    this.pool.network.lift();
    for (const id of this.selection.whatIf.returners) this.pool.start(id);
  }

  /**
   * Like the script, runs on one agent of the side: one that sees a fellow member alive and still lists a
   * target.
   */
  forceLeave(on: SideKey, members: readonly number[]): void {
    const own = this.members.filter(({ side, id }) => side === on && this.pool.isRunning(id));
    const targetsListedBy = (agent: number): number[] =>
      members.filter((id) => {
        const state = this.pool.stateOn(agent, id);
        return state !== undefined && state !== "left";
      });
    const hasLivePeer = (agent: number): boolean =>
      own.length === 1 || own.some(({ id }) => id !== agent && this.pool.stateOn(agent, id) === "alive");
    const agent = own.find(({ id }) => hasLivePeer(id) && targetsListedBy(id).length > 0);
    if (agent === undefined) return;
    const eachMs = this.selection.case.poolKind === "consul" ? LEAVE_MS.consul : LEAVE_MS.serf;
    for (const id of targetsListedBy(agent.id)) {
      this.pool.forceLeave(agent.id, this.members[id]?.name ?? "");
      this.pass(eachMs);
    }
  }

  /** Restarts the servers of each side one by one, each without its memory of the WAN pool. */
  private rollingRestart(): void {
    for (const { id, side } of this.members) {
      if (side === "apart" || !this.pool.isRunning(id)) continue;
      this.pool.stop(id);
      this.pool.clean(id);
      this.pass(RESTART_MS);
      this.pool.start(id);
      const peer = this.members.find(
        (other) => other.side === side && other.id !== id && this.pool.isRunning(other.id),
      );
      if (peer !== undefined) this.pool.join(id, peer.id);
      this.pass(RESTART_MS);
    }
  }

  /** Joins again and again, as an agent's retry loop does, until `isOver`. */
  loop(from: number, to: number, isOver: () => boolean): void {
    const { world } = this.pool;
    world.at(world.now + RETRY_EVERY_MS, () => {
      if (isOver()) return;
      this.pool.join(from, to);
      this.loop(from, to, isOver);
    });
  }

  /** Says how many hosts have the rules, and which protocols the rules drop. */
  get rulesText(): string {
    const { protocols } = this.selection.whatIf;
    const hosts = this.members.filter(({ side }) => side !== "apart");
    const ruled = hostsWithRules(this.selection);
    return t`The rules are on ${ruled.length} of ${hosts.length} hosts and drop ${listed(protocols)}.`;
  }

  /** The result of the isolation check that the members would make among themselves. */
  verify(): IsolationRow[] {
    return planIsolation(caseSplit(this.selection.case)).rounds.map((round) => {
      const verdict = this.judge(round);
      return {
        helper: round.helper.id,
        target: round.target.id,
        verdict,
        reason: verdict === "unknown" ? t`a member that is needed isn't running` : "",
      };
    });
  }

  private judge({ helper, target, helperPeer, targetPeer }: PingRound): IsolationRow["verdict"] {
    const { network } = this.pool;
    const needed = [helper, target, helperPeer, targetPeer];
    if (needed.some((member) => member === undefined || !this.pool.isRunning(member.id))) return "unknown";
    const isOpen = network.passes(helper.id, target.id, "udp") && network.passes(target.id, helper.id, "udp");
    return isOpen ? "open" : "blocked";
  }

  private rejoin(members: readonly number[]): void {
    for (const id of members) {
      const { side } = this.members[id] ?? {};
      const peer = this.members.find((other) => other.side === side && other.id !== id);
      if (peer !== undefined) this.pool.join(id, peer.id);
    }
  }

  private recover(side: SideKey): void {
    const servers = this.members.filter((member) => member.side === side && isServer(member));
    for (const { id } of servers) this.pool.stop(id);
    this.pass(RESTART_MS);
    this.rafts.recover(side);
    for (const { id } of servers) this.pool.start(id);
  }

  /**
   * Starts the stopped members that match. LAN names join LAN names and WAN names join WAN names, which gives
   * two pools again.
   */
  private startMembers(wanted: (member: CaseMember) => boolean): void {
    const started = this.members.filter((member) => wanted(member) && !this.pool.isRunning(member.id));
    for (const { id } of started) this.pool.start(id);
    for (const isDuplicate of [false, true]) {
      const pool = this.members.filter(({ id }) => this.duplicates.has(id) === isDuplicate);
      const first = pool.find(({ id }) => this.pool.isRunning(id));
      if (first === undefined) continue;
      this.pool.gather([
        first.id,
        ...started.filter((member) => pool.includes(member) && member !== first).map(({ id }) => id),
      ]);
    }
  }
}

function hostsWithRules({ case: { members }, whatIf }: RehearsalCase): CaseMember[] {
  const sides: readonly string[] = whatIf.onlySide === undefined ? ["a", "b"] : [whatIf.onlySide];
  return members.filter(({ id, side }) => sides.includes(side) && !whatIf.forgotten.includes(id));
}
