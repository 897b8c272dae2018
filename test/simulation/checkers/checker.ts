/** An invariant of a pool: a witness that lists whatever broke it. */
import type { SwimCommand, SwimEvent } from "../../../engine/protocol/swim/events.ts";
import type { WorldListener } from "../../../engine/simulate/world/world.ts";
import type { WorldNode } from "../../../engine/simulate/world/worldNode.ts";
import type { SwimPool } from "../../../engine/simulate/world/swimPool.ts";

export type SwimWorldNode = WorldNode<SwimCommand, SwimEvent>;

export interface Checker extends WorldListener<SwimCommand, SwimEvent> {
  /** The file's name without its extension. */
  readonly id: string;
  /** One sentence each: when, at which member, what. */
  readonly violations: string[];
}

/** `12.345 s` of a virtual instant. */
export function seconds(now: number): string {
  return `${(now / 1_000).toFixed(3)} s`;
}

/** Whether every member knows every member. */
export function isComplete({ members }: SwimPool): boolean {
  return members.every(({ machine }) => machine.memberCount === members.length);
}
