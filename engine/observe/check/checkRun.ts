/** What a check did, and what it found: who reaches whom, and the input of the report. */
import type { Address } from "../../base/address.ts";
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { sidesOfMerge, toAssign, UNKNOWN_SIDES } from "../../diagnose/census/sidePairs.ts";
import { EVERYBODY, namesOfSelected } from "../../diagnose/census/sides.ts";
import { countLinks } from "../../diagnose/evidence/linkTrial.ts";
import { isPresent } from "../../diagnose/evidence/member.ts";
import { examine, toExamined } from "../../diagnose/examine/examine.ts";
import { isWanCut, type Finding } from "../../diagnose/model/finding.ts";
import { wanAddressOf } from "../../view/cluster/linkedPools.ts";
import { hasTwoSides, KINDS } from "../../view/kinds/findingKinds.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import type { Examined } from "../../view/report/inputs.ts";
import { leaderSentences } from "../../view/pool/raft.ts";
import { countStates, type MemberState } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { evidenceOf } from "./evidence.ts";
import { gap, isSilent, notChecked, unexplained, UNPINGED, unprovedLinks } from "./gaps.ts";
import { countPeers } from "./namedSeeds.ts";
import type { Peer, Request } from "./sentRequest.ts";
import type { CheckedPair, Results } from "./results.ts";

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

export interface CheckRun {
  /** The two sides of a merge or a question: as `--a` and `--b` take them, and as people call them. */
  readonly sides?: readonly string[] | undefined;
  /** The options for the members that are on neither. */
  readonly toAssign?: readonly string[] | undefined;
  readonly sideNames?: readonly string[] | undefined;
  /** How much of the pool was checked. */
  readonly scope: readonly Message[];
  /** The addresses of the running members that weren't pinged, because they are outside the allowed ranges. */
  readonly outside?: readonly string[];
  /** Members that haven't left. */
  readonly poolSize: number;
  /** The members that were checked closely, and each ordered pair of them. A ring has no pairs. */
  readonly members: readonly CheckedMember[];
  readonly pairs: readonly CheckedPair[];
  /** The ordered pairs for which a member reported on a ping. */
  readonly pairsTried: number;
  readonly cost: { readonly requests: number; readonly bytes: number; readonly durationMs: number };
}

export interface PingRun extends CheckRun {
  readonly examined: Examined;
  /** Where the servers of a LAN pool listen for their WAN pool. */
  readonly wanAddresses?: readonly Address[];
}

/** A check through an API or Kubernetes, where no member can be pinged. */
export function apiRun({ own, pools }: WholeCluster, durationMs: number): CheckRun {
  const { alive, suspect, leaving, failed } = countStates(own);
  const poolSize = alive + suspect + leaving + failed;
  const requests = pools.reduce((sum, pool) => sum + pool.view.traffic.packetsOut, 0);
  const bytes = pools.reduce((sum, pool) => sum + pool.view.traffic.bytesOut, 0);

  const scope = [
    ...(poolSize === 0 ? [] : [msg`Asked ${own.reporters.length} of ${poolSize}{1 member|# members}.`]),
    ...leaderSentences(own.servers),
    msg`No member was pinged.`,
  ];
  return { scope, poolSize, members: [], pairs: [], pairsTried: 0, cost: { requests, bytes, durationMs } };
}

export type CheckEnd = "complete" | keyof typeof EARLY_ENDS;

const EARLY_ENDS = {
  stopped: msg`The check was stopped before it had sent all its requests.`,
  flooded: msg`The check ended early: so many stray packets arrived that Lanekeeper dropped some unread. Run it again.`,
};

export function pingRun(
  all: Results,
  checked: readonly Peer[],
  end: CheckEnd,
  cost: CheckRun["cost"],
): PingRun {
  const isComplete = end === "complete";
  const departed = checked.filter((peer) => all.hasDeparted(peer));
  const results = all.without(departed);

  const peers = checked
    .filter((peer) => !departed.includes(peer))
    .sort((a, b) => compareNames(a.name, b.name));
  const members = peers.map((peer) => checkedMember(results, peer));
  const pairs = (PRODUCTS[results.kind].isTcpOnly ? [] : peers).flatMap((from) =>
    peers.filter((to) => to !== from).map((to) => results.pairOf(from, to)),
  );

  const examination = examineResults(results);
  const { findings: found, servers } = examination;
  const missed = isComplete ? unexplained(results, peers, pairs) : [];
  const symptoms = isComplete ? unexplained(results, withoutFinding(peers, found), pairs) : [];
  const gaps = [
    ...(isComplete ? [] : [gap(EARLY_ENDS[end], UNPINGED)]),
    ...notChecked(results, peers, found),
    ...symptoms,
  ];

  const poolSize = results.members.length;
  const pairsTried = pairs.filter(({ pings }) => pings > 0).length;

  const examined = toExamined(examination, gaps);
  const outside = ipsOutside(results);
  const areAllAnswered = outside.length === 0 && missed.every(({ effect }) => effect?.status === "ok");
  const pinged = areAllAnswered ? pingedText(results, members) : undefined;

  const silent =
    results.plane === "lan" ? peers.filter((peer) => isSilent(results, peer)).map(({ name }) => name) : [];

  const scope =
    poolSize === 0 ? [] : [...scopeOf(results, members.length, pairsTried), ...leaderSentences(servers)];
  return {
    examined: {
      ...examined,
      survey: {
        ...examined.survey,
        pinged,
        ...(skipsPauses(results) && { skipsPauses: true }),
        silent,
        peers: countPeers(results),
        links: countLinks(results.trials),
      },
    },
    wanAddresses: results.reachableMembers.flatMap(
      (each) => wanAddressOf(each, each.agent.wanJoinPort) ?? [],
    ),
    ...sidesOf(results, found, examined),
    scope,
    outside,
    poolSize,
    members,
    pairs,
    pairsTried,
    cost,
  };
}

