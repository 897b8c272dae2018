/**
 * Writes the findings for "effects" in a log. An effect is a line that shows that something failed, but not why: a timeout,
 * a missing leader, an empty ring (the hash ring of Loki, Mimir or Tempo). So the finding says only what the agent saw, and
 * what usually causes that. For example, "dial tcp 10.1.0.3:8300: i/o timeout" becomes "This agent got no answer from
 * 10.1.0.3:8300."
 *
 * `detectors/loggedEffects.ts` reports an effect that is known to still happen. `answer/warningGaps.ts` uses the same
 * sentences for one that may be over.
 *
 * A warning or failure is "open" if nothing shows that it has ended. Its `first` is its first line, and `first.from`
 * names the pasted text, such as a file, that has it. The "catalog" is our list of known log messages (`../catalog`).
 */
import { formatAddress } from "../../base/address.ts";
import { joinMessages, listed, msg, textOf, type Message } from "../../base/message.ts";
import { hasWanPool, poolKindOf } from "../../base/products.ts";
import type { FindingKind } from "../../view/kinds/findingKinds.ts";
import type { LoggedWarning } from "../evidence/evidence.ts";
import type { Failure } from "../evidence/failure.ts";
import type { RepeatedLine } from "../evidence/logFact.ts";
import { factsOf } from "../evidence/memberEvents.ts";
import { peerName } from "../evidence/raft.ts";
import { senderIn } from "../input/logs/endpoints.ts";
import { failuresByCase, type FailureCase } from "../model/failureCases.ts";
import { usuallyOfError } from "./placeholders.ts";
import { aboutFailure, aboutWarning, quoted, QUOTES_MAX, type Detection } from "../model/finding.ts";
import { checkOfGossip, checkOfRequests } from "./liveCheck.ts";
import { byCluster, type Pools } from "../model/pools.ts";

/** All failures of one category (`FailureCase`), such as all refused connections, summed up in one sentence. */
interface Effect {
  readonly kind: FindingKind;
  readonly sentence: Message;
  /** The most frequent of these failures. Its line is quoted, and the first step names its host and port. */
  readonly failure: Failure;
  /** A logged error that the catalog of log lines doesn't know, but that probably gives the reason for the failures. */
  readonly ownError: LoggedWarning | undefined;
}

/**
 * For each category of failure: the kind of finding, and its sentence. A missing leader stops all writes, so it comes first.
 * The rest go from the lowest layer to the highest: connection, join, ring, request.
 */
const EFFECTS: readonly (readonly [FailureCase, FindingKind, (targets: Message) => Message])[] = [
  ["noPeers", "noLeader", () => msg`This server held no election, because Raft didn't have it as a voter.`],
  ["noLeader", "noLeader", () => msg`This agent couldn't find a cluster leader.`],
  ["notSent", "cutOffHost", (targets) => msg`This agent's own host didn't let it send to ${targets}.`],
  ["noAnswer", "noAnswer", (targets) => msg`This agent got no answer from ${targets}.`],
  ["refused", "nothingListens", (targets) => msg`This agent's connections to ${targets} were refused.`],
  [
    "cut",
    "connectionCut",
    (targets) => msg`This agent's connections to ${targets} were accepted, and then cut.`,
  ],
  ["notJoined", "joinFailed", () => msg`This agent didn't find its cluster.`],
  ["emptyRing", "ringUnusable", () => msg`This member saw no instances in a ring.`],
  ["tooFewInstances", "ringUnusable", () => msg`This member saw too few healthy instances in a ring.`],
  ["noPath", "noPath", (targets) => msg`This agent found no way to ${targets}.`],
];

/**
 * Returns one effect for each category of failure in the input. Effects for which an agent logged a reason come first.
 *
 * With "current", only failures that are known to still happen count, such as a timeout that repeats up to the end of the
 * log. With "open", every failure counts that isn't known to be over, such as a single "No cluster leader".
 */
