/**
 * What the states of a member mean. `undefined` stands for a member that a list doesn't have, and `unknown`
 * proves nothing.
 *
 *              alive  suspect  leaving  failed  left  reaped
 *   isActive     x       x
 *   takesPart    x       x        x
 *   isInPool     x       x        x       x
 *   isDown               x                x
 *   isGone                                x      x      x
 *   hasLeft                                      x      x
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

/** The others keep trying to reach a failed member, so it can still connect two pools. */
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

/** No member tries to reach it any more. */
export function hasLeft(state: Listed): boolean {
  return state === undefined || state === "left" || state === "reaped";
}
