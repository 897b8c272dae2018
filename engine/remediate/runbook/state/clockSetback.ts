/**
 * Keeps a runbook, the guided procedure that separates merged gossip pools, going after the computer's clock was set back. A
 * step counts only member lists and Raft configurations that were read after it began. If a step began at 14:00 and the
 * clock is then set to 13:00, nothing would count for an hour. So `../driver.ts` passes every journal, the runbook's saved
 * state, through `correctClockSetback`.
 */
import { t } from "../../../base/message.ts";
import { addToLog, type Journal } from "./journal.ts";
import { waitText } from "../../waitTimes.ts";

/** Smaller setbacks are ignored, because the clock has caught up by the time the agents are read again. */
const SET_BACK_MS_MIN = 2_000;

/**
 * If the journal has times in the future, moves all its times back by the same amount, so that the newest is now. Their
 * order and distances are kept, and the stored member lists and Raft configurations (`readings`) are dropped. The log keeps
 * its original times.
 */
export function correctClockSetback(journal: Journal, nowMs: number): Journal {
  const { case: runbookCase, verified, said, offered, isolation, readings } = journal;
  const times = [
    ...[journal.stepSinceMs, journal.resumedAtMs, runbookCase.openedAtMs],
    ...[journal.failedSinceMs, journal.leftAtMs, journal.presentSinceMs, journal.liftedAtMs, isolation?.atMs],
    ...[...Object.values(verified), ...said.map(({ atMs }) => atMs), ...offered.map(({ atMs }) => atMs)],
    ...[...(readings?.lists ?? []), ...(readings?.raft ?? []), ...(readings?.wan ?? [])].map(
      ({ atMs }) => atMs,
    ),
  ];
  const aheadMs = Math.max(...times.map((atMs = 0) => atMs)) - nowMs;
  if (aheadMs < SET_BACK_MS_MIN) return journal;

  const back = (atMs: number): number => Math.max(0, atMs - aheadMs);
  const maybeBack = (atMs: number | undefined): number | undefined =>
    atMs === undefined ? undefined : back(atMs);
  const moved: Journal = {
    ...journal,
    case: { ...runbookCase, openedAtMs: back(runbookCase.openedAtMs) },
    verified: Object.fromEntries(Object.entries(verified).map(([step, atMs]) => [step, back(atMs)])),
    stepSinceMs: back(journal.stepSinceMs),
    said: said.map((each) => ({ ...each, atMs: back(each.atMs) })),
    offered: offered.map((each) => ({ ...each, atMs: back(each.atMs) })),
    failedSinceMs: maybeBack(journal.failedSinceMs),
    leftAtMs: maybeBack(journal.leftAtMs),
    presentSinceMs: maybeBack(journal.presentSinceMs),
    liftedAtMs: maybeBack(journal.liftedAtMs),
    isolation: isolation === undefined ? undefined : { ...isolation, atMs: back(isolation.atMs) },
    resumedAtMs: back(journal.resumedAtMs),
    oldFiles: {},
    readings: undefined,
    ownLeaders: undefined,
    doubt: journal.doubt && { ...journal.doubt, sinceMs: back(journal.doubt.sinceMs) },
  };

  const text = t`The computer's clock was set back, by ${waitText(aheadMs)} or more. Only what is read from now on counts.`;
  return addToLog(moved, nowMs, text);
}

/**
 * Whether a file's modification time (`changedMs`) can be trusted as the time when the agent's output in it was read. A
 * time in the future can't. After the clock was set back, a file may still carry a time from the old clock, so it is
 * trusted only once it has changed since `recordFileTime` first saw it.
 */
export function isFileTimeReliable(
  { oldFiles }: Journal,
  file: string,
  changedMs: number,
  nowMs: number,
): boolean {
  if (changedMs >= nowMs + SET_BACK_MS_MIN) return false;
  return oldFiles === undefined || (oldFiles[file] ?? changedMs) !== changedMs;
}

/** After the clock was set back, remembers a file's modification time when the file is first read. */
export function recordFileTime(journal: Journal, file: string, changedMs: number): Journal {
  const { oldFiles } = journal;
  return oldFiles === undefined || oldFiles[file] !== undefined
    ? journal
    : { ...journal, oldFiles: { ...oldFiles, [file]: changedMs } };
}
