/**
 * Helpers for pools without Raft, such as Alertmanager's or Loki's. Nothing in such a pool says who should be a member,
 * so we go by the "named peers": the members at the addresses that the user gave. If the user gave am-0, am-1 and am-2,
 * and am-2 is in no member list, `engine/judge` reports it as missing.
 */
import { memoize } from "../../base/collections.ts";
import { withPort } from "../../base/hostPort.ts";
import { msg, type Message } from "../../base/message.ts";
import type { Refused } from "../kinds/kindRow.ts";
import { takesPart } from "./memberStates.ts";
import { hostOf, isRingView } from "./ringRoles.ts";
import { memberRow, type MemberRow, type PoolProblem, type PoolView } from "../pool/poolView.ts";

/** How long a peer may be away before that is an error, ms. `announced`: it was seen to leave gracefully. */
export const RESTART_MS = { unannounced: 60_000, announced: 300_000 } as const;

/**
 * Whether a failed request means that this member refuses our memberlist label or our gossip key. Undefined for other
 * failures, and if most members refuse the key, since then our key is the wrong one.
 */
export function refusedIn(problem: PoolProblem | undefined): Refused | undefined {
  if (problem === undefined || problem.cause === "ownKey") return undefined;
  if (problem.kind === "labelMismatch") return "label";
  return ["wrongKey", "keyNeeded", "keyNotNeeded"].includes(problem.kind) ? "key" : undefined;
}

/** The sentence for a named peer that is in no member list, and refuses the key or the label that the others accept. */
export function refusalSentence(who: string, refused: Refused): Message {
  return refused === "key"
    ? msg`${who} runs, but is cut off: it refuses the gossip key that the other peers accept.`
    : msg`${who} runs, but is cut off: it refuses the label that the other peers accept.`;
}

export const rowsOf = memoize((view: PoolView) =>
  Array.from({ length: view.count }, (_, id) => memberRow(view, id)),
);

export const runningPeers = memoize((view: PoolView) => rowsOf(view).filter(({ state }) => takesPart(state)));

/** The running members at the address that the user gave. Empty if that is the address of a load balancer or a tunnel. */
export function namedPeers(view: PoolView): MemberRow[] {
  const { addresses = [] } = view.named ?? {};
  const there = runningPeers(view).filter(({ ip }) => addresses.some((each) => each.ip === ip));

  // Several peers may run on one host. On the host of the member that answered, keep only that member.
  const asked = there.find(({ id }) => id === view.reporters[0]?.member);
  return there.filter((peer) => peer === asked || peer.ip !== asked?.ip);
}

/** The addresses of the running members that the user hasn't named for any of these views. */
export function unnamedPeers(views: readonly PoolView[]): string[] {
  const named = new Set(views.flatMap(namedPeers).map(({ address }) => address));
  const running = new Set(views.flatMap((view) => runningPeers(view)).map(({ address }) => address));
  return [...running].filter((address) => !named.has(address));
}

/** For Loki and the like: the address that the user gave for this list, and the host name and IP of each running peer. */
export function otherNamesIn(view: PoolView): string[] {
  if (!isRingView(view)) return [];
  const typed = view.named === undefined ? [] : [view.named.host, withPort(view.named.host, view.named.port)];
  return [...typed, ...runningPeers(view).flatMap(({ name, ip }) => [hostOf(name), ip])];
}
