/**
 * Acknowledges other members' queries, and answers those that Serf answers by itself. We only send the vote
 * on our name, and the check of our keys. Source: serf serf.go, Query, handleQuery, handleQueryResponse; query.go,
 * relayResponse; internal_query.go.
 */
import type { Address } from "../../base/address.ts";
import { unreachable } from "../../base/assert.ts";
import { base64FromBytes, bytesFromText, textFromBytes } from "../../base/bytes.ts";
import type { Random } from "../../base/random.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { Secret } from "../../base/secret.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import type { Keyring } from "../wire/encryption.ts";
import { MsgpackReader } from "../wire/msgpack.ts";
import type { SerfConfig } from "./config.ts";
import type { StepContext } from "./events.ts";
import {
  decodeConflictResponse,
  decodeKeyRequest,
  encodeConflictResponse,
  encodeKeyResponse,
  type KeyResponse,
} from "./internalMessages.ts";
import { KeyCheck } from "./keyCheck.ts";
import { LamportClock, LamportRing, type LamportTime } from "./lamport.ts";
import { memberRecord, type SerfMember, type SerfMembers } from "./members.ts";
import {
  encodeSerfMessage,
  QUERY_ACK,
  QUERY_NO_BROADCAST,
  RESPONSE_ACK,
  type Query,
  type QueryResponse,
} from "./messages.ts";
import { list, StructCodec, text } from "./structCodec.ts";
import { matchesPattern } from "./tagPattern.ts";
import { tagValue, type Tags } from "./tags.ts";

/** Queries whose names begin like this are Serf's own. Source: internal_query.go, InternalQueryPrefix. */
const INTERNAL_PREFIX = "_serf_";
const KEY_OPERATIONS: Readonly<Record<string, KeyOperation>> = {
  "_serf_install-key": "install",
  "_serf_use-key": "use",
  "_serf_remove-key": "remove",
  "_serf_list-keys": "list",
};
/** From this protocol on, members relay answers. Source: query.go, relayResponse. */
const RELAY_PROTOCOL = 5;

interface QueriesOptions {
  readonly name: string;
  readonly config: SerfConfig;
  readonly random: Random;
  readonly keyring: Keyring | undefined;
  readonly members: SerfMembers;
  readonly ownTags: () => Tags;
  readonly ownAddress: () => Address;
  /** Members in memberlist's table, including the dead and left that are not yet removed. */
  readonly memberCount: () => number;
}

/**
 * Another address claims our name, and the pool votes. The address that more than half of the answers name
 * keeps it. Source: serf serf.go, resolveNodeConflict.
 */
interface NameVote {
  readonly query: Query;
  readonly endsAt: Instant;
  /** By voter, whether it named us. */
  readonly votes: Map<string, boolean>;
  readonly onLost: () => void;
}

const VOTES_MAX = 65_536;

export class Queries {
  readonly clock = new LamportClock();
  readonly ring = new LamportRing<number>((a, b) => a === b);
  private vote: NameVote | undefined;
  private readonly keyCheck: KeyCheck;

  constructor(private readonly options: QueriesOptions) {
    this.keyCheck = new KeyCheck(options.keyring);
  }

  get deadline(): Instant {
    return this.vote?.endsAt ?? NEVER;
  }

  voteOnName(context: StepContext, onLost: () => void): void {
    const { name, config, random, ownAddress, memberCount } = this.options;
    if (this.vote !== undefined || config.protocolVersion < 4) return;

    const { ip, port } = ownAddress();
    // Source: query.go, DefaultQueryTimeout.
    const timeoutMs =
      config.swim.gossipIntervalMs * config.queryTimeoutMult * Math.ceil(Math.log10(memberCount() + 1));
    const query = {
      time: this.clock.time,
      id: random.uint32() >>> 1,
      ip,
      port,
      sourceNode: name,
      name: "_serf_conflict",
      payload: bytesFromText(name),
      filters: [],
      flags: 0,
      relayFactor: 0,
      timeoutMs,
    };

    const bytes = encodeSerfMessage({ kind: "query", ...query });
    if (bytes.length > config.querySizeLimit) return;

    this.vote = { query, endsAt: context.now + timeoutMs, votes: new Map(), onLost };
    this.handle(context, query);
    context.spread("queries", bytes);
  }

  checkKeys(context: StepContext, to: Address, poolTime: LamportTime): void {
    const { name, random, ownAddress } = this.options;
    const time = Math.max(this.clock.time, poolTime);
    this.keyCheck.ask(context, to, { time, id: random.uint32() >>> 1, ...ownAddress(), sourceNode: name });
  }

