/** Makes the rows of the *Pools* tree from the view of a pool. No VS Code here. */
import { isMerge } from "../../engine/view/findingKinds.ts";
import {
  compareNames,
  countStates,
  foreignDatacenters,
  hasReason,
  isDown,
  isForeign,
  isRingView,
  memberDatacenter,
  memberName,
  memberRow,
  momentText,
  offersRules,
  RANGES_NAMED_MAX,
  sortedByName,
  stateOf,
  statusText,
  type FindingRow,
  type MemberId,
  type Outcome,
  type PoolInfo,
  type PoolProblem,
  type PoolStatus,
  type PoolView,
  type WholeCluster,
} from "../../engine/index.ts";
import { shownName } from "../../engine/view/view.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { CERTAINTY_LABELS, countText, datacenterText, raftText, STATE_WORDS } from "../../webview/words.ts";
import { COMMANDS, INCLUDE_MEMBERS } from "../contributions.ts";
import { isNamed, seedText, type KnownPool } from "../pools/pool.ts";
import { runningRow, type RunningFacts } from "./recordingRows.ts";
import type { RowIcon, TreeRow } from "./treeRow.ts";

/** At most this many children are below one row; the dashboard has all members. */
export const CHILDREN_MAX = 200;
/** At most this many findings are listed; the dashboard has all of them. */
const FINDINGS_MAX = 5;

/** What the tree needs to know of a pool. */
export interface PoolFacts {
  readonly pool: KnownPool;
  /** That of `whole`, if there is one. */
  readonly view: PoolView | undefined;
  readonly whole?: WholeCluster | undefined;
  /** The WAN pool and the APIs that add to it. */
  readonly parts?: readonly PoolFacts[];
  readonly problem: Omit<PoolProblem, "kind"> | undefined;
  /** Absent until it is known. */
  readonly status?: PoolStatus | undefined;
  /** The recording that is being written, if there is one. */
  readonly recording?: RunningFacts | undefined;
}

/** A pool that isn't observed. With the same id as when it is, VS Code would keep its row collapsed then. */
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

export function poolRow(facts: PoolFacts): TreeRow {
  const { pool, view, status, recording } = facts;
  const way = view?.info.attach ?? (pool.api === undefined ? "shadow" : "api");
  return {
    id: pool.id,
    label: apiLabel(facts) ?? status?.name ?? pool.name,
    description: poolText(facts),
    icon: status?.reasons[0]?.kind === "silent" ? "silent" : ICONS[status?.outcome ?? "unknown"],
    contextValue: `pool.attached.${isNamed(pool) ? way : "wan"}${recording === undefined ? "" : ".recording"}`,
    expansion: status?.partOf === undefined || poolChildren(facts).length > 0 ? "expanded" : undefined,
    poolId: pool.id,
    click: openDashboard(pool, {}),
    tooltip: [pool.name, poolText(facts), WAYS[way].means, seedText(pool)].join("\n"),
  };
}

/** An API that adds to a cluster has the cluster's name, which would read as a second cluster. */
function apiLabel({ pool, view, status }: PoolFacts): string | undefined {
  const agent = view?.reporters[0]?.member;
  if (view === undefined || agent === undefined || status?.partOf === undefined) return undefined;
  return pool.api !== undefined && isNamed(pool) ? t`API of ${memberName(view, agent)}` : undefined;
}

/** The worst comes first, because a narrow view cuts off the end. */
function poolText(facts: PoolFacts): string {
  const { pool, view, problem, status } = facts;
  if (view === undefined) return problem === undefined ? t`asking ${seedText(pool)} …` : t`no answer`;
  const { alive } = countStates(view);
  return joined(
    status === undefined ? "" : statusText(status),
    isStale(facts) ? t`last ${alive} alive` : t`${alive} alive`,
    [
      ...new Set(
        [facts, ...(facts.parts ?? [])].flatMap(({ view }) => (view ? WAYS[view.info.attach].word : [])),
      ),
    ].join(" + "),
    pool.environment === "production" ? t`production` : "",
  );
}

/** Whether the view may be out of date. */
function isStale({ problem, status }: PoolFacts): boolean {
  return problem !== undefined || (status !== undefined && hasReason(status, "silent"));
}

function joined(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join(" · ");
}

function openDashboard({ id }: KnownPool, target: object): NonNullable<TreeRow["click"]> {
  return [COMMANDS.openDashboard, { poolId: id, keepsFocus: true, ...target }];
}

/** A collapsed pool has only this row to show that something is wrong with it. */
const ICONS: Readonly<Record<Outcome, RowIcon>> = {
  merged: "merge",
  trouble: "problem",
  unknown: "unsure",
  well: "pool",
};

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

