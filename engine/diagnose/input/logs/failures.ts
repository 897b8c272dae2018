/**
 * Extracts "failures" from log messages: what the agent tried, against which host and port, and with which error. For
 * example, `Failed to join 10.1.0.3: dial tcp 10.1.0.3:7946: connect: connection refused` is a `join` to port 7946 of
 * 10.1.0.3 with the error `refused`. `messageGroups.ts` passes each message to the `FailureCounter`, which counts equal
 * failures as one.
 *
 * Each message has already been looked up in our catalog of known log lines (`../../catalog`). `match` is the entry for the
 * whole message, and `causes` are the known errors inside it. For both, `of` is the catalog's record, and `of.fails` says
 * which failure it stands for.
 *
 * The functions at the end of the file shorten error messages for quoting.
 */
import { detached } from "../../../base/json.ts";
import { ringPageIn } from "../../../view/members/ringRoles.ts";
import { findEntry, type Meaning } from "../../catalog/lookup.ts";
import {
  isEffect,
  OF_CONNECTION,
  OF_TLS,
  roleOf,
  roleOfPort,
  type FailedAttempt,
  type Failure,
  type FailureError,
} from "../../evidence/failure.ts";
import { endpointsIn, senderIn } from "./endpoints.ts";
import type { LogLine } from "../text/line.ts";
import { splitMessage } from "./logMessage.ts";
import type { MessagePosition, RunRecorder } from "./runs.ts";

const LOOKUP = /\blookup ([\w.-]+)(?: on \S+)?: /;
const UNRESOLVED = /[Ff]ailed to resolve ([\w.-]+)(?::\d+)?: /;
const DNS_PORT = 53;

