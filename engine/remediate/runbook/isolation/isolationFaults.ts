/**
 * Nine mistakes that make firewall rules between two groups of gossip members, the sides, look right without isolating them,
 * and what the test results say about each. In the test (`isolation.ts`), one member, the helper, pings a member of the
 * other side, the target. Such a pair is `open` if a ping gets through, and `blocked` if none does. The agents' member lists
 * are a second input. `isolationReport.ts` presents the result. For example, if every pair with web-7 is open and all others
 * are blocked, the fault "one member missing" is `shown`.
 *
 * A ping is UDP and needs both directions, so it can neither show nor exclude some faults. For those, the text names a
 * check that can. Source: the tests serfTraps, serfVerify and serfHoles in test/netns, which make these mistakes on real
 * agents.
 */
import { msg, t, textOf, type Sentence, type Message } from "../../../base/message.ts";
import { lineText } from "../../firewall/plainText.ts";
import type { RosterMember } from "../../../diagnose/evidence/member.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import type { PairResult } from "./isolation.ts";

/** `NAMES` below says what each one is. */
export const ISOLATION_FAULTS = [
  "output",
  "statefulAccept",
  "forgottenMember",
  "udpOnly",
  "tcpOnly",
  "ipv4Only",
  "translated",
  "portsOnOneSide",
  "subnetOnOneSide",
] as const;
export type IsolationFaultId = (typeof ISOLATION_FAULTS)[number];

export interface IsolationFault {
  readonly id: IsolationFaultId;
  /** Name for people. */
  readonly name: string;
  /**
   * What the results say about this fault. `excluded` holds only for the tested pairs; `unknown` means that pings can't
   * tell.
   */
  readonly standing: "shown" | "possible" | "excluded" | "unknown";
  /** The reason for `standing`, or the check that would settle it. */
  readonly why: string;
}

/** What the lists of each side's agents show about the other side; from `isolationReport.ts`. */
export type ListsSay = Readonly<Record<SideKey, SideSays>>;

/**
 * `failed`: no agent of this side shows the other side as running. `heard`: one still does, although a failure should
 * have shown by now. Undefined: not all of the side's agents were read, or it is too early to tell.
 */
export type SideSays = "failed" | "heard" | undefined;

const UNREAD: ListsSay = { a: undefined, b: undefined };

export const STILL_HEARD = msg`Either only UDP is blocked, and the fallback over TCP keeps members alive, or packets are dropped on OUTPUT, where agents before memberlist 0.3.0 suspect no member. Their logs show which: \`Was able to connect to … but other probes failed\`, or \`operation not permitted\`.`;

const NAMES: Readonly<Record<IsolationFaultId, Sentence>> = {
  output: msg`drop on OUTPUT`,
  statefulAccept: msg`drop behind a stateful accept`,
  forgottenMember: msg`one member missing`,
  udpOnly: msg`UDP only`,
  tcpOnly: msg`TCP only`,
  ipv4Only: msg`IPv4 rules on an IPv6 pool`,
  translated: msg`sources translated by NAT`,
  portsOnOneSide: msg`ports dropped on one side only`,
  subnetOnOneSide: msg`whole subnet dropped on one side only`,
};

const COUNTERS = msg`Run \`sh rules.sh verify\` on every host of both sides: its counters must not stay at 0.`;
const ONE_SIDE = msg`A ping fails as soon as one side drops. \`sh rules.sh verify\` must pass on every host of both sides.`;

/** All nine, in the order of `ISOLATION_FAULTS`. */
export function isolationFaults(
  results: readonly PairResult[],
  lists: ListsSay = UNREAD,
): readonly IsolationFault[] {
  const judge = judgeFor(results, lists);
  return ISOLATION_FAULTS.map((id) => {
    const [standing, why] = judge(id);
    return { id, name: textOf(NAMES[id]), standing, why: textOf(why) };
  });
}

