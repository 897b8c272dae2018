/** The result of a check as data: who reaches whom, the findings, and what stays open. */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { EVERYBODY, namesOfSelected } from "../../diagnose/census/sides.ts";
import { examine } from "../../diagnose/verdict/examine.ts";
import { toPlain, type Finding, type PlainFinding } from "../../diagnose/verdict/finding.ts";
import { CLI } from "../../view/commandWords.ts";
import { compareNames } from "../../view/nameOrder.ts";
import { mayBeOnePool } from "../../view/poolStatus.ts";
import { toAssessment, toCheckVerdict, toPublicKind, type Assessment } from "../../view/publicNames.ts";
import { leaderSentences } from "../../view/servers.ts";
import { hasReason, outcomeOf, type Verdict } from "../../view/verdict.ts";
import type { MemberState } from "../../view/view.ts";
import { withRestOfCluster, type BesideGossip } from "./besideGossip.ts";
import { gap, notChecked, unexplained, UNPINGED } from "./gaps.ts";
import type { Peer, Request } from "./requests.ts";
import type { CheckedPair, Results } from "./results.ts";
import { evidenceOf } from "./evidence.ts";
import { sidesOfMerge } from "../../diagnose/census/sidePairs.ts";
import { hasTwoSides } from "../../view/findingKinds.ts";

export interface PingCount {
  readonly sent: number;
  readonly answered: number;
  /** Of the answered ones, those that took longer than the pool's probe timeout. */
  readonly late: number;
}

/** What this machine got from one member. `tcp` includes reading its list. */
export interface CheckedMember extends Readonly<Record<"tcp" | "udp" | "paddedUdp", PingCount>> {
  readonly name: string;
  readonly address: string;
  readonly state: MemberState;
}

export interface CheckReport {
  /** What the text is made from. JSON has none of these three. */
  readonly judged: Verdict;
  readonly sides?: readonly string[] | undefined;
  readonly sideNames?: readonly string[] | undefined;
  readonly verdict: ReturnType<typeof toCheckVerdict>;
  readonly assessment: Assessment;
  readonly summary: Message;
  /** In the order in which to act on them. */
  readonly findings: readonly PlainFinding[];
  /** What couldn't be checked or explained. With any of these, the verdict isn't `healthy`. */
  readonly gaps: readonly Message[];
  /** How much of the pool was checked. */
  readonly scope: readonly Message[];
  /** Members that haven't left. */
  readonly poolSize: number;
  /** The members that were checked closely, and each ordered pair of them. A ring has no pairs. */
  readonly members: readonly CheckedMember[];
  readonly pairs: readonly CheckedPair[];
  /** The ordered pairs for which a member reported on a ping. */
  readonly pairsTried: number;
  readonly cost: { readonly requests: number; readonly bytes: number; readonly durationMs: number };
}

export function buildReport(
  results: Results,
  checked: readonly Peer[],
  isComplete: boolean,
  cost: CheckReport["cost"],
  beside?: BesideGossip,
): CheckReport {
  const peers = [...checked].sort((a, b) => compareNames(a.name, b.name));
  const members = peers.map((peer) => checkedMember(results, peer));
  const pairs = (PRODUCTS[results.kind].isTcpOnly ? [] : peers).flatMap((from) =>
    peers.filter((to) => to !== from).map((to) => results.pairOf(from, to)),
  );

  const { findings: found, servers, verdict } = examineResults(results);
  const missed = isComplete ? unexplained(results, peers, pairs) : [];
  const symptoms = found.length === 0 ? missed : [];
  const gaps = [
    ...(isComplete ? [] : [gap(msg`The check was stopped before it had sent all its requests.`, UNPINGED)]),
    ...notChecked(results, peers, found),
    ...symptoms,
    ...(beside?.gaps ?? []),
  ];

  const poolSize = results.members.length;
  const pairsTried = pairs.filter(({ pings }) => pings > 0).length;

  const judged = verdict(shownBy(results, members.length), gaps);
  const pinged = missed.every(({ effect }) => effect.status === "ok")
    ? pingedText(results, members)
    : undefined;
  const own = { verdict: { ...judged, seen: { ...judged.seen, pinged } }, findings: found.map(toPlain) };
  const all = beside === undefined ? own : withRestOfCluster(own, beside);
  const answer = answerOf(
    all.verdict,
    all.findings,
    symptoms.map(({ sentence }) => sentence),
  );

  const scope =
    poolSize === 0 ? [] : [...scopeOf(results, members.length, pairsTried), ...leaderSentences(servers)];
  const sides = sidesOf(results, found, judged);
  return {
    ...answer,
    sides,
    sideNames: sides && namesOfSelected(sides, results.members),
    scope,
    poolSize,
    members,
    pairs,
    pairsTried,
    cost,
  };
}

/** What the lists show before any ping is answered. It is never an all-clear. */
export function firstLook(results: Results): FirstLook {
  const { reasons } = examineResults(results).verdict("");
  const troubles = reasons
    .filter((reason) => outcomeOf(reason) !== "unknown")
    .map(({ sentence }) => sentence);
  return { poolSize: results.members.length, troubles };
}