export function effectsIn(all: Pools, which: "current" | "open"): Effect[] {
  const effects = EFFECTS.flatMap(([of, kind, says]) => {
    const failures =
      failuresByCase(all)
        .get(of)
        ?.filter(({ isCurrent }) => isCurrent || which === "open") ?? [];
    const [failure] = failures;
    if (failure === undefined) return [];

    const targets = new Set(
      failures.map(({ to: ip, port }) => (port === 0 ? ip : formatAddress({ ip, port }))),
    );
    targets.delete("");
    const sentence = says(targets.size > 0 ? listed([...targets]) : msg`a datacenter or region`);
    return {
      kind: of === "noAnswer" && reachesNoHost(failures, all) ? "cutOffHost" : kind,
      sentence,
      failure,
      ownError: statedReason(of, failures, all),
    };
  });
  return effects.sort((a, b) => Number(b.ownError !== undefined) - Number(a.ownError !== undefined));
}

/**
 * For each category of failure, the words that show that another log message is about the same task: an error that mentions
 * "bootstrap" may explain a missing leader. Failed connections have no entry; `isAboutCuts` matches dropped ones by address.
 */
const WORK: Readonly<Partial<Record<FailureCase, RegExp>>> = {
  notJoined: /\b(?:discover|join)/i,
  noLeader: /\b(?:elect|vote|term\b|bootstrap)/i,
  noPeers: /\bbootstrap/i,
  emptyRing: /\b(?:ring|KV store)\b/i,
  tooFewInstances: /\b(?:ring|KV store)\b/i,
};

/**
 * Finds an open error that the catalog doesn't know, and that probably explains these failures. It is one of:
 * - the `error=` field of the failure's own line;
 * - an ERROR line of the same text that is about the same work (see `WORK`);
 * - for cut connections, an ERROR line that names the other end of the connection.
 */
function statedReason(of: FailureCase, failures: readonly Failure[], all: Pools): LoggedWarning | undefined {
  // If the log says why the join failed at each address, that is more useful than the error that sums up the attempts.
  if (of === "notJoined" && all.evidence.failures.some(({ purpose }) => purpose === "join")) return undefined;

  return all.evidence.warnings.find((warning) => {
    const { shows, level, end, first, ownReason } = warning;
    const inSameLog = failures.filter((failure) => failure.first.from === first.from);
    // A warning has an `end` once it is over, and `shows` if the catalog knows it. `ownReason` is the reason that the line
    // itself gives, if the catalog doesn't know that reason.
    if (end !== undefined) return false;
    if (ownReason !== "" && inSameLog.some((failure) => failure.first.line === first.line)) return true;
    if (shows !== undefined || level !== "ERROR") return false;

    if (of === "cut") return isAboutCuts(warning, failures);
    return ownReason !== "" && inSameLog.length > 0 && WORK[of]?.test(wordsOf(warning)) === true;
  });
}

/**
 * Whether the error is about one of the cut connections, judging by the caller that it names (`from=10.1.0.7:51234`).
 * Whichever end cuts a connection logs the reason, so the error may be in the same log as the cut, or in the other
 * end's.
 */
function isAboutCuts({ first }: LoggedWarning, cuts: readonly Failure[]): boolean {
  const caller = senderIn(first.text);
  return caller !== "" && cuts.some((cut) => caller === (cut.first.from === first.from ? cut.to : cut.from));
}

/**
 * Whether the agent's own host seems to be cut off: at least three hosts don't answer, and there is neither a member
 * list nor a successful join to show that any other host does.
 */
function reachesNoHost(failures: readonly Failure[], { evidence: { lists, logs } }: Pools): boolean {
  const hasJoined = logs.some((log) => factsOf(log, "joinSucceeded", "ringJoined").length > 0);
  return new Set(failures.map(({ to }) => to)).size >= 3 && lists.length === 0 && !hasJoined;
}

/**
 * Builds the finding for an effect. If an agent logged the likely reason, the sentence quotes that reason. Otherwise
 * the finding gets the usual causes, and quotes up to two other warnings of the same text as clues.
 */
