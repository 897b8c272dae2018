/**
 * Runs the detectors that read a pool's signals. Their order changes no finding.
 *
 * web-3 keeps crashing, so it also flaps, and makes web-1 refute. By the table, a crash loop supersedes flapping for
 * its members. So `flapping` looks again, without the signals by or about web-3.
 */
import type { PoolSignals } from "../evidence/signals.ts";
import { aboutMembers } from "../evidence/subjects.ts";
import type { Detector, NamedDetection } from "../model/detector.ts";
import type { Detection } from "../model/finding.ts";
import { takesSignalsFrom } from "./supersedes.ts";
import { Tally } from "../model/tally.ts";
import { withoutAccusations } from "../health/wanCuts.ts";

export function signalFindings(
  detectors: readonly Detector[],
  pool: PoolSignals,
): ReadonlyMap<Detector, Detection[]> {
  const asRead = new Tally(pool, new Set());
  const judged = withoutAccusations(asRead);
  const tally = judged === pool ? asRead : new Tally(judged, new Set());
  const atFirst = detectors.map((detector) => ({ detector, found: detector.inSignals?.(tally) ?? [] }));
  const settled = new Map<Detector, readonly NamedDetection[]>();

  for (let open = atFirst.filter(hasFindings); open.length > 0;) {
    // Those that nothing supersedes are final. If some supersede each other, all of them stay.
    const final = open.filter((look) => isFinal(look, open));
    for (const { detector, found } of final.length > 0 ? final : open) settled.set(detector, found);

    const known = [...settled.values()].flat();
    open = atFirst
      .flatMap((look) => (settled.has(look.detector) ? [] : lookAgain(look, known, tally)))
      .filter(hasFindings);
  }

  return new Map(
    [...settled].map(([detector, found]) => [detector, found.map((each) => toDetection(each, tally))]),
  );
}

interface Look {
  readonly detector: Detector;
  readonly found: readonly NamedDetection[];
}

function hasFindings({ found }: Look): boolean {
  return found.length > 0;
}

function isFinal(look: Look, all: readonly Look[]): boolean {
  const others = all.flatMap((other) => (other === look ? [] : other.found));
  return winnersOver(look.found, others).length === 0;
}

function lookAgain({ detector, found }: Look, known: readonly NamedDetection[], tally: Tally): Look {
  const without = (some: readonly NamedDetection[]): readonly NamedDetection[] =>
    detector.inSignals?.(
      tally.without(some.flatMap(({ members, affected = [] }) => [...members, ...affected])),
    ) ?? [];

  // A second fault may stand out only without the noise of the first.
  const candidates = found.length > 0 ? found : without(known);
  const winners = winnersOver(candidates, known);
  return { detector, found: winners.length === 0 ? found : without(winners) };
}

function winnersOver(losers: readonly NamedDetection[], others: readonly NamedDetection[]): NamedDetection[] {
  return others.filter((other) => losers.some((loser) => takesSignalsFrom(other, loser)));
}

function toDetection(
  { members, affected = [], toBeCertain = "", about, ...facts }: NamedDetection,
  tally: Tally,
): Detection {
  return {
    id: `${facts.kind}:${about ?? members.toSorted().join(",")}`,
    members: tally.named(members),
    affected: tally.named(affected),
    plane: tally.pool.plane,
    subject: aboutMembers(tally.named(members)),
    who: tally.names(members.length > 0 ? members : affected),
    port: tally.port(members[0] ?? affected[0]),
    checks: typeof toBeCertain === "string" ? [] : [toBeCertain],
    ...facts,
  };
}
