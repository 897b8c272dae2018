/** Force-leaves as a dashboard shows them: for one member, for several failed ones, or for two sides. */
import { t } from "../../base/message.ts";
import type { SidesRule } from "../../diagnose/census/sides.ts";
import { placesOfChosen, toChosen } from "../../view/cluster/chosenMembers.ts";
import type { MemberRef, WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { allIds, memberName, type PoolView } from "../../view/pool/poolView.ts";
import type { Report } from "../../view/report/report.ts";
import { refusedSheet, type ChosenMember, type LeaveSheet } from "../../view/separation/commandSheet.ts";
import { refusalText } from "../../view/separation/mayForceLeave.ts";
import { groupOfFile } from "../firewall/format.ts";
import { rosterOfView } from "../firewall/roster.ts";
import { aboutFresh, cleanUpSheet, commandsInTest } from "./cleanUp.ts";
import { forceLeaveFiles } from "./forceLeaveScript.ts";
import { leaveOne } from "./leaveOne.ts";
import type { LeaveOptions } from "./leavePlan.ts";
import { requestForceLeave } from "./leaveRequest.ts";

/** By default for all failed clients. A member that is chosen alone may also be a server. */
export function membersSheet(
  whole: WholeCluster,
  report: Report,
  chosen?: readonly ChosenMember[],
): LeaveSheet {
  const [only] = chosen?.length === 1 ? placesOfChosen(whole, chosen) : [];
  return only === undefined ? cleanUpSheet(whole, report, chosen) : oneSheet(only, whole, report);
}

function oneSheet(place: MemberRef, whole: WholeCluster, report: Report): LeaveSheet {
  const leave = leaveOne(place, { whole, report });
  if (!leave.ok) {
    const { text, kind } = leave.error;
    return {
      ...refusedSheet(text),
      needsRunbook: kind === "runs" || kind === "serverRuns" || kind === "sharedRaft",
    };
  }

  const { advice, line } = leave.value;
  const inTest = place.view.info.plane === "lan" ? commandsInTest([place]) : [];
  return {
    summary: advice,
    warnings: aboutFresh([whole.rowOf(place) ?? []].flat(), whole),
    groups: inTest.length > 0 ? inTest : [{ where: "", lines: [line] }],
    notes: [],
    removes: [toChosen(place)],
  };
}

/** One script for each side that has names to remove. The one to run first comes first. */
export function sidesSheet(
  view: PoolView,
  report: Report,
  sides: SidesRule,
  pace: Pick<LeaveOptions, "batchSize" | "pauseSeconds">,
): LeaveSheet {
  const { plan, sets, obstacle } = requestForceLeave(
    { roster: rosterOfView(view), view, report },
    sides,
    pace,
  );
  const ready = sets.filter(({ targets }) => targets.length > 0);
  const refusals = sets.flatMap(({ refused }) => refused.map((each) => refusalText(each.name, each)));

  const names = new Set(ready.flatMap(({ targets }) => targets.map(({ name }) => name)));
  const places = allIds(view).flatMap((id) => (names.has(memberName(view, id)) ? { view, id } : []));
  const inTest = sides.rest !== undefined && view.info.plane === "lan" ? commandsInTest(places) : [];
  if (inTest.length > 0)
    return { summary: "", warnings: refusals, groups: inTest, notes: [], removes: places.map(toChosen) };

  if (obstacle !== "") return { ...refusedSheet(obstacle), needsRunbook: true };
  if (ready.length === 0) return refusedSheet(refusals[0] ?? t`No member is left to remove.`);

  return {
    summary: plan.isCleanUp
      ? t`If these members are gone for good, run the script.`
      : t`Keep the firewall rules in place until each side has force-left the other, and for 20 s more.`,
    warnings: [...plan.notes, ...refusals],
    groups: ready.map((set) =>
      groupOfFile(forceLeaveFiles(plan, set)[0], t`On one agent of ${set.sideName}`),
    ),
    notes: [t`The script checks each name on the agent before it removes it. Its header says more.`],
    ...(plan.isCleanUp && { removes: places.map(toChosen) }),
  };
}
