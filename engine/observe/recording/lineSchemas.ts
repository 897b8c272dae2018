/**
 * The schemas of a recording's lines; `FORMAT.md` explains each field. Recordings
 * are untrusted input, so every line is validated, and the types are derived from the schemas.
 */
import * as v from "valibot";
import { PEERING_STATES, PROOF_OUTCOMES, UNREADY_REASONS } from "../../view/pool/raft.ts";
import { POOL_KINDS } from "../../base/products.ts";
import { COLUMN_LIST, type ColumnKind } from "../../view/pool/columns.ts";
import { MEMBER_STATES } from "../../view/pool/poolView.ts";

/** The version that we write; a reader refuses newer ones. */
export const RECORDING_VERSION = 3;
/** Limits for reading, so that no file can exhaust the memory. */
export const LINE_LENGTH_MAX = 64 * 1_048_576;
export const MEMBERS_MAX = 200_000;
const POOLS_MAX = 10_000;
const TEXT_LENGTH_MAX = 65_536;

const text = v.pipe(v.string(), v.maxLength(TEXT_LENGTH_MAX));
const time = v.pipe(v.number(), v.finite());
const number = time;
const count = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(4_294_967_295));
const member = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(MEMBERS_MAX - 1));
const members = v.array(member);
const counts = v.array(count);
/** One digit for each member. */
const states = v.pipe(v.string(), v.regex(new RegExp(`^[0-${MEMBER_STATES.length - 1}]*$`)));

/** Absent for the main pool. */
const pool = v.optional(v.pipe(count, v.maxValue(POOLS_MAX)));

const DEPTH_MAX = 16;

/** A `Sentence` as it is stored. */
export interface LineSentence {
  readonly pattern: string;
  readonly facts: readonly (LineSentence | string | number)[];
}

/** Each argument may appear only once in its pattern, so that a small line can't expand to a huge text. */
export function isLineSentence(value: unknown, depth = 0): value is LineSentence {
  const { pattern, facts } = (value ?? {}) as Partial<Record<keyof LineSentence, unknown>>;
  if (typeof pattern !== "string" || !Array.isArray(facts)) return false;
  const placeholders = pattern.match(/\{\d+\}/g) ?? [];
  const isArgument = (arg: unknown): boolean =>
    typeof arg === "string" ||
    typeof arg === "number" ||
    (depth < DEPTH_MAX && isLineSentence(arg, depth + 1));
  return placeholders.every((placeholder, at) => placeholder === `{${at}}`) && facts.every(isArgument);
}

/** The line's texts again, as patterns and arguments. */
const sentences = v.optional(v.array(v.custom<LineSentence>((value) => isLineSentence(value))));

/** The first line. */
export const headerLine = v.object({
  lanekeeper: v.literal("recording"),
  version: v.pipe(v.number(), v.integer(), v.minValue(1)),
  /** What wrote it, such as "lanekeeper 0.1.0". */
  tool: text,
  startedAtMs: time,
  /** Names, addresses and tags are pseudonyms. */
  redacted: v.boolean(),
});
export type HeaderLine = v.InferOutput<typeof headerLine>;

/** Times are ms before the line's `atMs`, states are a string of digits, and a missing round trip is null. */
const FORMS = {
  text: counts,
  tagSet: counts,
  number: counts,
  state: states,
  time: v.array(number),
  duration: v.array(v.nullable(number)),
} as const satisfies Record<ColumnKind["holds"], unknown>;

/** A column's name in the line. */
export function savedName(name: string, { holds }: ColumnKind): string {
  return holds === "time" ? name.replace(/Ms$/, "") : name;
}

/** The line's rows. Columns that were added after the recording was made are absent. */
const columns = v.object(
  Object.fromEntries(
    COLUMN_LIST.map(([name, kind]) => [savedName(name, kind), v.optional(FORMS[kind.holds])]),
  ),
);
export type LineColumns = v.InferOutput<typeof columns>;