/** The rows below a row. Pure, and cheap enough to call after every delta. */
export function childRows(facts: PoolFacts, parent: TreeRow): TreeRow[] {
  const { view } = facts;
  const path = parent.id.slice(facts.pool.id.length);
  if (path === "") return poolChildren(facts);
  if (view === undefined) return [];
  const [, kind = "", datacenter = ""] = path.split("/").map(decodeURIComponent);
  const members =
    kind === "attention" ? attentionIds(view) : kind === "dc" ? membersOf(view, datacenter) : [];
  const rows = members.slice(0, CHILDREN_MAX).map((id) => memberItem(facts, view, id, kind));
  if (members.length <= CHILDREN_MAX) return rows;
  const more = group(
    facts,
    `more${path}`,
    "note",
    t`${members.length - CHILDREN_MAX + 1} more`,
    t`in the dashboard`,
  );
  return [...rows.slice(0, -1), { ...more, click: openDashboard(facts.pool, { page: "members" }) }];
}

/**
 * Members that are suspect or failed, or that a finding about them names. By name, so that none changes its
 * place with its state. A merge has a row of its own, however many members it has.
 */
function attentionIds(view: PoolView): MemberId[] {
  const named = new Set(view.findings.flatMap((finding) => (isMerge(finding) ? [] : finding.members)));
  const ids: MemberId[] = [];
  for (let id = 0; id < view.count; id += 1)
    if (
      isDown(stateOf(view.columns.state[id])) ||
      (named.has(id) && stateOf(view.columns.state[id]) !== "reaped")
    )
      ids.push(id);
  return sortedByName(view, ids);
}

/** The number in the badge: members that need attention, and findings that name none of them. */
export function attentionCount(view: PoolView, areMergesShown: boolean): number {
  const ids = new Set(attentionIds(view));
  const others = view.findings.filter((finding) =>
    isMerge(finding) ? areMergesShown : !finding.members.some((id) => ids.has(id)),
  );
  return ids.size + others.length;
}

/**
 * The lines of a member's tooltip: plain text, since names are untrusted, and without ages, since it never
 * updates.
 */
export function memberFacts(
  view: PoolView,
  id: MemberId,
  nowMs: number,
): readonly (readonly [string, string])[] {
  const member = memberRow(view, id);
  const state = STATE_WORDS[member.state];
  const since = momentText(member.stateSinceMs, nowMs);
  const accusers = view.accusations
    .filter((accusation) => accusation.accused === id)
    .map((accusation) => memberName(view, accusation.accuser));
  return [
    [t`State`, member.stateSinceMs === 0 ? state : t`${state} since ${since}`],
    [t`Role`, raftText(view, id)],
    [t`Address`, member.address],
    [t`Datacenter`, member.datacenter === "" ? t`unknown` : member.datacenter],
    [t`Incarnation`, String(member.incarnation)],
    [t`Round-trip time`, member.rttMs === undefined ? t`unknown` : t`${member.rttMs.toFixed(1)} ms`],
    [t`Suspected by`, accusers.join(", ")],
    [
      t`Tags`,
      Object.entries(member.tags)
        .map(([key, value]) => `${key}=${value}`)
        .join(" "),
    ],
    [t`Last seen`, momentText(member.lastSeenMs, nowMs)],
    [t`As seen by`, view.reporters.map((reporter) => reporter.address).join(", ")],
  ].filter((fact): fact is [string, string] => fact[1] !== "");
}

/** The rows about how a pool is read. */
function readingRows(facts: PoolFacts): TreeRow[] {
  const { pool, view, problem, recording } = facts;
  const rows: TreeRow[] = recording === undefined ? [] : [runningRow(pool, recording)];
  const problems = [...(problem === undefined ? [] : [problem]), ...(view?.problems ?? [])];
  for (const [index, { message, advice }] of problems.entries())
    rows.push(group(facts, `problem/${index}`, "problem", textOf(message), textOf(advice)));
  for (const other of facts.status?.sameAs ?? []) {
    const detail = t`${other.address}: each lists the other as alive`;
    rows.push(group(facts, `sameAs/${other.id}`, "merge", t`Same pool as ${other.name}`, detail));
  }
  if (problems.some(({ mayNeedVia }) => mayNeedVia)) {
    const row = group(facts, "via", "note", t`Connect Through SSH…`, "");
    rows.push({ ...row, click: [COMMANDS.observePool, { poolId: pool.id, asksVia: true }] });
  }
  return rows;
}

function unreadRows(facts: PoolFacts): TreeRow[] {
  const { pool, status } = facts;
  const rows = status?.wanNote === undefined ? [] : [group(facts, "wanNote", "note", status.wanNote, "")];
  const ranges = status?.leftOut?.slice(0, RANGES_NAMED_MAX) ?? [];
  if (ranges.length > 0) {
    const row = group(
      facts,
      "leftOut",
      "note",
      t`Include ${ranges.join(", ")}`,
      t`listed, but not contacted`,
    );
    rows.push({ ...row, click: [INCLUDE_MEMBERS, { poolId: pool.id, ranges }] });
  }
  return rows;
}

