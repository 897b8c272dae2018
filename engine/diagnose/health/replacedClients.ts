/** Matches the clients that a watch saw go with those that it saw come. Autoscaling terminates clients without a leave. */
import { memoize } from "../../base/collections.ts";
import { NEWS_MS } from "../../view/report/background.ts";
import { isClient, isPresent, isServer } from "../evidence/member.ts";
import type { HealthMember } from "../evidence/signals.ts";

interface Pair {
  readonly predecessor: HealthMember;
  readonly successor: HealthMember;
}

/** Whether we saw the member run, and then fail or leave. A list that is read late may bring along old failures. */
export function wasSeenToGo(member: HealthMember): boolean {
  const { forMs, ageMs = Infinity } = member;
  return !isPresent(member) && forMs !== undefined && forMs < ageMs;
}

/**
 * Each new client replaces one that has gone: the latest before it, or else an old one that went soon after it came. If
 * one goes sooner after it than the latest went before it, it replaces that one, and so doesn't shrink an earlier wave.
 * A client that leaves soon after it took another's place hasn't replaced it, unless it is replaced in turn.
 */
export const replacedClients = memoize((members: readonly HealthMember[]): ReadonlySet<HealthMember> => {
  const clients = members.filter(
    (member) => !isServer(member) && member.agent.isObserver !== true && member.wasReplaced !== true,
  );
  const arrivals = clients.filter(
    (each) => each.ageMs !== undefined && (isPresent(each) ? isClient(each) : wasSeenToGo(each)),
  );
  const history = [
    ...clients.filter(wasSeenToGo).map((client) => ({ client, agoMs: client.forMs ?? 0, hasCome: false })),
    ...arrivals.map((client) => ({ client, agoMs: client.ageMs ?? 0, hasCome: true })),
  ].sort((a, b) => b.agoMs - a.agoMs);

  const missing: HealthMember[] = [];
  const spares: HealthMember[] = [];
  // Pairs whose successor came after its predecessor went, and those whose successor came first.
  const pairs: Pair[] = [];
  const earlyPairs: Pair[] = [];
  for (const { client, agoMs, hasCome } of history) {
    if (hasCome) {
      const predecessor = missing.pop();
      if (predecessor === undefined) spares.push(client);
      else pairs.push({ successor: client, predecessor });
      continue;
    }

    // A client that has only just come itself takes its own spare with it.
    const spare = spares.pop();
    const hasSpare = spare !== undefined && (spare.ageMs ?? 0) - agoMs <= NEWS_MS;
    const isOld = (client.ageMs ?? Infinity) - agoMs > NEWS_MS;
    const last = pairs.at(-1);
    if (hasSpare && isOld) earlyPairs.push({ successor: spare, predecessor: client });
    else if (last !== undefined && fitsBetter(client, last.predecessor, last.successor)) {
      pairs.pop();
      missing.push(last.predecessor);
      earlyPairs.push({ successor: last.successor, predecessor: client });
    } else missing.push(client);
  }

  const all = [...earlyPairs, ...pairs];
  const paired = new Set(all.map(({ predecessor }) => predecessor));
  const lasting = all.filter((pair) => paired.has(pair.successor) || !hasLeftSoon(pair));
  return new Set([
    ...members.filter(({ wasReplaced }) => wasReplaced),
    ...lasting.map(({ predecessor }) => predecessor),
  ]);
});

/** A successor that fails is a loss by itself, and one that leaves much later was scaled down. */
function hasLeftSoon({ successor, predecessor }: Pair): boolean {
  const tookPlaceAgoMs = Math.min(successor.ageMs ?? 0, predecessor.forMs ?? 0);
  return successor.state === "left" && tookPlaceAgoMs - (successor.forMs ?? 0) <= NEWS_MS;
}

/** Whether `client` was there before `successor`, and went closer to its arrival than `predecessor` did. */
function fitsBetter(client: HealthMember, predecessor: HealthMember, { ageMs = 0 }: HealthMember): boolean {
  const distanceMs = ({ forMs = 0 }: HealthMember): number => Math.abs(forMs - ageMs);
  return (
    (client.ageMs ?? Infinity) > ageMs && distanceMs(client) < Math.min(NEWS_MS, distanceMs(predecessor))
  );
}