export interface FirstLook {
  readonly poolSize: number;
  readonly troubles: readonly Message[];
}

function examineResults(results: Results): ReturnType<typeof examine> {
  return examine(evidenceOf(results), results.target.isOnePool === true ? [EVERYBODY] : []);
}

export function answerOf(
  verdict: Verdict,
  findings: readonly PlainFinding[],
  symptoms: readonly Message[] = [],
): Pick<CheckReport, "judged" | "verdict" | "assessment" | "summary" | "findings" | "gaps"> {
  const open = verdict.reasons.filter(
    (reason) => reason.finding === undefined && outcomeOf(reason) === "unknown",
  );

  return {
    judged: verdict,
    verdict: toCheckVerdict(verdict),
    assessment: toAssessment(verdict),
    summary: summaryOf(verdict, symptoms),
    findings: findings.map(({ brief: _brief, subject: _subject, ...finding }) => ({
      ...finding,
      kind: toPublicKind(finding.kind),
      ...(mayBeOnePool(finding) && {
        toBeCertain: msg`If they are meant to share one pool, say so${CLI.onePool}.`,
      }),
    })),
    gaps: open.map(({ kind, sentence }) =>
      kind === "question" ? msg`${sentence} If they are, say so${CLI.onePool}.` : sentence,
    ),
  };
}

export function checkJson({
  judged: _judged,
  sides: _sides,
  sideNames: _names,
  ...published
}: CheckReport): object {
  return { version: 1, ...published };
}

/** The two sides of a merge, or of an open question, as `--a` and `--b` take them. */
function sidesOf(results: Results, findings: readonly Finding[], verdict: Verdict): string[] | undefined {
  const merge = findings.find(hasTwoSides);
  if (merge === undefined && !hasReason(verdict, "question")) return undefined;

  const named = new Set(merge?.members.map(({ name }) => name));
  const placed = results.members.filter(({ ip }) => ip !== "");
  const pair = sidesOfMerge(placed, evidenceOf(results).raft, ({ name }) => named.has(name));
  return pair && [pair.a.selector, pair.b.selector];
}

function pingedText({ kind, members }: Results, checked: readonly CheckedMember[]): Message | undefined {
  const count = checked.filter(({ state }) => state === "alive").length;
  if (count === 0) return undefined;

  const facts = PRODUCTS[kind].isTcpOnly
    ? msg`${count}{1 member answers|# members answer} over TCP; the paths between them weren't tested`
    : msg`${count}{1 member answers|# members answer and reach each other}`;
  return count < members.filter(({ state }) => state === "alive").length ? msg`${facts} (a sample)` : facts;
}

function shownBy({ kind, members }: Results, checked: number): Message {
  if (checked < members.length)
    return msg`No problem found in a sample of ${checked} of the ${members.length} members.`;
  return PRODUCTS[kind].isTcpOnly
    ? msg`No problem found: every member answers, and lists all others as alive.`
    : msg`Gossip is healthy: every member answers, and reaches all others.`;
}

/** The answer in one sentence. An observed symptom is more informative than a list of failed members, so it wins. */
function summaryOf({ reasons, established = "" }: Verdict, symptoms: readonly Message[]): Message {
  const [first] = reasons;
  const [symptom] = symptoms;
  if (first === undefined) return established;
  if (first.finding !== undefined) return first.sentence;
  if (symptom !== undefined) return symptom;
  if (outcomeOf(first) === "unknown") return msg`Can't tell whether this pool is healthy.`;
  if (first.kind !== "failed") return first.sentence;
  return msg`${first.sentence} Gossip can't tell a crash from a machine that was terminated. No other problem found.`;
}

function checkedMember(results: Results, peer: Peer): CheckedMember {
  const count = (...kinds: Request["kind"][]): PingCount => {
    const sent = results.sentTo(peer).filter(({ request }) => kinds.includes(request.kind));
    return {
      sent: sent.length,
      answered: sent.filter(({ result }) => result === "answered").length,
      late: sent.filter((exchange) => results.outcomeOf(exchange) === "late").length,
    };
  };
  const { name, endpoint } = peer;
  const state = results.members.find((member) => member.name === name)?.state ?? "left";
  const counts = { tcp: count("list", "tcp"), udp: count("udp"), paddedUdp: count("paddedUdp") };
  return { name, address: endpoint.text, state, ...counts };
}

function scopeOf(results: Results, checked: number, pairsTried: number): Message[] {
  // A member that most lists have as left is checked too, if it answers.
  const size = Math.max(results.members.length, checked);
  const pinged = results.exchanges.filter(({ request }) => request.to.name !== "");
  const asked = new Set(pinged.map(({ request }) => request.to.name)).size;
  const members = joinMessages([
    msg`Checked ${checked} of ${size}{1 member|# members}.`,
    asked > checked ? msg`${asked - checked} more got only a first ping.` : "",
  ]);
  const pairs = PRODUCTS[results.kind].isTcpOnly
    ? msg`A ring gossips over TCP only, so the paths between its members weren't tested.`
    : msg`Tried ${pairsTried} of ${size * (size - 1)} pairs over UDP, counting each direction.`;
  return [joinMessages([members, pairs])];
}
