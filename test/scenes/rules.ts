/** Which source can show which truth, and the rules that every answer is held to. */
import { assess, type Answer, type Assessment, type Unchecked } from "./answer.ts";
import { blamesBystander, datacenterAt } from "./places.ts";
import type { Scene } from "./scene.ts";

/**
 * Those before `members` are live, the others pasted. `usual` is `check-pool` with only the usual variables, `url` has
 * the witness's URL, and `urlAndGossip` its gossip address too. A watch has slept through the acts. `log` is the witness's.
 */
export type Source =
  | "gossip"
  | "api"
  | "check"
  | "usual"
  | "url"
  | "urlAndGossip"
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

/** These read the other datacenters too. */
const API_CHECKS = ["usual", "url", "urlAndGossip"] as const;
const APIS = [...API_CHECKS, "api", "apiWatch"] as const;
const WITH_TAGS = [...APIS, "gossip", "gossipWatch", "check", "detailed"] as const;
const LISTS = [...WITH_TAGS, "members"] as const;

const MERGE = ["merge", "pools", "raft", "P", "R"];
const NO_WRITES = ["quorumLost", "noLeader"];
const NO_PATH = ["leaderUnreachable", "forwardingFails"];
const CUT = ["wanUnreachable", "linkCut"];
const DOWN = ["failed", "leftovers", "vanished", "cutOff", "networkDown", "noAnswer", "nothingListens"];

