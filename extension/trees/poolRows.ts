/** The rows of the *Pools* tree: a cluster, its datacenters, and its broken links. No VS Code here. */
import {
  distinctProblems,
  foreignDatacenters,
  isGiven,
  isRingView,
  isTest,
  memberName,
  offersRules,
  stateOf,
  statusText,
  worstText,
  type PoolInfo,
  type PoolProblem,
  type PoolStatus,
  type PoolView,
  type WholeCluster,
} from "../../engine/index.ts";
import { datacentersOf, type Datacenter } from "../../engine/view/cluster/clusterDatacenters.ts";
import { clientsText, isServer, ownDatacenter } from "../../engine/view/members/datacenters.ts";
import { isMerge } from "../../engine/view/kinds/findingKinds.ts";
import { hasLeft } from "../../engine/view/members/memberStates.ts";
import { isRaftOnly } from "../../engine/view/members/poolFacts.ts";
import { isKind } from "../../engine/view/kinds/problemKinds.ts";
import { acceptedNote } from "../../engine/view/report/acceptedNote.ts";
import { linkMark } from "../../engine/view/report/linkMarks.ts";
import { problemsAt, unreadIn } from "../../engine/view/report/places.ts";
import {
  hasProblem,
  overallTone,
  toneOf,
  type Problem,
  type Report,
} from "../../engine/view/report/report.ts";
import { isObserver } from "../../engine/view/members/role.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { datacenterText } from "../../webview/words.ts";
import { COMMANDS } from "../contributions.ts";
import type { BadEntry } from "../pools/namedPools.ts";
import { seedText, type KnownPool } from "../pools/pool.ts";
import { inTrouble, memberRows, missingRows } from "./memberRows.ts";
import { datacenterFact, worstMarkText } from "./oneFact.ts";
import { runningRow, type RunningFacts } from "./recordingRows.ts";
import { openDashboard, plainRow, TONE_ICONS, type TreeRow } from "./treeRow.ts";

/** Limits for the tree only; the dashboard shows the rest. */
const TROUBLED_CLIENTS_MAX = 5;
const DATACENTERS_MAX = 100;

/** What the tree needs to know of a pool. */
export interface PoolFacts {
  readonly pool: KnownPool;
  readonly view: PoolView | undefined;
  readonly problem: Omit<PoolProblem, "kind"> | undefined;
  readonly status: PoolStatus | undefined;
  /** The recording that is being written, if there is one. */
  readonly recording?: RunningFacts | undefined;
}

/** The facts of a cluster's main pool. */
export interface MainFacts extends PoolFacts {
  readonly whole: WholeCluster | undefined;
  readonly parts: readonly PoolFacts[];
}

/** The row of an unobserved pool. It has its own id, or VS Code would keep it collapsed once the pool is observed. */
export function detachedRow(pool: KnownPool, hasNamesake = false): TreeRow {
  return {
    id: `${pool.id}/detached`,
    label: pool.name,
    description: hasNamesake ? seedText(pool) : t`not observed`,
    icon: "detached",
    contextValue: "pool.detached",
    poolId: pool.id,
    click: [COMMANDS.observePool, { poolId: pool.id, wasDetached: true }],
    tooltip: t`Click to observe ${pool.name} at ${seedText(pool)}.`,
  };
}

/** A click opens `file`, the URI of `clusters.yaml`. */
export function badEntryRow({ name, fault }: BadEntry, file: object): TreeRow {
  return {
    ...plainRow("", `badEntry/${name}`, "problem", name, t`has a mistake`),
    click: ["vscode.open", file],
    tooltip: fault,
  };
}

export function poolRow(facts: MainFacts, report: Report): TreeRow {
  const { pool, view, status } = facts;
  const label = status?.name ?? pool.name;
  const isCurrent = view !== undefined && status !== undefined && !hasProblem(status, "silent");
  const summary = status ? joined(statusText(status), isCurrent ? t`${status.alive} alive` : "") : "";
  return {
    id: pool.id,
    label,
    description: joined(clusterFact(facts, report), pool.environment === "production" ? t`production` : ""),
    icon: TONE_ICONS[overallTone(report)],
    contextValue: menuOf(facts),
    expansion: "expanded",
    poolId: pool.id,
    click: openDashboard(pool.id),
    tooltip: [summary, ...connectionLines(facts)].join("\n").trim(),
    ariaLabel: `${label}, ${summary || clusterFact(facts, report)}`,
    below: () => poolChildren(facts, report),
  };
}

