/**
 * Plans force-leaves that the user asks for directly, on the command line or in the editor, and not as a step of a runbook
 * (the guided procedure that separates merged pools). The user names two groups of members, the sides (`--a dc1 --b dc2`),
 * or picks some members, in which case all others form the side called "the rest". This file gathers the agents' lists,
 * calls `planForceLeave`, and says whether anything forbids showing the commands.
 */
import { splitMembers, type SidesRule } from "../../diagnose/census/sides.ts";
import { makeReport } from "../../judge/makeReport.ts";
import { isGone } from "../../view/members/memberStates.ts";
import { factsForScript, whyNoForceLeave } from "../../view/report/leaveFacts.ts";
import { divisionAt } from "../../view/report/places.ts";
import type { Report } from "../../view/report/report.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import type { ReportedList, Roster } from "../firewall/roster.ts";
import {
  LEAVE_DEFAULTS,
  planForceLeave,
  type LeaveOptions,
  type LeavePlan,
  type LeaveSet,
} from "./leavePlan.ts";
import { agentLists, reportedLists } from "./agentLists.ts";
import { clusterCommand, type TestClusterInfo } from "../../view/pool/testClusterInfo.ts";
import { t } from "../../base/message.ts";

export interface LeaveSource {
  /** The pool's member list. */
  readonly roster: Roster;
  /** The live pool. Undefined for pasted text, which comes with `lists` instead. */
  readonly view: PoolView | undefined;
  /**
   * Lanekeeper's health report on the pool's cluster. If it is absent, as on the command line, one is made from `view`
   * alone.
   */
  readonly report?: Report | undefined;
  readonly lists?: readonly ReportedList[];
}

export interface LeaveAnswer {
  readonly plan: LeavePlan;
  /**
   * The sets to show, each with the names that one side must remove: one for each side, or only the set for "the rest" if
   * the user picked members to remove.
   */
  readonly sets: readonly LeaveSet[];
  /** What must happen before any commands are given; "" if nothing. */
  readonly obstacle: string;
}

/** `sides` must give every member a side. `pace` sets the size of the script's batches and the pause between them. */
export function requestForceLeave(
  { roster, view, report, lists = [] }: LeaveSource,
  sides: SidesRule,
  pace: Pick<LeaveOptions, "batchSize" | "pauseSeconds">,
): LeaveAnswer {
  const split = splitMembers(roster.members, sides);
  const leaving = sides.rest === "b" ? split.a : split.b;
  // True if the pool is live, and the report shows neither a merge with another pool nor a split.
  const isUnmerged =
    view !== undefined &&
    divisionAt(report ?? makeReport({ cluster: new WholeCluster({ view }) }), view) === undefined;
  const plan = planForceLeave(
    roster,
    split,
    { a: sides.a.name, b: sides.b.name },
    {
      ...LEAVE_DEFAULTS,
      ...pace,
      // It is routine cleanup if the user picked members of such a pool, and all of them are already gone.
      isCleanUp: sides.rest !== undefined && isUnmerged && leaving.every(({ state }) => isGone(state)),
      lists: view === undefined ? reportedLists(lists, split) : agentLists(view, split),
      factsOn: view && {
        a: factsForScript(view, idsOf(split.a), report),
        b: factsForScript(view, idsOf(split.b), report),
      },
    },
  );
  const sets = plan.sets.filter(({ on }) => sides.rest === undefined || on === sides.rest);

  const isOne = sides.rest !== undefined && leaving.length === 1;
  // A script needs no check for obstacles here, because it checks each name itself and skips members that still answer.
  const isScript = !isOne && sets.some(({ targets }) => targets.length > 0);
  if (isScript && roster.testCluster !== undefined) {
    const warning = notForTestCluster(roster.testCluster);
    // The script would go to the agent that the user's shell is set up for, not to the local test cluster. So refuse it
    // if the test cluster has real Consul agents. Otherwise show it with a warning, as an example to read.
    const obstacle = roster.testCluster.real === undefined ? "" : warning;
    return { plan: { ...plan, notes: [warning, ...plan.notes] }, sets, obstacle };
  }

  return {
    plan,
    sets,
    obstacle: view === undefined || isScript ? "" : whyNoForceLeave(view, [...idsOf(leaving)], { report }),
  };
}

function idsOf(members: Roster["members"]): Set<number> {
  return new Set(members.map(({ id }) => id));
}

export function notForTestCluster(cluster: TestClusterInfo): string {
  const line = clusterCommand(cluster, "force-leave", "AGENT", "NAME...");
  return t`Don't run a script for a test cluster, because it would ask your shell's agent. Use this instead: ${line}`;
}
