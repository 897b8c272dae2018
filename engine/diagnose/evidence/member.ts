/** A member of a pool, in the one form that it has from a list to a firewall rule. */
import type { AgentFacts } from "../../protocol/products/agentFacts.ts";
import type { Origin } from "../../view/columns.ts";
import type { MemberId, MemberState } from "../../view/view.ts";
import type { TextLine } from "./logFact.ts";

export interface Member {
  readonly name: string;
  /** Canonical IP literal, "" when the list does not say. */
  readonly ip: string;
  /** Its row in pasted text, if that shows no address. */
  readonly row?: TextLine;
  readonly port: number;
  readonly state: MemberState;
  /** What its tags say: product, role, datacenter, region and so on. */
  readonly agent: AgentFacts;
  /** What is known of `agent`: all its `tags`, only a table's `type`, datacenter and build, or `nothing`. */
  readonly known: "tags" | "type" | "nothing";
  /** ms since 1970 when the observer first saw it; undefined in pasted text. */
  readonly firstSeenMs?: number | undefined;
  /** Which pool it joined first, as the pool's clock shows; absent where that is unknown. */
  readonly origin?: Exclude<Origin, "unknown">;
  /** The datacenter that it had when it was first seen, where its tags have changed since. */
  readonly beganIn?: string;
  /** Its product, such as `loki` or `alertmanager`, where more than a host's name shows it. */
  readonly system?: string;
  /** Its rings, such as `ingester,distributor`. */
  readonly roles?: string;
  /** Its installation in Kubernetes, such as `prod/loki`, or `NO_POD`; "" or absent if no pods show it. */
  readonly release?: string;
  /** Its row in the view; undefined in pasted text. */
  readonly id?: MemberId | undefined;
}

export function isServer({ agent }: Pick<Member, "agent">): boolean {
  return agent.role === "server";
}

export function isClient({ agent }: Pick<Member, "agent">): boolean {
  return agent.role === "client";
}

/** Whether the member takes part in the pool, according to the list. */
export function isPresent({ state }: Pick<Member, "state">): boolean {
  return state === "alive" || state === "suspect" || state === "leaving";
}

/** The members of two pools that merged while one was watched, as the pool's clock shows. */
export interface SidesByOrigin<Item> {
  readonly own: readonly Item[];
  readonly came: readonly Item[];
  /** They joined after the merge, so only the user knows their side. */
  readonly either: readonly Item[];
}

const CAME: readonly Member["origin"][] = ["elsewhere", "bridge", "ahead"];
const EITHER: readonly Member["origin"][] = ["either", "unheard"];

/** Undefined if no member came from another pool. */
export function sidesByOrigin<Item extends Pick<Member, "origin">>(
  members: readonly Item[],
): SidesByOrigin<Item> | undefined {
  const came = members.filter(({ origin }) => CAME.includes(origin));
  if (came.length === 0) return undefined;
  return {
    own: members.filter(({ origin }) => !CAME.includes(origin) && !EITHER.includes(origin)),
    came,
    either: members.filter(({ origin }) => EITHER.includes(origin)),
  };
}
