/**
 * Lists, for each kind of logged trouble, the "endings": the events that would show that it is over. `history.ts` then
 * searches the log for them; its `WORDS` has a phrase for each. There are two sorts:
 * - A later line shows the recovery. "No cluster leader" is ended by "election", a line that announces a leader.
 * - The log goes on without a line that the agent would have repeated if the trouble had lasted ("quiet").
 *
 * A log that merely stops shows neither. The "catalog" (`../catalog`) has the known messages (`match`), and the known
 * reasons inside them (`causes`), such as "connection refused".
 */
import { CALL_ENDINGS, type Ending } from "../catalog/entry.ts";
import { isMismatch, refusalOf } from "../catalog/facts.ts";
import { symptomOf } from "../catalog/symptoms.ts";
import { OF_CONNECTION, OF_TLS, roleOf, type FailedAttempt, type FailureError } from "../evidence/failure.ts";
import type { LogMessageGroup } from "../input/logs/messageGroups.ts";

/**
 * The endings of a group of similar messages, or of a failed attempt such as a connection or a join. Any one of them ends
 * the trouble. A message that reports a failed attempt gets the endings of that attempt, so that the two end together.
 */
export function endingsOf(trouble: LogMessageGroup | FailedAttempt): Ending[] {
  if ("error" in trouble) return [...recoveriesFrom(trouble), "leave", silenceAfter(trouble)];

  // This join was refused for a mismatch, such as a wrong datacenter. A later join through another address doesn't
  // correct that, so only silence ends it.
  if (isRefusal(trouble) && trouble.match?.of.endedBy?.includes("join")) return ["quietJoin"];
  if (trouble.failure !== undefined) return endingsOf(trouble.failure);

  const recoveries = recoveriesInCatalog(trouble);
  return wouldRepeat(trouble) ? [...recoveries, "quiet"] : recoveries;
}

/**
 * The kind of silence that ends a failed attempt. Agents keep retrying calls, so silence means that those work again.
 * But an agent can give up on a join, so "quietJoin" also demands a sign that it hasn't.
 */
function silenceAfter({ error, purpose }: FailedAttempt): Ending {
  return purpose === "join" || error === "notJoined" ? "quietJoin" : "quiet";
}

/**
 * Whether the agent repeats the message for as long as its cause lasts, so that silence shows its end. That isn't true
 * of all messages: a damaged Raft log, for example, is reported only once.
 */
function wouldRepeat(group: LogMessageGroup): boolean {
  const { match } = group;
  if (match === undefined) return isSideIssue(group);

  // Silence ends complaints about a sender (`from=…`), and lines that only show a failure (`isEffect`). It never ends a
  // line that is evidence for a problem: two pools that have merged stay merged, although nothing more is logged.
  const isEvidence = symptomOf(match) !== undefined || (match.of.fact !== undefined && !isRefusal(group));
  const isAboutSender = match.names["from"] !== undefined;
  return !isEvidence && (isAboutSender || match.of.isEffect === true);
}

/** The events that show that a failed attempt works again. */
function recoveriesFrom(attempt: FailedAttempt): readonly Ending[] {
  const { error, purpose, to } = attempt;

  // After a DNS error, a successful join proves nothing: the only name that resolved may be the agent's own. So this
  // waits for a member to join.
  if (error === "noName") return ["member"];
  if (purpose === "discovery") return ["join"];
  if (purpose === "join" || error === "notJoined") return ["join", "return"];
  if (error === "noPeers" || error === "noLeader") return ["election", "write", "bootstrap"];

  // An error that isn't about the connection itself, such as a bad certificate, ends when the peer (`to`) returns. For
  // a connection error, the endings depend on whether the call was gossip or RPC.
  const ofRestart = recoveriesFromRestart(error);
  if (!OF_CONNECTION.includes(error)) return to === "" ? ofRestart : ["return", ...ofRestart];
  if (roleOf(attempt) !== "rpc") return CALL_ENDINGS.gossip;
  return [...CALL_ENDINGS[error === "cut" ? "broken" : "raft"], ...ofRestart];
}

/**
 * The recoveries for a message that isn't a failed attempt: those that the catalog lists for it, and those they imply.
 */
function recoveriesInCatalog(group: LogMessageGroup): Ending[] {
  const { match, causes } = group;
  const call = match?.of.call;
  const endings = [match, ...causes].flatMap((each) => each?.of.endedBy ?? []);

  // A successful write shows that this agent has a leader, so it is as good as an election. It doesn't end a failed
  // Raft call, because the other server may still have no leader.
  if (endings.includes("election") && call !== "raft") endings.push("write");

  // The return of a peer ends only connection errors, such as "connection refused". It fixes no certificate, token or
  // leader.
  const isOfConnection = causes.every(({ of }) => of.fails !== undefined && OF_CONNECTION.includes(of.fails));
  if (isOfConnection && call !== undefined) endings.push(...CALL_ENDINGS[call]);
  if (isOfConnection && match === undefined && causes.length > 0) endings.push("return");
  if (causes.length === 1 || isOfConnection)
    endings.push(...causes.flatMap(({ of }) => recoveriesFromRestart(of.fails)));

  if (isSideIssue(group)) endings.push("once");
  return endings;
}

/** The endings of errors that a server causes for a short time: while it restarts, or until it has a new certificate. */
function recoveriesFromRestart(error: FailureError | undefined): Ending[] {
  // A server that is back within seconds is logged neither as failed nor as joined, only with "EventMemberUpdate".
  if (error === "refused" || error === "cut") return ["update"];

  // With `auto_encrypt`, a server that has just started trusts no client until a leader has sent it Connect's CA.
  if (error === "untrusted") return ["warmUp", "handshake"];
  return error !== undefined && OF_TLS.includes(error) ? ["handshake"] : [];
}

/** An unknown error about something other than the pool, such as a health check. */
function isSideIssue({ match, causes, isAboutPool }: LogMessageGroup): boolean {
  return match === undefined && !isAboutPool && causes.every(({ of }) => of.isPassing);
}

/** Whether the message says that two agents' settings don't match, such as their datacenters or gossip keys. */
function isRefusal({ first: { text, more } }: LogMessageGroup): boolean {
  return isMismatch(refusalOf([text, ...more].join(" ")));
}