function judgeFor(results: readonly PairResult[], lists: ListsSay): (id: IsolationFault["id"]) => Judgement {
  const decided = results.filter(({ verdict }) => verdict.kind !== "unknown");
  const open = decided.filter(({ verdict }) => verdict.kind === "open");
  if (decided.length === 0) return () => ["unknown", t`No answers yet.`];
  if (open.length === decided.length) return judgeOpen(decided);
  return open.length === 0 ? judgeBlocked(results, lists) : judgePartlyOpen(decided, open);
}

type Judgement = readonly [IsolationFault["standing"], Message];
type Judge = (id: IsolationFaultId) => Judgement;

/** Judges the faults if every pair with a result is open: UDP is blocked nowhere. */
function judgeOpen(decided: readonly PairResult[]): Judge {
  const hasV6 = decided.some(isV6);
  return (id) => {
    switch (id) {
      case "tcpOnly":
        return [
          "possible",
          t`Every ping passes, and pings are UDP. Check whether the rules are only for TCP.`,
        ];
      case "statefulAccept":
        return [
          "possible",
          t`Every ping passes. Check whether an earlier rule accepts established flows. Gossip keeps its UDP flows established indefinitely.`,
        ];
      case "translated":
        return [
          "possible",
          t`Every ping passes. Check whether packets come from another address than the one advertised. ${COUNTERS}`,
        ];
      case "ipv4Only":
        return hasV6
          ? [
              "possible",
              t`Every ping passes, and members advertise IPv6. Check whether the rules are only for IPv4.`,
            ]
          : ["excluded", t`All addresses that were asked are IPv4.`];
      case "forgottenMember":
        return ["excluded", t`All members are reached, not only one.`];
      case "output":
      case "udpOnly":
      case "portsOnOneSide":
      case "subnetOnOneSide":
        return ["excluded", t`Then no ping would pass.`];
    }
  };
}

/** Judges the faults if every pair with a result is blocked: UDP is closed in at least one direction. */
function judgeBlocked(results: readonly PairResult[], lists: ListsSay): Judge {
  const blocked = results.filter(({ verdict }) => verdict.kind === "blocked");
  const helpers = new Set(blocked.map(({ round }) => round.helper.id));
  const targets = new Set(blocked.map(({ round }) => round.target.id));
  const isEverybodyAsked = results.every(({ round: { helper, target } }) =>
    [helper, target].every(({ id }) => helpers.has(id) && targets.has(id)),
  );
  const allFailed = lists.a === "failed" && lists.b === "failed";
  const hearing = (["a", "b"] as const).filter((side) => lists[side] === "heard");

  return (id) => {
    switch (id) {
      case "udpOnly":
      case "output":
        if (allFailed) return ["excluded", t`Every agent shows every member of the other side as failed.`];
        return hearing.length > 0
          ? ["possible", t`No ping passes, but members still aren't marked as failed. ${STILL_HEARD}`]
          : [
              "unknown",
              id === "udpOnly"
                ? t`Pings are UDP, so they can't show this. A sign is that members of the other side stay alive. A connection over TCP must fail too.`
                : t`A sign is that no member becomes failed. Logs then say \`operation not permitted\`.`,
            ];
      case "tcpOnly":
        return ["excluded", t`No ping passes, and pings are UDP.`];
      case "ipv4Only":
        if (allFailed || !results.some(touchesV6) || blocked.some(isV6))
          return ["excluded", t`No ping passes, of whatever family of address.`];
        return [
          hearing.length > 0 ? "possible" : "unknown",
          t`Some members advertise IPv6, and there is no result for a pair of two such members.`,
        ];
      case "statefulAccept":
        return allFailed
          ? ["excluded", t`Every agent shows every member of the other side as failed.`]
          : [
              "unknown",
              t`No pair that was asked has a flow that still passes. A sign is that members of the other side stay alive.`,
            ];
      case "forgottenMember":
        return isEverybodyAsked
          ? ["excluded", t`Every member that was asked is blocked as helper and as target.`]
          : ["unknown", t`Not every member gave a result as helper and as target.`];
      case "translated":
        return ["unknown", t`If addresses are translated in one direction, a ping fails too. ${COUNTERS}`];
      case "portsOnOneSide":
        return hearing.length > 0 ? ["possible", oneSideText(hearing)] : ["unknown", ONE_SIDE];
      case "subnetOnOneSide":
        return ["unknown", ONE_SIDE];
    }
  };
}

