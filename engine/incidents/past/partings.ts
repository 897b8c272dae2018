/**
 * Notes which members the report excuses while the sides of a merge are parted. Behind a block or after a force-leave, each
 * side calls the other's members failed or left. The events say so, and these entries tell their reader not to believe it.
 */
import { knownMergesIn, type Report } from "../../view/report/report.ts";
import type { JournalEntry, PartedEntry } from "../journal.ts";

/** The report notices a cut, or a true failure behind one, up to this long after the first event. */
const NOTICED_MS = 60_000;

export function withPartings(
  entries: readonly JournalEntry[],
  report: Report,
  nowMs: number,
): readonly JournalEntry[] {
  const separations = knownMergesIn(report).map(({ separation }) => separation);
  const open = entries.filter(isOpenParting);
  if (separations.length + open.length === 0) return entries;

  const excused = new Set(separations.flatMap((each) => each.excused));
  const trulyGone = new Set(
    separations.flatMap(({ stage, near, far }) => [
      ...[near, far].flatMap((side) => [...side.failedAtHome, ...side.leftAtHome]),
      ...(stage === "onePool" ? far.failedAcross : []),
    ]),
  );
  const split = (entry: PartedEntry): PartedEntry[] => {
    const endOf = (name: string): number | undefined => {
      if (excused.has(name)) return undefined;
      return trulyGone.has(name) ? nowMs - NOTICED_MS : nowMs;
    };
    return [...Map.groupBy(entry.members, endOf)].flatMap(([toMs, members]) => {
      if (toMs === undefined) return members.length === entry.members.length ? entry : { ...entry, members };
      return toMs > entry.fromMs ? { ...entry, members, toMs } : [];
    });
  };

  const fresh = [...excused.difference(new Set(open.flatMap(({ members }) => members)))];
  return [
    ...entries.flatMap((entry): JournalEntry[] => (isOpenParting(entry) ? split(entry) : [entry])),
    ...(fresh.length === 0 ? [] : [{ kind: "parted", members: fresh, fromMs: nowMs - NOTICED_MS } as const]),
  ];
}

function isOpenParting(entry: JournalEntry): entry is PartedEntry & { readonly toMs?: undefined } {
  return entry.kind === "parted" && entry.toMs === undefined;
}
