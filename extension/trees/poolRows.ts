/** The rows of the *Pools* tree: a cluster, its datacenters, and how it is read. No VS Code here. */
import {
  compareReasons,
  distinctProblems,
  foreignDatacenters,
  hasOutage,
  hasReason,
  isNamed,
  isRingView,
  isTest,
  memberName,
  offersRules,
  outcomeOf,
  RANGES_NAMED_MAX,
  statusText,
  worstText,
  type FindingRow,
  type Outcome,
  type PoolInfo,
  type PoolProblem,
  type PoolStatus,
  type PoolView,
  type WholeCluster,
} from "../../engine/index.ts";
import {
  datacentersOf,
  reasonsAbout,
  wanTrouble,
  type Datacenter,
} from "../../engine/view/clusterDatacenters.ts";
import type { ClusterReason } from "../../engine/view/clusterVerdict.ts";
import { datacenterTexts, headCount, isServer, ownDatacenter } from "../../engine/view/datacenters.ts";
import { isMerge, titleOf } from "../../engine/view/findingKinds.ts";
import { isRaftOnly } from "../../engine/view/poolVerdict.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { CERTAINTY_LABELS, datacenterText } from "../../webview/words.ts";
import { COMMANDS, INCLUDE_MEMBERS } from "../contributions.ts";
import { seedText, type KnownPool } from "../pools/pool.ts";
import { inTrouble, memberRows } from "./memberRows.ts";
import { runningRow, type RunningFacts } from "./recordingRows.ts";
import { openDashboard, plainRow, type RowIcon, type TreeRow } from "./treeRow.ts";

/** Limits for the tree only; the dashboard shows the rest. */
const MERGES_MAX = 5;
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
export function detachedRow(pool: KnownPool): TreeRow {
  return {
    id: `${pool.id}/detached`,
    label: pool.name,
    description: t`not observed · ${seedText(pool)}`,
    icon: "detached",
    contextValue: "pool.detached",
    poolId: pool.id,
    click: [COMMANDS.observePool, { poolId: pool.id }],
    tooltip: t`Click to observe ${pool.name} at ${seedText(pool)}.`,
  };
}

export function poolRow(facts: MainFacts): TreeRow {
  const { pool, status } = facts;
  return {
    id: pool.id,
    label: status?.name ?? pool.name,
    description: joined(summaryOf(facts), pool.environment === "production" ? t`production` : ""),
    icon: status?.isCalm ? ICONS.well : iconOf(status?.reasons ?? [{ kind: "waiting" }]),
    contextValue: menuOf(facts),
    expansion: "expanded",
    poolId: pool.id,
    click: openDashboard(pool.id),
    tooltip: [status && statusText(status), WAYS[wayOf(facts)].means, seedText(pool)].join("\n").trim(),
    below: () => poolChildren(facts),
  };
}

/** The worst comes first, because a narrow view cuts off the end. */
function summaryOf(facts: MainFacts): string {
  const { pool, view, problem, status, parts } = facts;
  if (view === undefined || status === undefined)
    return problem === undefined ? t`asking ${seedText(pool)} …` : t`no answer`;
  if (hasOutage(status) || hasReason(status, "silent")) return worstText(status);
  const ways = new Set([facts, ...parts].map((each) => WAYS[wayOf(each)].word));
  return joined(statusText(status), t`${status.alive} alive`, [...ways].join(" + "));
}

function wayOf({ pool, view }: PoolFacts): PoolInfo["attach"] {
  return view?.info.attach ?? (pool.api === undefined ? "shadow" : "api");
}

/** A pool that is read along with another can't be edited or detached by itself. */
function menuOf(facts: PoolFacts): string {
  return `pool.attached.${isNamed(facts.pool) ? wayOf(facts) : "along"}${facts.recording === undefined ? "" : ".recording"}`;
}

function joined(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join(" · ");
}

const ICONS: Readonly<Record<Outcome, RowIcon>> = {
  merged: "merge",
  trouble: "problem",
  unknown: "unsure",
  well: "well",
};

function iconOf(reasons: readonly Pick<ClusterReason, "kind" | "isOutage">[]): RowIcon {
  const [worst] = [...reasons].sort(compareReasons);
  if (hasOutage({ reasons })) return "outage";
  return worst?.kind === "silent" ? "silent" : ICONS[worst === undefined ? "well" : outcomeOf(worst)];
}

/** The short word beside a pool, and what it means. */
const WAYS: Readonly<Record<PoolInfo["attach"], { readonly word: string; readonly means: string }>> = {
  shadow: { word: t`guest`, means: t`observed without joining, so no member is added` },
  api: { word: t`api`, means: t`read from one agent, as it sees the pool` },
  member: { word: t`member`, means: t`joined, and listed by the others` },
  cluster: { word: "", means: t`members of a test cluster on this machine's loopback` },
  simulation: { word: "", means: t`members of a test cluster in simulated time` },
  recording: { word: t`recording`, means: t`what was seen at an earlier time` },
  evidence: { word: t`evidence`, means: t`read from pasted output` },
};