export const TROUBLES = {
  merged: { shownBy: WITH_TAGS, names: MERGE, excuses: ["members", "raft"] },
  /** No write succeeds, and most servers are down. */
  quorumLost: { shownBy: [...LISTS, "peers", "log"], names: NO_WRITES, excuses: ["raft"] },
  /** No write succeeds, although most servers run. */
  noLeader: { shownBy: [...APIS, "peers", "log"], names: NO_WRITES, excuses: ["raft"] },
  /** No write succeeds, and no API can be trusted, because the certificates of all servers have expired. */
  allExpired: { shownBy: ["log"], names: ["certificate", ...NO_WRITES], excuses: ["raft"] },
  /** A write succeeds, but not through the witness. */
  leaderUnreachable: { shownBy: APIS, names: NO_PATH, excuses: ["raft", "requests"] },
  /** No write through the witness gets to one of the other datacenters. */
  datacenterUnreachable: {
    shownBy: API_CHECKS,
    names: [...NO_PATH, ...CUT],
    excuses: ["otherDatacenters", "raft"],
  },
  /** No packet passes between two datacenters. */
  wanCut: { shownBy: ["urlAndGossip"], names: CUT, excuses: ["otherDatacenters", "probes"] },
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

export interface Truth {
  readonly scene: Scene;
  /** The worst first; none if the cluster is well. */
  readonly troubles: readonly Trouble[];
  /** The datacenters to which every write through the witness failed. Older captures lack it. */
  readonly failingWrites?: readonly string[];
}

/** The rows of the report that no source may call ok. */
export const ROWS: Readonly<Record<Trouble, readonly string[]>> = {
  merged: ["merges"],
  quorumLost: ["servers", "leader"],
  noLeader: ["servers", "leader"],
  allExpired: ["servers", "leader"],
  // A source that takes another path rightly finds a leader, and live members.
  leaderUnreachable: [],
  datacenterUnreachable: [],
  wanCut: [],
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
    | "wrongAllClear"
    | "needlessError"
    | "wrongPlace"
    | "notNamed"
    | "silentAllClear"
    | "wrongRow"
    | "falseAlarm"
    | "worseWithMore"
    | "exitCode"
    | "noOutput";
  readonly answer: Answer;
}

/** At most one failure for each answer. */
export function findFailures(truth: Truth, answers: readonly Answer[]): Failure[] {
  const settled = answers.filter(({ during }) => during === undefined);
  const ruleOf = (answer: Answer): Failure["rule"] | undefined => {
    if (answer.during !== undefined) return assess(answer).status === "error" ? "needlessError" : undefined;
    if (isWrongAllClear(truth, answer)) return "wrongAllClear";
    return isWorseWithMore(truth.troubles, answer, settled) ? "worseWithMore" : brokenRule(truth, answer);
  };
  return answers.flatMap((answer) => {
    const rule = ruleOf(answer);
    return rule === undefined ? [] : [{ rule, answer }];
  });
}

/** Nothing excuses a source that takes the same path as the writes. */
function isWrongAllClear({ scene, failingWrites = [] }: Truth, answer: Answer): boolean {
  const { outcome, status } = assess(answer);
  const onPath = failingWrites.includes(datacenterAt(scene, "own")) ? APIS : API_CHECKS;
  const isAllClear = outcome === "well" || status === "ok" || answer.code === 0;
  return failingWrites.length > 0 && overlap(answer.sources, onPath) && isAllClear;
}

function brokenRule({ scene, troubles }: Truth, answer: Answer): Failure["rule"] | undefined {
  const isRightlyRefused =
    troubles.includes("allExpired") && overlap(answer.sources, APIS) && answer.code !== 0;
  if (answer.json === "") return isRightlyRefused ? undefined : "noOutput";
  const said = assess(answer);
  const isAmong = (sources: readonly Source[]): boolean => overlap(answer.sources, sources);
  if (isFalseAlarm(troubles, said)) return "falseAlarm";
  const isBlaming = said.status === "error" || said.status === "warning";
  if (isBlaming && troubles.length > 0 && blamesBystander(scene, said.headline ?? "")) return "wrongPlace";
  const okRows = (said.checks ?? []).filter(({ status }) => status === "ok").map(({ check }) => check);
  if (troubles.some((trouble) => overlap(okRows, ROWS[trouble]))) return "wrongRow";
  const isCalm = isAmong(API_CHECKS) ? said.outcome === "well" : findsNothing(said);
  if (troubles.length === 0 && isAmong(LISTS) && !isCalm) return "notNamed";
  for (const trouble of troubles) {
    // A trouble that is named may hide the lesser ones.
    if (names(said, trouble)) break;
    const { shownBy, excuses } = TROUBLES[trouble];
    if (isAmong(shownBy)) return "notNamed";
    if (findsNothing(said) && !overlap(said.unchecked, excuses)) return "silentAllClear";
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

/** Without a trouble, whether it finds nothing. */
function names(said: Assessment, trouble: Trouble | undefined): boolean {
  if (trouble === undefined) return findsNothing(said);
  // Only its owner knows whether an Alertmanager is meant to be alone, so that needs no alarm.
  // Pings between datacenters test only UDP, so a warning will do.
  const isHeard = trouble === "alone" || trouble === "wanCut" ? said.outcome !== "well" : isAlarm(said);
  return isHeard && overlap(said.reasons, TROUBLES[trouble].names);
}

/** It says "well", or only that something wasn't read. */
function findsNothing({ outcome, reasons, unchecked }: Assessment): boolean {
  return outcome === "well" || (outcome === "unknown" && reasons.length === 0 && unchecked.length > 0);
}

function isAlarm({ outcome }: Assessment): boolean {
  return outcome === "merged" || outcome === "trouble";
}

/** 0 means well. `diagnose` also exits with 0 if it finds nothing, or members have merely failed. */
function fitsExitCode({ code, sources }: Answer, { outcome, reasons }: Assessment): boolean {
  const isPasted = overlap(sources, ["members", "detailed", "peers", "log", "clientLog", "targetLog"]);
  return (
    code === undefined ||
    ((isPasted || reasons.length > 0) &&
      reasons.every((kind) => kind === "failed" || kind === "leftovers")) ||
    (code === 0) === (outcome === "well")
  );
}

export function overlap(some: readonly string[], others: readonly string[]): boolean {
  return some.some((item) => others.includes(item));
}
