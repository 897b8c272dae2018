/** The engine's report for a page: with the picture's names and colours, and with buttons instead of flags. Pure. */
import type { CheckResult } from "../../engine/view/checkResult.ts";
import { hasOutage, type ClusterReason } from "../../engine/view/clusterVerdict.ts";
import { isOutage } from "../../engine/view/findingKinds.ts";
import { clockText } from "../../engine/view/formatting.ts";
import { distinctProblems } from "../../engine/view/poolStatus.ts";
import { CHECK_TITLES, type CheckRow } from "../../engine/view/report/checks.ts";
import { ownServers } from "../../engine/view/report/facts.ts";
import { reportOf, type Hints, type Report } from "../../engine/view/report/report.ts";
import { isLeaderRead } from "../../engine/view/servers.ts";
import { hasReason, type Reason, type Verdict } from "../../engine/view/verdict.ts";
import { findMember, isTest, shownName, type FindingRow, type PoolProblem } from "../../engine/view/view.ts";
import type { WholeCluster } from "../../engine/view/wholeCluster.ts";
import { t, textOf } from "../l10n.ts";
import { canPing } from "./findingActions.ts";
import type { LinkKind } from "./links.ts";
import type { Picture } from "./picture.ts";

export type CheckAction = "checkHealth" | "addGossip" | "addApi" | "setKey";

export interface PageRow extends CheckRow {
  readonly title: string;
  readonly tone: LinkKind;
  readonly findings: readonly FindingRow[];
  readonly action: CheckAction | undefined;
}

export interface PageReport extends Report {
  readonly tone: LinkKind;
  readonly rows: readonly PageRow[];
  /** The finding that the headline and the step are about. */
  readonly lead: FindingRow | undefined;
  /** What keeps Lanekeeper from reading the cluster's pools. */
  readonly problems: readonly PoolProblem[];
}

const TONES = { error: "degraded", warning: "degraded", unchecked: "question", ok: "well" } as const;
const ALARMS = ["broken", "merge"] as const;

export function pageReport(picture: Picture, result?: CheckResult): PageReport {
  const { whole } = picture;
  const problems = whole.pools.flatMap(({ view }) => distinctProblems(view));
  const reasons = whole.verdict.reasons.map((reason) => withShownNames(reason, whole));
  const verdict = withResult({ ...whole.verdict, reasons }, result);
  const report = reportOf(verdict, { ...hintsOf(whole, problems), sides: sideNames(picture) });

  const findingsOf = (some: readonly Reason[]): FindingRow[] =>
    some.flatMap(({ finding }) =>
      whole.view.findings.filter((each) => whole.sourceOf(each).finding === finding),
    );
  const actions = report.rows.map((row) => actionOf(row, whole));
  const rows = report.rows.map((row, at) => ({
    ...row,
    title: titleOf(row, verdict),
    tone: toneOf(row, whole),
    findings: findingsOf(row.reasons),
    // Checks that need the same action share one button.
    action: actions.includes(actions[at], at + 1) ? undefined : actions[at],
  }));

  // A mere doubt has the question mark that it has in the side bar.
  const isDoubt =
    verdict.outcome === "unknown" && report.status === "warning" && !hasReason(verdict, "serverLeft");
  const tone =
    ALARMS.find((alarm) => rows.some((row) => row.tone === alarm)) ??
    (isDoubt ? "question" : TONES[report.status]);
  return { ...report, tone, rows, lead: findingsOf(report.reasons.slice(0, 1))[0], problems };
}

/** A grey "Leader" would contradict a leader in the picture, so it says whose is unknown. */
function titleOf({ check, status }: CheckRow, { seen }: Verdict): string {
  const all = check === "leader" && status === "unchecked" ? ownServers(seen) : [];
  const unread = all.filter((each) => !isLeaderRead(each)).map(({ cluster }) => cluster);
  if (unread.length === 0 || unread.length === all.length) return textOf(CHECK_TITLES[check]);
  return unread.length === 1 ? t`Leader of ${unread.join()}` : t`${unread.length} leaders`;
}