export function describeEffect(effect: Effect, all: Pools): Detection {
  const { kind, sentence, failure, ownError } = effect;
  if (ownError !== undefined)
    return {
      ...aboutFailure(kind, failure),
      isEffect: true,
      hasOwnError: true,
      sentence:
        kind === "connectionCut"
          ? msg`An agent reports "${wordsOf(ownError)}". That is probably why connections were cut.`
          : msg`The agent reports "${wordsOf(ownError)}: ${ownError.ownReason}". ${sentence}`,
      evidence: (ownError.first.line === failure.first.line && ownError.first.from === failure.first.from
        ? [ownError]
        : [ownError, failure]
      ).map(quoted),
      liveCheck: checkOfRequests(all),
    };

  const others = warningsBeside(failure, failure.error, all);
  const { isListed, remark = "" } = checkAgainstLists(effect, all);
  const described: Detection = {
    ...aboutFailure(kind, failure),
    isEffect: true,
    isListed,
    sentence: joinMessages([sentence, remark]),
    evidence: [...others, failure].map(quoted),
    usually: withCauseOfNextLine(usuallyOfError(failure.error, all.program), others),
    liveCheck: checkOfRequests(all),
  };
  if (kind !== "noLeader" || !others.some(refusesNonVoter)) return described;

  return {
    ...described,
    sentence: msg`${described.sentence} One server refused to vote for another, which isn't among its Raft voters.`,
    usually: [
      msg`Usually the refused server was removed from Raft while it was away, has a new node ID, or belongs to another cluster.`,
    ],
  };
}

/**
 * Whether Raft refused a vote because the candidate isn't one of its voters. Other reasons to refuse, such as a shorter
 * log, are part of ordinary elections.
 */
function refusesNonVoter({ id, first }: LoggedWarning): boolean {
  return id === "raft-vote-rejected" && /not in configuration|not a voter/.test(first.text);
}

/** Like `describeEffect`, for a warning that `EFFECTS` doesn't cover, such as "Refuting a dead message". */
export function describeWarning(warning: LoggedWarning, all: Pools): Detection {
  const { usually, topic, plane, member } = warning;
  const others = warningsBeside(warning, topic, all);
  const isReasonUnknown = warning.id !== "" && hasNoAdvice(warning);
  const means = isReasonUnknown
    ? msg`${warning.means} Lanekeeper doesn't know the reason that the line gives.`
    : warning.means;
  return {
    ...aboutWarning(warning),
    isEffect: true,
    sentence: warning.id === "" ? inOwnWords(warning, means) : means,
    evidence: [warning, ...others].sort(effectsLast).map(quoted),
    // If the catalog has a fix (`todo`) for this line, the usual causes of the other quoted lines would only distract.
    usually: warning.todo === "" ? withCauseOfNextLine(usually, others) : [usually],
    liveCheck: plane === undefined ? checkOfRequests(all) : checkOfGossip(all, member, plane),
  };
}

/** Whether the catalog doesn't know the line, or the reason that it gives. Any step would then be a guess. */
export function hasNoAdvice({ means, ownReason, todo }: LoggedWarning): boolean {
  return means === "" || (ownReason !== "" && todo === "");
}

/**
 * The headline for a line that the catalog doesn't know, which quotes the agent. `reason` is the catalog's explanation
 * of the error at the end of the line, if it has one: "No answer arrived in time." for "…: i/o timeout".
 */
export function inOwnWords(line: Pick<RepeatedLine, "first">, reason: Message = ""): Message {
  return msg`The agent reports "${wordsOf(line)}". ${reason || msg`Lanekeeper doesn't know this message.`}`;
}

/**
 * The advice for an effect is to fetch a list: for "couldn't find a cluster leader", that of Raft's peers. `isListed`
 * says that the user has already pasted that list, so the advice is needless. `remark` is what the list shows: "In
 * peers.txt, srv-2 leads."
 */
