/**
 * Listens to a pool's messages, and turns each into a line of the table once, when it comes; filters only select lines.
 */
import { ipOf } from "../../engine/base/hostPort.ts";
import { memberName, memberRow, type MemberId, type PoolView } from "../../engine/view/pool/poolView.ts";
import type { WireAnswer, WireMessage, WireRequest } from "../../engine/view/requests/wireMessages.ts";
import { isOf, saidBy, typeText, type WireCategory } from "./words.ts";

export interface MessageLine {
  /** Counted by this page, because the source starts at 1 again after nobody has listened for a while. */
  readonly id: number;
  readonly message: WireMessage;
  readonly from: MessageEnd;
  readonly to: MessageEnd;
  readonly type: string;
  readonly says: string;
}

/** The most lines that are kept; older ones are dropped. */
const LINES_MAX = 1_000;

export function withMessages(
  lines: readonly MessageLine[],
  messages: readonly WireMessage[],
  view: PoolView,
  endpoints: Endpoints,
): readonly MessageLine[] {
  if (messages.length === 0) return lines;
  const firstId = (lines.at(-1)?.id ?? 0) + 1;
  const more = messages.map((message, i) => ({
    id: firstId + i,
    message,
    from: endpoints.at(view, message.from),
    to: endpoints.at(view, message.to),
    type: typeText(message),
    says: saidBy(message),
  }));
  return [...lines, ...more].slice(-LINES_MAX);
}

export interface LineFilter {
  readonly group: WireCategory;
  /** Text that the line must contain, in upper or lower case. */
  readonly text: string;
  /** Selects messages from or to such members; undefined selects all, also those of unknown addresses. */
  readonly isShown: ((id: MemberId) => boolean) | undefined;
}

export function chosenLines(
  lines: readonly MessageLine[],
  { group, text, isShown }: LineFilter,
): readonly MessageLine[] {
  const wanted = text.trim().toLowerCase();
  const isAbout = ({ member }: MessageEnd): boolean =>
    isShown === undefined || (member !== undefined && isShown(member));
  const hasText = ({ from, to, type, says }: MessageLine): boolean =>
    wanted === "" || [from.name, to.name, type, says].some((part) => part.toLowerCase().includes(wanted));
  return lines.filter(
    (line) => isOf(line.message, group) && (isAbout(line.from) || isAbout(line.to)) && hasText(line),
  );
}

/** The decoded messages for other tools, with names beside addresses. */
export function linesJson(lines: readonly MessageLine[]): string {
  const list = lines.map(({ message, from, to }) => {
    const { atMs, protocol, sizeBytes, framing, parts, problem } = message;
    return {
      at: new Date(atMs).toISOString(),
      from: from.name,
      fromAddress: message.from,
      to: to.name,
      toAddress: message.to,
      protocol,
      sizeBytes,
      framing,
      parts,
      ...(problem === "" ? {} : { problem }),
    };
  });
  return JSON.stringify(list.length === 1 ? list[0] : list, undefined, 2);
}

export interface MessageEnd {
  /** The member's name, or the address if no member is known there. */
  readonly name: string;
  readonly member: MemberId | undefined;
}

/** A guest has no address in the pool. */
const GUEST: MessageEnd = { name: "Lanekeeper", member: undefined };

/** Member ids by address. Reads the pool again only when there is an unknown address. */
export class Endpoints {
  private revision = -1;
  private readonly byAddress = new Map<string, MemberId>();
  /** For streams, whose source port is random; undefined if several members share an IP address. */
  private readonly byIp = new Map<string, MemberId | undefined>();

  at(view: PoolView, address: string): MessageEnd {
    if (address === "") return GUEST;
    if (!this.byAddress.has(address) && this.revision !== view.revision) this.read(view);
    const member = this.byAddress.get(address) ?? this.byIp.get(ipOf(address));
    return { name: member === undefined ? address : memberName(view, member), member };
  }

  private read(view: PoolView): void {
    this.revision = view.revision;
    this.byAddress.clear();
    this.byIp.clear();
    for (let id = 0; id < view.count; id += 1) {
      const { address } = memberRow(view, id);
      const ip = ipOf(address);
      this.byAddress.set(address, id);
      this.byIp.set(ip, this.byIp.has(ip) ? undefined : id);
    }
  }
}

/** Between an answer and the next request, ms. */
const PAUSE_MS = 500;

export interface Listening {
  readonly ask: (request: WireRequest) => Promise<WireAnswer>;
  readonly onAnswer: (answer: WireAnswer) => void;
  readonly fail: (error: unknown) => void;
  /** Runs `action` after `ms`. */
  readonly later: (action: () => void, ms: number) => void;
  /** Whether the page is visible; a hidden browser tab sends no requests. */
  readonly isSeen: () => boolean;
}

/** Listens from now on, only to the member at the address `only` if given. Returns a function that stops it. */
export function listen(
  { ask, onAnswer, fail, later, isSeen }: Listening,
  only: string | undefined,
): () => void {
  let isOver = false;
  let request: WireRequest = only === undefined ? {} : { only };

  const heard = (answer: WireAnswer): void => {
    if (isOver) return;
    if (answer.kind === "known") request = { ...request, after: answer.latest };
    onAnswer(answer);
    later(next, PAUSE_MS);
  };
  const next = (): void => {
    if (isOver) return;
    if (isSeen()) ask(request).then(heard).catch(fail);
    else later(next, PAUSE_MS);
  };

  next();
  return () => (isOver = true);
}
