/**
 * Takes other datacenters into the runbook for LAN pools. If prod is federated with ams, stage's servers are in ams's WAN
 * pool too, and ams keeps both sides connected. Only the user knows whose datacenter it is, so the runbook asks before it
 * offers rules. Then ams's servers are on that side of the same rules.
 */
import { listed, msg, t } from "../../../base/message.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { clusterName, isServer, placedByName } from "../../../diagnose/evidence/member.ts";
import { takesPart } from "../../../view/members/memberStates.ts";
import { lineText } from "../../firewall/plainText.ts";
import { memberNames, otherSideSightings } from "../readings/listChecks.ts";
import { inWanPool } from "../readings/wanChecks.ts";
import { wanCaseOf, type CaseMember, type RunbookCase } from "../state/case.ts";
import { addToLog, type Journal } from "../state/journal.ts";
import type { Relapse, RunbookContext, RunbookStep } from "../state/step.ts";
import { lanes } from "./prepare.ts";

/** The case, with the servers of other datacenters that the lists of a merged WAN pool have newly shown. */
export function withOtherDatacenters(context: RunbookContext): RunbookCase {
  const runbookCase = context.journal.case;
  const { members, federated = [], poolKind, givenRules } = runbookCase;
  // Rules that the user has brought along can't be extended.
  if (wanCaseOf(runbookCase) === undefined || givenRules !== undefined) return runbookCase;

  const wan = inWanPool(context);
  const own = new Set(members.map(clusterName));
  const found = (wan.seen.strangers ?? [])
    .map((member) => placedByName(member, poolKind, "wan"))
    .filter((member) => isServer(member) && !own.has(clusterName(member)))
    .filter(({ name }) => !federated.some((known) => known.name === name));
  if (found.length === 0 || otherSideSightings(wan, 0, takesPart).length === 0) return runbookCase;

  const added = [...Map.groupBy(found, ({ name }) => name).values()]
    .flatMap((rows) => rows.find(({ ip }) => ip !== "") ?? rows.slice(0, 1))
    .map((server, at): CaseMember => {
      const agent = { ...server.agent, wanJoinPort: server.port };
      return { ...server, agent, id: members.length + federated.length + at, side: "apart" };
    });
  return { ...runbookCase, federated: [...federated, ...added] };
}

function unplacedServers(runbookCase: RunbookCase): CaseMember[] {
  if (wanCaseOf(runbookCase) === undefined) return [];
  return (runbookCase.federated ?? []).filter(({ side }) => side === "apart");
}

/** The step `lanes`, which also asks for the side of each other datacenter. */
export const placeEveryone: RunbookStep = {
  ...lanes,
  otherwise: msg`Stop an agent that belongs to neither side. The rules must name all that run.`,
  instruction: ({ case: runbookCase }) =>
    unplacedServers(runbookCase).length === 0
      ? msg`If a list has a member that is on neither side, say which side it belongs to.`
      : msg`Say which side each other datacenter belongs to. It stays federated with that side, and the rules cut it off from the other.`,
  check: (context) => {
    const check = lanes.check(context);
    const byDatacenter = Map.groupBy(unplacedServers(context.journal.case), clusterName);
    if (!check.isDone || byDatacenter.size === 0) return check;

    const unplaced = [...byDatacenter].map(([name, servers]) => ({
      name,
      question: msg`Which side does ${lineText(name, 40)} (${memberNames(servers)}) belong to?`,
    }));
    const names = listed(unplaced.map(({ name }) => lineText(name, 40)));
    return {
      isDone: false,
      progress: msg`both sides are in one WAN pool with ${names}`,
      missing: [],
      unplaced,
    };
  },
};

/** The WAN pool may be read for the first time only after the step `lanes`. */
export function unplacedRelapse({ journal }: RunbookContext): Relapse | undefined {
  const unplaced = unplacedServers(journal.case);
  if (unplaced.length === 0 || journal.verified.lanes === undefined) return undefined;
  return {
    backTo: "lanes",
    reason: msg`The sides also meet through ${memberNames(unplaced)}, which the rules don't cover yet. Keep any rules that are in place.`,
  };
}

/**
 * Gives a side to another datacenter, or to one of its servers. The answer can be changed until the rules are confirmed.
 * Undefined after that, or if nothing has this name.
 */
export function placeDatacenter(
  journal: Journal,
  name: string,
  side: SideKey,
  nowMs: number,
): Journal | undefined {
  const { federated = [], names } = journal.case;
  const isMeant = (server: CaseMember): boolean => server.name === name || clusterName(server) === name;
  const isOpen = wanCaseOf(journal.case) !== undefined && journal.verified.isolate === undefined;
  if (!isOpen || !federated.some(isMeant)) return undefined;

  const placed = federated.map((server) => (isMeant(server) ? { ...server, side } : server));
  const text = t`Recorded: ${lineText(name, 40)} belongs to ${names[side]}.`;
  return addToLog(
    { ...journal, case: { ...journal.case, federated: placed }, stepSinceMs: nowMs },
    nowMs,
    text,
  );
}
