/**
 * Predicates for the states of a member, and the states' display names. An x marks the states for which each is true:
 *
 *              alive  suspect  leaving  failed  left  reaped
 *   isActive     x       x
 *   takesPart    x       x        x
 *   isInPool     x       x        x       x
 *   isDown               x                x
 *   isGone                                x      x      x
 *   hasLeft                                      x      x
 *
 * `undefined` means that a list doesn't have the member, and counts like `reaped`. For `unknown`, all are false.
 */
import { msg, type Message } from "../../base/message.ts";
import type { MemberState } from "../pool/poolView.ts";

export const STATE_NAMES: Readonly<Record<MemberState, Message>> = {
  unknown: msg`unknown`,
  alive: msg`alive`,
  suspect: msg`suspect`,
  failed: msg`failed`,
  leaving: msg`leaving`,
  left: msg`left`,
  reaped: msg`reaped`,
};

type Listed = MemberState | undefined;

/** Whether the member still gets gossip and isn't leaving. */
export function isActive(state: Listed): boolean {
  return state === "alive" || state === "suspect";
}

export function takesPart(state: Listed): boolean {
  return isActive(state) || state === "leaving";
}

/** Includes failed members: the pool keeps trying to reach them, so one that returns can still connect two pools. */
export function isInPool(state: Listed): boolean {
  return takesPart(state) || state === "failed";
}

/** Whether the member stopped answering without announcing a leave. */
export function isDown(state: Listed): boolean {
  return state === "suspect" || state === "failed";
}

export function isGone(state: Listed): boolean {
  return state === "failed" || hasLeft(state);
}

/** Whether the pool has stopped trying to reach the member. */
export function hasLeft(state: Listed): boolean {
  return state === undefined || state === "left" || state === "reaped";
}
