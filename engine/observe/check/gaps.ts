/** The reasons why a check can't call a pool healthy, although the detectors may name no cause. */
import { listed, msg, type Message } from "../../base/message.ts";
import { datacentersAt, fails, passes } from "../../diagnose/evidence/linkTrial.ts";
import { mayHaveGateways } from "../../diagnose/evidence/signals.ts";
import type { Finding } from "../../diagnose/model/finding.ts";
import { adviceWithFlags } from "../../view/text/commandWords.ts";
import { isGone } from "../../view/members/memberStates.ts";
import { peerName } from "../../view/pool/peerName.ts";
import type { Gap } from "../../view/report/inputs.ts";
import type { Effect } from "../../view/kinds/reportParts.ts";
import { areOneCut } from "../../view/kinds/subject.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { isTransient } from "../client/connection/problems.ts";
import type { KnownMember } from "../client/members/memberList.ts";
import { excusedSeeds, refusingAddresses } from "./namedSeeds.ts";
import type { SentRequest, Peer } from "./sentRequest.ts";
import type { CheckedPair, Results } from "./results.ts";

/** A healthy network loses a packet now and then. More than this share of a member's answers is a symptom. */
const MISSED_SHARE_MAX = 0.1;
/** Up to this many lost pings between a member and its peers count as chance, however few were sent. */
const LOST_PINGS_MAX = 4;
/** A screened member that missed this many pings has missed its second chance too. */
const SCREENING_MISSES = 2;
const NAMES_MAX = 6;

export const UNPINGED: Effect = { check: "network", status: "unchecked" };
export const UNLISTED: Effect = { check: "members", status: "unchecked" };
const UNRELIABLE: Effect = { check: "network", status: "warning" };
/** It adds nothing to the report that a failed member doesn't answer. */
const EXPECTED: Effect = { check: "members", status: "ok" };

/** Mending its `cause` is the report's next step. */
export function gap(sentence: Message, effect: Effect, cause?: PoolProblem): Gap {
  const step = cause && [{ text: msg`${cause.message} ${adviceWithFlags(cause)}` }];
  return { kind: "gap", sentence, effect, step };
}

/** The members that couldn't be asked, unless a finding is about them. Those outside the allowed ranges needn't be. */
export function notChecked(results: Results, checked: readonly Peer[], findings: readonly Finding[]): Gap[] {
  const hasNoFinding = ({ name }: Named): boolean =>
    !findings.some(({ members }) => members.some((member) => member.name === name));
  const members = results.members.filter(hasNoFinding);

  const isLeftOut = (member: KnownMember): boolean => {
    const peer = results.peerOf(member);
    if (peer === undefined || checked.some(({ name }) => name === member.name)) return false;
    return member.state !== "alive" || results.missesOf(peer) >= SCREENING_MISSES;
  };

  return [
    ...seedProblems(results).map((sentence) => gap(sentence, UNLISTED)),
    ...about(
      results.unsettledLists.map(({ reporter, from }) => ({ name: reporter || from })).filter(hasNoFinding),
      (names) => msg`The member lists differ, and Lanekeeper couldn't read them a second time from ${names}.
        Run the check again.`,
      UNLISTED,
    ),
    ...about(
      members.filter(({ ip }) => ip === ""),
      (names) => msg`Listed as failed, and gossip no longer has the address: ${names}. To see whether they
        still run, add their addresses to the check. An agent's \`members\` command shows them.`,
      EXPECTED,
    ),
    ...about(
      members.filter(isLeftOut),
      (names) => msg`Also suspicious, but not checked closely: ${names}. To check one, give its address.`,
      unlessFailed(results, members.filter(isLeftOut), UNRELIABLE),
    ),
    ...checked
      .filter((peer) => hasNoFinding(peer) && results.isUnusable(peer))
      .map((peer) => gap(unusable(results, peer), unlessFailed(results, [peer], UNRELIABLE))),
  ];
}

/** The links without a finding on which pings were missed, or for which the check had no time. */
export function unprovedLinks({ trials }: Results, findings: readonly Finding[], isComplete: boolean): Gap[] {
  const links = trials
    .filter((trial) => (isComplete ? fails(trial) : !passes(trial)))
    .map(datacentersAt)
    .filter((between) => !findings.some(({ subject }) => areOneCut(subject, { kind: "link", between })));
  return about(
    links.map((between) => ({ name: between.join("–") })),
    (names) =>
      msg`Not shown to reach each other: ${names}. Check whether their servers run, and check again.`,
    { check: "wan", status: "unchecked" },
  );
}

function seedProblems(results: Results): Message[] {
  const excused = excusedSeeds(results);
  const refusing = refusingAddresses(results);
  return results.exchanges.flatMap(({ request: { to }, problem }) => {
    if (to.name !== "" || problem === undefined || refusing.includes(to.endpoint.text)) return [];
    return isTransient(problem) && excused.includes(to.endpoint.text)
      ? []
      : msg`${problem.message} ${adviceWithFlags(problem)}`;
  });
}