function poolChildren(facts: MainFacts): TreeRow[] {
  const { whole, parts } = facts;
  const pools = [facts, ...parts];
  if (whole === undefined) return [...connectionRows(facts), ...readingRows(facts)];

  const merges = whole.view.findings
    .filter(isMerge)
    .slice(0, MERGES_MAX)
    .map((each) => mergeRow(whole, each));

  const all = datacentersOf(whole).slice(0, DATACENTERS_MAX);
  const rows = all[0]?.rows ?? [];
  const partsWithOwnRow = parts.filter(
    ({ view }) => view?.info.poolType === "wan" || !all.some((each) => each.view === view),
  );
  const reading = [
    ...partsWithOwnRow.map((part) => partRow(whole, all, part)),
    ...connectionRows(facts),
    ...pools.flatMap(readingRows),
  ];

  // A test cluster always gets datacenter rows, because its own row has no room for the commands of its pool.
  const hasDatacenterRows =
    all.length > 1 || isTest(whole.own) || rows.some((row) => isServer(whole.view, row));
  if (!hasDatacenterRows)
    return [...merges, ...reading, ...memberRows(whole, rows, `${facts.pool.id}/members`)];
  const datacenters = all.map((each) => datacenterRow(whole, each, pools, all.length === 1));
  return [...merges, ...datacenters, ...reading].sort(outagesFirst);
}

export function outagesFirst(a: TreeRow, b: TreeRow): number {
  return Number(b.icon === "outage") - Number(a.icon === "outage");
}

function datacenterRow(
  whole: WholeCluster,
  datacenter: Datacenter,
  pools: readonly PoolFacts[],
  isOnly: boolean,
): TreeRow {
  const { name, view } = datacenter;
  const reasons = reasonsAbout(whole, datacenter);
  const isOpen =
    isOnly || hasReason({ reasons }, "problem", "failed", "serverCrashed", "serverLeft", "offWan");
  const isForeign = foreignDatacenters(view).has(name);

  const { counts, spare } = datacenterTexts(datacenter);
  const isSilent = hasReason({ reasons }, "silent");
  const text = isSilent ? t`last known: ${counts}` : counts;

  // VS Code opens a row by itself only if its id is new.
  const key = `dc/${encodeURIComponent(name)}/${isOpen ? "open" : "closed"}`;
  const row = plainRow(
    view.info.id,
    key,
    iconOf(reasons),
    datacenterText(name),
    joined(text, isForeign ? t`other datacenter` : ""),
  );
  const notes =
    spare === "" || hasReason({ reasons }, "silent", "merge")
      ? []
      : [plainRow(view.info.id, `spare/${key}`, "note", spare, "")];
  return {
    ...row,
    contextValue: datacenterMenu(datacenter, pools),
    expansion: isOpen ? "expanded" : "collapsed",
    below: () => [...serversAndClients(whole, datacenter, row), ...notes],
  };
}

/** The menu of a datacenter: the pool's if it is a whole LAN pool, or a side's if it is one of several in a pool. */
function datacenterMenu({ name, view }: Datacenter, pools: readonly PoolFacts[]): string {
  const foreign = foreignDatacenters(view);
  const pool = pools.find((each) => each.view === view);
  const isHomeOfPool = pool !== undefined && view.info.poolType === "lan" && name === ownDatacenter(view);
  const isSideOfMainPool = foreign.size > 0 && pool === pools[0] && !isTest(view);
  if (isHomeOfPool && !isSideOfMainPool) return menuOf(pool);
  if (!foreign.has(name)) return "dc";
  if (isRingView(view)) return "ring";
  return view.findings.every((finding) => offersRules(view, finding)) ? "dc.foreign" : "dc";
}

function serversAndClients(whole: WholeCluster, { rows }: Datacenter, parent: TreeRow): TreeRow[] {
  const isServerRow = (row: number): boolean => isServer(whole.placeOf(row).view, whole.placeOf(row).id);
  const servers = rows.filter(isServerRow);
  const clients = rows.filter((row) => !isServerRow(row));
  if (servers.length === 0 || clients.length === 0) return memberRows(whole, rows, parent.id);

  const folded = (key: string, label: string, members: readonly number[]): TreeRow => {
    const id = `${parent.id}/${key}`;
    const row = plainRow(parent.poolId, key, "group", label, "");
    return { ...row, id, expansion: "collapsed", below: () => memberRows(whole, members, id) };
  };

  const serverRows = memberRows(whole, servers, parent.id);
  const troubled = new Set(inTrouble(whole, clients).slice(0, TROUBLED_CLIENTS_MAX));
  const rest = clients.filter((row) => !troubled.has(row));
  const [count = "", ...states] = headCount({ view: whole.view, ids: rest }, "client");
  const restRow = { ...folded("clients", count, rest), description: states.join(", ") };
  if (troubled.size === 0) return [...serverRows, restRow];

  // web-7 has failed: it is in sight, and what is healthy is folded.
  const areServersWell = parent.icon !== "outage" && serverRows.every(({ icon }) => icon === "alive");
  return [
    ...(areServersWell ? [folded("servers", t`${servers.length}{1 server|# servers}`, servers)] : serverRows),
    ...memberRows(whole, [...troubled], parent.id),
    ...(rest.length === 0 ? [] : [{ ...restRow, label: t`${rest.length} more` }]),
  ];
}

