/** The result of a check as data: who reaches whom, the findings, and what stays open. */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { findCauses } from "../../diagnose/health/findCauses.ts";
import type { HealthFinding } from "../../diagnose/health/signals.ts";
import { compareNames } from "../../view/nameOrder.ts";
import { toCheckVerdict } from "../../view/publicNames.ts";
import { judge, type Verdict } from "../../view/verdict.ts";
import type { MemberState } from "../../view/view.ts";
import { notChecked, unexplained } from "./gaps.ts";
import type { Peer, Request } from "./requests.ts";
import type { CheckedPair, Results } from "./results.ts";
import { signalsOf } from "./signals.ts";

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
  readonly verdict: ReturnType<typeof toCheckVerdict>;
  readonly summary: Message;
  readonly findings: readonly HealthFinding[];
  /** What couldn't be checked or explained. With any of these, the verdict isn't `healthy`. */
  readonly gaps: readonly Message[];
  /** How much of the pool was checked, and what such a check can't show. */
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
): CheckReport {
  const peers = [...checked].sort((a, b) => compareNames(a.name, b.name));
  const members = peers.map((peer) => checkedMember(results, peer));
  const pairs = (PRODUCTS[results.kind].isTcpOnly ? [] : peers).flatMap((from) =>
    peers.filter((to) => to !== from).map((to) => results.pairOf(from, to)),
  );
  const findings = findCauses(signalsOf(results));
  const gaps = [
    ...(isComplete ? [] : [msg`The check was stopped before it had sent all its requests.`]),
    ...notChecked(results, peers, findings),
    ...(findings.length === 0 && isComplete ? unexplained(results, peers, pairs) : []),
  ];
  const poolSize = results.members.length;
  const pairsTried = pairs.filter(({ pings }) => pings > 0).length;
  const judged = judge({
    findings,
    failed: results.members.flatMap(({ name, state }) => (state === "failed" ? [name] : [])),
    reasons: gaps.map((sentence) => ({ kind: "gap", sentence })),
    shown:
      members.length < poolSize
        ? msg`No problem found in a sample of this pool.`
        : PRODUCTS[results.kind].isTcpOnly
          ? msg`No problem found: every member answers, and lists all others as alive.`
          : msg`Healthy: every member answers, and reaches all others.`,
  });
  const verdict = toCheckVerdict(judged);
  const summary = summaryOf(judged);
  const scope = poolSize === 0 ? [] : scopeOf(results, members.length, pairsTried);
  return { verdict, summary, findings, gaps, scope, poolSize, members, pairs, pairsTried, cost };
}

/** Findings and gaps follow it in full. */
function summaryOf({ outcome, reasons, established = "" }: Verdict): Message {
  const problems = reasons.filter(({ kind }) => kind === "problem").length;
  if (problems > 0) return msg`Found ${problems}{a problem|# problems} in this pool.`;
  if (outcome === "well") return established;
  return outcome === "trouble" ? (reasons[0]?.sentence ?? "") : msg`Can't tell whether this pool is healthy.`;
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
  const size = results.members.length;
  const pinged = results.exchanges.filter(({ request }) => request.to.name !== "");
  const asked = new Set(pinged.map(({ request }) => request.to.name)).size;
  const members = joinMessages([
    msg`Checked ${checked} of ${size}{1 member|# members}.`,
    asked > checked ? msg`${asked - checked} more got only a first ping.` : "",
  ]);
  if (PRODUCTS[results.kind].isTcpOnly)
    return [members, msg`A ring gossips over TCP only, so the paths between its members weren't tested.`];
  return [
    joinMessages([members, msg`Tried ${pairsTried} of ${size * (size - 1)} pairs, counting each direction.`]),
    msg`TCP and large packets were tested only from this machine. Pairs were tested with small UDP packets.`,
    msg`Two agents with one name show only in logs: run \`lanekeeper diagnose\` on them.`,
  ];
}
