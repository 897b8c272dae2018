/** Says what an agent saw, and what usually causes that. The words are the same whether or not it is known to go on. */
import { formatAddress } from "../../base/address.ts";
import { groupBy } from "../../base/collections.ts";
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

interface Effect {
  readonly kind: FindingKind;
  readonly sentence: Message;
  /** The most frequent of its failures. */
  readonly failure: Failure;
  /** An error in which an agent gives the likely reason itself. */
  readonly ownError: LoggedWarning | undefined;
}

/** A missing leader stops all writes, so it comes first. The others are in the order of their layers. */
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

/** The effects that are known to go on, or all that aren't known to be over. One with a stated reason comes first. */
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

/** The words of a message about the work that an effect's agent can't do. A failed connection is known by its ends. */
const WORK: Readonly<Partial<Record<FailureCase, RegExp>>> = {
  notJoined: /\b(?:discover|join)/i,
  noLeader: /\b(?:elect|vote|term\b|bootstrap)/i,
  noPeers: /\bbootstrap/i,
  emptyRing: /\b(?:ring|KV store)\b/i,
  tooFewInstances: /\b(?:ring|KV store)\b/i,
};

/** An error that the catalog doesn't know: in the failure's own line, or in one about the same work or the same agents. */
function statedReason(of: FailureCase, failures: readonly Failure[], all: Pools): LoggedWarning | undefined {
  // The reason for each address that a join has tried says more than the error that sums them up.
  if (of === "notJoined" && all.evidence.failures.some(({ purpose }) => purpose === "join")) return undefined;

  return all.evidence.warnings.find((warning) => {
    const { shows, level, end, first, ownReason } = warning;
    const inSameLog = failures.filter((failure) => failure.first.from === first.from);
    if (end !== undefined) return false;
    if (ownReason !== "" && inSameLog.some((failure) => failure.first.line === first.line)) return true;
    if (shows !== undefined || level !== "ERROR") return false;

    if (of === "cut") return isAboutCuts(warning, failures);
    return ownReason !== "" && inSameLog.length > 0 && WORK[of]?.test(wordsOf(warning)) === true;
  });
}

/** The end that cuts a connection logs why, so the error may be in the log of either. */
function isAboutCuts({ first }: LoggedWarning, cuts: readonly Failure[]): boolean {
  const caller = senderIn(first.text);
  return caller !== "" && cuts.some((cut) => caller === (cut.first.from === first.from ? cut.to : cut.from));
}

/** Three hosts or more are silent. A list, or a join that worked, would show that others answer. */
function reachesNoHost(failures: readonly Failure[], { evidence: { lists, logs } }: Pools): boolean {
  const hasJoined = logs.some((log) => factsOf(log, "joinSucceeded", "ringJoined").length > 0);
  return new Set(failures.map(({ to }) => to)).size >= 3 && lists.length === 0 && !hasJoined;
}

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

/** Raft's other reasons to refuse a vote, such as a shorter log, are part of ordinary elections. */
function refusesNonVoter({ id, first }: LoggedWarning): boolean {
  return id === "raft-vote-rejected" && /not in configuration|not a voter/.test(first.text);
}

/** For a line that isn't one of the failures above. */
export function describeWarning(warning: LoggedWarning, all: Pools): Detection {
  const { usually, topic, poolType, member } = warning;
  const others = warningsBeside(warning, topic, all);
  return {
    ...aboutWarning(warning),
    isEffect: true,
    sentence: warning.id === "" ? inOwnWords(warning, warning.means) : warning.means,
    evidence: [warning, ...others].sort(effectsLast).map(quoted),
    // Beside a line with its own fix, the usual causes of other lines would only distract.
    usually: warning.todo === "" ? withCauseOfNextLine(usually, others) : [usually],
    liveCheck: poolType === undefined ? checkOfRequests(all) : checkOfGossip(all, member, poolType),
  };
}

/** The headline for a line that the catalog doesn't know. It may still know the `reason` at the line's end. */
export function inOwnWords(line: Pick<RepeatedLine, "first">, reason: Message = ""): Message {
  return msg`The agent reports "${wordsOf(line)}". ${reason || msg`Lanekeeper doesn't know this message.`}`;
}

/**
 * An effect's step asks for a list: "couldn't find a cluster leader" asks for Raft's peers, for example. If the user has
 * pasted that list too, the step is needless, and the list may add a `remark`: "In peers.txt, srv-2 leads."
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
    const wan = pools.find(({ poolType }) => poolType === "wan" || !hasWanPool(poolKindOf(program)));
    const names = wan === undefined ? [] : [...byCluster(wan).keys()];
    if (names.length === 0) return { isListed: false };
    return { isListed: true, remark: msg`Gossip lists live servers of ${listed(names)}.` };
  }

  const pod = evidence.pods.flatMap(({ pods }) => pods).find(({ ips }) => ips.includes(failure.to));
  if (pod === undefined) return { isListed: evidence.pods.length > 0 };
  return { isListed: true, remark: msg`${failure.to} is the pod ${pod.name}.` };
}

/** Adds the explanation of one more quoted line, unless it has the same causes. */
function withCauseOfNextLine(own: Message, others: readonly LoggedWarning[]): Message[] {
  const next = others.find(
    ({ shows, isFailure, usually }) =>
      (shows === "cause" && !isFailure) || !["", textOf(own)].includes(textOf(usually)),
  );
  if (next === undefined) return [own];

  const { isFailure, means, usually } = next;
  return [own, isFailure ? usually : msg`Also: ${joinMessages([means, usually])}`];
}

/** The other open warnings of a line's text that say the most. The clue is often in one of those. */
function warningsBeside(own: RepeatedLine, ownTopic: string, { evidence }: Pools): LoggedWarning[] {
  const byTopic = new Map<string, LoggedWarning>();
  for (const warning of evidence.warnings.filter(mayBeClue)) {
    const { first, topic } = warning;
    const isBeside = first.from === own.first.from && first.line !== own.first.line;
    if (isBeside && topic !== ownTopic && !byTopic.has(topic)) byTopic.set(topic, warning);
  }
  return [...byTopic.values()].sort(effectsLast).slice(0, QUOTES_MAX - 1);
}

/** Quotes the worst open line of each text but one. `warnings` has the worst first. */
export function quotesOutside(name: string, warnings: readonly LoggedWarning[]): Message[] {
  const byText = groupBy(
    warnings.filter((each) => mayBeClue(each) && each.level !== "DEBUG"),
    ({ first }) => first.from,
  );
  return [...byText].flatMap(([from, own]) => (from === name ? [] : own.slice(0, 1).map(quoted)));
}

function mayBeClue(warning: LoggedWarning): boolean {
  return warning.end === undefined && warning.level !== "INFO" && !isAboutSetting(warning);
}

/** "BootstrapExpect is set to 1" comes with each start. Nothing has failed, so it is no clue. */
function isAboutSetting({ severity, shows, topic, key }: LoggedWarning): boolean {
  return severity === "notice" && shows === "cause" && topic === key;
}

function effectsLast(a: LoggedWarning, b: LoggedWarning): number {
  return Number(a.shows === "effect") - Number(b.shows === "effect");
}

/** A message without its fields: "failed to heartbeat to". */
export function wordsOf({ first }: Pick<RepeatedLine, "first">): string {
  return first.text.replace(/:? [\w-]+=.*/, "");
}