/**
 * The explanation for "ports dropped on one side only". The side that drops can still open TCP connections to the other
 * side, so it keeps seeing that side as alive. `hearing` are the sides that still do.
 */
function oneSideText(hearing: readonly SideKey[]): string {
  const [only] = hearing;
  return only === undefined || hearing.length > 1
    ? t`No ping passes, but members still aren't marked as failed. ${ONE_SIDE}`
    : t`No ping passes, and only side ${only.toUpperCase()} doesn't show the other one as failed. That happens if only its hosts drop packets. ${ONE_SIDE}`;
}

/** Judges the faults if some pairs are open and some blocked, by looking for a pattern: one member, or IPv6. */
function judgePartlyOpen(decided: readonly PairResult[], open: readonly PairResult[]): Judge {
  const forgotten = forgottenMembers(decided);
  // IPv6 explains the results if every open pair has an IPv6 member, and no blocked pair has two.
  const isByFamily = decided.every((pair) => (pair.verdict.kind === "open" ? touchesV6(pair) : !isV6(pair)));
  const isExplained = forgotten.length > 0 || isByFamily;
  // If both patterns fit, neither is proven.
  const shown = forgotten.length > 0 && isByFamily ? "possible" : "shown";

  return (id) => {
    switch (id) {
      case "forgottenMember":
        return forgotten.length > 0
          ? [shown, t`${named(forgotten)}: every pair with it is open, and others are blocked.`]
          : ["excluded", t`No member is open in all of its pairs.`];
      case "ipv4Only":
        return isByFamily
          ? [shown, t`Pairs over IPv6 are open, and no others.`]
          : ["excluded", t`Open and blocked pairs do not differ by family of address.`];
      case "statefulAccept":
        return isExplained
          ? ["unknown", t`The pattern has another reason already.`]
          : [
              "possible",
              t`${open.length} of ${decided.length} pairs are open, without a pattern. Existing flows may pass an earlier rule.`,
            ];
      case "translated":
        return isExplained
          ? ["unknown", t`The pattern has another reason already.`]
          : [
              "possible",
              t`${open.length} of ${decided.length} pairs are open, without a pattern. Some packets may come from another address. ${COUNTERS}`,
            ];
      case "tcpOnly":
        return ["excluded", t`Some pings fail, and pings are UDP.`];
      case "output":
      case "udpOnly":
        return [
          "unknown",
          t`Fix the open pairs first. A sign is that members still aren't marked as failed afterwards.`,
        ];
      case "portsOnOneSide":
      case "subnetOnOneSide":
        return ["unknown", ONE_SIDE];
    }
  };
}

/**
 * The members that the rules seem to miss: those with at least two judged pairs, all of them open. Empty if every pair is
 * open, because then nothing is blocked at all.
 */
export function forgottenMembers(results: readonly PairResult[]): RosterMember[] {
  const decided = results.filter(({ verdict }) => verdict.kind !== "unknown");
  const tally = new Map<number, { readonly member: RosterMember; pairs: number; open: number }>();
  for (const { round, verdict } of decided)
    for (const member of [round.helper, round.target]) {
      const row = tally.get(member.id) ?? { member, pairs: 0, open: 0 };
      row.pairs += 1;
      row.open += verdict.kind === "open" ? 1 : 0;
      tally.set(member.id, row);
    }
  if (decided.every(({ verdict }) => verdict.kind === "open")) return [];
  return [...tally.values()]
    .filter(({ pairs, open }) => pairs > 1 && open === pairs)
    .map(({ member }) => member);
}

/** Whether an end advertises IPv6. An ack goes to the advertised address, whatever the family of the ping was. */
function touchesV6({ round: { helper, target } }: PairResult): boolean {
  return helper.ip.includes(":") || target.ip.includes(":");
}

/** Whether both ends advertise IPv6. */
function isV6({ round: { helper, target } }: PairResult): boolean {
  return helper.ip.includes(":") && target.ip.includes(":");
}

function named(members: readonly RosterMember[]): string {
  return members.map(({ name }) => lineText(name, 40)).join(", ");
}