  /** Takes a query that arrived; returns whether to pass it on. */
  handle(context: StepContext, query: Query): boolean {
    this.clock.witness(query.time);
    const verdict = this.ring.accept(this.clock.time, query.time, query.id);
    if (verdict === "tooOld") {
      context.event({ kind: "messageDropped", reason: `received old query from time ${query.time}` });
    }
    if (verdict !== "new") return false;
    const shallSpread = (query.flags & QUERY_NO_BROADCAST) === 0;
    const { name, ownTags } = this.options;
    const report = (reason: string): void => context.event({ kind: "messageDropped", reason });
    if (!matchesFilters(query.filters, name, ownTags(), report)) return shallSpread;
    if ((query.flags & QUERY_ACK) !== 0) {
      const { time, id } = query;
      this.reply(context, query, { time, id, from: name, flags: RESPONSE_ACK, payload: new Uint8Array(0) });
    }
    if (query.name.startsWith(INTERNAL_PREFIX)) this.answerItself(context, query);
    else context.event({ ...query, kind: "query" });
    return shallSpread;
  }

  handleResponse(context: StepContext, response: QueryResponse): void {
    if (this.keyCheck.handleResponse(context, response)) return;

    const { time, id, from, flags, payload } = response;
    const { vote } = this;
    if (vote?.query.time !== time || vote.query.id !== id || context.now > vote.endsAt)
      return context.event({
        kind: "messageDropped",
        reason: `reply for non-running query (LTime ${time}) from ${from}`,
      });
    const named = decodeConflictResponse(payload);
    const isAck = (flags & RESPONSE_ACK) !== 0;
    const mayVote = !vote.votes.has(from) && vote.votes.size < VOTES_MAX;
    if (!named.ok || isAck || !mayVote) return;
    vote.votes.set(from, named.value?.ip === vote.query.ip && named.value.port === vote.query.port);
  }

  /** Counts the votes when their time is over. Without any, the name is lost. */
  due(context: StepContext): void {
    if (this.vote === undefined || context.now < this.vote.endsAt) return;
    const { votes, onLost } = this.vote;
    this.vote = undefined;
    const forUs = [...votes.values()].filter((isForUs) => isForUs).length;
    const isWon = 2 * forUs > votes.size;
    context.event({ kind: "nameVoteFinished", isWon, forUs, answers: votes.size });
    if (!isWon) onLost();
  }

  private answerItself(context: StepContext, query: Query): void {
    const operation = KEY_OPERATIONS[query.name];
    if (operation !== undefined) return this.answerAboutKeys(context, query, operation);
    if (query.name === "_serf_ping") return; // The ack is the answer.
    if (query.name !== "_serf_conflict") {
      return context.event({ kind: "messageDropped", reason: `unhandled internal query '${query.name}'` });
    }
    const name = textFromBytes(query.payload);
    // An observer's table may be outdated, and the loser of this vote shuts down.
    if (name === this.options.name || this.options.config.swim.onlyObserves) return;
    const member = this.options.members.find(name);
    const record = member === undefined ? undefined : memberRecord(member);
    this.sendResponse(context, query, encodeConflictResponse(record));
  }

  private answerAboutKeys(context: StepContext, query: Query, operation: KeyOperation): void {
    const response = answerKeyQuery(operation, query.payload, this.options.keyring);
    const limit = this.options.config.queryResponseSizeLimit;
    const sizeOf = (payload: Uint8Array): number => this.encodedResponse(query, payload).length;
    const isListing = operation === "list" && response.isDone;
    const payload = isListing ? fitListing(response, limit, sizeOf) : encodeKeyResponse(response);
    this.sendResponse(context, query, payload);
  }

  private sendResponse(context: StepContext, query: Query, payload: Uint8Array): void {
    if (this.encodedResponse(query, payload).length > this.options.config.queryResponseSizeLimit) return;
    const { time, id } = query;
    this.reply(context, query, { time, id, from: this.options.name, flags: 0, payload });
  }

  private encodedResponse({ time, id }: Query, payload: Uint8Array): Uint8Array {
    return encodeSerfMessage({ kind: "queryResponse", time, id, from: this.options.name, flags: 0, payload });
  }

  /**
   * Sends an answer directly to the asking member, and copies of it through others if that member wants them.
   */
  private reply(context: StepContext, query: Query, response: QueryResponse): void {
    const message = encodeSerfMessage({ kind: "queryResponse", ...response });
    const { ip, port, sourceNode: node, relayFactor } = query;
    context.send({ ip, port }, message);
    if (relayFactor === 0 || this.options.members.size < relayFactor + 1) return;
    const relay = encodeSerfMessage({ kind: "relay", ip, port, node, message });
    if (relay.length > this.options.config.queryResponseSizeLimit) return;
    for (const member of this.pickRelays(relayFactor)) context.send(member, relay);
  }

  private pickRelays(count: number): SerfMember[] {
    const { members, name, random } = this.options;
    const able = [...members.all()].filter(
      (member) =>
        member.status === "alive" && (member.versions?.[1] ?? 0) >= RELAY_PROTOCOL && member.name !== name,
    );
    const picked: SerfMember[] = [];
    while (picked.length < count && able.length > 0) {
      picked.push(...able.splice(random.below(able.length), 1));
    }
    return picked;
  }
}