/** The WAN pool, or an API that adds to a LAN pool. */
function partRow(whole: WholeCluster, all: readonly Datacenter[], part: PoolFacts): TreeRow {
  const { pool, view } = part;
  const reasons = whole.verdict.reasons.filter((reason) => reason.view === view);
  const isSilent = view === undefined || whole.pools.some((each) => each.view === view && each.isStale);
  const isWan = view?.info.poolType === "wan";

  const troubles = (isWan && !isSilent ? all : []).flatMap(({ name }) => {
    const trouble = wanTrouble(whole, view ?? whole.own, name);
    return trouble === undefined
      ? []
      : { degraded: t`${name} degraded`, unreachable: t`${name} unreachable` }[trouble];
  });

  const agent = pool.api === undefined ? undefined : view?.reporters[0]?.member;
  // Without a leader, an agent that runs may refuse its list.
  const silence = view !== undefined && isRaftOnly(view) ? t`no member list` : t`no answer`;
  const unnamed = pool.api === undefined ? pool.name : t`API at ${pool.host}`;
  const name = view === undefined || agent === undefined ? unnamed : t`API of ${memberName(view, agent)}`;
  // The cluster's verdict has a merge only once, however many of its pools are merged.
  const merges = whole.pools
    .find((each) => each.view === view)
    ?.verdict.reasons.filter(({ kind }) => kind === "merge");
  const icon = troubles.length > 0 ? "problem" : iconOf([...reasons, ...(merges ?? [])]);
  return {
    ...plainRow(
      pool.id,
      "part",
      isSilent ? "silent" : icon,
      isWan && whole.own.info.poolType === "lan" ? t`WAN` : name,
      isSilent ? silence : troubles.join(", "),
    ),
    contextValue: menuOf(part),
    click: openDashboard(pool.id),
  };
}

function problemsOf({ view, problem }: PoolFacts): Omit<PoolProblem, "kind">[] {
  return [...(problem === undefined ? [] : [problem]), ...distinctProblems(view)];
}

/** One row for all that limits the reading. Sentences don't fit a row, so they are in its tooltip and in the report. */
function connectionRows(facts: MainFacts): TreeRow[] {
  const pools = [facts, ...facts.parts];
  const problems = pools.flatMap(problemsOf).map(({ message, advice }) => t`${message} ${advice}`);
  const notes = new Set([...problems, ...pools.flatMap(({ status }) => status?.unread ?? [])]);
  if (notes.size === 0) return [];

  const { id } = facts.pool;
  const state = facts.view === undefined ? t`failed` : t`limited`;
  const row = plainRow(id, "problem", problems.length > 0 ? "problem" : "note", t`Connection`, state);
  const tooltip = [...notes].join("\n\n").replaceAll("`", "");
  return [{ ...row, tooltip, click: openDashboard(id, { page: "overview" }) }];
}

/** The rows about how a pool is read. */
function readingRows(facts: PoolFacts): TreeRow[] {
  const { pool, recording, status } = facts;
  const poolId = pool.id;
  const rows: TreeRow[] = recording === undefined ? [] : [runningRow(pool, recording)];

  for (const other of status?.sameAs ?? []) {
    const row = plainRow(poolId, `sameAs/${other.id}`, "merge", t`Same pool as ${other.name}`, "");
    rows.push({ ...row, tooltip: t`${other.address}: each lists the other as alive` });
  }

  if (problemsOf(facts).some(({ mayNeedVia }) => mayNeedVia)) {
    const row = plainRow(poolId, "via", "note", t`Connect Through SSH…`, "");
    rows.push({ ...row, click: [COMMANDS.observePool, { poolId, asksVia: true }] });
  }

  const ranges = status?.leftOut?.slice(0, RANGES_NAMED_MAX) ?? [];
  if (ranges.length > 0) {
    const row = plainRow(poolId, "leftOut", "note", t`Include ${ranges.join(", ")}`, "");
    rows.push({
      ...row,
      tooltip: t`Some members are listed, but not contacted.`,
      click: [INCLUDE_MEMBERS, { poolId, ranges }],
    });
  }

  return rows;
}

/** A tree shows no Markdown, so commands lose their backticks. */
function mergeRow(whole: WholeCluster, shown: FindingRow): TreeRow {
  const { view, finding } = whole.sourceOf(shown);
  const { id, kind, sentence, certainty } = finding;
  return {
    ...plainRow(
      view.info.id,
      `finding/${encodeURIComponent(id)}`,
      "merge",
      textOf(titleOf(kind)),
      CERTAINTY_LABELS[certainty],
    ),
    contextValue: offersRules(view, finding) ? "merge" : "merge.noRules",
    click: openDashboard(whole.own.info.id, { page: "overview" }),
    tooltip: textOf(sentence).replaceAll("`", ""),
  };
}
