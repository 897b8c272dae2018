/**
 * Turns what Lanekeeper has read of a cluster into a `Report`: a headline such as "Server srv-3 (10.1.0.3) is down", a status
 * line ("row") for each check (Members, Servers, Leader, ...), and one piece of advice (the next "step"). The command line,
 * the editor and the dashboard all show this report. Other folders may import no other file of `engine/judge`.
 *
 * The work is done on "reasons", which are problems that have no severity or rank yet (`reason.ts`). They pass through the
 * subfolders in this order:
 * - `gather` lists them.
 * - `explain` links causes to effects.
 * - `accept` sets aside what the user has accepted as known, as with `--accept web-7`.
 * - `rate` gives them statuses and an order.
 * - `word` writes the headline and the step.
 *
 * The "survey" travels with them: it says what was read, and has counts such as how many members are alive. `background` has
 * what the user has accepted, and what earlier reports remember.
 *
 * Finding nothing wrong isn't enough to say "healthy". Whatever couldn't be read or explained is a "gap", and each gap is a
 * problem too.
 */
import { asHeading, msg, type Message } from "../base/message.ts";
import { NO_BACKGROUND } from "../view/report/background.ts";
import { hasWanNames, isWanOff } from "../view/cluster/linkedPools.ts";
import type { EarlierPings, Examined, Hints, LiveReadings } from "../view/report/inputs.ts";
import type { Check, Step } from "../view/kinds/reportParts.ts";
import { isAdvanceWarning, type Problem, type Report } from "../view/report/report.ts";
import { EMPTY_SURVEY } from "../view/cluster/survey.ts";
import { isReadFromMemory, type PoolView } from "../view/pool/poolView.ts";
import type { WholeCluster } from "../view/cluster/wholeCluster.ts";
import { conditionsFor } from "./accept/acceptable.ts";
import { stillOpen, withoutAccepted } from "./accept/remainder.ts";
import { setAside, type SetAside } from "./accept/setAside.ts";
import { withAcceptAdvice } from "./word/acceptAdvice.ts";
import { acceptedLine, certificatesLine, leftoversLine, retiredLine } from "./word/backgroundLines.ts";
import { withUntriedAddresses } from "./word/clientAddresses.ts";
import { thisMachineLine, toOpenPorts, withClosedPaths } from "./word/closedPaths.ts";
import { withoutDuplicates } from "./explain/duplicates.ts";
import { gatherExamined, withLinks, withPings } from "./gather/examined.ts";
import { withEarlierPings } from "./rate/earlierPings.ts";
import { explain } from "./explain/explain.ts";
import { federatedNews } from "./gather/otherDatacenters.ts";
import { headlineOf } from "./word/headline.ts";
import { withKnownCauses } from "./word/knownCauses.ts";
import { withLeftovers } from "./explain/leftovers.ts";
import { forgottenClients, joinStates } from "./gather/memberStates.ts";
import { nextStep } from "./word/nextStep.ts";
import { withProblemLines } from "./word/problemLines.ts";
import { withoutBlame } from "./gather/offWan.ts";
import { withOtherReadings } from "./word/otherReadings.ts";
import { withPastedHeadline } from "./word/pastedHeadline.ts";
import { peeringProblems } from "./gather/peerings.ts";
import { withSplitAsCause } from "./gather/peersApart.ts";
import { NO_ANSWER } from "./gather/poolGaps.ts";
import type { Gathered, Reason } from "./reason.ts";
import { retiredIn, withoutRetired, type Retired } from "./explain/retired.ts";
import { unprovedRows } from "./rate/proof.ts";
import { hidesMembers, rowsOf } from "./rate/rows.ts";
import { straysInWan } from "./gather/straysInWan.ts";
import { surveyPool } from "./gather/surveyPools.ts";
import { withServers } from "./gather/servers.ts";
import { rate } from "./rate/severity.ts";
import { shareFor } from "./shares.ts";
import { gatherWatched } from "./gather/watched.ts";
import { forTestCluster, hintsFor } from "./word/testClusterHints.ts";
import { withoutExcused } from "./gather/parting.ts";
import { withKnownMerges } from "./gather/knownMerges.ts";