/** Words that show what the agent was trying to do. The first match wins. */
const PURPOSES = [
  ["join", /[Ff]ailed to (?:join|resolve)|fast-join/],
  ["discovery", /discovering nomad servers/],
  ["gossip", /memberlist|WriteTo/],
  ["rpc", /raft|rpc|server health|failed to get conn/i],
  ["api", /^Error .*:\/\/\S+\/v1\//],
] as const;

/**
 * Describes the attempt that failed with `error` in one line of a message. Undefined if it has nothing to do with a
 * pool, like a failed health check of a service.
 */
function attemptIn(
  line: string,
  error: FailureError,
  { logger, level, text }: LogLine,
): FailedAttempt | undefined {
  const purpose = purposeIn(line) ?? purposeIn(`${logger} ${text}`);
  const attempt = { error, from: "", to: "", port: 0, purpose };
  if (error === "tooFewInstances" || error === "emptyRing") return { ...attempt, ringPage: ringPageIn(text) };
  const isTls = OF_TLS.includes(error);
  if (!isTls && error !== "noName" && !OF_CONNECTION.includes(error)) return attempt;

  const { from, fromPort, to, port } = endpointsIn(line);
  const name = LOOKUP.exec(line)?.[1] ?? "";
  if (name !== "" || error === "noName" || port === DNS_PORT) {
    if (purpose === undefined) return undefined;
    return {
      ...attempt,
      error: error === "noName" ? error : "noResolver",
      to: name || (UNRESOLVED.exec(line)?.[1] ?? ""),
    };
  }

  const peer = to || (isTls ? senderIn(line) : "");
  const found = { ...attempt, from, to: peer, port };
  // The role is what the connection was for, such as gossip or RPC. Without one, it has nothing to do with the cluster.
  const role = roleOf(found);
  if (role === undefined) return undefined;

  // A TLS error that names only a sender (`from=10.1.0.7:51234`) is about a connection that the other host opened.
  const isCaller = to === "" && peer !== "" && (error === "noTls" || error === "untrusted");
  if (isTls) return isCaller ? { ...found, isIncoming: true } : found;

  // Skip a connection from an arbitrary remote port to a well-known local one: the other host called, so this agent
  // attempted nothing.
  const isIncoming = roleOfPort(fromPort) !== undefined && roleOfPort(port) === undefined;
  // Nomad keeps looking for a local Consul that many hosts don't have, so a mere warning about an API is no failure.
  const isOptional = role === "api" && purpose !== "join" && !["", "ERROR"].includes(level);
  return to === "" || isIncoming || isOptional ? undefined : found;
}

function purposeIn(text: string): FailedAttempt["purpose"] {
  return PURPOSES.find(([, pattern]) => pattern.test(text))?.[0];
}

/**
 * Matches a line that holds a whole log, in an export format that we can't split. Its failures are skipped, since we would
 * miss any recovery that follows them.
 */
const WHOLE_LOG = /\\n\s*\d{4}[-/]\d\d[-/]\d\d[ T]/;

/** The maximum number of distinct failures per text. Beyond it, only a new kind of error is recorded. */
const FAILURES_MAX = 1_000;
const QUOTED_CHARS_MAX = 110;

export interface LoggedFailure extends Failure {
  /** The key under which `RunRecorder` tracks this failure. */
  readonly key: string;
  /** It comes from a sentence that a person wrote, not from a log line. */
  readonly isProse: boolean;
}

interface OpenFailure extends LoggedFailure {
  count: number;
  lastLine: number;
}

export class FailureCounter {
  private readonly failures = new Map<string, OpenFailure>();
  private readonly errors = new Set<FailureError>();

  constructor(
    private readonly from: string,
    private readonly runs: RunRecorder,
  ) {}

  /**
   * Records the failures in one message. Returns the last of them, which is the reason for the others, since an error
   * chain ends with its root cause. `hide` hides the secrets in a quote.
   */
  add(
    message: LogLine,
    { match, causes }: Meaning,
    place: MessagePosition,
    hide: (text: string) => string,
  ): FailedAttempt | undefined {
    if (causes.length === 0 && match?.of.fails === undefined) return undefined;

    const failing = causes.flatMap(({ of }) => (of.fails === undefined ? [] : [{ ...of, error: of.fails }]));
    const ofEntry = match?.of.fails?.(match.names);
    if ((failing.length === 0 && ofEntry === undefined) || WHOLE_LOG.test(message.text)) return undefined;

    const { text, more } = splitMessage(message.text);
    // "Error getting peers: …" is the answer of a command, not a line of a log.
    const isOfCommand = message.level === "" && /^(?:Error|Failed to (?:retrieve|query))\b/.test(text);
    const isProse = message.isProse === true;
    let last: FailedAttempt | undefined;
    const record = (attempt: FailedAttempt, line: string, words: RegExp): void => {
      // A command's error is current, while a logged one may be long over. The words "Error joining" are an exception,
      // because `consul join` also prints them if it can't reach its own agent. The reason after them is recorded
      // separately.
      const isCurrent = isOfCommand && attempt.error !== "notJoined";
      const key = JSON.stringify([attempt, isCurrent, isProse]);

      const known = this.failures.get(key);
      if (known !== undefined) {
        if (known.lastLine !== place.line) known.count += 1;
        known.lastLine = place.line;
      } else if (this.failures.size < FAILURES_MAX || !this.errors.has(attempt.error)) {
        const parts = text.includes(line) ? [text, ...more] : [text, line, ...more.slice(-1)];
        const quote = isEffect(attempt.error)
          ? inOneLine([...new Set(parts)].map(hide))
          : upTo(words, hide(line));
        const first = { from: this.from, line: place.line, text: quote };
        const seen = { first, count: 1, isCurrent, isProse, key, lastLine: place.line };
        this.failures.set(key, detached({ ...attempt, to: hide(attempt.to), ...seen }));
        this.errors.add(attempt.error);
      }

      last = this.failures.get(key) ?? last;
      if (this.failures.has(key)) this.runs.note(key, attempt.to, place);
    };
    if (ofEntry !== undefined)
      record({ from: "", to: "", port: 0, purpose: undefined, ...ofEntry }, text, /$/);
    // The error of a join has one line for each address.
    for (const line of [text, ...more].flatMap((each) => each.split("\\n"))) {
      const cause = failing.find(({ words }) => words.test(line));
      const attempt = cause && attemptIn(line, cause.error, message);
      if (cause !== undefined && attempt !== undefined) record(attempt, line, cause.words);
    }
    return last;
  }

  end(): LoggedFailure[] {
    return [...this.failures.values()];
  }
}

/**
 * Shortens a long line to the part that ends with the match of `words`. Go programs put context before an error, as in
 * `rpc error: failed to get conn: dial tcp …`, so the beginning is the part to drop.
 */
export function upTo(words: RegExp, line: string): string {
  const found = line.length > QUOTED_CHARS_MAX ? words.exec(line) : null;
  const head = found === null ? line : line.slice(0, found.index + found[0].length);
  if (found !== null && found[0].length > QUOTED_CHARS_MAX / 2)
    return `…${found[0].slice(0, 2 * QUOTED_CHARS_MAX)}`;
  return head.length > QUOTED_CHARS_MAX ? head.slice(-QUOTED_CHARS_MAX).replace(/^.*?(?:: |=")/, "…") : head;
}

export const ERROR_FIELD = / err(?:or)?=/;

/**
 * The reason that a message gives for its failure, if the catalog doesn't know that reason; otherwise "". The reason is
 * taken from the first of these that exists:
 * - the message's `error=` field;
 * - the part that its catalog entry captures as `reason`;
 * - its last line, if it has an entry and several lines.
 */
export function ownReasonOf({
  match,
  causes,
  first,
}: Meaning & { readonly first: ReturnType<typeof splitMessage> }): string {
  const [, reason = match?.names["reason"] ?? (match && first.more.at(-1)) ?? ""] =
    / err(?:or)?=:? ?"?((?:\\.|[^"])*)/.exec(inOneLine([first.text, ...first.more])) ?? [];
  const isStated = causes.length === 0 && !reason.endsWith(":") && findEntry(reason) === undefined;
  return isStated ? reason : "";
}

/** Joins the lines of a message. A long one keeps its start, which says what failed, and its error, which says why. */
export function inOneLine(lines: readonly string[]): string {
  const whole = lines.join(": ").replaceAll(":: ", ": ");
  if (whole.length <= 3 * QUOTED_CHARS_MAX) return whole;

  const errorAt = whole.search(ERROR_FIELD);
  if (errorAt === -1) return withoutMiddle(whole);
  return startOf(whole.slice(0, errorAt), QUOTED_CHARS_MAX) + withoutMiddle(whole.slice(errorAt));
}

function withoutMiddle(text: string): string {
  if (text.length <= 3 * QUOTED_CHARS_MAX) return text;
  return startOf(text, 1.5 * QUOTED_CHARS_MAX) + text.slice(-QUOTED_CHARS_MAX).replace(/^\S*/, "");
}

/** Cuts between words: half of a secret could no longer be recognized and hidden. */
function startOf(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length).replace(/\S*$/, "")}…`;
}
