/**
 * When a check may send its next request. `extension/docs/limits.md` promises these limits to users.
 *
 * The steady pace is low for two reasons. An answer over UDP carries the member's gossip, and uses up one of its retransmits.
 * And only pings that are spread over seconds can meet a pause. A quick check goes faster where neither applies: in a pool
 * without gossip, a member that isn't suspected gets its next ping as soon as it has answered the last.
 */
import type { Instant } from "../../base/time.ts";
import type { PacketMessage } from "../../protocol/wire/messages.ts";
import type { LiveMemberList } from "../client/members/memberList.ts";
import type { Request, SentRequest } from "./sentRequest.ts";

export const STEADY_PER_SECOND = 50;
export const STEADY_PER_MEMBER_SECOND = 4;
const QUICK_PER_SECOND = 500;
const MEMBER_INTERVAL_MS = 1_000 / STEADY_PER_MEMBER_SECOND;
/** With this many open requests, the pace is steady. More at once could overflow a thin link or our own socket. */
const OPEN_MAX = 16;
/** After an answer with gossip, the pace is steady for this long, ms. The other members pass on the same news. */
const GOSSIP_MS = 1_000;
/** Restarts and changed tags raise an incarnation too, but by less. */
const REFUTATIONS_MAX = 10;

export class CheckPace {
  /** By address. */
  private readonly members = new Map<string, { sentAt: Instant; open: number }>();
  private open = 0;
  private steadyAt: Instant = 0;
  private quickAt: Instant = 0;

  /** `suspects` has the names of the members that keep the steady pace. Whatever casts doubt on a member adds it. */
  constructor(
    private readonly isQuick: boolean,
    private readonly suspects: Set<string>,
  ) {}

  /** No request may be sent before this. */
  get earliestAt(): Instant {
    return this.isQuick && this.open < OPEN_MAX ? Math.min(this.steadyAt, this.quickAt) : this.steadyAt;
  }

  sendAt(request: Request): Instant {
    const { sentAt = -Infinity, open = 0 } = this.members.get(request.to.endpoint.text) ?? {};
    const steadyAt = Math.max(this.steadyAt, sentAt + MEMBER_INTERVAL_MS);
    if (request.kind === "list") return Math.max(steadyAt, request.againAt ?? 0);

    const isFree = this.isQuick && open === 0 && this.open < OPEN_MAX;
    const mayHurry = isFree && !namesIn(request).some((name) => this.suspects.has(name));
    return mayHurry ? Math.min(steadyAt, this.quickAt) : steadyAt;
  }

  sent({ to }: Request, now: Instant): void {
    const { text } = to.endpoint;
    this.members.set(text, { sentAt: now, open: (this.members.get(text)?.open ?? 0) + 1 });
    this.open += 1;
    this.steadyAt = now + 1_000 / STEADY_PER_SECOND;
    this.quickAt = Math.max(this.quickAt, now + 1_000 / QUICK_PER_SECOND);
  }

  /** The request was answered, or is given up. */
  ended({ request, result, list }: SentRequest, waitedMs: number): void {
    const member = this.members.get(request.to.endpoint.text);
    if (member !== undefined) member.open -= 1;
    this.open -= 1;

    if (result !== "answered" || waitedMs > MEMBER_INTERVAL_MS)
      for (const name of list === undefined ? namesIn(request) : [list.reporter]) this.suspects.add(name);
    if (list !== undefined) for (const name of suspectsIn(list)) this.suspects.add(name);
  }

  /** Takes all messages of an answer. `alive` counts as a doubt, because that is how a member refutes a suspicion. */
  heard(messages: readonly PacketMessage[], now: Instant): void {
    if (messages.length > 1) this.quickAt = now + GOSSIP_MS;
    for (const message of messages)
      if (message.kind === "suspect" || message.kind === "dead" || message.kind === "alive")
        this.suspects.add(message.node);
  }
}

/** Each refuted suspicion raises a member's incarnation. No list says when that was, so only a far higher one counts. */
function suspectsIn(list: LiveMemberList): string[] {
  const members = [...list.members.values()];
  const incarnations = Uint32Array.from(members, ({ incarnation }) => incarnation).sort();
  const usualMax = 2 * (incarnations[(members.length - 1) >> 1] ?? 0) + REFUTATIONS_MAX;
  return members
    .filter(({ state, incarnation }) => state === "suspect" || state === "failed" || incarnation > usualMax)
    .map(({ name }) => name);
}

function namesIn(request: Request): string[] {
  return request.kind === "indirect" ? [request.to.name, request.target.name] : [request.to.name];
}