function unusable(results: Results, peer: Peer): Message {
  const problem = results.sentTo(peer).find((exchange) => exchange.problem !== undefined)?.problem;
  return problem === undefined
    ? msg`Another agent answers at ${peer.endpoint.text}, the address of ${nameOf(peer)}.`
    : msg`${nameOf(peer)}: ${problem.message} ${problem.advice}`;
}

/** A host whose agent is stopped refuses connections. */
export function isSilent(results: Results, peer: Peer): boolean {
  return results.sentTo(peer).every(({ result }) => result !== "refused" && result !== "answered");
}

/** Symptoms for which the detectors have no finding. */
export function unexplained(
  results: Results,
  checked: readonly Peer[],
  pairs: readonly CheckedPair[],
): Gap[] {
  const usable = checked.filter((peer) => !results.isUnusable(peer));
  const has = (peer: Peer, wanted: SentRequest["result"]): boolean =>
    results.sentTo(peer).some(({ result }) => result === wanted);
  const refusing = usable.filter((peer) => has(peer, "refused"));
  const silent = usable.filter((peer) => isSilent(results, peer));
  const answering = usable.filter((peer) => !has(peer, "refused") && has(peer, "answered"));

  const isDoubted = ({ name }: Peer): boolean =>
    results.lists.some(({ members }) => members.get(name)?.state !== "alive");

  return [
    ...about(
      refusing.filter((peer) => has(peer, "answered")),
      (names) => msg`Stopped or restarted during this check: ${names}. Read the log from just before that.`,
    ),
    ...about(
      refusing.filter((peer) => !has(peer, "answered")),
      (names) => msg`Not running: ${names}. The host answers, but refuses connections to the gossip port.`,
      unlessFailed(results, refusing, UNRELIABLE),
    ),
    ...about(
      silent,
      (names) => msg`No answer from ${names}: stopped, or not reachable at the advertised address. Check
        whether the agent runs.`,
      unlessFailed(results, silent, UNRELIABLE),
    ),
    ...about(answering.filter(isDoubted), (names) => msg`Running, but not alive in every list: ${names}.`),
    ...missedPings(results, answering, pairs),
  ];
}

function missedPings(results: Results, answering: readonly Peer[], pairs: readonly CheckedPair[]): Gap[] {
  const pool = { kind: results.kind, plane: results.plane };
  if (mayHaveGateways(pool) && !answering.some((peer) => results.answersUdp(peer)))
    return about(
      answering,
      (
        names,
      ) => msg`Answering only over TCP: ${names}. With mesh gateways, that is normal. Otherwise, check UDP on
        the WAN port.`,
      UNPINGED,
    );

  const isUnreliable = (peer: Peer): boolean => {
    const own = results.sentTo(peer).filter(({ request }) => request.kind !== "indirect");
    const neverWorks = own.some(({ request: { kind } }) =>
      own.every(({ request, result }) => request.kind !== kind || result !== "answered"),
    );
    return neverWorks || results.missesOf(peer) > Math.max(1, MISSED_SHARE_MAX * own.length);
  };

  const isAnswering = (name: string): boolean => answering.some((peer) => peer.name === name);
  const answeringPairs = pairs.filter(({ from, to }) => isAnswering(from) && isAnswering(to));
  const broken = answeringPairs.filter(({ result }) => result !== "reached");
  const losesPings = ({ name }: Peer): boolean => {
    const own = answeringPairs.filter(
      ({ from, to, result }) => result === "reached" && (from === name || to === name),
    );
    const pings = own.reduce((sum, pair) => sum + pair.pings, 0);
    const lost = own.reduce((sum, pair) => sum + pair.pings - pair.answered, 0);
    return lost > Math.max(LOST_PINGS_MAX, MISSED_SHARE_MAX * pings);
  };

  const shown = new Map(answering.map((peer) => [peer.name, nameOf(peer)]));
  const pairNames = (some: readonly CheckedPair[]): Named[] =>
    some.map(({ from, to }) => ({ name: `${shown.get(from)} → ${shown.get(to)}` }));

  return [
    ...about(answering.filter(isUnreliable), (names) => msg`Answers from ${names} were missing or late.`),
    ...about(pairNames(broken), (names) => msg`Not shown to reach each other: ${names}.`),
    ...about(
      answering.filter(losesPings),
      (names) => msg`Pings between other members and ${names} got lost.`,
    ),
  ];
}

interface Named {
  readonly name: string;
  readonly endpoint?: Peer["endpoint"];
}

function nameOf({ endpoint, ...member }: Named): string {
  return peerName({ ...endpoint?.address, ...member });
}

function unlessFailed({ members }: Results, some: readonly Named[], effect: Effect): Effect {
  const running = new Set(members.filter(({ state }) => !isGone(state)).map(({ name }) => name));
  return some.some(({ name }) => running.has(name)) ? effect : EXPECTED;
}

function about(members: readonly Named[], sentence: (names: Message) => Message, effect = UNRELIABLE): Gap[] {
  const names = members.map(nameOf);
  if (names.length === 0) return [];
  return [
    {
      ...gap(sentence(listed(names, NAMES_MAX)), effect),
      ...(effect === EXPECTED && { aboutFailed: names }),
    },
  ];
}
