/** A pool's signals, indexed for the questions that detectors ask. */
import { formatAddress } from "../../base/address.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import { isDown } from "../../view/members/memberStates.ts";
import { sortedNames } from "../../view/text/nameOrder.ts";
import { peerName } from "../../view/pool/peerName.ts";
import { clusterName, memberByName } from "../evidence/member.ts";
import {
  THIS_MACHINE,
  type HealthMember,
  type PoolSignals,
  type Probe,
  type Signal,
} from "../evidence/signals.ts";
import { membersByName } from "./comparison.ts";

type SignalOf<Kind> = Signal & { readonly kind: Kind };

/** What one member reports about another. */
export interface Complaint {
  readonly from: string;
  readonly to: string;
}

export class Tally {
  readonly members: ReadonlyMap<string, HealthMember>;
  /** The members that any signal is about. */
  readonly subjects: readonly string[];
  /** The members that anybody has probed. */
  readonly probed: readonly string[];
  private readonly byKind: ReadonlyMap<Signal["kind"], Signal[]>;
  private readonly bySubject: ReadonlyMap<string, Signal[]>;
  private readonly reduced = new Map<string, Tally>();

  /** Signals by or about the `explained` members are left out, because a sick member accuses healthy ones. */
  constructor(
    readonly pool: PoolSignals,
    readonly explained: ReadonlySet<string>,
  ) {
    const signals = pool.signals.filter(
      (signal) => !explained.has(subjectOf(signal)) && !("from" in signal && explained.has(signal.from)),
    );
    this.members = membersByName(pool);
    this.byKind = Map.groupBy(signals, ({ kind }) => kind);
    this.bySubject = Map.groupBy(signals, subjectOf);
    this.subjects = [...this.bySubject.keys()].filter((name) => name !== "");
    this.probed = this.subjects.filter((name) => this.about(name).some(({ kind }) => kind === "probe"));
  }

  without(members: readonly string[]): Tally {
    const key = members.join("\n");
    const tally = this.reduced.get(key) ?? new Tally(this.pool, new Set(members));
    this.reduced.set(key, tally);
    return tally;
  }

  all<Kind extends Signal["kind"]>(kind: Kind): readonly SignalOf<Kind>[] {
    return (this.byKind.get(kind) ?? []) as SignalOf<Kind>[];
  }

  /** The signals about a member, oldest first. */
  about(member: string): readonly Signal[] {
    return this.bySubject.get(member) ?? [];
  }

  count(kind: Signal["kind"], member: string): number {
    return this.about(member).filter((signal) => signal.kind === kind).length;
  }

  /** This machine's probes of a member, oldest first. */
  ownProbes(member: string, over?: Probe["over"]): Probe[] {
    return this.probesOf(member, over).filter(({ from }) => from === THIS_MACHINE);
  }

  /** Other members' probes of a member, oldest first. */
  peerProbes(member: string, over?: Probe["over"]): Probe[] {
    return this.probesOf(member, over).filter(({ from }) => from !== THIS_MACHINE);
  }

  /** How many members other than these have answered this machine. */
  othersAnswering(members: readonly string[], over: Probe["over"]): number {
    return this.probed.filter(
      (other) => !members.includes(other) && this.ownProbes(other, over).some(isAnswered),
    ).length;
  }

  /** Whether its host refused a connection. Its agent was down then, which explains missed pings. */
  wasStopped(member: string): boolean {
    return this.ownProbes(member).some(({ outcome }) => outcome === "refused");
  }

  /** Whether the pool had doubts about the member. */
  isDoubted(member: string): boolean {
    const state = this.members.get(member)?.state;
    const doubts = this.count("suspected", member) + this.count("failed", member);
    return doubts + this.count("rise", member) > 0 || isDown(state);
  }

  named(names: readonly string[]): HealthMember[] {
    return names.map((name) => this.members.get(name) ?? memberByName(name));
  }

  names(members: readonly string[]): Message {
    return listed(this.named(members).map((member) => member.label ?? peerName(member)));
  }

  /** Like `names`, with addresses: `web-3 (10.1.0.3)`. */
  described(members: readonly string[]): Message {
    return listed(
      this.named(members).map((member) => {
        const { ip, label = peerName(member) } = member;
        return ip === "" || label === ip ? label : msg`${label} (${ip})`;
      }),
    );
  }

  /** In a WAN pool, the datacenter or region of which these are all the servers; otherwise "". */
  wholeCluster(names: readonly string[]): string {
    const listed = this.pool.members.filter(({ state }) => state !== "left");
    const isThese = (servers: readonly HealthMember[]): boolean =>
      servers.length === names.length && servers.every(({ name }) => names.includes(name));
    if (this.pool.plane !== "wan" || names.length < 2) return "";
    return [...Map.groupBy(listed, clusterName)].find(([, servers]) => isThese(servers))?.[0] ?? "";
  }

  address(member: string): Message {
    const { ip = "", port = 0 } = this.members.get(member) ?? {};
    if (ip === "") return msg`its advertised address`;
    return port === 0 ? ip : formatAddress({ ip, port });
  }

  /** 0 if it is unknown. */
  port(member = ""): number {
    return (this.members.get(member) ?? this.pool.members[0])?.port ?? 0;
  }

  private probesOf(member: string, over: Probe["over"] | undefined): Probe[] {
    return this.about(member).filter(
      (signal): signal is Probe => signal.kind === "probe" && (over === undefined || signal.over === over),
    );
  }
}

export function namesInOrder(members: readonly HealthMember[]): string[] {
  return sortedNames(members.map(({ name }) => name));
}

function subjectOf(signal: Signal): string {
  if ("to" in signal) return signal.to;
  return "member" in signal ? signal.member : "";
}

export function isAnswered({ outcome }: Probe): boolean {
  return outcome === "answered";
}

export function isLate({ outcome }: Probe): boolean {
  return outcome === "late";
}

export function isUnanswered({ outcome }: Probe): boolean {
  return outcome === "silent" || outcome === "refused";
}

/** The members that made these complaints, as far as they are known. */
export function sendersOf(complaints: readonly Complaint[]): string[] {
  return [...new Set(complaints.map(({ from }) => from))].filter((name) => name !== "");
}

export function targetsOf(complaints: readonly Complaint[]): string[] {
  return [...new Set(complaints.map(({ to }) => to))];
}
