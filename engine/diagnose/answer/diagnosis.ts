/** Judges pasted text from one side or both. Needs no gossip key and no network. */
import type { Message } from "../../base/message.ts";
import type { ProductId } from "../../base/products.ts";
import { makeReport } from "../../judge/makeReport.ts";
import type { StartFile } from "../../protocol/products/dataFolder.ts";
import { isMerge } from "../../view/kinds/findingKinds.ts";
import type { Examined, Hints } from "../../view/report/inputs.ts";
import { toDiagnoseVerdict } from "../../view/report/released.ts";
import type { Report } from "../../view/report/report.ts";
import { tornBy } from "../census/oneCluster.ts";
import { sidesOfMerge } from "../census/sidePairs.ts";
import { isInLane, namesOfSelected, type Lane } from "../census/sides.ts";
import { joinEvidence, type Evidence, type LoggedWarning, type TextLine } from "../evidence/evidence.ts";
import { isPresent } from "../evidence/member.ts";
import { showsMembers } from "../evidence/memberEvents.ts";
import { readPaste } from "../input/paste.ts";
import { examineText } from "./allClear.ts";
import { memberKey } from "../model/comparison.ts";
import { examine } from "../examine/examine.ts";
import { openFailures } from "./failures.ts";
import { surestMerge, type Finding } from "../model/finding.ts";
import type { DiagnosisGap, ReadText } from "./gaps.ts";
import { LogHistory } from "./history.ts";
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
  readonly examined: Examined;
  readonly hints: Hints;
  readonly report: Report;
  /** The groups that only the user can declare to be one pool or two. */
  readonly question: PoolCensus["question"];
  /** What was proved about the members that run. It may hold although others are down. */
  readonly allClear: Message | undefined;
  readonly program: ProductId;
  /** In the order in which to act on them. It lacks those that the report has as effects of others. */
  readonly findings: readonly Finding[];
  /** Undefined unless an agent's data folder was given. */
  readonly nextStart: NextStart | undefined;
  readonly censuses: readonly PoolCensus[];
  /** The two pools that merged, as `--lane`, `--a` and `--b` take them, if the texts show them. */
  readonly sides: readonly [a: string, b: string] | undefined;
  /** The texts have a member list without unread rows, as a runbook needs it. */
  readonly hasReadableList: boolean;
  /** No log has its agent's start. */
  readonly isExcerpt: boolean;
  readonly warnings: readonly LoggedWarning[];
  readonly notes: readonly Note[];
  readonly gaps: readonly DiagnosisGap[];
  readonly unknowns: readonly Caveat[];
  readonly read: Readonly<Record<"lines" | "lists" | "raftConfigurations" | "logs", number>>;
  /** Lines that were not understood: the first few of each text. `unreadCount` counts all of them. */
  readonly unread: readonly TextLine[];
  readonly unreadCount: number;
  /** Names of texts that were too long to be read to their end. */
  readonly cutOff: readonly string[];
}

/** Judges all texts together. Each lane is a group that the user declares to be one pool. */
export function diagnose(texts: readonly PastedText[], lanes: readonly Lane[] = []): Diagnosis {
  return diagnoseRead(
    texts.map(({ text, ...named }) => ({ ...named, ...readPaste(text, named.name) })),
    lanes,
  );
}

/** The same for texts that were read in pieces, and for the files of an agent's data folder. */
export function diagnoseRead(
  texts: readonly ReadText[],
  lanes: readonly Lane[] = [],
  startFiles: readonly StartFile[] = [],
): Diagnosis {
  const evidence = joinEvidence(texts.map((text) => text.evidence));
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

  const { examined, gaps, shown } = examineText({ ...pools, texts, censuses, history }, examination, start);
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
    question,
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

/** The first question with two sides. Once a merge is likely, the next command is the runbook, and no answer. */
function openQuestion(censuses: readonly PoolCensus[], findings: readonly Finding[]): PoolCensus["question"] {
  const isAnswered = findings.some((finding) => isMerge(finding) && finding.certainty !== "possible");
  return isAnswered ? undefined : censuses.find(({ question }) => question?.sides.length)?.question;
}

function presentIn({ lists }: Evidence): ReadonlySet<string> {
  return new Set(lists.flatMap(({ members }) => members.filter(isPresent).map(({ name }) => name)));
}

/** The sides of the surest merge: the two declared lanes, unless they split a cluster; else matching census groups. */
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
    if (tornBy([inA, inB]) === undefined)
      return inB.some(({ name }) => named.has(name)) ? [a.name, b.name] : [b.name, a.name];
  }

  const pair = sidesOfMerge(distinct, evidence.raft, ({ name }) => named.has(name), merge.kind);
  return pair && [pair.a.selector, pair.b.selector];
}
