/** What a real agent would log about another member. A pool notices some troubles only in this way. */
import type { Address } from "../../base/address.ts";
import type { Signal } from "../../diagnose/evidence/signals.ts";
import type { Complaint } from "../../diagnose/model/tally.ts";
import type { SwimEvent } from "../../protocol/swim/events.ts";

/** `from` is the member that had the event. `nameAt` knows the members that run. */
export function complaintsIn(
  event: SwimEvent,
  from: string,
  nameAt: (address: Address) => string | undefined,
): (Signal & Complaint)[] {
  if (event.kind === "probeFinished" && event.outcome !== "acked") {
    const to = event.target;
    const missed = { kind: "probe", from, to, over: "udp", outcome: "silent" } as const;
    return event.outcome === "tcpOnly" ? [missed, { kind: "tcpOnly", from, to }] : [missed];
  }

  if (event.kind === "pushPullFailed" && event.isTimeout) {
    const to = nameAt(event.failure.peer);
    return to === undefined ? [] : [{ kind: "probe", from, to, over: "tcp", outcome: "silent" }];
  }

  if (
    event.kind === "packetDropped" &&
    ["noKeyFits", "encrypted", "notEncrypted"].includes(event.reason.kind)
  ) {
    const to = nameAt(event.from);
    return to === undefined ? [] : [{ kind: "undecryptable", from, to }];
  }
  return [];
}
