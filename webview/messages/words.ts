/**
 * Describes a gossip message in a few words, and says whose messages are shown. Names in it are untrusted.
 */
import type { AttachMode } from "../../engine/view/pool/poolView.ts";
import type { Json, JsonObject, WireMessage, WirePart } from "../../engine/view/requests/wireMessages.ts";
import { t } from "../l10n.ts";

export const GROUPS = {
  all: t`All`,
  probes: t`Probes`,
  rumours: t`Gossip`,
  lists: t`Push/Pull`,
  serf: "Serf",
} as const;
export type WireCategory = keyof typeof GROUPS;

interface Kind {
  readonly name: string;
  readonly group: Exclude<WireCategory, "all">;
}

/** By the type names of the engine's wire layer. */
const KINDS: Readonly<Record<string, Kind>> = {
  ping: { name: "ping", group: "probes" },
  indirectPing: { name: t`indirect ping`, group: "probes" },
  ackResp: { name: "ack", group: "probes" },
  nackResp: { name: "nack", group: "probes" },
  suspect: { name: "suspect", group: "rumours" },
  alive: { name: "alive", group: "rumours" },
  dead: { name: "dead", group: "rumours" },
  pushPull: { name: "push/pull", group: "lists" },
  err: { name: t`error`, group: "lists" },
};

/** memberlist's `user` messages contain Serf's. Those that are not here are shown with Serf's own name. */
const SERF_NAMES: Readonly<Record<string, string>> = {
  userEvent: t`event`,
  queryResponse: t`answer`,
};

export function messageKindOf({ type, serf }: WirePart): Kind {
  const kind = Object.hasOwn(KINDS, type) ? KINDS[type] : undefined;
  if (kind !== undefined) return kind;
  const name = typeof serf === "string" ? (SERF_NAMES[serf] ?? serf) : "user";
  return { name, group: "serf" };
}

/** `ack + suspect ×2`, in their order in the packet. */
export function typeText({ parts, problem }: WireMessage): string {
  if (problem !== "") return t`unreadable`;
  const counts = new Map<string, number>();
  for (const part of parts) {
    const { name } = messageKindOf(part);
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts].map(([name, count]) => (count === 1 ? name : `${name} ×${count}`)).join(" + ");
}

/** How bad the news in a message is. */
export function toneOf({ parts, problem }: WireMessage): "bad" | "doubtful" | "calm" {
  const types = new Set(parts.map(({ type }) => type));
  if (problem !== "" || types.has("dead")) return "bad";
  return types.has("suspect") || types.has("nackResp") ? "doubtful" : "calm";
}

export function isOf({ parts }: WireMessage, group: WireCategory): boolean {
  return group === "all" || parts.some((part) => messageKindOf(part).group === group);
}

export function saidBy({ parts, problem }: WireMessage): string {
  return problem === "" ? parts.map(partWords).join(" · ") : problem;
}

export function partWords(part: WirePart): string {
  const { Node: node, From: from, SeqNo: number, Incarnation: incarnation } = part;
  switch (part.type) {
    case "ping":
      return text(node) === "" ? t`Ping #${text(number)}` : t`Ping to ${text(node)} #${text(number)}`;
    case "indirectPing":
      return t`Asks for a ping to ${text(node)} #${text(number)}`;
    case "ackResp":
      return t`Ack #${text(number)}`;
    case "nackResp":
      return t`No answer from the target #${text(number)}`;
    case "suspect":
      return t`${text(from)} suspects ${text(node)} (incarnation ${text(incarnation)})`;
    case "alive":
      return t`${text(node)} is alive (incarnation ${text(incarnation)})`;
    case "dead":
      return node === from
        ? t`${text(node)} is leaving (incarnation ${text(incarnation)})`
        : t`${text(from)} reports ${text(node)} as dead (incarnation ${text(incarnation)})`;
    case "pushPull":
      return listWords(part);
    case "err":
      return text(part["Error"]);
    default:
      return serfWords(part);
  }
}

/** Words for a push/pull. A guest sends an empty list: it asks for the other's members and names none. */
function listWords(part: WirePart): string {
  const header = record(part["header"]);
  const count = header["Nodes"];
  if (count === 0) return t`Asks for the member list and sends none`;
  const known = count === 1 ? t`Sends a list of 1 member` : t`Sends a list of ${text(count)} members`;
  return header["Join"] === true ? t`${known}, to join` : known;
}

function serfWords({ serf, body, header, inner }: JsonObject): string {
  const { Node: node, Name: name, From: from, Prune: isPruned, SourceNode: asker } = record(body);
  switch (serf) {
    case "join":
      return t`${text(node)} joins`;
    case "leave":
      return isPruned === true
        ? t`${text(node)} leaves and is removed from the list`
        : t`${text(node)} leaves`;
    case "userEvent":
      return t`Event ${text(name)}`;
    case "query":
      return t`Query ${text(name)} from ${text(asker)}`;
    case "queryResponse":
      return t`${text(from)} answers a query`;
    case "relay":
      return t`For ${text(record(header)["DestName"])}: ${serfWords(record(inner))}`;
    default:
      return t`Application data`;
  }
}

function text(value: Json | undefined): string {
  if (value === undefined) return "?";
  return typeof value === "string" ? value : JSON.stringify(value);
}

function record(value: Json | undefined): JsonObject {
  return isRecord(value) ? value : {};
}

function isRecord(value: Json | undefined): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Words for a wrapper around messages, such as `a checksum`. */
export function wrapperWords({ layer, ...rest }: JsonObject): string {
  switch (layer) {
    case "label":
      return t`the label ${text(rest["label"])}`;
    case "encryption":
      return rest["keyIndex"] === 0
        ? t`encryption with the primary key`
        : t`encryption with secondary key ${text(rest["keyIndex"])}`;
    case "crc":
      return t`a checksum`;
    case "compress":
      return t`compression from ${text(rest["plainBytes"])} to ${text(rest["bytes"])} bytes`;
    case "compound":
      return rest["missing"] === 0
        ? t`a compound of ${text(rest["parts"])} messages`
        : t`a compound of ${text(rest["parts"])} messages, ${text(rest["missing"])} cut off`;
    default:
      return text(layer);
  }
}

/** Whose messages are shown, by the way in which the pool is watched; or why there are none. */
export const HEARD: Readonly<Record<AttachMode, readonly [isHeard: boolean, words: string]>> = {
  shadow: [true, t`Everything that Lanekeeper sends to this pool, and every answer.`],
  member: [true, t`Everything that Lanekeeper's observer sends and receives.`],
  cluster: [true, t`What the members of this test cluster send to each other.`],
  simulation: [true, t`What the members of this test cluster send to each other.`],
  api: [false, t`No packets to show: this pool is read through an agent's API, not through gossip.`],
  recording: [false, t`Recordings don't contain messages, only what they reported about members.`],
  evidence: [false, t`No packets to show: this pool was read from text.`],
};