const PROBLEM_KINDS = [
  ...["unresolved", "noListener", "unreachable", "timeout", "notGossip", "wrongKey", "keyNeeded"],
  ...["keyNotNeeded", "labelMismatch", "garbage", "tooLarge", "stalled", "udpBlocked", "quarantined"],
  ...["refused", "overLimit", "forbidden", "tls", "notAgent", "partial", "internal"],
  ...["tunnel", "tunnelOnly", "via", "login", "onePartition"],
  ...["kubectl", "rights", "unlistedPods", "votersRefused", "raftOnly", "severalAgents"],
  ...["stranger", "unproved"],
] as const;
const PROBLEM_CAUSES = [
  ...["absent", "rpc", "ownKey", "disabled", "noServers", "noLeader", "unknownToken", "withheld"],
  ...["tokenRefused", "unchallenged"],
] as const;
const problem = v.object({
  kind: v.picklist(PROBLEM_KINDS),
  message: text,
  advice: text,
  cause: v.exactOptional(v.picklist(PROBLEM_CAUSES)),
  fault: v.exactOptional(v.picklist(["network", "tls", "unstated"])),
  address: v.exactOptional(v.string()),
});

const info = v.object({
  id: text,
  name: text,
  kind: v.picklist(POOL_KINDS),
  plane: v.picklist(["lan", "wan"]),
  attach: v.picklist(["shadow", "api", "member", "cluster", "simulation", "recording", "evidence"]),
  environment: v.picklist(["production", "staging", "development", "unknown"]),
  encrypted: v.optional(v.boolean()),
});

/** If `states` and `incarnations` are absent, they are unchanged since the previous line. */
const reporter = v.object({
  member: v.optional(member),
  address: text,
  answeredAtMs: time,
  problem: v.optional(problem),
  partial: v.optional(text),
  states: v.optional(states),
  incarnations: v.optional(counts),
});
export type LineReporter = v.InferOutput<typeof reporter>;

const coordinate = v.object({
  vec: v.pipe(v.array(number), v.maxLength(64)),
  error: number,
  adjustment: number,
  height: number,
});

export const subject = v.variant("kind", [
  v.object({ kind: v.literal("members"), names: v.array(text), datacenters: v.array(text) }),
  v.object({ kind: v.literal("datacenter"), name: text }),
  v.object({ kind: v.literal("link"), between: v.tuple([text, text]) }),
  v.object({ kind: v.literal("sides"), datacenters: v.array(text) }),
  v.object({ kind: v.literal("source"), address: text, datacenter: v.exactOptional(text) }),
]);

const serverSummary = v.object({
  cluster: text,
  size: number,
  running: number,
  gone: v.exactOptional(v.array(text)),
  leader: v.optional(text),
  mayHaveLeader: v.exactOptional(v.boolean()),
  isPastElection: v.exactOptional(v.boolean()),
  suspectPort: v.optional(number),
  mayFail: v.optional(number),
  areFollowersRead: v.boolean(),
  isNoneBehind: v.exactOptional(v.boolean()),
  unready: v.exactOptional(v.array(v.object({ name: text, why: v.picklist(UNREADY_REASONS) }))),
  rebuilt: v.exactOptional(v.array(v.object({ name: text, successor: text }))),
  retired: v.exactOptional(v.array(text)),
  proof: v.exactOptional(v.picklist(PROOF_OUTCOMES)),
  isProofOwn: v.exactOptional(v.boolean()),
  isForwarded: v.exactOptional(v.boolean()),
  isAutopilotRead: v.exactOptional(v.boolean()),
  failure: v.exactOptional(text),
  peerings: v.exactOptional(v.array(v.object({ name: text, state: v.picklist(PEERING_STATES) }))),
});

const side = v.object({ name: text, members });

const census = v.object({
  question: v.exactOptional(
    v.object({
      id: text,
      sentence: text,
      sides: v.array(v.string()),
      arrived: v.exactOptional(v.array(text)),
      caution: text,
    }),
  ),
  leftOfTwoSets: v.exactOptional(v.array(text)),
  mayBeTwoSets: v.exactOptional(v.boolean()),
});
export type LineCensus = v.InferOutput<typeof census>;

