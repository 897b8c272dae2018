/**
 * Tests the firewall rules between two groups of members, the sides, from inside their gossip pool, with memberlist's
 * indirect ping. A member, the helper, is asked to ping a member of the other side, the target. This file plans, runs, and
 * judges these pings for `verification.ts`.
 * Not all pairs are tested, but every member is at least once a helper and once a target.
 *
 * An ack proves that both directions are open. A nack proves that one direction is closed, but only if helper and target
 * are healthy. So the round for one pair has five pings:
 *
 *     prod-1  pings stage-1   three times, across the rules
 *     prod-1  pings prod-2    shows that the helper can reach a member
 *     stage-2 pings stage-1   shows that the target is up
 *
 * `blocked` means three nacks and both of these acks. Any ack across the rules means `open`, and everything else is
 * `unknown`, with the reason.
 * Source: memberlist net.go, handleIndirectPing (UDP only: it never tries TCP).
 */
import type { Address } from "../../../base/address.ts";
import { t } from "../../../base/message.ts";
import { lineText } from "../../firewall/plainText.ts";
import type { RosterMember } from "../../../diagnose/evidence/member.ts";
import type { SideKey, Split } from "../../../diagnose/census/sides.ts";
import type { MemberProbe, ProbeAnswer } from "../../../view/requests/poolProtocol.ts";

/** This many pings to the other side must fail before a pair counts as blocked. */
const TRIES = 3;

/** One pair, and a peer of each end that shows whether this end is healthy. */
export interface PingRound {
  /** The helper's side. */
  readonly side: SideKey;
  readonly helper: RosterMember;
  readonly target: RosterMember;
  /** Another member of the helper's side; undefined when the helper is alone there. */
  readonly helperPeer: RosterMember | undefined;
  /** Another member of the target's side. */
  readonly targetPeer: RosterMember | undefined;
}

export interface IsolationPlan {
  readonly rounds: readonly PingRound[];
  /** The number of requests, for the user to agree to beforehand. */
  readonly probeCount: number;
}

export type PairVerdict =
  | { readonly kind: "blocked" }
  /** Both directions are open. */
  | { readonly kind: "open" }
  | { readonly kind: "unknown"; readonly reason: string };

export interface RoundResult {
  readonly round: PingRound;
  readonly verdict: PairVerdict;
}

/** The part of a result that is kept: the pair and its verdict. */
export interface PairResult {
  readonly round: Pick<PingRound, "helper" | "target">;
  readonly verdict: PairVerdict;
}

/** Plans the rounds. Members without an address, and those that left, cannot take part. */
export function planIsolation(split: Split): IsolationPlan {
  const participants = (key: SideKey): RosterMember[] =>
    split[key].filter(({ ip, state }) => ip !== "" && state !== "left");
  const a = participants("a");
  const b = participants("b");
  // Shift the pairing for the second direction, so that each member is tested with two different partners. If both of a
  // member's pairs are open, that member is the one that the rules miss.
  const rounds = [...oneWay("a", a, b, 0), ...oneWay("b", b, a, 1)];
  return { rounds, probeCount: rounds.reduce((sum, round) => sum + probesOf(round).length, 0) };
}

/**
 * The probes of a round, in order; none if an end has no peer. Between the tries, both ends must show that
 * they are healthy, because a busy machine can lose three pings in a row.
 */
export function probesOf({ helper, target, helperPeer, targetPeer }: PingRound): MemberProbe[] {
  if (helperPeer === undefined || targetPeer === undefined) return [];
  const crossing = pingFrom(helper, target);
  return [crossing, pingFrom(helper, helperPeer), crossing, pingFrom(targetPeer, target), crossing];
}

