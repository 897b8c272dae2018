/**
 * The snapshots from which the leaving side can be restored. A clean one is from before the merge. A mixed one is
 * newer, but may hold the other side's data. If there are both, the user chooses.
 */
import { msg, t, type Message } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { utcText } from "../../../base/time.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { otherSide, type RunbookCase } from "../state/case.ts";
import { downMembers, type SurvivorChoice, type Journal, type DataSnapshot } from "../state/journal.ts";
import { waitText } from "../../waitTimes.ts";
import { reportsOn, type ServerReport, type SavedFile } from "../state/serverReport.ts";

export type SnapshotChoice = Pick<SurvivorChoice, "file" | "cleanFile">;

/** The snapshots with a side's own data, on its own servers. */
export function ownSnapshots(
  runbookCase: RunbookCase,
  reports: readonly ServerReport[],
  side: SideKey,
): DataSnapshot[] {
  const other = otherSide(side);
  const files = reportsOn(runbookCase, reports, side)
    .flatMap((report) => report.files.map((file) => ({ ...file, agent: report.agent })))
    .filter(
      ({ marks, servers }) => marks.includes(side) && (servers.includes(side) || !servers.includes(other)),
    );

  return files.map((file) => {
    const { agent, path, takenAtMs, index, marks, servers, isCurrent } = file;
    const hasOtherMark = marks.includes(other);
    const isClean = !isCurrent && !hasOtherMark && !servers.includes(other);
    return { agent, path, takenAtMs, dataAtMs: firstTakenMs(files, file), index, hasOtherMark, isClean };
  });
}

/** A server that applies nothing still takes snapshots, each with a new time and the same last entry. */
function firstTakenMs(files: readonly SavedFile[], { term, index }: SavedFile): number {
  const same = files.filter((file) => file.term === term && file.index === index);
  return Math.min(...same.map(({ takenAtMs }) => takenAtMs));
}

function dataMs({ dataAtMs, takenAtMs }: DataSnapshot): number {
  return dataAtMs ?? takenAtMs;
}

/** The date of a snapshot is that of its data, not of its file. */
export function dataTime(file: DataSnapshot): string {
  return utcText(dataMs(file));
}

/** Whether the file has its side's data as it was at the merge. */
export function isFrozenFile({ case: { members }, data }: Journal, file: DataSnapshot): boolean {
  const side = members[file.agent]?.side ?? "apart";
  return side !== "apart" && data?.[side].state === "frozen" && !file.isClean && file.hasOtherMark !== true;
}

export function newestClean(snapshots: readonly DataSnapshot[]): DataSnapshot | undefined {
  return snapshots.filter(({ isClean }) => isClean).sort((one, other) => other.takenAtMs - one.takenAtMs)[0];
}

/** A server that lags, or whose clock is ahead, has the later time with fewer writes. So the index decides first. */
function newestMixed(snapshots: readonly DataSnapshot[]): DataSnapshot | undefined {
  const mixed = snapshots.filter(({ isClean }) => !isClean);
  const areIndexesKnown = mixed.every(({ index }) => index !== undefined);
  const indexOf = ({ index = 0 }: DataSnapshot): number => (areIndexesKnown ? index : 0);
  return mixed.sort((one, other) => indexOf(other) - indexOf(one) || other.takenAtMs - one.takenAtMs)[0];
}

export function choiceAmong(snapshots: readonly DataSnapshot[]): SnapshotChoice | undefined {
  const clean = newestClean(snapshots);
  const mixed = newestMixed(snapshots);
  if (clean === undefined) return mixed && { file: mixed };
  return mixed === undefined || dataMs(mixed) <= dataMs(clean)
    ? { file: clean }
    : { file: mixed, cleanFile: clean };
}

export function offeredFiles({ file, cleanFile }: SnapshotChoice): DataSnapshot[] {
  return cleanFile === undefined ? [file] : [file, cleanFile];
}

/** The files that would be offered if each server were the only one. */
export function bestOfEachServer(snapshots: readonly DataSnapshot[]): DataSnapshot[] {
  return [...Map.groupBy(snapshots, ({ agent }) => agent).values()]
    .flatMap((own) => choiceAmong(own) ?? [])
    .flatMap(offeredFiles);
}

/** The decision's files on servers that were recorded as stopped. */
export function lostFiles(journal: Journal, decision: SurvivorChoice): DataSnapshot[] {
  return offeredFiles(decision).filter(({ agent }) => downMembers(journal).has(agent));
}