function poolChildren(facts: PoolFacts): TreeRow[] {
  const { view, whole, status, parts = [] } = facts;
  const rows = readingRows(facts);
  if (view === undefined || status?.partOf !== undefined)
    return [...rows, ...unreadRows(facts), ...parts.map(poolRow)];
  rows.push(...view.findings.slice(0, FINDINGS_MAX).map((finding) => findingRow(facts, view, finding)));
  rows.push(...unreadRows(facts));
  const attention = attentionIds(view).length;
  const needy = group(facts, "attention", "attention", t`Needs attention`, `${attention}`);
  if (attention > 0) rows.push({ ...needy, expansion: "expanded" });
  const own = new Map(whole === undefined ? [] : datacenters(whole.own));
  const foreign = foreignDatacenters(view);
  const hasRules = view.findings.every((finding) => offersRules(view, finding));
  const groups = datacenters(view);
  // A single datacenter would only repeat the pool.
  for (const [datacenter, count] of groups.length > 1 ? groups : []) {
    const key = `dc/${encodeURIComponent(datacenter)}`;
    const row = group(facts, key, "group", datacenterText(datacenter), countText(count, "member"));
    const description = `${row.description} · ${t`other datacenter`}`;
    const contextValue = isRingView(view) ? "ring" : hasRules ? "dc.foreign" : "dc";
    // Rules and force-leave for a datacenter of the WAN pool are in the menu of that pool's row.
    const isRemote = whole !== undefined && !own.has(datacenter);
    if (foreign.has(datacenter)) rows.push({ ...row, icon: "merge", description, contextValue });
    else rows.push(isRemote ? { ...row, contextValue: "remote" } : row);
  }
  return [...rows, ...parts.map(poolRow)];
}

/** A tree shows no Markdown, so commands lose their backticks. */
function findingRow(facts: PoolFacts, whole: PoolView, shown: FindingRow): TreeRow {
  const { id, sentence, certainty, firstStep } = shown;
  const { view, finding } = facts.whole?.sourceOf(shown) ?? { view: whole, finding: shown };
  const label = textOf(sentence).replaceAll("`", "");
  const icon = isMerge(finding) ? "merge" : "problem";
  return {
    ...group(facts, `finding/${encodeURIComponent(id)}`, icon, label, CERTAINTY_LABELS[certainty]),
    contextValue: !isMerge(finding) ? "finding" : offersRules(view, finding) ? "merge" : "merge.noRules",
    poolId: facts.whole === undefined ? facts.pool.id : view.info.id,
    click: openDashboard(facts.pool, { page: "overview" }),
    tooltip: firstStep === "" ? label : `${label}\n${t`First step: ${firstStep}`.replaceAll("`", "")}`,
  };
}

/** A row that isn't a member. The first word of its key says what it is. */
function group({ pool }: PoolFacts, key: string, icon: RowIcon, label: string, description: string): TreeRow {
  const [kind = ""] = key.split("/");
  const expansion = kind === "dc" || kind === "attention" ? "collapsed" : undefined;
  return {
    id: `${pool.id}/${key}`,
    label,
    description,
    icon,
    contextValue: kind,
    expansion,
    poolId: pool.id,
  };
}

function memberItem(facts: PoolFacts, view: PoolView, id: MemberId, location: string): TreeRow {
  const { pool, whole } = facts;
  const place = whole?.placeOf(id);
  const [poolId, member] = place === undefined ? [pool.id, id] : [place.view.info.id, place.id];
  const of = poolId === pool.id ? {} : { of: poolId };
  const { state, stateSinceMs, address } = memberRow(view, id);
  const word = STATE_WORDS[state];
  const isTimed = state !== "alive" && stateSinceMs !== 0;
  // Not its age: VS Code drops a click, and closes a tooltip, whenever a row is refreshed.
  const now = isTimed ? t`${word} since ${momentText(stateSinceMs, view.atMs)}` : word;
  const isOther = isForeign(view, id);
  const isAbout = location === "attention" && state === "alive";
  return {
    id: `${pool.id}/${location}/m${member}${of.of ?? ""}`,
    label: shownName(view, id),
    description: joined(
      isStale(facts) ? t`was ${word}` : now,
      isOther ? t`other side` : isAbout ? t`named by a finding` : "",
      raftText(view, id),
      address,
    ),
    icon: isStale(facts)
      ? "unknown"
      : state !== "alive"
        ? state
        : isOther
          ? "merge"
          : isAbout
            ? "problem"
            : state,
    contextValue: `member.${state}`,
    poolId,
    member,
    click: openDashboard(pool, { member, ...of }),
  };
}

/** Datacenters with their number of members, sorted by name; reaped members are not counted. */
function datacenters(view: PoolView): [string, number][] {
  const counts = new Map<string, number>();
  for (let id = 0; id < view.count; id += 1) {
    if (stateOf(view.columns.state[id]) === "reaped") continue;
    const name = memberDatacenter(view, id);
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts].sort(([a], [b]) => compareNames(a, b)).slice(0, CHILDREN_MAX - 20);
}

function membersOf(view: PoolView, datacenter: string): MemberId[] {
  const ids: MemberId[] = [];
  for (let id = 0; id < view.count; id += 1) {
    if (stateOf(view.columns.state[id]) === "reaped") continue;
    if (memberDatacenter(view, id) === datacenter) ids.push(id);
  }
  return sortedByName(view, ids);
}
