/** Without Raft, only the addresses that the user has named say who should be in a cluster. */
import { memoize } from "../../base/collections.ts";
import { msg, type Message } from "../../base/message.ts";
import type { Refused } from "../kinds/kindRow.ts";
import { takesPart } from "./memberStates.ts";
import { memberRow, type MemberRow, type PoolProblem, type PoolView } from "../pool/poolView.ts";

/** How long a peer may be away before that is an error, ms. `announced`: it was seen to leave gracefully. */
export const RESTART_MS = { unannounced: 60_000, announced: 300_000 } as const;

/** What a member has refused of ours. One with another label closes the connection without a word. */
export function refusedIn(problem: PoolProblem | undefined): Refused | undefined {
  if (problem === undefined || problem.cause === "ownKey") return undefined;
  if (problem.kind === "labelMismatch") return "label";
  return ["wrongKey", "keyNeeded", "keyNotNeeded"].includes(problem.kind) ? "key" : undefined;
}

/** Why a named peer that no list has is cut off. */
export function refusalSentence(who: string, refused: Refused): Message {
  return refused === "key"
    ? msg`${who} runs, but is cut off: it refuses the gossip key that the other peers accept.`
    : msg`${who} runs, but is cut off: it refuses the label that the other peers accept.`;
}

export const rowsOf = memoize((view: PoolView) =>
  Array.from({ length: view.count }, (_, id) => memberRow(view, id)),
);

export const runningPeers = memoize((view: PoolView) => rowsOf(view).filter(({ state }) => takesPart(state)));

/** The running members at the address that the user gave. There are none if it is a balancer's or a tunnel's. */
export function namedPeers(view: PoolView): MemberRow[] {
  const { addresses = [] } = view.named ?? {};
  const there = runningPeers(view).filter(({ ip }) => addresses.some((each) => each.ip === ip));

  // Several peers may run on one host.
  const asked = there.find(({ id }) => id === view.reporters[0]?.member);
  return there.filter((peer) => peer === asked || peer.ip !== asked?.ip);
}

/** The addresses of the running members that none of these views was opened at. */
export function unnamedPeers(views: readonly PoolView[]): string[] {
  const named = new Set(views.flatMap(namedPeers).map(({ address }) => address));
  const running = new Set(views.flatMap((view) => runningPeers(view)).map(({ address }) => address));
  return [...running].filter((address) => !named.has(address));
}