const lists = {
  accusations: v.optional(
    v.array(v.object({ accused: member, accuser: member, sinceMs: time, incarnation: count })),
  ),
  vantages: v.optional(v.array(reporter)),
  edges: v.optional(
    v.array(
      v.object({
        id: text,
        plane: v.picklist(["lan", "wan"]),
        from: text,
        to: text,
        members,
        firstSeenMs: time,
        address: text,
        expected: v.boolean(),
      }),
    ),
  ),
  findings: v.optional(
    v.array(
      v.object({
        id: text,
        kind: text,
        certainty: v.picklist(["certain", "likely", "possible"]),
        sentence: text,
        evidence: v.array(text),
        toBeCertain: text,
        needsLanes: v.exactOptional(v.literal(true)),
        mayCut: v.exactOptional(v.literal(true)),
        firstStep: text,
        // A later release may have more kinds of subjects.
        subject: v.fallback(v.optional(subject), undefined),
        members,
        sides: v.exactOptional(v.tuple([side, side])),
        sinceMs: time,
      }),
    ),
  ),
  census: v.optional(census),
  unreadRings: v.optional(v.array(v.object({ role: text, isLost: v.boolean() }))),
  hasLoneIngester: v.optional(v.boolean()),
  isSilent: v.optional(v.boolean()),
  problems: v.optional(v.array(problem)),
  traffic: v.optional(
    v.object({
      packetsOut: number,
      bytesOut: number,
      packetsIn: number,
      bytesIn: number,
      streamsOut: number,
      packetsUnasked: number,
      budgetPacketsPerSecond: number,
      budgetBytesPerSecond: number,
    }),
  ),
  raft: v.optional(
    v.array(
      v.object({
        vantage: text,
        readAtMs: time,
        peers: v.array(
          v.object({
            id: text,
            node: text,
            address: text,
            voter: v.boolean(),
            leader: v.boolean(),
            hasEntries: v.exactOptional(v.literal(true)),
          }),
        ),
      }),
    ),
  ),
  servers: v.optional(v.array(serverSummary)),
  coordinates: v.optional(v.array(v.tuple([member, coordinate]))),
  sentences,
  pool,
  /** `detailsSchema` checks them. */
  details: v.optional(v.unknown()),
};

/** A whole view. */
const viewLine = v.object({
  kind: v.literal("view"),
  atMs: time,
  count: v.pipe(count, v.maxValue(MEMBERS_MAX)),
  info,
  strings: v.array(text),
  tagSets: v.array(counts),
  columns,
  ...lists,
});
export type ViewLine = v.InferOutput<typeof viewLine>;
export type LineFinding = NonNullable<ViewLine["findings"]>[number];
export type LineServers = v.InferOutput<typeof serverSummary>;

/** The changes since the line before. */
const deltaLine = v.object({
  kind: v.literal("delta"),
  atMs: time,
  count: v.pipe(count, v.maxValue(MEMBERS_MAX)),
  info: v.optional(info),
  strings: v.optional(v.array(text)),
  tagSets: v.optional(v.array(counts)),
  ids: members,
  columns,
  ...lists,
});
export type DeltaLine = v.InferOutput<typeof deltaLine>;

const eventLine = v.object({
  kind: v.literal("event"),
  atMs: time,
  /** One of `PoolEvent`'s kinds; an unknown one is read as a note. */
  event: text,
  member: text,
  by: text,
  incarnation: count,
  detail: text,
  isAccusation: v.exactOptional(v.literal(true)),
  fault: v.exactOptional(count),
  sequel: v.exactOptional(v.picklist(["undone", "confirms"])),
  sentences,
  pool,
});
export type EventLine = v.InferOutput<typeof eventLine>;

/** `factsSchema` checks the facts. */
const clusterLine = v.object({ kind: v.literal("cluster"), atMs: time, facts: v.unknown() });

/** `newsSchema` checks the news. */
const journalLine = v.object({ kind: v.literal("journal"), atMs: time, news: v.unknown() });

/** The last line of a recording that was ended properly; `reason` says why it ended. */
const endLine = v.object({ kind: v.literal("end"), atMs: time, reason: text });

export const anyLine = v.variant("kind", [viewLine, deltaLine, eventLine, clusterLine, journalLine, endLine]);
export type AnyLine = v.InferOutput<typeof anyLine>;