function ipsOutside(results: Results): string[] {
  return results.members
    .filter((member) => member.ip !== "" && isPresent(member) && results.peerOf(member) === undefined)
    .map(({ ip }) => ip);
}

/** The members whose missed pings no finding accounts for. One about the network as a whole accounts for all. */
function withoutFinding(peers: readonly Peer[], findings: readonly Finding[]): Peer[] {
  const isAboutAll = ({ kind, subject, members, certainty }: Finding): boolean =>
    !["servers", "leader"].includes(KINDS[kind].check) &&
    // The report takes this for no trouble, so it must not hide any.
    !(kind === "thisMachine" && certainty === "certain") &&
    (subject.kind !== "members" || members.length === 0);
  if (findings.some(isAboutAll)) return [];

  const named = new Set(
    findings.flatMap(({ kind, members, affected = [] }) =>
      (kind === "thisMachine" ? affected : members).map(({ name }) => name),
    ),
  );
  return peers.filter(({ name }) => !named.has(name));
}

/** What a WAN pool shows about its links. That this machine doesn't reach a server is no part of it. */
export function linkRun(results: Results, isComplete: boolean, cost: CheckRun["cost"]): PingRun {
  const examination = examineResults(results);
  const cuts = examination.findings.filter(isWanCut);
  const { findings, survey } = toExamined({ ...examination, findings: cuts });
  const links = countLinks(results.trials);
  const tried = links.passing + links.failing;

  return {
    examined: { findings, survey: { ...survey, links }, gaps: unprovedLinks(results, cuts, isComplete) },
    scope:
      links.all === 0
        ? []
        : [
            msg`In the WAN pool, servers pinged each other on ${tried} of ${links.all}{1 link|# links} between datacenters.`,
          ],
    poolSize: results.members.length,
    members: [],
    pairs: [],
    pairsTried: 0,
    cost,
  };
}

export function withLinkRun(run: CheckRun, { scope, cost }: CheckRun): CheckRun {
  const sum = (part: keyof typeof cost): number => run.cost[part] + cost[part];
  return {
    ...run,
    scope: [...run.scope, ...scope],
    cost: { requests: sum("requests"), bytes: sum("bytes"), durationMs: sum("durationMs") },
  };
}

/** What the lists show before any ping is answered. It is never an all-clear. */
export function firstLook(results: Results): FirstLook {
  return { examined: toExamined(examineResults(results)) };
}

export interface FirstLook {
  readonly examined: Examined;
}

function examineResults(results: Results): ReturnType<typeof examine> {
  return examine(evidenceOf(results), results.target.isOnePool === true ? [EVERYBODY] : []);
}

/** The two sides of a merge, or of an open question, as `--a` and `--b` take them. */
function sidesOf(
  results: Results,
  findings: readonly Finding[],
  { gaps }: Examined,
): Pick<CheckRun, "sides" | "sideNames" | "toAssign"> {
  const merge = findings.find(hasTwoSides);
  if (merge === undefined && !gaps.some(({ kind }) => kind === "question")) return { sides: undefined };

  const named = new Set(merge?.members.map(({ name }) => name));
  const placed = results.members.filter(({ ip }) => ip !== "");
  const pair = sidesOfMerge(placed, evidenceOf(results).raft, ({ name }) => named.has(name), merge?.kind);
  if (pair === undefined) return { sides: UNKNOWN_SIDES };

  const sides = [pair.a.selector, pair.b.selector];
  const { members } = results;
  return { sides, sideNames: namesOfSelected(sides, members), toAssign: toAssign(sides, members) };
}

function pingedText({ kind, members }: Results, checked: readonly CheckedMember[]): Message | undefined {
  const count = checked.filter(({ state }) => state === "alive").length;
  if (count === 0) return undefined;

  const facts = PRODUCTS[kind].isTcpOnly
    ? msg`${count}{1 member answers|# members answer} over TCP; the paths between them weren't tested`
    : msg`${count}{1 member answers|# members answer and reach each other}`;
  return count < members.filter(({ state }) => state === "alive").length ? msg`${facts} (a sample)` : facts;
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
  const pinged = results.exchanges.filter(
    ({ request }) => request.to.name !== "" && !("isOfInstance" in request),
  );
  const asked = new Set(pinged.map(({ request }) => request.to.name)).size;
  const members = joinMessages([
    msg`Checked ${checked} of ${size}{1 member|# members}.`,
    asked > checked ? msg`${asked - checked} more got only a first ping.` : "",
  ]);
  const pairs = PRODUCTS[results.kind].isTcpOnly
    ? msg`A ring gossips over TCP only, so the paths between its members weren't tested.`
    : msg`Tried ${pairsTried} of ${size * (size - 1)} pairs over UDP, counting each direction.`;
  const pauses = skipsPauses(results) ? msg`Only suspected members were tested for pauses.` : "";
  return [joinMessages([members, pairs, pauses])];
}

/** Pauses show as late answers over UDP, so a ring is tested for them at no pace. */
function skipsPauses({ target, kind }: Results): boolean {
  return target.isQuick === true && !PRODUCTS[kind].isTcpOnly;
}