/** Judges a pair by the answers of its round, which are in the order of `probesOf`. */
export function judgeRound(round: PingRound, answers: readonly ProbeAnswer[]): PairVerdict {
  const { helper, target, helperPeer, targetPeer } = round;
  if (helperPeer === undefined)
    return unknown(t`${named(helper)} is alone on its side: nothing shows that it can reach any member`);
  if (targetPeer === undefined)
    return unknown(t`${named(target)} is alone on its side: no other member shows that it is healthy`);

  const [first, helperHealth, second, targetHealth, third] = answers;
  const crossing = [first, second, third].filter((answer) => answer !== undefined);
  if (crossing.some((answer) => answer.kind === "reached")) return { kind: "open" };

  const obstacle =
    missing(
      helperHealth,
      t`${named(helper)} did not show that it reaches ${named(helperPeer)} of its own side`,
    ) ?? missing(targetHealth, t`${named(targetPeer)} did not show that ${named(target)} is healthy`);
  if (obstacle !== undefined) return unknown(obstacle);
  const silent = crossing.find((answer) => answer.kind !== "notReached");
  if (silent !== undefined) return unknown(t`${named(helper)}: ${silenceText(silent)}`);
  if (crossing.length < TRIES) return unknown(t`it was not asked to the end`);
  return { kind: "blocked" };
}

/** Pairs helpers with targets in a circle, one round for each member of the larger side. */
function oneWay(
  side: SideKey,
  helpers: readonly RosterMember[],
  targets: readonly RosterMember[],
  shift: number,
): PingRound[] {
  const count = helpers.length === 0 || targets.length === 0 ? 0 : Math.max(helpers.length, targets.length);
  return Array.from({ length: count }, (_, index) => {
    const helper = helpers[index % helpers.length];
    const at = (index + shift) % targets.length;
    const target = targets[at];
    const peerOf = (all: readonly RosterMember[], of: number): RosterMember | undefined =>
      all.length < 2 ? undefined : all[(of + 1) % all.length];
    return helper === undefined || target === undefined
      ? []
      : [{ side, helper, target, helperPeer: peerOf(helpers, index), targetPeer: peerOf(targets, at) }];
  }).flat();
}

function pingFrom(helper: RosterMember, member: RosterMember): MemberProbe {
  const at = ({ ip, port }: RosterMember): Address => ({ ip, port });
  const lastAt = { helper: at(helper), member: at(member) };
  return { kind: "pingFrom", helper: helper.name, member: member.name, lastAt };
}

/** Undefined if a health ping got through; otherwise the complaint `what`, with the cause if one is known. */
function missing(answer: ProbeAnswer | undefined, what: string): string | undefined {
  if (answer?.kind === "reached") return undefined;
  return answer === undefined ? what : `${what} (${silenceText(answer)})`;
}

function silenceText(answer: ProbeAnswer): string {
  switch (answer.kind) {
    case "reached":
      return t`reached it`;
    case "notReached":
      return t`could not reach it`;
    case "silent":
      return t`gave no answer`;
    case "notAsked":
      return t`was not asked: ${answer.reason}`;
  }
}

function unknown(reason: string): PairVerdict {
  return { kind: "unknown", reason };
}

function named({ name }: RosterMember): string {
  return lineText(name, 40);
}

export interface IsolationProber {
  ask(probe: MemberProbe): Promise<ProbeAnswer>;
  isCancelled(): boolean;
  /** Called after each round. */
  onRound(done: number, result: RoundResult): void;
}

/**
 * Runs the rounds one after the other, and returns the results so far if it is cancelled. The caller must
 * have the user's consent.
 */
export async function runIsolation(
  { rounds }: IsolationPlan,
  prober: IsolationProber,
): Promise<RoundResult[]> {
  const results: RoundResult[] = [];
  for (const round of rounds) {
    const answers: ProbeAnswer[] = [];
    for (const probe of probesOf(round)) {
      if (prober.isCancelled()) return results;
      answers.push(await prober.ask(probe));
    }
    const result = { round, verdict: judgeRound(round, answers) };
    results.push(result);
    prober.onRound(results.length, result);
  }
  return results;
}
