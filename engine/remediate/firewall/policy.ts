/** The types of a firewall policy, independent of any format. */
import { cidrContains, type Cidr } from "../../base/address.ts";
import type { Plane, PoolKind } from "../../view/pool/poolView.ts";
import type { Widening } from "./cidrs.ts";
import type { PortChoice, PortGroup, DroppedTraffic } from "./ports.ts";
import type { RosterMember } from "../../diagnose/evidence/member.ts";
import type { SideKey } from "../../diagnose/census/sides.ts";

export interface PolicyOptions {
  readonly ports: PortChoice;
  /** Adds no port that the sides need. A runbook decides that once, so that its rules never change under it. */
  readonly hasExactPorts?: boolean;
  /** How far ranges may reach beyond known members; `EXACT` unless the user accepted more. */
  readonly widening: Widening;
  /**
   * Addresses of the machine that Lanekeeper runs on. Wider ranges leave them out, and a rule that blocks one
   * causes a warning.
   */
  readonly observerIps: readonly string[];
  /**
   * Allows rules without a Raft reading: either the user has checked on every server that the sides don't share Raft,
   * or a runbook checks this before it offers the rules. If Raft lists both sides, it stands for the second reading.
   */
  readonly isRaftChecked: boolean;
  /** Seconds until an applied set undoes itself unless confirmed; 0 is never. */
  readonly confirmWithinSeconds: number;
  /** When and by what the rules were written, for people who find the file later; "" leaves it out. */
  readonly written: string;
}

/** One rule: on the hosts of side `on`, or on the routers before them, drop this traffic from `from`. */
export interface DropRule {
  /** Counted from 1. */
  readonly number: number;
  readonly on: SideKey;
  readonly family: 4 | 6;
  readonly from: readonly Cidr[];
  /** Addresses of side `on`. Only routers need to match them: a host has one of them itself. */
  readonly to: readonly Cidr[];
  readonly traffic: DroppedTraffic;
  /** One sentence for people. */
  readonly reason: string;
}

export interface Side {
  readonly key: SideKey;
  /** Printable. */
  readonly name: string;
  readonly members: readonly RosterMember[];
  /** Addresses of its hosts, each once. */
  readonly ips: readonly string[];
  /** Its addresses as source ranges, which the other side drops. */
  readonly ranges: readonly Cidr[];
  readonly ports: readonly PortGroup[];
}

export interface Policy {
  /**
   * At most 17 characters. The same plane and sides give the same id, so a new set replaces the old one.
   */
  readonly id: string;
  /** Distinguishes two versions of one set: a fingerprint of all statements. */
  readonly revision: string;
  readonly pool: string;
  readonly kind: PoolKind;
  readonly plane: Plane;
  readonly a: Side;
  readonly b: Side;
  readonly statements: readonly DropRule[];
  readonly warnings: readonly string[];
  readonly confirmWithinSeconds: number;
  /** Printable; "" if not given. */
  readonly written: string;
}

/** A packet as the receiving host sees it. */
export interface Packet {
  /** Side of the host that receives it. */
  readonly at: SideKey;
  readonly from: string;
  readonly protocol: "tcp" | "udp";
  readonly port: number;
}

/**
 * The statement that drops a packet, or undefined if it passes. Tests compare every format with this, and
 * rehearsals use it as their firewall.
 */
export function droppedBy(
  { statements }: Policy,
  { at, from, protocol, port }: Packet,
): DropRule | undefined {
  return statements.find(
    (statement) =>
      statement.on === at &&
      (statement.traffic === "everything" ||
        (statement.traffic.protocols.includes(protocol) && statement.traffic.ports.includes(port))) &&
      statement.from.some((range) => cidrContains(range, from)),
  );
}

// All ports that a side closes, for formats that list ports only once. All statements of a side have the same
// sources.

export interface ClosedPorts {
  /** Sorted. */
  readonly tcp: readonly number[];
  readonly udp: readonly number[];
}

export function closedPorts(statements: readonly DropRule[]): ClosedPorts | "all" {
  const closed = { tcp: new Set<number>(), udp: new Set<number>() };
  for (const { traffic } of statements) {
    if (traffic === "everything") return "all";
    for (const protocol of traffic.protocols) for (const port of traffic.ports) closed[protocol].add(port);
  }
  const sorted = (ports: ReadonlySet<number>): number[] => [...ports].sort((x, y) => x - y);
  return { tcp: sorted(closed.tcp), udp: sorted(closed.udp) };
}

/**
 * A kind of machine that a script runs on, with its statements. On a host of side A or B, rules match sources
 * only. On a router (R), which sees both directions, they match sources and destinations.
 */
export interface RuleTarget {
  /** What the script calls `$side`. */
  readonly key: "A" | "B" | "R";
  readonly statements: readonly DropRule[];
}

export function hostTargets({ statements }: Policy): readonly RuleTarget[] {
  return (["a", "b"] as const).map((side) => ({
    key: side === "a" ? "A" : "B",
    statements: statements.filter(({ on }) => on === side),
  }));
}

export function routerTargets({ statements }: Policy): readonly RuleTarget[] {
  return [{ key: "R", statements }];
}
