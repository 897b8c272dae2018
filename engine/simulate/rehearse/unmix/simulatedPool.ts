/**
 * The members of a case as simulated Serf nodes, which can be merged, stopped, started, and given commands.
 */
import type { Address } from "../../../base/address.ts";
import { SeededRandom, type Random } from "../../../base/random.ts";
import { droppedBy, type Policy } from "../../../remediate/firewall/policy.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { agentConfig } from "../agentConfig.ts";
import type { Tags } from "../../../protocol/serf/tags.ts";
import { clusterName, isServer } from "../../../diagnose/evidence/member.ts";
import { Network, plainLink, type Delivery, type NetworkEnd, type NetworkLink } from "../../world/network.ts";
import { SerfWorld, type SerfProcess } from "../../world/serfWorld.ts";
import type { CaseMember, RunbookCase } from "../../../remediate/runbook/state/case.ts";
import type { MemberState } from "../../../view/pool/poolView.ts";

const LINK = plainLink({ kind: "uniform", minMs: 0.2, maxMs: 2 });
const JOIN_EVERY_MS = 20;
/** The longest wait for a side to form its pool. */
const FORM_MS_MAX = 120_000;

export class SimulatedPool {
  readonly network: RuledNetwork;
  readonly world: SerfWorld;
  /** By the ids of the members. */
  private readonly processes: readonly SerfProcess[];

  constructor(
    private readonly runbookCase: RunbookCase,
    seed: number,
    /** `ip:port` of each member, by its id. */
    addresses: readonly Address[],
  ) {
    const { members, poolKind, plane } = runbookCase;
    const config = agentConfig(poolKind, plane);
    const addressOf = ({ id, ip, port }: CaseMember): Address => addresses[id] ?? { ip, port };

    // Rules match these addresses. They cannot name a member whose address the case does not know.
    const places = members.map((member) => ({ side: member.side, ...addressOf(member) }));
    this.network = new RuledNetwork(new SeededRandom(seed), LINK, places);
    this.world = new SerfWorld(this.network);

    this.processes = members.map((member) =>
      this.world.start({
        name: member.name,
        address: addressOf(member),
        config,
        tags: tagsOf(member, runbookCase),
        host: { name: member.name, zone: String(member.id) },
        keepsSnapshot: true,
      }),
    );
  }

  isRunning(id: number): boolean {
    return this.processes[id]?.isRunning === true;
  }

  /**
   * Forms each side alone, then joins one member to the other side. Returns the ms until all are in one pool.
   */
  merge(): number | undefined {
    const all = this.runbookCase.members.map(({ id }) => id);
    const sides = [all.filter((id) => this.sideOf(id) !== "b"), all.filter((id) => this.sideOf(id) === "b")];
    for (const side of sides) this.gather(side);
    if (!this.wait(() => sides.every((side) => this.areTogether(side)))) return undefined;
    const from = this.world.now;
    const first = sides[0]?.[0];
    const other = sides[1]?.[0];
    if (first !== undefined && other !== undefined) this.join(first, other);
    return this.wait(() => this.areTogether(all)) ? this.world.now - from : undefined;
  }

  /** Makes the other members join through the first, 20 ms apart. */
  gather(ids: readonly number[]): void {
    const [first, ...others] = ids;
    if (first === undefined) return;
    others.forEach((id, index) =>
      this.world.at(this.world.now + (index + 1) * JOIN_EVERY_MS, () => this.join(id, first)),
    );
  }

  join(id: number, through: number): void {
    const address = this.processes[through]?.node.address;
    if (address !== undefined) this.processes[id]?.join(address);
  }

  forceLeave(on: number, name: string): void {
    this.processes[on]?.command({ kind: "forceLeave", node: name, prune: false });
  }

  /** Stops a member without a leave, as SIGKILL would. */
  stop(id: number): void {
    this.processes[id]?.stop();
  }

  /** Starts a member with what its snapshot remembers. */
  start(id: number): void {
    if (!this.isRunning(id)) this.processes[id]?.restart();
  }

  /** Deletes a member's snapshot file. */
  clean(id: number): void {
    const file = this.processes[id]?.file;
    if (file !== undefined) file.text = "";
  }

