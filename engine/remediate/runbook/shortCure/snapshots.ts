/**
 * The snapshots from which the leaving side can be restored. A clean one is from before the merge. A mixed one is
 * newer, but may hold the other side's data. If there are both, the user chooses.
 */
import { msg, t, type Message } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { utcText } from "../../../base/time.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { otherSide, type RunbookCase } from "../case.ts";
import type { Decision, Snapshot } from "../journal.ts";
import { waitText } from "../windows.ts";
import type { Report } from "./report.ts";

export type Choice = Pick<Decision, "file" | "cleanFile">;

/** The snapshots with a side's own data, on its own servers. */
export function ownSnapshots(
  { members }: RunbookCase,
  reports: readonly Report[],
  side: SideKey,
): Snapshot[] {
  const other = otherSide(side);
  return reports
    .filter(({ agent }) => members[agent]?.side === side)
    .flatMap(({ agent, files }) =>
      files.flatMap(({ marks, servers, isCurrent, ...file }) => {
        const isOfOtherServers = servers.includes(other) && !servers.includes(side);
        if (!marks.includes(side) || isOfOtherServers) return [];

        const hasOtherMark = marks.includes(other);
        return {
          ...file,
          agent,
          hasOtherMark,
          isClean: !isCurrent && !hasOtherMark && !servers.includes(other),
        };
      }),
    );
}

export function newestClean(snapshots: readonly Snapshot[]): Snapshot | undefined {
  return snapshots.filter(({ isClean }) => isClean).sort((one, other) => other.takenAtMs - one.takenAtMs)[0];
}

/** A server that lags, or whose clock is ahead, has the later time with fewer writes. So the index decides first. */
function newestMixed(snapshots: readonly Snapshot[]): Snapshot | undefined {
  const mixed = snapshots.filter(({ isClean }) => !isClean);
  const areIndexesKnown = mixed.every(({ index }) => index !== undefined);
  const indexOf = ({ index = 0 }: Snapshot): number => (areIndexesKnown ? index : 0);
  return mixed.sort((one, other) => indexOf(other) - indexOf(one) || other.takenAtMs - one.takenAtMs)[0];
}

export function choiceAmong(snapshots: readonly Snapshot[]): Choice | undefined {
  const clean = newestClean(snapshots);
  const mixed = newestMixed(snapshots);
  if (clean === undefined) return mixed && { file: mixed };
  return mixed === undefined || mixed.takenAtMs <= clean.takenAtMs
    ? { file: clean }
    : { file: mixed, cleanFile: clean };
}

export function offeredFiles({ file, cleanFile }: Choice): Snapshot[] {
  return cleanFile === undefined ? [file] : [file, cleanFile];
}

/** Takes the newer files from a later `save`. The error says why the earlier ones stand. */
export function withNewerFiles(
  runbookCase: RunbookCase,
  decision: Decision,
  reports: readonly Report[],
): Result<Decision, string> {
  const { members, names } = runbookCase;
  const { cleanFile: _replaced, ...kept } = decision;
  const { stays, file: earlier } = decision;
  const leaves = otherSide(stays);

  const ofStaying = reports.flatMap(({ agent, files }) => (members[agent]?.side === stays ? files : []));
  if (ofStaying.some(({ isCurrent, marks }) => isCurrent && !marks.includes(stays)))
    return fail(
      t`By this output, ${names[stays]} no longer has its data. Check the marks. If they are right, and no agent is stopped yet, start a new runbook.`,
    );

  // marks=b, then marks=ab: the leader has replaced the data, and its own happens to have this side's mark too.
  const isOverwritten = ({ hasOtherMark }: Snapshot): boolean =>
    hasOtherMark === true && earlier.hasOtherMark === false && !earlier.isClean;
  const added = ownSnapshots(runbookCase, reports, leaves).filter((each) => !isOverwritten(each));
  const choice = choiceAmong([...offeredFiles(decision), ...added]) ?? decision;

  const isNew = (file: Snapshot): boolean =>
    !offeredFiles(decision).some(({ agent, path }) => agent === file.agent && path === file.path);
  const isJustSaved = reports.some(({ files }) =>
    files.some(({ isCurrent, path }) => isCurrent && path === choice.file.path),
  );
  const isSavedAgain = decision.isSavedAgain === true || (isNew(choice.file) && isJustSaved);
  return isSavedAgain || offeredFiles(choice).some(isNew)
    ? ok({ ...kept, ...choice, isSavedAgain })
    : fail(
        t`It shows no newer snapshot with the data of ${names[leaves]}. The one of ${utcText(earlier.takenAtMs)} stands.`,
      );
}

/** The age of each snapshot, and what it costs. */
export function costText({ names }: RunbookCase, { stays, file, cleanFile }: Decision): Message {
  const time = utcText(file.takenAtMs);
  if (file.isClean)
    return msg`It loses everything that it wrote after its snapshot (${time}), and its sessions.`;

  const mixed = msg`Its newest snapshot (${time}) is mixed: ${names[stays]} may have changed any value. Later writes and sessions are lost.`;
  if (cleanFile === undefined) return mixed;
  const gap = waitText(file.takenAtMs - cleanFile.takenAtMs);
  return msg`${mixed} Or choose the clean one (${utcText(cleanFile.takenAtMs)}): it loses another ${gap} of writes.`;
}

/** The snapshot that was restored. Undefined if the user named another file, or the reports leave it open. */
export function restoredFile({ file, cleanFile }: Choice, reports: readonly Report[]): Snapshot | undefined {
  const [source, ...others] = new Set(reports.flatMap(({ restoredFrom }) => restoredFrom ?? []));
  if (others.length > 0 || source === "backup") return undefined;
  // The script of an earlier release doesn't say which.
  if (source === undefined) return cleanFile === undefined ? file : undefined;
  return source === "clean" ? cleanFile : file;
}
