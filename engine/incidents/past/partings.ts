/**
 * Notes which members the report excuses while the sides of a merge are parted. Behind a block or after a force-leave, each
 * side calls the other's members failed or left. The events say so, and these entries tell their reader not to believe it.
 */
import { msg } from "../../base/message.ts";
import type { JournalEvent } from "../../view/cluster/journalEvents.ts";
import { knownMergesIn, type Report } from "../../view/report/report.ts";
import type { SideState } from "../../view/separation/knownMerge.ts";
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

/** The other sides that are cut off, and whose own member lists are read. */
export function sidesBehindCut(report: Report): SideState[] {
  return knownMergesIn(report).flatMap(({ separation: { stage, far } }) =>
    stage !== "onePool" && far.isCurrent ? far : [],
  );
}

/** Our pool has given up all members behind a cut, so only their own side tells that one has failed, or is back. */
export function changesAtHome(before: SideState, now: SideState, atMs: number): JournalEvent[] {
  const runningIn = ({ members, failedAtHome, leftAtHome }: SideState): Set<string> =>
    new Set(members).difference(new Set([...failedAtHome, ...leftAtHome]));
  const changed = (names: readonly string[], side: SideState): string[] =>
    names.length === 0 ? [] : [...runningIn(side).intersection(new Set(names))];

  const common = {
    atMs,
    by: "",
    incarnation: 0,
    detail: msg`found in its own side's member list`,
    isFromOwnSide: true,
  } as const;
  return [
    ...changed(now.failedAtHome, before).map(
      (member) => ({ ...common, member, kind: "memberFailed", was: "alive" }) as const,
    ),
    ...changed(before.failedAtHome, now).map(
      (member) => ({ ...common, member, kind: "memberJoined", was: "failed" }) as const,
    ),
  ];
}

function isOpenParting(entry: JournalEntry): entry is PartedEntry & { readonly toMs?: undefined } {
  return entry.kind === "parted" && entry.toMs === undefined;
}