export interface Readings extends LiveReadings {
  /**
   * The result of a single examination: of pasted text, or of a health check that has just pinged the cluster's own
   * pool.
   */
  readonly examined?: Examined | undefined;
  /** The result of pings between the datacenters, if the WAN pool wasn't checked in another way. */
  readonly links?: Examined | undefined;
  /** The result of an earlier health check of a cluster that is still being watched. */
  readonly pings?: EarlierPings | undefined;
}

/** `hints` adapt the advice to the caller, for example with the command that removes all failed members. */
export function makeReport(readings: Readings, hints: Hints = {}): Report {
  const testCluster = readings.cluster?.own.info.testCluster ?? readings.examined?.testCluster;
  const report =
    testCluster === undefined
      ? reportOn(readings, hints)
      : forTestCluster(reportOn(readings, { ...hints, ...hintsFor(testCluster) }), testCluster);
  return withProblemLines(
    withAcceptAdvice({ ...report, headline: asHeading(report.headline) }, hints.acceptCommand),
    hints.sides ?? [],
    readings.examined?.pasted !== undefined,
  );
}

function reportOn(readings: Readings, given: Hints): Report {
  const { cluster, examined, background = NO_BACKGROUND } = readings;
  const hints =
    cluster !== undefined && isWanOff(cluster.own) ? { ...given, wan: whyNoWan(cluster.own) } : given;
  // The built-in members of a test cluster or a simulation have no Raft, so their report leaves out these rows.
  const without = isBuiltIn(readings) ? (["servers", "leader", "wan"] as const) : [];

  const all = gather(readings);
  // Drop what only looks like trouble because a rebuilt server's old ("retired") name is still listed.
  const retired = retiredIn(all);
  const gathered = retired.length === 0 ? all : withoutRetired(all, retired);
  const distinct = withoutDuplicates(gathered.reasons, cluster);
  // Add accidental merges of two pools that earlier reports have found, and that aren't undone yet.
  const withMerges =
    cluster === undefined ? distinct : withKnownMerges(distinct, background.merges ?? [], cluster);
  const merges = withMerges.flatMap(({ merge }) => merge ?? []);
  const known = { reasons: withMerges, survey: merges.reduce(withoutExcused, gathered.survey) };
  const united = { ...known, reasons: [...withMerges, ...(cluster ? straysInWan(known, cluster) : [])] };
  // Pasted text doesn't say how long ago a client failed, so none of its clients is taken for a leftover (an old
  // failure).
  const { reasons, survey } = examined?.pasted === undefined ? withLeftovers(united, background) : united;
  const explained = { reasons: explain(reasons), survey };

  const aside = setAside(background.accepted, explained, cluster);
  // Combine members in the same state into one reason, and note for each reason how the user could accept it.
  const open = joinStates(stillOpen(explained, aside))
    .map(withoutBlame)
    .map(withSplitAsCause)
    .map((reason) => ({ ...reason, toAccept: conditionsFor(reason, survey) }));

  const whole = compose({ reasons: open, survey }, { aside, retired, cluster }, hints, without);

  // JSON and metrics answer for each pool, so each pool also gets a report of only the reasons that concern it.
  const shares = new Map<string, Report>();
  if (cluster !== undefined && cluster.pools.length > 1) {
    const context = { aside, retired: [], cluster, unproved: whole.unproved };
    for (const pool of cluster.pools)
      shares.set(pool.view.info.id, compose(shareFor(pool, open, cluster), context, hints, without));
  }

  const report = { ...whole, shares, serverLists: readings.serverLists };
  if (examined?.pasted !== undefined) return withPastedHeadline(report, examined.pasted);
  return cluster === undefined ? report : { ...withUntriedAddresses(report, cluster.view), whole: cluster };
}

function isBuiltIn({ cluster, examined }: Readings): boolean {
  const testCluster = cluster?.own.info.testCluster ?? examined?.testCluster;
  return (
    (cluster !== undefined && isReadFromMemory(cluster.own)) ||
    (testCluster !== undefined && !testCluster.real)
  );
}

