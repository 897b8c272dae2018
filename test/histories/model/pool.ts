/**
 * One gossip pool, without packets. Agents that are connected, also through others, list each other as alive. Each misses
 * the rest after the time that probes and a suspicion take.
 */
import type { Host, Network } from "./network.ts";

export type Status = "alive" | "leaving" | "left" | "failed";

interface Entry {
  status: Status;
  failedAtS?: number;
  /** When the status changes, unless the connection does first. */
  dueAtS?: number | undefined;
}

/** An agent that is alone gets no confirmations, so its suspicions take their longest time. */
const FAILS_AFTER_S = {
  lan: { confirmed: [5, 9], alone: [8, 40] },
  wan: { confirmed: [35, 55], alone: [40, 90] },
} as const;

/** Serf tries a failed member every 30 s. */
const RECONNECTS_AFTER_S = [1, 30] as const;

export class Pool {
  /** Serf's Lamport clock, which each join and leave moves. */
  clock = 1;
  private readonly lists = new Map<Host, Map<Host, Entry>>();
  private groups = new Map<Host, Set<Host>>();

  constructor(
    private readonly network: Network,
    private readonly type: "lan" | "wan",
  ) {}

  get members(): Host[] {
    return [...this.lists.keys()];
  }

  listOf(agent: Host): ReadonlyMap<Host, Readonly<Entry>> {
    return this.lists.get(agent) ?? new Map();
  }

  statusOf(member: Host, agent: Host): Status | undefined {
    return this.listOf(agent).get(member)?.status;
  }

  /** Those that the agent's gossip gets to; none if it doesn't run. */
  groupOf(agent: Host): ReadonlySet<Host> {
    return this.groups.get(agent) ?? new Set();
  }

  forget(agent: Host): void {
    this.lists.delete(agent);
  }

  /** An agent that starts has forgotten the dead: the others tell it only of those that they list as alive. */
  join(agent: Host): void {
    const own = new Map<Host, Entry>();
    this.lists.set(agent, own);
    this.regroup();
    this.clock += 1;

    for (const peer of this.groupOf(agent)) {
      const list = this.lists.get(peer)?.set(agent, { status: "alive" }) ?? [];
      for (const [member, entry] of list) if (entry.status === "alive") own.set(member, { ...entry });
    }
  }

  /** A leave, or with another `sender` a force-leave. That one leaves a member `leaving` until probes miss it too. */
  announceLeave(member: Host, sender = member): void {
    this.clock += 1;
    for (const peer of this.groupOf(sender)) {
      const entry = this.lists.get(peer)?.get(member);
      if (entry !== undefined) entry.status = sender !== member && isProbed(entry) ? "leaving" : "left";
    }
  }

  prune(member: Host, sender: Host): void {
    this.clock += 1;
    for (const peer of this.groupOf(sender)) this.lists.get(peer)?.delete(member);
  }

  /** Call it after the network has changed. */
  regroup(): void {
    const { members, network } = this;
    this.groups = new Map();

    for (const first of members) {
      if (first.state !== "running" || this.groups.has(first)) continue;
      const group = new Set([first]);
      for (const reached of group) {
        this.groups.set(reached, group);
        for (const other of members) if (network.talks(reached, other)) group.add(other);
      }
    }
  }

  tick(): void {
    for (const [agent, list] of this.lists) {
      const group = this.groups.get(agent);
      if (group === undefined) continue;

      for (const member of group) if (!list.has(member)) list.set(member, { status: "alive" });
      for (const [member, entry] of list) this.update(member, entry, group);
    }
  }

  private update(member: Host, entry: Entry, group: ReadonlySet<Host>): void {
    const { network } = this;
    const isReached = group.has(member);
    if (isReached === isProbed(entry)) {
      if (isReached) entry.status = "alive";
      entry.dueAtS = undefined;
      return;
    }

    // One reconnect brings back all, but members fail one by one.
    const { confirmed, alone } = FAILS_AFTER_S[this.type];
    entry.dueAtS ??=
      network.nowS +
      (isReached
        ? network.draw(RECONNECTS_AFTER_S, `${this.type} ${network.nowS}`)
        : network.draw(group.size > 1 ? confirmed : alone, `${member.name} ${network.nowS}`));
    if (network.nowS < entry.dueAtS) return;

    const gone = entry.status === "leaving" ? "left" : "failed";
    entry.status = isReached ? "alive" : gone;
    if (!isReached) entry.failedAtS = network.nowS;
    entry.dueAtS = undefined;
  }
}

function isProbed({ status }: Entry): boolean {
  return status === "alive" || status === "leaving";
}
