/** An Alertmanager takes a new random name at each start. To its users it stays one peer, at its address or in its pod. */
import type { JournalEvent } from "../../view/cluster/journalEvents.ts";
import { stateAfter } from "../../view/pool/event.ts";
import { isRandomName } from "../../view/pool/peerName.ts";

/**
 * Gives all events of a peer its latest name. After a quick restart, the pool drops the old name only when the new one has
 * joined, and that is left out. `events` are in the order of time.
 */
export function underLatestNames(events: readonly JournalEvent[]): readonly JournalEvent[] {
  const peerOf = ({ member, title }: JournalEvent) => (title && isRandomName(member) ? title : undefined);
  if (!events.some(peerOf)) return events;

  const latest = new Map<string | undefined, string>();
  const current = events.filter((event) => {
    const peer = peerOf(event);
    // A random name begins with the time at which it was made.
    if (event.member < (latest.get(peer) ?? "")) return stateAfter(event) === undefined;
    if (peer !== undefined) latest.set(peer, event.member);
    return true;
  });
  return current.map((event) => ({ ...event, member: latest.get(peerOf(event)) ?? event.member }));
}
