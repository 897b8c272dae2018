/**
 * The entry point of `lanekeeper diagnose`, and of the same command in the editor. It judges pasted text, such as logs
 * and the output of `consul members`, from one cluster or several. It needs no gossip key and no network.
 *
 * It works out which logged troubles are over, runs the detectors, collects the gaps, and makes the report.
 * `diagnosisText.ts` prints the result. For example, a list that has the servers of both fra and ams in one LAN pool
 * leads to a finding of merged pools, and `sides` then says how to select each of the two.
 *
 * - A "gap" is something that the text doesn't show, and that prevents an all-clear.
 * - A "lane" is a group of members that the user declares to be one pool, with `--lane`.
 * - A "census" groups a pool's members by tags, names or networks, to show whether the pool may hold two clusters.
 */
import type { Message } from "../../base/message.ts";
import type { ProductId } from "../../base/products.ts";
import { makeReport } from "../../judge/makeReport.ts";
import type { StartFile } from "../../protocol/products/dataFolder.ts";
import { isMerge } from "../../view/kinds/findingKinds.ts";
import type { Examined, Hints } from "../../view/report/inputs.ts";
import { toDiagnoseVerdict } from "../../view/report/verdicts.ts";
import type { Report } from "../../view/report/report.ts";
import { tornBy } from "../census/oneCluster.ts";
import { sidesOfMerge } from "../census/sidePairs.ts";
import { isInLane, namesOfSelected, type Lane } from "../census/sides.ts";
import type { Evidence, LoggedWarning, TextLine } from "../evidence/evidence.ts";
import { isPresent } from "../evidence/member.ts";
import { showsMembers } from "../evidence/memberEvents.ts";
import { readPaste } from "../input/paste.ts";
import { examineText } from "./allClear.ts";
import { memberKey } from "../model/comparison.ts";
import { examine } from "../examine/examine.ts";
import { openFailures } from "./failures.ts";
import { surestMerge, type Finding } from "../model/finding.ts";
import type { DiagnosisGap, ReadText } from "./gaps.ts";
import { configsIn, type LintConfigs } from "./configGaps.ts";
import { askAboutSeparate } from "./groupGaps.ts";
import { LogHistory } from "./history.ts";
import { withLatestLists } from "./latestLists.ts";
import { nextStart, type NextStart } from "./nextStart.ts";
import { notesOn, unknownsOf, type Note, type Caveat } from "./notes.ts";
import { censusesOf, type PoolCensus } from "../examine/poolCensus.ts";
import { isMemberList, type Pools } from "../model/pools.ts";
import { weighMessages } from "./warnings.ts";

export type { ReadText };

export interface PastedText extends Pick<ReadText, "name" | "argument"> {
  readonly text: string;
}

export interface Diagnosis {
  /** `examined` and `hints` are the inputs of `report`. They are kept so that an output can remake it with more hints. */
  readonly examined: Examined;
  readonly hints: Hints;
  readonly report: Report;
  /** Set if the members fall into groups that could each be a cluster, and only the user can say whether they are. */
  readonly question: PoolCensus["question"];
  /** The sentence of the all-clear; undefined if there is none. A few failed members don't prevent one. */
  readonly allClear: Message | undefined;
  readonly program: ProductId;
  /** In the order in which to act on them. Findings that the report explains as consequences of others are left out. */
  readonly findings: readonly Finding[];
  /** Whom an agent will rejoin at its next start. Undefined unless its data folder was given. */
  readonly nextStart: NextStart | undefined;
  readonly censuses: readonly PoolCensus[];
  /** The two pools that merged, if the texts show them, as values for `--lane`, `--a` and `--b`: "fra", "10.2.0.0/16". */
  readonly sides: readonly [a: string, b: string] | undefined;
  /**
   * Whether there is a member list, and every row of every list was understood. A runbook can only be made from such
   * lists.
   */
  readonly hasReadableList: boolean;
  /** True if no log includes the start of its agent. */
  readonly isExcerpt: boolean;
  readonly warnings: readonly LoggedWarning[];
  /** Remarks on the input that are neither problems nor gaps (`notes.ts`). */
  readonly notes: readonly Note[];
  readonly gaps: readonly DiagnosisGap[];
  /** What else the user could check. Unlike gaps, these don't prevent an all-clear. */
  readonly unknowns: readonly Caveat[];
  readonly read: Readonly<Record<"lines" | "lists" | "raftConfigurations" | "logs", number>>;
  /** Lines that were not understood: the first few of each text. `unreadCount` counts all of them. */
  readonly unread: readonly TextLine[];
  readonly unreadCount: number;
  /** Names of texts that were too long to be read to their end. */
  readonly cutOff: readonly string[];
}

/**
 * Judges all texts together. Each lane is a group that the user declares to be one pool. `lint` checks the configs in
 * the texts.
 */
export function diagnose(
  texts: readonly PastedText[],
  lanes: readonly Lane[] = [],
  lint?: LintConfigs,
): Diagnosis {
  return diagnoseRead(
    texts.map(({ text, ...named }) => ({ ...named, ...readPaste(text, named.name) })),
    lanes,
    [],
    lint,
  );
}

