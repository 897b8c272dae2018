/** Passes a guest's events to the observer that folds them, for live pools and for pools in virtual time. */
import { unreachable } from "../base/assert.ts";
import type { GuestEvent } from "./guest.ts";
import type { Observer } from "./observer.ts";

/** `nowMs`: ms since 1970. Unasked datagrams and answers to probes do not change the view. */
export function hearGuest(observer: Observer, nowMs: number, event: GuestEvent): void {
  switch (event.kind) {
    case "stateRead":
      return observer.heardState(nowMs, event.from, event.rows, event.serf, event.rings);
    case "gossip":
      return observer.heardGossip(nowMs, event.from, event.message);
    case "leave":
      return observer.heardLeave(nowMs, event.from, event.intent);
    case "pong":
      return observer.heardPong(nowMs, event.name, event.rttMs, event.coordinate);
    case "unanswered":
      return observer.vantageFailed(nowMs, event.address, event.problem);
    case "poolProblems":
      return observer.setPoolProblems(event.problems);
    case "unasked":
    case "probed":
      return;
    default:
      return unreachable(event);
  }
}
