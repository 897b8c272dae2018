/** Connects a guest with the observer that builds its view. */
import { unreachable } from "../../../base/assert.ts";
import type { GuestEvent } from "./guest.ts";
import type { Observer } from "../observer.ts";

/**
 * Passes a guest's event to its observer. `nowMs` is ms since 1970. Unsolicited datagrams and answers to
 * probes don't change the view.
 */
export function handleGuestEvent(observer: Observer, nowMs: number, event: GuestEvent): void {
  switch (event.kind) {
    case "stateRead":
      return observer.handleState(nowMs, event.from, event.rows, event.serf, event.rings);
    case "gossip":
      return observer.handleGossip(nowMs, event.from, event.message);
    case "leave":
      if (observer.isOfOtherSide(event.from)) return;
      return observer.handleLeave(nowMs, event.from, event.intent);
    case "missed":
      return observer.handleProbe(nowMs, event.name, event);
    case "pong":
      observer.handleProbe(nowMs, event.name, { over: "udp", outcome: "answered", rttMs: event.rttMs });
      return observer.handlePong(nowMs, event.name, event.rttMs, event.coordinate);
    case "relayed":
      return observer.findings.signals.recordComplaint(nowMs, {
        kind: "relayed",
        from: event.helper,
        to: event.name,
        isReached: event.isReached,
      });
    case "linksTried":
      return observer.findings.handleLinks(nowMs, event.trials);
    case "keyAdded":
      return observer.findings.signals.handleNewKey();
    case "unanswered":
      return observer.reporterFailed(nowMs, event.address, event.problem);
    case "poolProblems":
      return observer.setPoolProblems(event.problems);
    case "unasked":
    case "probed":
      return;
    default:
      return unreachable(event);
  }
}