/** Lists the reasons from everything that was read. One trouble may still be listed several times. */
function gather(readings: Readings): Gathered {
  const { cluster, links, pings, background, gaps = [] } = readings;
  const { reasons, survey } = withLinks(gatherMembers(readings), links);
  const home = (cluster === undefined ? survey : surveyPool(cluster.own)).clusters;
  const forgotten = cluster === undefined ? [] : forgottenClients(background?.deadClients ?? [], cluster);

  const current = withServers(
    { reasons: [...reasons, ...forgotten, ...gaps, ...peeringProblems(survey)], survey: { ...survey, home } },
    home,
  );
  return pings === undefined ? current : withEarlierPings(current, pings);
}

/**
 * The reasons from the live pools, the examination, or both. Without either, the only reason is that nothing has
 * answered.
 */
function gatherMembers({ cluster, examined, gaps = [], isFailing, cause }: Readings): Gathered {
  if (cluster !== undefined) {
    const watched = gatherWatched(cluster, gaps);
    return examined === undefined ? watched : withPings(watched, gatherExamined(examined), cluster);
  }
  if (examined !== undefined) return gatherExamined(examined);

  const unanswered: Reason = isFailing
    ? {
        kind: "silent",
        sentence: cause === undefined ? NO_ANSWER : msg`There has been no answer yet.`,
        cause,
      }
    : { kind: "waiting", sentence: msg`No member has answered yet.` };
  return { reasons: [unanswered], survey: EMPTY_SURVEY };
}

interface Context {
  readonly aside: readonly SetAside[];
  readonly retired: readonly Retired[];
  readonly cluster: WholeCluster | undefined;
  /** For one pool's share: what the whole cluster lacks. No pool has all the proof by itself. */
  readonly unproved?: readonly Check[];
}

/** Rates the reasons and writes the report. `without` are the checks that get a row only if they have a problem. */
function compose(
  gathered: Gathered,
  { aside, retired, cluster, ...given }: Context,
  hints: Hints,
  without: readonly Check[],
): Report {
  const survey = withoutAccepted(gathered.survey, aside, hints.isOneLook);
  const rated = rate({ ...gathered, survey });
  const joined = rated.problems.map((each) => (cluster ? withOtherReadings(each, survey, cluster) : each));
  const withCauses = { ...rated, problems: withKnownCauses(joined) };
  const { problems, notes, explained } = withClosedPaths(withCauses, cluster, survey);
  const accepted = aside.map(({ condition, state, datacenter, reasons }) => ({
    condition,
    state,
    datacenter,
    problems: rate({ ...gathered, reasons: joinStates(reasons) }).problems,
  }));

  const rows = rowsOf(problems, survey, hints, without);
  const isListRead = survey.alive > 0 && !problems.some(hidesMembers);
  const unproved =
    given.unproved ?? unprovedRows(rows, survey, isListRead, cluster !== undefined && isWanOff(cluster.own));
  const context = { survey, isListRead, cluster };
  const stepFor = (first: Problem): Step =>
    nextStep([first, ...problems], { ...context, isOfFirstOnly: true }, hints);

  return {
    ...headlineOf({ problems, rows, survey, unproved, accepted }, hints),
    detail: "",
    further: [],
    rows,
    problems,
    notes,
    explained,
    accepted,
    retired: rate({ survey, reasons: retired.flatMap(({ reasons }) => reasons) }).problems,
    backgroundLines: {
      certificates: certificatesLine(notes),
      retired: retiredLine(retired, problems, survey),
      federated: federatedNews(survey),
      thisMachine: thisMachineLine({ problems, notes }, hints),
      leftovers: leftoversLine(problems, survey, isListRead, hints),
      accepted: acceptedLine(accepted),
    },
    step: nextStep(problems, context, hints),
    steps: new Map([
      ...problems.map((first) => [first, stepFor(first)] as const),
      ...notes.map(
        (note) =>
          [note, isAdvanceWarning(note) ? (note.step ?? []) : toOpenPorts(note, cluster, hints)] as const,
      ),
    ]),
    unproved,
    survey,
    shares: new Map(),
  };
}

/** The text for the WAN row if no server of the pool has the tag `wan_join_port`. */
function whyNoWan(view: PoolView): Message {
  return hasWanNames(view)
    ? msg`this is the WAN pool, read as a LAN pool; start from a server's LAN address`
    : msg`no server has a WAN port`;
}
