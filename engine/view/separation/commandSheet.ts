/** Commands for the user to run, grouped by where they run. A terminal and the dashboard show the same sheet. */
import type { ClosedPath } from "../kinds/closedPath.ts";

export interface CommandSheet {
  /** The answer in a sentence or two. If there are no commands, it says why. */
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
  readonly lines: readonly string[];
  /** So many of the last lines only check the result. */
  readonly checkLength?: number;
  readonly undo?: readonly string[];
  /** What the lines do in a test cluster, so that a page that steers it can do that instead. */
  readonly forceLeave?: { readonly agent: string; readonly members: readonly string[] };
  /** It is needed only if the groups before it don't help. */
  readonly isFallback?: true;
}

/** A member by the id of its pool, as a page or a menu names it. */
export interface ChosenMember {
  readonly poolId: string;
  readonly member: number;
}

export function refusedSheet(why: string): CommandSheet {
  return { summary: why, warnings: [], groups: [], notes: [] };
}

/** The firewalls for which there are rules that open ports. */
export const ALLOW_FORMATS = ["nftables", "iptables", "ufw", "firewalld"] as const;
export type AllowFormat = (typeof ALLOW_FORMATS)[number];

export interface PortsRequest {
  /** The failed members that are admitted too, and `HERE` for this machine. */
  readonly members: readonly string[];
  /** Without it, the rules are for the whole cluster. */
  readonly only?: ClosedPath;
  /** By default the one that was chosen last. */
  readonly format?: AllowFormat;
}

export interface PortsSheet extends CommandSheet {
  readonly format: AllowFormat;
  /** Where this machine's pings come from, if it sends any. */
  readonly ownAddress?: string;
}