  /** The state of a member in one agent's list. */
  stateOn(agent: number, id: number): MemberState | undefined {
    if (!this.isRunning(agent)) return undefined;
    const name = this.runbookCase.members[id]?.name ?? "";
    const status = this.processes[agent]?.node.members.find(name)?.status;
    return status === "none" ? "unknown" : status;
  }

  areTogether(ids: readonly number[]): boolean {
    return ids.every((agent) => ids.every((id) => this.stateOn(agent, id) === "alive"));
  }

  private wait(isSo: () => boolean): boolean {
    const until = this.world.now + FORM_MS_MAX;
    while (!isSo() && this.world.now < until) this.world.runFor(500);
    return isSo();
  }

  private sideOf(id: number): CaseMember["side"] | undefined {
    return this.runbookCase.members[id]?.side;
  }
}

/** Merge guards are not simulated, so role and datacenter are enough. */
function tagsOf(member: CaseMember, { poolKind }: RunbookCase): Tags {
  const cluster = clusterName(member);
  const role = poolKind === "consul" ? [["role", isServer(member) ? "consul" : "node"] as const] : [];
  return [...role, ...(cluster === "" ? [] : [["dc", cluster] as const])];
}

// The network between the members of a rehearsed pool, with the generated rules on their hosts. Each host
// drops incoming packets by source address, protocol and port. The accepting end of a stream answers to a
// port that no rule names, so only packets of the dialing end can be dropped, as on real hosts.

/** A member's side and address. Its `zone` in the world is its number. */
export interface MemberPlacement {
  readonly side: SideKey | "apart";
  readonly ip: string;
  readonly port: number;
}

/** A host's rules, and the protocols that they really drop: a broken set may drop only one. */
export interface HostFirewall {
  readonly policy: Policy;
  readonly protocols: readonly ("tcp" | "udp")[];
}

/**
 * A dropped SYN is sent again after 1, 2 and 4 s: a dial may succeed 7 s later. Source: tcp(7),
 * tcp_syn_retries.
 */
const SYN_RETRIES_MS = [1_000, 2_000, 4_000];

class RuledNetwork extends Network {
  private readonly rules = new Map<number, HostFirewall>();
  /** Cached answers, valid until the rules change. */
  private readonly known = new Map<string, boolean>();

  constructor(
    random: Random,
    link: NetworkLink,
    private readonly places: readonly MemberPlacement[],
  ) {
    super(random, link);
  }

  apply(member: number, rules: HostFirewall): void {
    this.rules.set(member, rules);
    this.known.clear();
  }

  lift(): void {
    this.rules.clear();
    this.known.clear();
  }

  /** Whether packets from one member reach a port of the other, by default its gossip port. */
  passes(from: number, to: number, protocol: "tcp" | "udp", port = this.places[to]?.port ?? 0): boolean {
    const rules = this.rules.get(to);
    if (rules === undefined) return true;
    const key = `${from} ${to} ${protocol} ${port}`;
    const known = this.known.get(key);
    if (known !== undefined) return known;
    const isThrough = this.lookUp(from, to, rules, protocol, port);
    this.known.set(key, isThrough);
    return isThrough;
  }

  private lookUp(
    from: number,
    to: number,
    rules: HostFirewall,
    protocol: "tcp" | "udp",
    port: number,
  ): boolean {
    const source = this.places[from];
    const target = this.places[to];
    if (source === undefined || target === undefined || target.side === "apart") return true;
    if (!rules.protocols.includes(protocol)) return true;
    return droppedBy(rules.policy, { at: target.side, from: source.ip, protocol, port }) === undefined;
  }

  override packet(from: NetworkEnd, to: NetworkEnd): Delivery {
    return this.passes(Number(from.zone), Number(to.zone), "udp")
      ? super.packet(from, to)
      : { kind: "lost", why: "partition" };
  }

  override readonly retryDialMs = (attempt: number): number | undefined => SYN_RETRIES_MS[attempt];

  override readonly admitsStream = (from: NetworkEnd, to: NetworkEnd, isReply: boolean): boolean =>
    isReply || this.passes(Number(from.zone), Number(to.zone), "tcp");
}
