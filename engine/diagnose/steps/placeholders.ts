/**
 * Fills the placeholders in the explanations of known log messages (the "catalog", in `../catalog`). Some stand for a part
 * of the log line, such as `{member}`; the caller supplies those. Others depend on the product, and are defined here:
 * `{joinSetting}` becomes `retry_join` for Consul, and `{rpcPort}` becomes 8300.
 * The commands that check a running cluster load this file too. It must not import the catalog's entries, or those commands
 * would load them all.
 */
import { msg, type Message, type Sentence } from "../../base/message.ts";
import {
  CONSUL,
  hasRaft,
  NOMAD,
  poolKindOf,
  PRODUCTS,
  raftProductOf,
  type ProductId,
  type RaftProduct,
} from "../../base/products.ts";
import { CLI } from "../../view/text/commandWords.ts";
import { ringPageIn } from "../../view/members/ringRoles.ts";
import { USUAL_CAUSES } from "../catalog/usualCauses.ts";
import type { FailureError } from "../evidence/failure.ts";
import { listPeers } from "../model/checks.ts";
import { stepForMergedRaft } from "./firstStep.ts";
import { replaceKey } from "./healthSteps.ts";
import { deregisterOld } from "./identitySteps.ts";
import { ingestersPage, ownAddress, ringAddress, setting } from "./layerSteps.ts";
import { inFull } from "./stepParts.ts";
import { copyIfSo } from "./steps.ts";

/**
 * Matches the three forms of placeholder: `{from}`; `{from|A program}`, with words to use if there is no value; and
 * `{member}{old}`, which takes the first of the names that has a value.
 */
const PLACEHOLDER = /(?:\{\w+(?:\|[\w ]+)?\})+/g;

/**
 * Turns a text of the catalog into a translatable sentence. `valueOf` returns the value for a placeholder's name, or
 * "". A placeholder with neither a value nor fallback words becomes "(not in this line)".
 */
export function sentenceOf(text: string, valueOf: (name: string) => Message = () => ""): Sentence {
  const args: Message[] = [];
  const pattern = text.replace(PLACEHOLDER, (placeholder) => {
    const [names = "", otherwise] = placeholder.slice(1, -1).split("|");
    const found = names
      .split("}{")
      .map(valueOf)
      .find((value) => value !== "");
    args.push(
      found ?? (otherwise === undefined ? msg`(not in this line)` : { pattern: otherwise, args: [] }),
    );
    return `{${args.length - 1}}`;
  });
  return { pattern, args };
}

/** The sentence about the usual causes of an error, such as a refused connection; "" if the catalog has none. */
export function usuallyOfError(error: FailureError | undefined, kind: ProductId): Message {
  const text = error && USUAL_CAUSES[error];
  return text === undefined ? "" : inWordsOf(kind, text);
}

/** Fills in a text that has only placeholders of `OF_PRODUCT`. */
export function inWordsOf(kind: ProductId, text: string): Message {
  return sentenceOf(text, (name) => OF_PRODUCT[name]?.(kind, "", {}) ?? "");
}

/**
 * Makes a placeholder for a value that differs between Consul and Nomad. If it isn't known which of them wrote the
 * line, the text has both values: "8300 (Nomad: 4647)".
 */
function ofRaft(words: (product: RaftProduct) => string | number): (kind: ProductId) => Message {
  return (kind) =>
    hasRaft(kind) ? String(words(raftProductOf(kind))) : msg`${words(CONSUL)} (Nomad: ${words(NOMAD)})`;
}

/** `line` is the text of the log message, and `member` the member that it names. Both can be "". */
type Placeholder = (
  kind: ProductId,
  line: string,
  names: Readonly<Partial<Record<string, string>>>,
) => Message;

/** The placeholders that depend on the product, by name. */
export const OF_PRODUCT: Readonly<Partial<Record<string, Placeholder>>> = {
  /**
   * `saveRaft` is the whole first step for two clusters that share one Raft. `copyRaft` is only its first part, worded
   * to follow a condition: "In that case, copy Raft's folder on every server, now: …".
   */
  saveRaft: stepForMergedRaft,
  copyRaft: copyIfSo,
  letPingsPass: (kind) =>
    PRODUCTS[kind].isTcpOnly
      ? msg`Pings use TCP here, and each answer needs a connection back. Check this member's advertised address, the load of both, and any proxy between them.`
      : msg`Open UDP on the gossip port in both directions between the two.`,
  whyPingsFail: (kind) =>
    PRODUCTS[kind].isTcpOnly
      ? msg`Usually this member advertises an address that the other can't reach, one is overloaded, or a proxy is between them.`
      : msg`Usually a firewall, a security group, or Docker opens the gossip port only for TCP, or one of the two advertises a wrong address. If it rarely happens, packets were lost or late.`,
  whyAlone: (kind) =>
    kind === "nomad"
      ? msg`neither ${setting(kind, "join")} nor Consul's catalog leads to a running server, or a port is closed: ${String(NOMAD.raft.port)} for clients, ${String(NOMAD.gossipPort)} for servers`
      : msg`no address in ${setting(kind, "join")} leads to a running cluster, or the gossip port is closed`,
  whyDenied: (kind) =>
    kind === "nomad"
      ? msg`A user's request needs an ACL token. A client's own requests use its node's secret, which may fail once during a start or between versions.`
      : msg`Its ACL token doesn't allow this. Without a token, the anonymous token applies.`,
  pings: (kind) => (PRODUCTS[kind].isTcpOnly ? msg`Pings` : msg`UDP pings`),
  transports: (kind) => (PRODUCTS[kind].isTcpOnly ? "TCP" : msg`UDP or TCP`),
  replaceData: (kind) =>
    msg`Only if \`${listPeers(kind)}\` shows that the other servers have a leader while this one is stopped, move its data directory aside and start it. Let it become a voter before you touch the next.`,
  ownAddress: (kind) => ownAddress(kind),
  deregisterOld: (_kind, _line, { member = "", id = "" }) => inFull(deregisterOld([{ name: member, id }])),
  replaceKey,
  planRing: () => CLI.planRing,
  listPeers,
  removePeer: (kind) => raftProductOf(kind).raft.removePeer,
  rpcPort: ofRaft(({ raft }) => raft.port),
  httpPort: ofRaft(({ api }) => api.ports.http),
  httpsPort: ofRaft(({ api }) => api.ports.https),
  joinSetting: (kind) => setting(kind, "join"),
  bindSetting: (kind) => setting(kind, "bind"),
  addressSetting: (kind) => setting(kind, poolKindOf(kind) === "ring" ? "advertise" : "bind"),
  ringAddress,
  ringPage: (kind, line) => ringPageIn(line) ?? ingestersPage(kind),
  dropName: (kind) =>
    poolKindOf(kind) === "ring"
      ? msg`the line ends when the pool drops the old name`
      : msg`force-leave the old name once it is failed`,
  gossipPort: (kind) =>
    kind === "memberlist"
      ? msg`8301 for Consul, 4648 for Nomad, 9094 for Alertmanager, 7946 for others`
      : `${PRODUCTS[kind].gossipPort}`,
};
