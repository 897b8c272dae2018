/**
 * Notes for how long the absence of members was accepted. A failure that opens no incident, such as a dead client's, has no
 * entry of its own that could tell.
 */
import { conditionText } from "../../view/report/background.ts";
import { hasProblem, type Report } from "../../view/report/report.ts";
import { asGiven, type Acceptance } from "../acceptances.ts";
import { MEMBERS_MAX, type AcceptedEntry, type JournalEntry } from "../journal.ts";

export function withAcceptedMembers(
  entries: readonly JournalEntry[],
  acceptances: readonly Acceptance[],
  report: Report,
  nowMs: number,
): readonly JournalEntry[] {
  if (hasProblem(report, "silent", "waiting")) return entries;

  const current = report.accepted.flatMap(({ condition, problems }): AcceptedEntry | [] => {
    const members = [...new Set(problems.flatMap(({ names }) => names))].slice(0, MEMBERS_MAX);
    if (condition.kind !== "name" || members.length === 0) return [];
    return { kind: "accepted", acceptance: asGiven(condition, acceptances), members, fromMs: nowMs };
  });
  const open = entries.filter((each) => each.kind === "accepted").filter(({ toMs }) => toMs === undefined);
  const ended = new Set<JournalEntry>(open.filter((each) => !isAmong(each, current)));
  return [
    ...entries.map((each) => (ended.has(each) ? { ...each, toMs: nowMs } : each)),
    ...current.filter((each) => !isAmong(each, open)),
  ];
}

function isAmong({ acceptance }: AcceptedEntry, others: readonly AcceptedEntry[]): boolean {
  return others.some(
    (each) => conditionText(each.acceptance.condition) === conditionText(acceptance.condition),
  );
}