/** The decision's files, or if a server with one of them stays stopped, the best of the others. Undefined if they have none. */
export function filesToRestore(journal: Journal, decision: SurvivorChoice): SnapshotChoice | undefined {
  if (lostFiles(journal, decision).length === 0) return decision;

  const known = [...offeredFiles(decision), ...(decision.spareFiles ?? [])];
  return choiceAmong(known.filter(({ agent }) => !downMembers(journal).has(agent)));
}

/** Takes the newer files from a later `save`. The error says why the earlier ones stand. */
export function withNewerFiles(
  journal: Journal,
  decision: SurvivorChoice,
  reports: readonly ServerReport[],
): Result<SurvivorChoice, string> {
  const { members, names, strayToRecover } = journal.case;
  const { cleanFile: _replaced, ...kept } = decision;
  const { stays, file: earlier } = decision;
  const leaves = otherSide(stays);

  const ofStaying = reports.flatMap(({ agent, files }) => (members[agent]?.side === stays ? files : []));
  if (ofStaying.some(({ isCurrent, marks }) => isCurrent && !marks.includes(stays)))
    return fail(
      t`By this output, ${names[stays]} no longer has its data. Check the marks. If they are right, and no agent is stopped yet, start a new runbook.`,
    );

  // marks=b, then marks=ab: the leader has replaced the data, and its own happens to have this side's mark too.
  const isOverwritten = ({ hasOtherMark }: DataSnapshot): boolean =>
    hasOtherMark === true && earlier.hasOtherMark === false && !earlier.isClean;
  // Once the leader's log is the longer one, a frozen side applies it again, but never the writes in between.
  // While the other side is stopped, though, the later writes are nowhere else.
  const hasGap = ({ index = 0 }: DataSnapshot): boolean =>
    strayToRecover === undefined && journal.data?.[leaves].state === "frozen" && index > (earlier.index ?? 0);
  const added = ownSnapshots(journal.case, reports, leaves).filter(
    (each) => !isOverwritten(each) && !hasGap(each),
  );
  const choice = choiceAmong([...offeredFiles(decision), ...added]) ?? decision;

  const isNew = (file: DataSnapshot): boolean =>
    !offeredFiles(decision).some(({ agent, path }) => agent === file.agent && path === file.path);
  const isJustSaved = reports.some(({ files }) =>
    files.some(({ isCurrent, path }) => isCurrent && path === choice.file.path),
  );
  const isSavedAgain = decision.isSavedAgain === true || (isNew(choice.file) && isJustSaved);
  const spareFiles = bestOfEachServer([...(decision.spareFiles ?? []), ...added]);
  return isSavedAgain || offeredFiles(choice).some(isNew)
    ? ok({ ...kept, ...choice, spareFiles, isSavedAgain })
    : fail(
        t`It shows no newer snapshot with the data of ${names[leaves]}. The one of ${dataTime(earlier)} stands.`,
      );
}

/** The age of each snapshot, and what it costs. */
export function costText(
  journal: Journal,
  { stays, file, cleanFile }: SnapshotChoice & Pick<SurvivorChoice, "stays">,
): Message {
  const staying = journal.case.names[stays];
  const time = dataTime(file);
  if (file.isClean)
    return msg`It loses everything that it wrote after its snapshot (${time}), and its sessions.`;

  const cost = isFrozenFile(journal, file)
    ? msg`Its data froze at the merge, before ${time}. It loses its sessions, and all writes from the merge on. Those that ${staying} took stay there.`
    : msg`Its snapshot (${time}) is mixed: ${staying} may have changed or dropped any write. Later writes and sessions are lost.`;
  if (cleanFile === undefined) return cost;

  const gap = waitText(dataMs(file) - dataMs(cleanFile));
  return msg`${cost} Choosing the clean snapshot (${dataTime(cleanFile)}) loses another ${gap} of writes.`;
}

/** The snapshot that was restored. Undefined if the user named another file, or the reports leave it open. */
export function restoredFile(
  { file, cleanFile }: SnapshotChoice,
  reports: readonly ServerReport[],
): DataSnapshot | undefined {
  const [source, ...others] = new Set(reports.flatMap(({ restoredFrom }) => restoredFrom ?? []));
  if (others.length > 0 || source === "backup") return undefined;
  // The script of an earlier release doesn't say which.
  if (source === undefined) return cleanFile === undefined ? file : undefined;
  return source === "clean" ? cleanFile : file;
}