function checkAgainstLists(
  { kind, failure }: Effect,
  { pools, program, evidence }: Pools,
): { readonly isListed: boolean; readonly remark?: Message } {
  if (kind === "joinFailed") return { isListed: pools.length > 0 };

  if (kind === "noLeader") {
    for (const { from, peers } of evidence.raft)
      for (const peer of peers)
        if (peer.leader) return { isListed: true, remark: msg`In ${from}, ${peerName(peer)} leads.` };
    return { isListed: evidence.raft.length > 0 };
  }

  if (kind === "ringUnusable") {
    const page = pools.find(({ ring }) => ring === "instances");
    if (page === undefined) return { isListed: false };
    return {
      isListed: true,
      remark: msg`The given ring has ${page.members.length}{one instance|# instances}.`,
    };
  }

  if (kind === "noPath") {
    const wan = pools.find(({ plane }) => plane === "wan" || !hasWanPool(poolKindOf(program)));
    const names = wan === undefined ? [] : [...byCluster(wan).keys()];
    if (names.length === 0) return { isListed: false };
    return { isListed: true, remark: msg`Gossip lists live servers of ${listed(names)}.` };
  }

  const pod = evidence.pods.flatMap(({ pods }) => pods).find(({ ips }) => ips.includes(failure.to));
  if (pod === undefined) return { isListed: evidence.pods.length > 0 };
  return { isListed: true, remark: msg`${failure.to} is the pod ${pod.name}.` };
}

/**
 * Returns `own`, the usual causes of the main line, and the explanation of at most one of the other quoted lines: the
 * first that names a cause, or whose usual causes differ from `own`.
 */
function withCauseOfNextLine(own: Message, others: readonly LoggedWarning[]): Message[] {
  const next = others.find(
    ({ shows, isFailure, usually }) =>
      (shows === "cause" && !isFailure) || !["", textOf(own)].includes(textOf(usually)),
  );
  if (next === undefined) return [own];

  const { isFailure, means, usually } = next;
  return [own, isFailure ? usually : msg`Also: ${joinMessages([means, usually])}`];
}

/**
 * Picks up to two more open warnings from the same text as the line `own`, because the clue to its cause is often in
 * another line. Each has a different topic (such as "timeout"), and lines that show only an effect are picked last.
 */
function warningsBeside(own: RepeatedLine, ownTopic: string, { evidence }: Pools): LoggedWarning[] {
  const byTopic = new Map<string, LoggedWarning>();
  for (const warning of evidence.warnings.filter(mayBeClue)) {
    const { first, topic } = warning;
    const isBeside = first.from === own.first.from && first.line !== own.first.line;
    if (isBeside && topic !== ownTopic && !byTopic.has(topic)) byTopic.set(topic, warning);
  }
  return [...byTopic.values()].sort(effectsLast).slice(0, QUOTES_MAX - 1);
}

/**
 * Quotes the worst open warning of each text except the one called `name`. If a finding comes from `srv-1.log`, this
 * adds one line each from `srv-2.log` and `srv-3.log`. `warnings` must be sorted with the worst first.
 */
export function quotesOutside(name: string, warnings: readonly LoggedWarning[]): Message[] {
  const byText = Map.groupBy(
    warnings.filter((each) => mayBeClue(each) && each.level !== "DEBUG"),
    ({ first }) => first.from,
  );
  return [...byText].flatMap(([from, own]) => (from === name ? [] : own.slice(0, 1).map(quoted)));
}

/** Whether the line is worth quoting: it isn't known to be over, isn't at INFO level, and isn't just about a setting. */
function mayBeClue(warning: LoggedWarning): boolean {
  return warning.end === undefined && warning.level !== "INFO" && !isAboutSetting(warning);
}

/**
 * Whether the line only remarks on a setting, such as "BootstrapExpect is set to 1" at each start. Nothing has failed,
 * so the line is no clue to a failure.
 */
function isAboutSetting({ severity, shows, topic, key }: LoggedWarning): boolean {
  return severity === "notice" && shows === "cause" && topic === key;
}

function effectsLast(a: LoggedWarning, b: LoggedWarning): number {
  return Number(a.shows === "effect") - Number(b.shows === "effect");
}

/** A message without its fields: "failed to heartbeat to: peer=10.1.0.3:8300" becomes "failed to heartbeat to". */
export function wordsOf({ first }: Pick<RepeatedLine, "first">): string {
  return first.text.replace(/:? [\w-]+=.*/, "");
}