/**
 * Like `diagnose`, for texts that are already parsed, such as streamed files. `startFiles` come from an agent's data
 * folder.
 */
export function diagnoseRead(
  texts: readonly ReadText[],
  lanes: readonly Lane[] = [],
  startFiles: readonly StartFile[] = [],
  lint?: LintConfigs,
): Diagnosis {
  const evidence = withLatestLists(texts.map((text) => text.evidence));
  const history = new LogHistory(texts, evidence);
  const warnings = weighMessages(texts, history);
  const failures = [...evidence.failures, ...texts.flatMap((text) => openFailures(text, history, evidence))];
  const logs = history.logs();
  const failedStarts = texts.flatMap((text) => history.failedStarts(text));
  const examination = examine({ ...evidence, logs, warnings, failures, failedStarts }, lanes);
  const { all: pools, findings } = examination;
  const censuses = censusesOf(pools);
  const lists = pools.pools.filter(isMemberList);
  const start = startFiles.length === 0 ? undefined : nextStart(startFiles, lanes, presentIn(evidence));

  const configs = configsIn(texts);
  const mistakes = configs.length === 0 ? undefined : lint?.(configs);

  const given = { ...pools, texts, censuses, history, mistakes };
  const { examined, gaps, shown } = examineText(given, examination, start);
  const sides = sidesOf(pools, findings);
  const question = openQuestion(censuses, findings);
  const hints = {
    sides: namesOfSelected(
      question?.sides ?? sides ?? [],
      censuses.flatMap(({ pool }) => pool.members),
    ),
  };

  const report = makeReport({ examined }, hints);
  return {
    examined,
    hints,
    report,
    question: question ?? (findings.length === 0 ? askAboutSeparate(given) : undefined),
    allClear: toDiagnoseVerdict(report) === "apart" ? shown : undefined,
    gaps,
    nextStart: start,
    program: pools.program,
    findings: findings.filter(({ id }) => !report.explained.some(({ finding }) => finding?.id === id)),
    censuses,
    sides,
    hasReadableList: lists.length > 0 && lists.every(({ coverage }) => coverage.unread.length === 0),
    isExcerpt: !logs.some(({ hasStart }) => hasStart),
    warnings,
    notes: [...notesOn(pools)],
    unknowns: [...unknownsOf(pools, findings)],
    read: {
      lines: texts.reduce((sum, { lines }) => sum + lines, 0),
      lists: evidence.lists.filter(({ members }) => members.length > 0).length,
      raftConfigurations: evidence.raft.length,
      logs: evidence.logs.filter(showsMembers).length,
    },
    unread: texts.flatMap(({ unread }) => unread),
    unreadCount: texts.reduce((sum, { unreadCount }) => sum + unreadCount, 0),
    cutOff: texts.flatMap(({ name, isCutOff }) => (isCutOff ? [name] : [])),
  };
}

/**
 * The question to put to the user: are these groups of members meant to be one pool? It comes from the first census that
 * found such groups. There is none once it is likely or certain that two pools have merged: the user's next command is then
 * the runbook that separates them.
 */
function openQuestion(censuses: readonly PoolCensus[], findings: readonly Finding[]): PoolCensus["question"] {
  const isAnswered = findings.some((finding) => isMerge(finding) && finding.certainty !== "possible");
  return isAnswered ? undefined : censuses.find(({ question }) => question?.sides.length)?.question;
}

function presentIn({ lists }: Evidence): ReadonlySet<string> {
  return new Set(lists.flatMap(({ members }) => members.filter(isPresent).map(({ name }) => name)));
}

/**
 * If two pools have merged by accident, returns a selector for each of them, such as "fra" and "10.2.0.0/16". If the
 * user declared two lanes, those are the selectors, unless they would cut through one cluster. Otherwise `sidesOfMerge`
 * derives them from the members.
 *
 * Undefined if a member has no address, or if the user's two lanes leave a member out, overlap, or one of them is empty.
 */
function sidesOf({ pools, lanes, evidence }: Pools, findings: readonly Finding[]): Diagnosis["sides"] {
  const merge = surestMerge(findings);
  const members = pools.flatMap(({ present }) => present);
  if (merge === undefined || members.some(({ ip }) => ip === "")) return undefined;

  const named = new Set(merge.members.map(({ name }) => name));
  const distinct = [...new Map(members.map((member) => [memberKey(member), member])).values()];

  const [a, b, ...others] = lanes;
  const areTwoDeclared = a !== undefined && b !== undefined && b.allBut === undefined && others.length === 0;
  if (areTwoDeclared) {
    const inA = members.filter((member) => isInLane(a, member));
    const inB = members.filter((member) => isInLane(b, member));
    const isEachInOne = members.every((member) => isInLane(a, member) !== isInLane(b, member));
    if (inA.length === 0 || inB.length === 0 || !isEachInOne) return undefined;
    // Put the lane with the members that the finding names second.
    if (tornBy([inA, inB]) === undefined)
      return inB.some(({ name }) => named.has(name)) ? [a.name, b.name] : [b.name, a.name];
  }

  const pair = sidesOfMerge(distinct, evidence.raft, ({ name }) => named.has(name), merge.kind);
  return pair && [pair.a.selector, pair.b.selector];
}
