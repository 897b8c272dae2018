/**
 * Routine cleanup of failed members, for `lanekeeper force-leave --failed` and the dashboard. It takes a cluster and
 * Lanekeeper's health report on it. It returns the commands to show (a `LeaveSheet`): one force-leave for each failed
 * client, grouped by the agent on which to run it.
 *
 *     In fra, on srv-1 (10.1.0.4)
 *     consul force-leave web-7
 *
 * Members that aren't safe to remove, such as servers, get a warning with the reason instead.
 *
 * `whole` is the cluster with all its gossip pools. A `row` is a member's index in the cluster's combined list, and
 * `placesOf(row)` gives its entry in each pool: a Consul server has one in its LAN pool and one in the WAN pool.
 */
import { addTo } from "../../base/collections.ts";
import { listed, t } from "../../base/message.ts";
import { hasForceLeave, hasRaft, hasWanPool } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { NEWS_MS } from "../../view/report/background.ts";
import {
  refusedSheet,
  type ChosenMember,
  type CommandGroup,
  type LeaveSheet,
} from "../../view/separation/commandSheet.ts";
import { CLI } from "../../view/text/commandWords.ts";
import { isServer, shownDatacenter } from "../../view/members/datacenters.ts";
import { isAboutHealth } from "../../view/kinds/findingKinds.ts";
import { compareNames, sortedNames } from "../../view/text/nameOrder.ts";
import { exceededLimit, isOnlyInCatalog, mayLackMembers, seenForMs } from "../../view/members/poolFacts.ts";
import { placesOfChosen, toChosen } from "../../view/cluster/chosenMembers.ts";
import { factsOfMember } from "../../view/report/leaveFacts.ts";
import {
  refusalWords,
  refuseForceLeave,
  type BulkFacts,
  type LeaveFacts,
  type LeaveRefusal,
} from "../../view/separation/mayForceLeave.ts";
import { divisionAt, rowsNamedBy } from "../../view/report/places.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import { roleOf } from "../../view/members/role.ts";
import { isKnownClient } from "../../view/cluster/survey.ts";
import { clusterCommand } from "../../view/pool/testClusterInfo.ts";
import { agentName } from "../../view/testCluster/testMembers.ts";
import {
  idsWith,
  isReadFromMemory,
  memberName,
  stateCode,
  stateOf,
  type MemberId,
  type PoolView,
} from "../../view/pool/poolView.ts";
import { stateAt, type MemberRef, type WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { lineText } from "../firewall/plainText.ts";
import { rosterOfView } from "../firewall/roster.ts";
import { partitionsOf } from "./leavePlan.ts";
import { forceLeaveLine } from "./leaveFormats.ts";
import { agentsThatList, membersThatList } from "./listingAgents.ts";

const NAMES_MAX = 20;

type LeftOut = { readonly refusal: LeaveRefusal } | { readonly text: string };

/** The commands for the `chosen` members, or by default for every member that some agent lists as failed. */
export function cleanUpSheet(
  whole: WholeCluster,
  report: Report,
  chosen?: readonly ChosenMember[],
): LeaveSheet {
  const refusal = refusalOf(whole, report);
  if (refusal !== undefined) return refusedSheet(refusal);

  const rows = chosen === undefined ? failedRows(whole) : chosenRows(whole, chosen);
  const divisions = new Map(rows.map((row) => [row, mergeOrSplitOf(row, whole, report)]));
  // If a merge or split affects all of these members, refuse once instead of warning about each.
  const [first = divisionAt(report, whole.own)] = divisions.values();
  if (first !== undefined && rows.every((row) => divisions.get(row) !== undefined))
    return refusedSheet(notYet(first, t`Don't force-leave any member yet.`));

  const troubles = troublesByRow(whole, report);
  const reasonOf = (row: MemberId): LeftOut | undefined => {
    const division = divisions.get(row);
    if (division !== undefined) return { text: notYet(division, t`Don't force-leave them yet.`) };
    const refusal = refuseForceLeave(factsOf(row, whole, report, troubles.get(row)));
    if (refusal !== undefined) return { refusal };
    return /[\r\n]/.test(memberName(whole.view, row))
      ? { text: t`A name with a line break can't be copied safely.` }
      : undefined;
  };
  const answers = rows.map((row) => ({ row, reason: reasonOf(row) }));
  const removable = answers.flatMap(({ row, reason }) => (reason === undefined ? row : []));

  const warnings = [...Map.groupBy(answers, ({ reason }) => JSON.stringify(reason)).values()].flatMap(
    (alike) => {
      const names = sortedNames(alike.map(({ row }) => lineText(memberName(whole.view, row))));
      const reason = alike[0]?.reason;
      return reason === undefined ? [] : leftOutText(names, reason);
    },
  );
  const { testCluster } = whole.own.info;
  const groups = [...Map.groupBy(removable, (row) => shownDatacenter(whole.view, row))]
    .sort(([a], [b]) => compareNames(a, b))
    .flatMap(([datacenter, own]) => {
      if (testCluster === undefined) return commandsIn(datacenter, own, whole);
      const places = own.flatMap((row) => placesToAsk(row, whole).slice(0, 1));
      return commandsInTest(places, t`In ${lineText(datacenter)}`);
    });

  const prune = t`They are then listed as left, which is harmless. Add \`-prune\` after \`force-leave\` only if a name must vanish at once, or is stuck at leaving.`;
  return {
    summary: summaryOf(removable.length, rows.length, testCluster !== undefined),
    warnings: [...aboutFresh(removable, whole), ...warnings],
    groups,
    removes: removable.map((row) => toChosen(whole.placeOf(row))),
    notes: [
      ...(groups.length > 0 && testCluster === undefined ? [prune] : []),
      ...(chosen === undefined ? aboutUnread(whole, report) : []),
    ],
  };
}

function leftOutText(names: readonly string[], leftOut: LeftOut): string {
  const who = listed(names, NAMES_MAX);
  if ("text" in leftOut) return t`Left out: ${who}. ${leftOut.text}`;
  const { reason, advice } = refusalWords(leftOut.refusal, names.length);
  return t`Left out: ${who}: ${reason}. ${advice}`.trimEnd();
}

/** A warning about the members that failed within the last ten minutes, because they may only be restarting. */
export function aboutFresh(rows: readonly MemberId[], { view, pools }: WholeCluster): string[] {
  const nowMs = pools[0]?.nowMs ?? view.atMs;
  const fresh = rows.filter((row) => (seenForMs(view, row, nowMs) ?? Infinity) < NEWS_MS);
  const names = sortedNames(fresh.map((row) => lineText(memberName(view, row))));
  return names.length === 0
    ? []
    : [t`${listed(names, NAMES_MAX)} failed within the last ten minutes, and may come back.`];
}

function summaryOf(removable: number, considered: number, isTest: boolean): string {
  if (removable > 0 && isTest) return t`${removable}{1 failed member|# failed members} can be removed.`;
  if (removable > 0)
    return t`${removable}{1 failed member|# failed members} can be removed. ${removable}{If it is|For each that is} gone for good, run its command.`;
  return considered > 0
    ? t`None of these members gets a command.`
    : t`No agent that was asked lists a failed member.`;
}

function refusalOf({ pools }: WholeCluster, report: Report): string | undefined {
  if (pools.every(({ isStale }) => isStale))
    return t`No agent gives a current member list, so nothing is known to have failed.`;
  if (!hasForceLeave(report.survey.kind))
    return t`This pool has no force-leave. It forgets failed members by itself.`;
  return undefined;
}

/**
 * The merge or split that affects this member, if any. During one, a member that looks failed may be running on the other
 * side.
 */
function mergeOrSplitOf(row: MemberId, whole: WholeCluster, report: Report): Problem | undefined {
  const datacenter = shownDatacenter(whole.view, row);
  const inLan = whole.placesOf(row).filter(({ view }) => view.info.plane === "lan");
  const places = inLan.length > 0 ? inLan : whole.placesOf(row);
  return places.map(({ view }) => divisionAt(report, view, datacenter)).find((each) => each !== undefined);
}

/**
 * The text that refuses a cleanup during a merge or split. It begins with `wait`, unless a firewall already separates
 * the merged pools (`pastMerge`). Then waiting is the wrong advice: both pools must force-leave each other, and these
 * commands would clean only one.
 */
function notYet({ kind, sentence }: Problem, wait: string): string {
  const lead =
    kind === "pastMerge" ? t`Each side must force-leave the other, so cleaning this one isn't enough.` : wait;
  return t`${lead} ${sentence} ${CLI.checkPool} shows what to do.`;
}

/**
 * The members that are failed in some pool. If srv-1 lists web-7 as failed and srv-2 as alive, web-7 is included. A
 * member whose state in that pool is left is not. An agent that has failed itself doesn't count: cut off, it lists all
 * others as failed.
 */
function failedRows(whole: WholeCluster): MemberId[] {
  const isFailed = ({ view, id }: MemberRef): boolean =>
    stateAt({ view, id }) === "failed" ||
    (stateAt({ view, id }) !== "left" &&
      view.reporters.some(
        ({ member, states }) =>
          stateOf(states[id]) === "failed" &&
          (member === undefined || stateAt({ view, id: member }) !== "failed"),
      ));
  return [...Array(whole.view.count).keys()].filter((row) => whole.placesOf(row).some(isFailed));
}

function chosenRows(whole: WholeCluster, chosen: readonly ChosenMember[]): MemberId[] {
  const rows = placesOfChosen(whole, chosen).flatMap((place) => whole.rowOf(place) ?? []);
  return [...new Set(rows)];
}

/** For each member, a problem that says more than that it has failed, such as a wave of failures or a crash loop. */
function troublesByRow(whole: WholeCluster, { problems, explained }: Report): Map<MemberId, Problem> {
  const troubles = [...explained, ...problems].filter(
    ({ kind, finding }) =>
      finding !== undefined &&
      kind !== "manyLeftovers" &&
      (isAboutHealth(finding) || kind === "nameConflict" || kind === "outOfGossip"),
  );
  return new Map(
    troubles.flatMap((problem) => rowsNamedBy(problem, whole).map((row) => [row, problem] as const)),
  );
}

function factsOf(row: MemberId, whole: WholeCluster, report: Report, trouble?: Problem): LeaveFacts {
  const { survey } = report;
  const facts = factsOfMember(whole.placeOf(row), { whole, report });
  const member = {
    cluster: shownDatacenter(whole.view, row),
    isServer: facts.isServer,
    isClient: roleOf(whole.view, row) === "client",
  };
  const inBulk = {
    noAgent: whyNoAgent(row, whole),
    isKnownClient: !hasRaft(survey.kind) || isKnownClient(member, survey),
    trouble: trouble?.sentence,
  };
  return { ...facts, inBulk };
}

function whyNoAgent(row: MemberId, whole: WholeCluster): BulkFacts["noAgent"] {
  const places = whole.placesOf(row);
  if (places.every(({ view }) => view.info.isForwarded)) return "otherDatacenter";
  if (places.every(({ view, id }) => isOnlyInCatalog(view, id))) return "onlyInCatalog";
  return listersOf(row, whole).length === 0 ? "noAnswer" : undefined;
}

/** The agents that still list this member, so that a force-leave works on them. */
function listersOf(row: MemberId, whole: WholeCluster): string[] {
  return [...new Set(placesToAsk(row, whole).flatMap(agentsThatList))];
}

/** The member's entries in pools that are read directly, except pools that have gone silent while others answer. */
function placesToAsk(row: MemberId, whole: WholeCluster): MemberRef[] {
  return whole.placesOf(row).filter(({ view }) => !whole.isOutdated(view) && !view.info.isForwarded);
}

/**
 * Assigns each member to one agent that lists it. Agents that list the most come first, so the user logs in to few hosts.
 */
function commandsIn(datacenter: string, rows: readonly MemberId[], whole: WholeCluster): CommandGroup[] {
  const byAgent = new Map<string, MemberId[]>();
  for (const row of rows) for (const agent of listersOf(row, whole)) addTo(byAgent, agent, row);

  const remaining = new Set(rows);
  return [...byAgent]
    .sort(([, some], [, others]) => others.length - some.length)
    .flatMap(([agent, known]) => {
      const places = known.filter((row) => remaining.delete(row)).map((row) => whole.placeOf(row));
      if (places[0] === undefined) return [];

      const roster = rosterOfView(places[0].view);
      const [partition = ""] = partitionsOf(roster);
      const names = sortedNames(places.map(({ view, id }) => memberName(view, id)));
      return {
        where: datacenter === "" ? t`On ${agent}` : t`In ${lineText(datacenter)}, on ${agent}`,
        lines: names.map((name) => forceLeaveLine({ ...roster, partition }, name)),
      };
    });
}

/**
 * A test cluster, which Lanekeeper runs on this machine, gets one `lanekeeper cluster force-leave` line instead. `consul
 * force-leave` would go to whichever agent the user's shell is set up for, which may be a real one. No terminal
 * reaches the editor's built-in members, so their lines are only for reading, and the editor applies them.
 *
 * Empty for any other pool.
 */
export function commandsInTest(places: readonly MemberRef[], where = ""): CommandGroup[] {
  const [lister] = places.flatMap(membersThatList);
  const view = places[0]?.view;
  if (lister === undefined || view?.info.testCluster === undefined) return [];

  const agent = agentName(lister);
  const members = sortedNames(places.map((place) => memberName(place.view, place.id)));
  const lines = isReadFromMemory(view)
    ? members.map((name) => forceLeaveLine({ ...view.info, partition: "" }, name))
    : [clusterCommand(view.info.testCluster, "force-leave", ...[agent, ...members].map(quoteIfNeeded))];
  return [{ where, lines, forceLeave: { agent, members } }];
}

/** Notes on why there may be more failed members than were found: no client was asked, or a list lacks members. */
function aboutUnread({ pools }: WholeCluster, { survey }: Report): string[] {
  const lans = pools.map(({ view }) => view).filter(({ info }) => info.plane === "lan");
  const hasAskedClient = (view: PoolView): boolean =>
    view.info.attach !== "api" &&
    view.reporters.some(({ member }) => member !== undefined && !isServer(view, member));
  const hasLivingClient = (view: PoolView): boolean =>
    idsWith(view, view.columns.state, stateCode("alive")).some((id) => !isServer(view, id));
  const { withoutClients = [] } = survey;
  const notes: string[] = [];

  if (hasWanPool(survey.kind) && lans.some(hasLivingClient) && !lans.some(hasAskedClient))
    notes.push(
      t`Clients may remember more failed members, because a server forgets them when it restarts. To ask them, add a gossip address with ${CLI.memberRanges}.`,
    );
  if (withoutClients.length > 0)
    notes.push(t`The clients of ${listed(withoutClients)} weren't read. Ask an agent there too.`);
  const [limit] = lans.flatMap((view) => exceededLimit(view) ?? []);
  if (limit !== undefined) notes.push(t`More members may have failed. ${limit.message} ${limit.advice}`);
  else if (lans.length > 0 && lans.every(mayLackMembers))
    notes.push(t`ACLs may hide more members from this token.`);
  return notes;
}
