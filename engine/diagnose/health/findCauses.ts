/**
 * Runs the detectors that read a pool's signals. Their order changes no finding.
 *
 * web-3 keeps crashing, so it also flaps, and makes web-1 refute. By the table, a crash loop supersedes flapping for
 * its members. So `flapping` looks again, without the signals by or about web-3.
 */
import type { PoolSignals } from "../evidence/signals.ts";
import { aboutMembers } from "../evidence/subjects.ts";
import type { Detection } from "../verdict/finding.ts";
import { supersedes } from "../verdict/firstStep.ts";
import type { Cause, Found } from "./cause.ts";
import { Tally } from "./tally.ts";
import { withoutAccusations } from "./wanCuts.ts";

export function findCauses(causes: readonly Cause[], pool: PoolSignals): ReadonlyMap<Cause, Detection[]> {
  const asRead = new Tally(pool, new Set());
  const judged = withoutAccusations(asRead);
  const tally = judged === pool ? asRead : new Tally(judged, new Set());
  const atFirst = causes.map((cause) => ({ cause, found: cause(tally) }));
  const settled = new Map<Cause, readonly Found[]>();

  for (let open = atFirst.filter(hasFindings); open.length > 0;) {
    // Those that nothing supersedes are final. If some supersede each other, all of them stay.
    const final = open.filter((look) => isFinal(look, open));
    for (const { cause, found } of final.length > 0 ? final : open) settled.set(cause, found);

    const known = [...settled.values()].flat();
    open = atFirst
      .flatMap((look) => (settled.has(look.cause) ? [] : lookAgain(look, known, tally)))
      .filter(hasFindings);
  }

  return new Map(
    [...settled].map(([cause, found]) => [cause, found.map((each) => toDetection(each, tally))]),
  );
}

interface Look {
  readonly cause: Cause;
  readonly found: readonly Found[];
}

function hasFindings({ found }: Look): boolean {
  return found.length > 0;
}

function isFinal(look: Look, all: readonly Look[]): boolean {
  const others = all.flatMap((other) => (other === look ? [] : other.found));
  return winnersOver(look.found, others).length === 0;
}

function lookAgain({ cause, found }: Look, known: readonly Found[], tally: Tally): Look {
  const without = (some: readonly Found[]): readonly Found[] =>
    cause(tally.without(some.flatMap(({ members, affected = [] }) => [...members, ...affected])));

  // A second fault may stand out only without the noise of the first.
  const candidates = found.length > 0 ? found : without(known);
  const winners = winnersOver(candidates, known);
  return { cause, found: winners.length === 0 ? found : without(winners) };
}

function winnersOver(losers: readonly Found[], others: readonly Found[]): Found[] {
  return others.filter((other) => losers.some((loser) => supersedes(other, loser, "itsMembers")));
}

function toDetection(
  { members, affected = [], toBeCertain = "", about, ...facts }: Found,
  tally: Tally,
): Detection {
  return {
    id: `${facts.kind}:${about ?? [...members].sort().join(",")}`,
    members: tally.named(members),
    subject: aboutMembers(tally.named(members)),
    who: tally.names(members.length > 0 ? members : affected),
    port: tally.port(members[0] ?? affected[0]),
    checks: typeof toBeCertain === "string" ? [] : [toBeCertain],
    ...facts,
  };
}