/** The worst problem, or else what is accepted and how many are alive. The tooltip has all problems. */
function clusterFact(facts: MainFacts, report: Report): string {
  const { pool, view, problem, status } = facts;
  if (view === undefined || status === undefined)
    return problem === undefined ? t`asking ${seedText(pool)} …` : t`no answer`;
  if (status.problems.some(({ tone }) => tone !== "known")) return worstText(status);
  return joined(
    textOf(acceptedNote(report)),
    t`${status.alive} alive`,
    wayOf(facts) === "member" ? t`joined` : "",
  );
}

function wayOf({ pool, view }: PoolFacts): PoolInfo["attach"] {
  return view?.info.attach ?? (pool.api === undefined ? "shadow" : "api");
}

/** A pool that is read along with another can't be edited or detached by itself. */
function menuOf(facts: PoolFacts): string {
  const way = isGiven(facts.pool) ? wayOf(facts) : "along";
  const merge = facts.view?.findings.some(isMerge) === true ? ".merge" : "";
  return `pool.attached.${way}${merge}${facts.recording === undefined ? "" : ".recording"}`;
}

function joined(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join(" · ");
}

const WAYS: Readonly<Record<PoolInfo["attach"], string>> = {
  shadow: t`observed without joining, so no member is added`,
  api: t`read from one agent, as it sees the pool`,
  member: t`joined, and listed by the others`,
  cluster: t`members of a test cluster on this machine's loopback`,
  simulation: t`members of a test cluster in simulated time`,
  recording: t`what was seen at an earlier time`,
  evidence: t`read from pasted output`,
};

function poolChildren(facts: MainFacts, report: Report): TreeRow[] {
  const { whole, parts } = facts;
  const pools = [facts, ...parts];
  if (whole === undefined) return [];

  const all = datacentersOf(whole).slice(0, DATACENTERS_MAX);
  const rows = all[0]?.rows ?? [];
  const partsWithOwnRow = parts.filter(
    ({ view }) => view?.info.plane === "wan" || !all.some((each) => each.view === view),
  );
  const reading = [
    ...partsWithOwnRow.flatMap((part) => partRow(whole, report, part) ?? []),
    ...pools.flatMap(({ pool, recording }) => (recording === undefined ? [] : runningRow(pool, recording))),
  ];

  // A test cluster always gets datacenter rows, because its own row has no room for the commands of its pool.
  const hasDatacenterRows =
    all.length > 1 || isTest(whole.own) || rows.some((row) => isServer(whole.view, row));
  if (!hasDatacenterRows)
    return [
      ...reading,
      ...missingRows(whole, report),
      ...memberRows(whole, report, rows, `${facts.pool.id}/members`),
    ];
  const datacenters = all.map((each) => datacenterRow(whole, report, each, pools, all.length === 1));
  return [...linkRows(whole, report), ...datacenters, ...reading].sort(outagesFirst);
}

/** A link has a row only while a problem is about it. */
function linkRows({ own }: WholeCluster, report: Report): TreeRow[] {
  const links = report.problems.flatMap(({ subject }) => (subject.kind === "link" ? [subject.between] : []));
  const byName = new Map(links.map((ends) => [ends.toSorted().join(" ↔ "), linkMark(report, ends)]));
  return [...byName].map(([name, { tone, word }]) => ({
    ...plainRow(own.info.id, `link/${encodeURIComponent(name)}`, TONE_ICONS[tone], name, word),
    click: openDashboard(own.info.id, { page: "overview" }),
  }));
}

export function outagesFirst(a: TreeRow, b: TreeRow): number {
  return Number(b.icon === "outage") - Number(a.icon === "outage");
}

function datacenterRow(
  whole: WholeCluster,
  report: Report,
  datacenter: Datacenter,
  pools: readonly PoolFacts[],
  isOnly: boolean,
): TreeRow {
  const { name, view } = datacenter;
  const problems = problemsAt(report, name, view);
  const news = problems.filter(({ tone }) => tone !== "known");
  const isOpen = isOnly || news.some(isWorthOpening);

  // VS Code opens a row by itself only if its id is new.
  const key = `dc/${encodeURIComponent(name)}/${isOpen ? "open" : "closed"}`;
  const row = plainRow(
    view.info.id,
    key,
    TONE_ICONS[toneOf(problems)],
    datacenterText(name),
    datacenterFact(whole, report, datacenter, news[0]),
  );
  return {
    ...row,
    contextValue: datacenterMenu(datacenter, pools),
    expansion: isOpen ? "expanded" : "collapsed",
    below: () => serversAndClients(whole, report, datacenter, row),
  };
}

/** A suspicion lasts only seconds, and a merge is about all members. */
function isWorthOpening(problem: Problem): boolean {
  if (problem.status === "error") return problem.check !== "merges";
  return isKind(problem, "failed", "serverCrashed", "serverLeft", "offWan", "peerMissing");
}

