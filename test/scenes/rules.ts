/** Which source can show which truth, and the rules that every answer is held to. */
import { assess, type Answer, type Assessment, type Unchecked } from "./answer.ts";

/**
 * Those before `members` are live, the others pasted. `usual` is `check-pool` with only the usual variables. A watch has
 * slept through the acts. `log` is the witness's.
 */
export type Source =
  | "gossip"
  | "api"
  | "check"
  | "usual"
  | "gossipWatch"
  | "apiWatch"
  | "members"
  | "detailed"
  | "peers"
  | "log"
  | "clientLog"
  | "targetLog";

interface Row {
  readonly shownBy: readonly Source[];
  /** The kinds of finding, and other reasons, that name it. */
  readonly names: readonly string[];
  /** Another source may give an all-clear if it says that it didn't check one of these. */
  readonly excuses: readonly Unchecked[];
}

const APIS = ["api", "usual", "apiWatch"] as const;
const WITH_TAGS = [...APIS, "gossip", "gossipWatch", "check", "detailed"] as const;
const LISTS = [...WITH_TAGS, "members"] as const;

const MERGE = ["merge", "pools", "raft", "P", "R"];
const NO_WRITES = ["quorumLost", "noLeader"];
const DOWN = ["failed", "vanished", "cutOff", "networkDown", "noAnswer", "nothingListens"];

const TROUBLES = {
  merged: { shownBy: WITH_TAGS, names: MERGE, excuses: ["members", "raft"] },
  /** No write succeeds, and most servers are down. */
  quorumLost: { shownBy: [...LISTS, "peers", "log"], names: NO_WRITES, excuses: ["raft"] },
  /** No write succeeds, although most servers run. */
  noLeader: { shownBy: [...APIS, "peers", "log"], names: NO_WRITES, excuses: ["raft"] },
  /** No write succeeds, and no API can be trusted, because the certificates of all servers have expired. */
  allExpired: { shownBy: ["log"], names: ["certificate", ...NO_WRITES], excuses: ["raft"] },
  /** A write succeeds, but a running server doesn't get it. */
  notFollowing: { shownBy: APIS, names: ["notFollowing", "splitRaft"], excuses: ["raft", "followers"] },
  serverDown: { shownBy: LISTS, names: ["serversDown", ...DOWN], excuses: ["members"] },
  memberDown: { shownBy: LISTS, names: DOWN, excuses: ["members"] },
  udpBlocked: { shownBy: ["check"], names: ["udpBlocked"], excuses: ["probes"] },
  tcpBlocked: { shownBy: ["check"], names: ["tcpBlocked"], excuses: ["probes"] },
  // Alertmanager has no tags, and forgets a failed peer.
  peersMerged: { shownBy: [], names: MERGE, excuses: ["members", "strangers"] },
  peerGone: { shownBy: [], names: DOWN, excuses: ["members", "forgotten"] },
  alone: { shownBy: LISTS, names: ["alone", ...DOWN], excuses: ["members"] },
} satisfies Record<string, Row>;

export type Trouble = keyof typeof TROUBLES;

/** The rows of the report that no source may call ok. */
const ROWS: Readonly<Record<Trouble, readonly string[]>> = {
  merged: ["merges"],
  quorumLost: ["servers", "leader"],
  noLeader: ["servers", "leader"],
  allExpired: ["servers", "leader"],
  notFollowing: ["servers"],
  serverDown: ["servers"],
  memberDown: ["members"],
  udpBlocked: ["network"],
  tcpBlocked: ["network"],
  peersMerged: ["merges"],
  peerGone: ["members"],
  alone: ["members"],
};

export interface Failure {
  readonly rule:
    | "notNamed"
    | "silentAllClear"
    | "wrongRow"
    | "falseAlarm"
    | "worseWithMore"
    | "exitCode"
    | "noOutput";
  readonly answer: Answer;
}

/** At most one failure for each answer. `troubles` has the worst first. */
export function findFailures(troubles: readonly Trouble[], answers: readonly Answer[]): Failure[] {
  return answers.flatMap((answer) => {
    const rule = isWorseWithMore(troubles, answer, answers) ? "worseWithMore" : brokenRule(troubles, answer);
    return rule === undefined ? [] : [{ rule, answer }];
  });
}

function brokenRule(troubles: readonly Trouble[], answer: Answer): Failure["rule"] | undefined {
  const isRightlyRefused =
    troubles.includes("allExpired") && overlap(answer.sources, APIS) && answer.code !== 0;
  if (answer.json === "") return isRightlyRefused ? undefined : "noOutput";
  const said = assess(answer);
  const isAmong = (sources: readonly Source[]): boolean => overlap(answer.sources, sources);
  if (isFalseAlarm(troubles, said)) return "falseAlarm";
  const okRows = (said.checks ?? []).filter(({ status }) => status === "ok").map(({ check }) => check);
  if (troubles.some((trouble) => overlap(okRows, ROWS[trouble]))) return "wrongRow";
  if (troubles.length === 0 && isAmong(LISTS) && said.outcome !== "well") return "notNamed";
  for (const trouble of troubles) {
    // A trouble that is named may hide the lesser ones.
    if (names(said, trouble)) break;
    const { shownBy, excuses } = TROUBLES[trouble];
    if (isAmong(shownBy)) return "notNamed";
    if (said.outcome === "well" && !overlap(said.unchecked, excuses)) return "silentAllClear";
  }
  return fitsExitCode(answer, said) ? undefined : "exitCode";
}

/** Any alarm over a cluster that is well, and the alarms with drastic steps over one with another trouble. */
function isFalseAlarm(troubles: readonly Trouble[], said: Assessment): boolean {
  if (troubles.length === 0) return isAlarm(said);
  if (overlap(troubles, ["merged", "peersMerged"])) return false;
  return said.outcome === "merged" || (said.reasons.includes("quorumLost") && !overlap(troubles, NO_WRITES));
}

function isWorseWithMore(troubles: readonly Trouble[], whole: Answer, answers: readonly Answer[]): boolean {
  const isRight = (answer: Answer): boolean =>
    names(assess(answer), troubles[0]) && !isFalseAlarm(troubles, assess(answer));
  const parts = answers.filter(({ sources }) => sources.every((source) => whole.sources.includes(source)));
  return !isRight(whole) && parts.some(isRight);
}

/** Without a trouble, whether it says "well". */
function names(said: Assessment, trouble: Trouble | undefined): boolean {
  if (trouble === undefined) return said.outcome === "well";
  // Only its owner knows whether an Alertmanager is meant to be alone, so that needs no alarm.
  const isHeard = trouble === "alone" ? said.outcome !== "well" : isAlarm(said);
  return isHeard && overlap(said.reasons, TROUBLES[trouble].names);
}

function isAlarm({ outcome }: Assessment): boolean {
  return outcome === "merged" || outcome === "trouble";
}

/** 0 means well. As released, `diagnose` also exits with 0 if members have merely failed. */
function fitsExitCode({ code }: Answer, { outcome, reasons }: Assessment): boolean {
  return code === undefined || reasons.join() === "failed" || (code === 0) === (outcome === "well");
}

function overlap(some: readonly string[], others: readonly string[]): boolean {
  return some.some((item) => others.includes(item));
}
