/**
 * Tells a log's lines about Lanekeeper's own observer from those about agents. Only Consul's leader logs the tags that
 * show an observer. In a log that has them, its joins and failures are routine, and it is no member.
 */
import { copyText } from "../../../base/collections.ts";
import { inBrackets } from "../../../base/hostPort.ts";
import type { Line } from "../text/line.ts";
import { readMessage, type ParsedMessage } from "./logMessage.ts";

/** The entries about one member's state. Those about conflicts and refusals stay, because they show merges. */
const ABOUT_STATE: ReadonlySet<string> = new Set([
  ...[
    "member-join",
    "member-failed",
    "member-leave",
    "member-force-left",
    "member-reaped",
    "reconnect-attempt",
  ],
  ...["probe-timeout", "udp-broken-tcp-works", "fallback-ping-failed", "push-pull-failed"],
  ...["suspect", "marked-failed"],
]);

/** Names come from the text. */
const OBSERVERS_MAX = 20;

interface SeenObserver {
  readonly ip: string;
  /** Its address as an error of the network has it. */
  readonly endpoint: string;
  /** The leader's line about it. */
  readonly line: ParsedMessage;
}

export class ObserversInLog {
  private readonly byName = new Map<string, SeenObserver>();

  /** Looks ahead, because the leader logs the tags only after a join or a failure. */
  find(lines: readonly Line[]): void {
    for (const { messages } of lines)
      for (const { text } of messages) {
        if (!text.startsWith("skipping reconcile") || this.byName.size >= OBSERVERS_MAX) continue;
        const line = readMessage(text);
        if (line.facts[0]?.kind !== "observerSeen") continue;
        const { member = "", ip = "", port = "" } = line.match?.names ?? {};
        this.byName.set(copyText(member), { ip, endpoint: ` ${inBrackets(ip)}:${port}: `, line });
      }
  }

  /** A message about an observer's state says no more than the leader's line about it. */
  reread(parsed: ParsedMessage): ParsedMessage {
    const { match } = parsed;
    if (this.byName.size === 0 || match === undefined || !ABOUT_STATE.has(match.of.id)) return parsed;

    const { member, reason = "" } = match.names;
    if (member === undefined)
      return this.byName.values().find(({ endpoint }) => reason.includes(endpoint))?.line ?? parsed;

    // At another address, an agent has this name.
    const [fact] = parsed.facts;
    if (fact !== undefined && "ip" in fact && fact.ip !== this.byName.get(member)?.ip)
      this.byName.delete(member);
    return this.byName.get(member)?.line ?? parsed;
  }
}