/**
 * Selects the members that a query is for, by name or by a regular expression for a tag. A member must match
 * all filters; a filter that cannot be read matches nobody.
 *
 *     00 | array of names            01 | {Expr, Tag}
 *
 * Source: serf query.go, encodeFilters and shouldProcessQuery; messages.go, filterType.
 */
const NODE_FILTER = 0;
const TAG_FILTER = 1;
/**
 * The most filters that a query may have; upstream's limit of 1,024 bytes for a query leaves room for few
 * more.
 */
const FILTERS_MAX = 64;

const TAG = new StructCodec<{ readonly tag: string; readonly expression: string }>("serf filter", {
  tag: ["Tag", text],
  expression: ["Expr", text],
});
const NAMES = list(text);

/**
 * Whether a query is for the member with this name and these tags. Calls `report` for a filter that cannot be
 * used.
 */
function matchesFilters(
  filters: readonly Uint8Array[],
  name: string,
  tags: Tags,
  report: (problem: string) => void,
): boolean {
  if (filters.length > FILTERS_MAX) {
    report(`a query has ${filters.length} filters, at most ${FILTERS_MAX} are looked at`);
    return false;
  }

  return filters.every((filter) => {
    const reader = new MsgpackReader(filter, 1, "serf filter");
    if (filter[0] === NODE_FILTER) {
      const names = NAMES.read(reader);
      return reader.error === undefined && names.includes(name);
    }

    if (filter[0] !== TAG_FILTER) {
      report(`a query has a filter of unknown type ${filter[0] ?? "none"}`);
      return false;
    }

    const { tag, expression } = TAG.read(reader);
    if (reader.error !== undefined) return false;
    const matched = matchesPattern(expression, tagValue(tags, tag) ?? "");
    if (!matched.ok) report(`the expression of a query's filter cannot be used: ${matched.error}`);
    return matched.ok && matched.value;
  });
}

export type KeyOperation = "install" | "use" | "remove" | "list";

/** Size of the shortest key in base64 with its header: limits how many keys can fit into an answer. */
const ENCODED_KEY_BYTES_MIN = 25;
const KEY_SIZES: readonly number[] = [16, 24, 32];

/**
 * Carries out a key query and returns its answer. Keys are kept as `Secret` and leave only inside an answer.
 * Source: serf internal_query.go; keymanager.go.
 */
export function answerKeyQuery(
  operation: KeyOperation,
  payload: Uint8Array,
  keyring: Keyring | undefined,
): KeyResponse {
  if (keyring === undefined) {
    return answer(operation === "list" ? "Keyring is empty (encryption not enabled)" : NO_KEYRING);
  }
  if (operation === "list") return listing(keyring);
  const request = decodeKeyRequest(payload);
  if (!request.ok) return answer("");
  const done = change(operation, request.value, keyring);
  return { ...answer(done.ok ? "" : done.error), isDone: done.ok };
}

const NO_KEYRING = "No keyring to modify (encryption not enabled)";

/** Shortens a listing until its `sizeOf` is within `limitBytes`. Source: keyListResponseWithCorrectSize. */
export function fitListing(
  response: KeyResponse,
  limitBytes: number,
  sizeOf: (payload: Uint8Array) => number,
): Uint8Array {
  const total = response.keys.length;
  const most = Math.min(total, Math.floor(limitBytes / ENCODED_KEY_BYTES_MIN));
  for (let shown = most; shown > 0; shown -= 1) {
    const message =
      shown === total
        ? response.message
        : `truncated key list response, showing first ${shown} of ${total} keys`;
    const payload = encodeKeyResponse({ ...response, message, keys: response.keys.slice(0, shown) });
    if (sizeOf(payload) <= limitBytes) return payload;
  }
  return encodeKeyResponse({ ...response, keys: [] });
}

function change(
  operation: Exclude<KeyOperation, "list">,
  key: Secret,
  keyring: Keyring,
): Result<undefined, string> {
  switch (operation) {
    case "install":
      if (!KEY_SIZES.includes(key.sizeBytes)) {
        return fail("key size must be 16, 24 or 32 bytes");
      }
      keyring.add(key);
      return ok(undefined);
    case "use":
      return keyring.use(key);
    case "remove":
      return keyring.remove(key);
    default:
      return unreachable(operation);
  }
}

function listing(keyring: Keyring): KeyResponse {
  const keys = keyring.all.map((key) => base64FromBytes(key.reveal()));
  return { isDone: true, message: "", keys, primaryKey: keys[0] ?? "" };
}

function answer(message: string): KeyResponse {
  return { isDone: false, message, keys: [], primaryKey: "" };
}