/** As in the side bar and the picture, red is kept for an outage or a split, and a merge has its own colour. */
function toneOf({ check, status, reasons }: CheckRow, { verdict }: WholeCluster): LinkKind {
  if (status !== "error") return TONES[status];
  if (reasons.some(({ kind }) => kind === "merge")) return "merge";

  const isBroken = reasons.some(
    ({ kind, finding }) => kind === "split" || (finding !== undefined && isOutage(finding)),
  );
  return isBroken || (check === "leader" && hasOutage(verdict)) ? "broken" : TONES.error;
}

/** A recorded finding has only its members' ids, and a member with a random name goes by that of its pod. */
function withShownNames(reason: ClusterReason, whole: WholeCluster): Reason {
  const { finding, names = [], view = whole.view } = reason;
  if (finding !== undefined && finding.brief === undefined)
    return { ...reason, names: finding.members.map((id) => shownName(view, id)) };

  const only = names.length === 1 ? findMember(view, names.join()) : undefined;
  return only === undefined ? reason : { ...reason, names: [shownName(view, only)] };
}

/** A health check sees more than a watch, so it rules out an all-clear. But it is older, so it ranks last. */
function withResult(verdict: Verdict, result: CheckResult | undefined): Verdict {
  if (result?.health === undefined) return verdict;
  const { seen, reasons } = verdict;
  const { summary, trouble, pinged } = result.health;
  const dated = (text: string): string => t`Checked at ${clockText(result.atMs)}: ${text}`;

  if (trouble !== undefined && (trouble.check === "network" || reasons.length === 0)) {
    const effect = { ...trouble, status: trouble.status === "error" ? "warning" : trouble.status } as const;
    const step = [{ text: t`See the result of the check, below the picture.` }];
    return { ...verdict, reasons: [...reasons, { kind: "doubt", sentence: dated(summary), effect, step }] };
  }

  return pinged !== "" ? { ...verdict, seen: { ...seen, pinged: dated(pinged) } } : verdict;
}

function hintsOf({ own }: WholeCluster, [problem]: readonly PoolProblem[]): Hints {
  const toSettle =
    problem === undefined ? t`Open a grey check to see what is missing.` : problemText(problem);
  return {
    leader: t`this needs an answer from a server, on its RPC port or through an agent's API`,
    wan: t`this needs a server's WAN port, or its API`,
    network: t`a health check pings the members, to find blocked ports and links`,
    toSettle: [{ text: toSettle }],
    toWait: [{ text: t`If it lasts, read the logs of those agents.` }],
    without: isTest(own) ? ["servers", "leader", "wan"] : [],
  };
}

export function problemText({ message, advice }: PoolProblem): string {
  return t`${message} ${advice}`;
}

/** The two boxes that a merge, or else a question, is about. None if that is ambiguous, or they have no names. */
function sideNames({ links }: Picture): string[] {
  const byUrgency = [
    links.filter(({ kind }) => kind === "merge"),
    links.filter(({ kind }) => kind === "separated"),
    links.filter(({ kind, detail }) => kind === "question" && detail === ""),
  ];
  const [link, ...others] = byUrgency.find((some) => some.length > 0) ?? [];
  return link === undefined || others.length > 0 || link.to.isUnnamed ? [] : [link.from.title, link.to.title];
}

function actionOf({ check, status }: CheckRow, { own, pools }: WholeCluster): CheckAction | undefined {
  if (check === "network" && canPing(own)) return "checkHealth";
  if (status !== "unchecked" || isTest(own)) return undefined;
  if (check === "network") return "addGossip";

  const apis = pools.filter(({ view }) => view.info.attach === "api");
  const problems = apis.flatMap(({ view }) => view.problems);
  if (problems.some(({ kind }) => kind === "forbidden" || kind === "votersRefused")) return "setKey";

  const lacksApi = canPing(own) ? apis.every(({ isStale }) => isStale) : apis.length === 0;
  return lacksApi && ["servers", "leader", "wan"].includes(check) ? "addApi" : undefined;
}
