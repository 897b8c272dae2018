/**
 * A "sheet" is a list of shell commands for the user to run, grouped by the host on which they run. For example: "In
 * fra, on fra-1 (10.1.0.4)", followed by `consul force-leave web-7`.
 *
 * `engine/remediate` makes all firewall rules and force-leaves in this form, and `Sheet.svelte` shows them.
 */
import type { ClosedPath } from "../kinds/closedPath.ts";

export interface CommandSheet {
  /** What the commands do, in a sentence or two. If there are no commands, it says why. */
  readonly summary: string;
  /** What to know before running anything. */
  readonly warnings: readonly string[];
  readonly table?: { readonly head: readonly string[]; readonly rows: readonly (readonly string[])[] };
  readonly groups: readonly CommandGroup[];
  readonly notes: readonly string[];
}

export interface CommandGroup {
  /** Such as `In fra, on fra-1 (10.1.0.4)`. */
  readonly where: string;
  /** What Copy gives. */
  readonly lines: readonly string[];
  /** If `lines` are a script: what it applies, without the checks around it. */
  readonly plain?: readonly PlainLines[];
  /** The name under which `lines` are to be saved, such as `rules.sh`. Without it, they are pasted into a shell. */
  readonly file?: string;
  readonly undo?: readonly string[];
  /**
   * The force-leave that `lines` describe, as data. A dashboard that controls a local test cluster can carry it out
   * directly.
   */
  readonly forceLeave?: { readonly agent: string; readonly members: readonly string[] };
  /** Set if this group is needed only when the groups before it don't help. */
  readonly isFallback?: true;
}

/** Rules or commands as a reviewer reads them, and as a config file takes them. */
export interface PlainLines {
  /** Where they belong, such as `For /etc/ufw/before.rules`; "" if the group says it. */
  readonly place: string;
  readonly lines: readonly string[];
}

/** The member that the user has picked on a page or in a menu: the id of its pool, and its id in that pool's view. */
export interface ChosenMember {
  readonly poolId: string;
  readonly member: number;
}

export function refusedSheet(why: string): CommandSheet {
  return { summary: why, warnings: [], groups: [], notes: [] };
}

/** A sheet with force-leaves. */
export interface LeaveSheet extends CommandSheet {
  /** The members that its commands remove, if one sheet can tell when that has worked. */
  readonly removes?: readonly ChosenMember[];
  /** It has no commands because a runbook must separate two sides first. */
  readonly needsRunbook?: boolean;
}

/** The firewalls for which Lanekeeper can write rules that open ports. */
export const ALLOW_FORMATS = ["nftables", "iptables", "ufw", "firewalld"] as const;
export type AllowFormat = (typeof ALLOW_FORMATS)[number];

/** A request for a sheet with the firewall rules that open a cluster's ports. */
export interface PortsRequest {
  /** Whom the rules admit besides the running members: names of failed members, and `HERE` for Lanekeeper's machine. */
  readonly members: readonly string[];
  /** The only traffic to let through, such as UDP gossip to web-2. If absent, the rules are for the whole cluster. */
  readonly only?: ClosedPath;
  /** Defaults to the format that the user chose last. */
  readonly format?: AllowFormat;
}

export interface PortsSheet extends CommandSheet {
  readonly format: AllowFormat;
  /** The address from which Lanekeeper's own pings come, if it sends any. */
  readonly ownAddress?: string;
}