/** The menu of a datacenter: the pool's if it is a whole LAN pool, or a side's if it is one of several in a pool. */
function datacenterMenu({ name, view }: Datacenter, pools: readonly PoolFacts[]): string {
  if (view.info.isForwarded) return "";

  const foreign = foreignDatacenters(view);
  const pool = pools.find((each) => each.view === view);
  const isHomeOfPool = pool !== undefined && view.info.plane === "lan" && name === ownDatacenter(view);
  const isSideOfMainPool = foreign.size > 0 && pool === pools[0] && !isTest(view);
  if (isHomeOfPool && !isSideOfMainPool) return menuOf(pool);
  if (!foreign.has(name)) return "dc";
  if (isRingView(view)) return "ring";
  return view.findings.every((finding) => offersRules(view, finding)) ? "dc.foreign" : "dc";
}

function serversAndClients(
  whole: WholeCluster,
  report: Report,
  datacenter: Datacenter,
  parent: TreeRow,
): TreeRow[] {
  const { rows } = datacenter;
  const isServerRow = (row: number): boolean => isServer(whole.placeOf(row).view, whole.placeOf(row).id);
  const servers = rows.filter(isServerRow);
  const observers = rows.filter((row) => isObserver(whole.view, row));
  const clients = rows.filter((row) => !isServerRow(row) && !observers.includes(row));
  if (servers.length === 0 || clients.length === 0) return memberRows(whole, report, rows, parent.id);

  const folded = (key: string, label: string, members: readonly number[]): TreeRow => {
    const id = `${parent.id}/${key}`;
    const row = plainRow(parent.poolId, key, "group", label, "");
    return { ...row, id, expansion: "collapsed", below: () => memberRows(whole, report, members, id) };
  };

  const serverRows = memberRows(whole, report, servers, parent.id);
  const troubled = new Set(inTrouble(whole, report, clients).slice(0, TROUBLED_CLIENTS_MAX));
  const rest = clients.filter((row) => !troubled.has(row));
  const restCount = rest.filter((row) => !hasLeft(stateOf(whole.view.columns.state[row]))).length;
  const restRow = {
    ...folded("clients", clientsText(datacenter, restCount), rest),
    description: restCount === 0 ? t`${rest.length}{1 has|# have} left` : worstMarkText(whole, report, rest),
  };
  const observerRows = memberRows(whole, report, observers, parent.id);
  if (troubled.size === 0) return [...serverRows, restRow, ...observerRows];

  // web-7 has failed: it is in sight, and what is healthy is folded.
  const areServersWell = parent.icon !== "outage" && serverRows.every(({ icon }) => icon === "alive");
  return [
    ...(areServersWell ? [folded("servers", t`${servers.length}{1 server|# servers}`, servers)] : serverRows),
    ...memberRows(whole, report, [...troubled], parent.id),
    ...(restCount === 0 ? memberRows(whole, report, rest, parent.id) : [restRow]),
    ...observerRows,
  ];
}

/** A pool or a way into the cluster that has stopped answering, so that it can be detached. */
function partRow(whole: WholeCluster, report: Report, part: PoolFacts): TreeRow | undefined {
  const { pool, view, problem } = part;
  if (view === undefined && problem === undefined) return undefined;

  const isSilent =
    view === undefined || hasProblem({ problems: unreadIn(report, view) }, "silent", "unheard");
  const isWan = view?.info.plane === "wan";
  if (!isSilent) return undefined;

  const agent = pool.api === undefined ? undefined : view?.reporters[0]?.member;
  // Without a leader, an agent that runs may refuse its list.
  const silence = view !== undefined && isRaftOnly(view) ? t`no member list` : t`no answer`;
  const unnamed = pool.api === undefined ? pool.name : t`API at ${pool.host}`;
  const name = view === undefined || agent === undefined ? unnamed : t`API of ${memberName(view, agent)}`;
  return {
    ...plainRow(pool.id, "part", "silent", isWan && whole.own.info.plane === "lan" ? t`WAN` : name, silence),
    contextValue: menuOf(part),
    click: openDashboard(pool.id),
  };
}

function problemsOf({ view, problem }: PoolFacts): Omit<PoolProblem, "kind">[] {
  return [...(problem === undefined ? [] : [problem]), ...distinctProblems(view)];
}

/** How the cluster is read, and what limits that. The dashboard has the buttons that mend it. */
function connectionLines(facts: MainFacts): string[] {
  const pools = [facts, ...facts.parts];
  const lines = new Set([
    ...pools.filter(({ pool }) => isGiven(pool)).map((way) => `${seedText(way.pool)}: ${WAYS[wayOf(way)]}`),
    ...pools.flatMap(problemsOf).map(({ message, advice }) => t`${message} ${advice}`),
    ...pools.flatMap(({ status }) => status?.unread ?? []),
  ]);
  return [...lines].map((line) => line.replaceAll("`", ""));
}
