/**
 * The rule for when a logged trouble is over: a later line shows the recovery, or the log goes on without a line that
 * the agent would have repeated. A log that merely ends shows neither. `history.ts` looks for these endings.
 */
import { CALL_ENDINGS, type Ending } from "../catalog/entry.ts";
import { isMismatch, refusalOf } from "../catalog/facts.ts";
import { symptomOf } from "../catalog/symptoms.ts";
import { OF_CONNECTION, OF_TLS, roleOf, type FailedAttempt, type FailureError } from "../evidence/failure.ts";
import type { LogMessageGroup } from "../input/logs/messageGroups.ts";

/** A message that reports a failed attempt has the endings of that attempt, so that the two end together. */
export function endingsOf(trouble: LogMessageGroup | FailedAttempt): Ending[] {
  if ("error" in trouble) return [...recoveriesFrom(trouble), "leave", silenceAfter(trouble)];

  // A join through another address doesn't correct the one that was refused.
  if (isRefusal(trouble) && trouble.match?.of.endedBy?.includes("join")) return ["quietJoin"];
  if (trouble.failure !== undefined) return endingsOf(trouble.failure);

  const recoveries = recoveriesInCatalog(trouble);
  return wouldRepeat(trouble) ? [...recoveries, "quiet"] : recoveries;
}

/** Agents retry every call, but they can give up on a join. */
function silenceAfter({ error, purpose }: FailedAttempt): Ending {
  return purpose === "join" || error === "notJoined" ? "quietJoin" : "quiet";
}

/** Whether the agent logs the message for as long as its cause lasts. A damaged Raft log is reported only once. */
function wouldRepeat(group: LogMessageGroup): boolean {
  const { match } = group;
  if (match === undefined) return isSideIssue(group);

  // Detectors weigh these lines, however old they are: a merge lasts without being logged again.
  const isEvidence = symptomOf(match) !== undefined || (match.of.fact !== undefined && !isRefusal(group));
  const isAboutSender = match.names["from"] !== undefined;
  return !isEvidence && (isAboutSender || match.of.isEffect === true);
}

function recoveriesFrom(attempt: FailedAttempt): readonly Ending[] {
  const { error, purpose, to } = attempt;

  // A join also succeeds if the only name that resolves is the agent's own.
  if (error === "noName") return ["member"];
  if (purpose === "discovery") return ["join"];
  if (purpose === "join" || error === "notJoined") return ["join", "return"];
  if (error === "noPeers" || error === "noLeader") return ["election", "write", "bootstrap"];

  const ofRestart = recoveriesFromRestart(error);
  if (!OF_CONNECTION.includes(error)) return to === "" ? ofRestart : ["return", ...ofRestart];
  if (roleOf(attempt) !== "rpc") return CALL_ENDINGS.gossip;
  return [...CALL_ENDINGS[error === "cut" ? "broken" : "raft"], ...ofRestart];
}

function recoveriesInCatalog(group: LogMessageGroup): Ending[] {
  const { match, causes } = group;
  const call = match?.of.call;
  const endings = [match, ...causes].flatMap((each) => each?.of.endedBy ?? []);

  // A write shows that this agent has a leader, but not that another server has.
  if (endings.includes("election") && call !== "raft") endings.push("write");

  // A peer's return ends "connection refused", but fixes no certificate, token or leader.
  const isOfConnection = causes.every(({ of }) => of.fails !== undefined && OF_CONNECTION.includes(of.fails));
  if (isOfConnection && call !== undefined) endings.push(...CALL_ENDINGS[call]);
  if (isOfConnection && match === undefined && causes.length > 0) endings.push("return");
  if (causes.length === 1 || isOfConnection)
    endings.push(...causes.flatMap(({ of }) => recoveriesFromRestart(of.fails)));

  if (isSideIssue(group)) endings.push("once");
  return endings;
}

/** What ends the errors that a server causes by restarting, or until it has a new certificate. */
function recoveriesFromRestart(error: FailureError | undefined): Ending[] {
  // One that is back within seconds never fails or joins.
  if (error === "refused" || error === "cut") return ["update"];

  // With `auto_encrypt`, it trusts no client until a leader has sent it Connect's CA.
  if (error === "untrusted") return ["warmUp", "handshake"];
  return error !== undefined && OF_TLS.includes(error) ? ["handshake"] : [];
}

/** An unknown error about something other than the pool, such as a health check. */
function isSideIssue({ match, causes, isAboutPool }: LogMessageGroup): boolean {
  return match === undefined && !isAboutPool && causes.every(({ of }) => of.isPassing);
}

function isRefusal({ first: { text, more } }: LogMessageGroup): boolean {
  return isMismatch(refusalOf([text, ...more].join(" ")));
}
