/** Makes the rows of the *Pools* tree from the view of a pool. No VS Code here. */
import {
  compareNames,
  countStates,
  durationText,
  foreignDatacenters,
  isForeign,
  isInFinding,
  isRingView,
  memberDatacenter,
  memberName,
  memberRow,
  momentText,
  roleOf,
  sortedByName,
  stateOf,
  TROUBLE_NONE,
  troubleOf,
  type MemberId,
  type PoolInfo,
  type PoolStatus,
  type PoolView,
} from "../../engine/index.ts";
import { t, textOf, type Message } from "../../webview/l10n.ts";
import { countText, datacenterText, raftText, STATE_WORDS, statusText } from "../../webview/words.ts";
import { seedText, type KnownPool } from "../pools/pool.ts";
import { edgeItems, edgesGroup, FINDING_ROWS_MAX, findingItem } from "./edgeRows.ts";
import { runningRow, type RunningFacts } from "./recordingRows.ts";
import type { RowIcon, TreeRow } from "./treeRow.ts";

/** At most this many children are below one row; more members than that are put into buckets. */
export const CHILDREN_MAX = 200;
/** Up to this many members of another datacenter are listed one by one. */
const CROWD_MIN = 10;
/** Members in one bucket. */
const BUCKET_SIZE = 100;

/** What the tree needs to know of a pool. */
export interface PoolFacts {
  readonly pool: KnownPool;
  readonly view: PoolView | undefined;
  readonly problem: { readonly message: Message; readonly advice: Message } | undefined;
  readonly isAttached: boolean;
  /** Absent until it is known, and for a detached pool. */
  readonly status?: PoolStatus | undefined;
  /** Other observed pools that turned out to be the same pool. */
  readonly sameAs?: readonly KnownPool[];
  /** The recording that is being written, if there is one. */
  readonly recording?: RunningFacts | undefined;
}

export function poolRow(facts: PoolFacts): TreeRow {
  const { pool, view, problem, isAttached, status } = facts;
  const label = status?.name ?? pool.name;
  const description = !isAttached
    ? t`not observed · ${seedText(pool)}`
    : view === undefined
      ? problem === undefined
        ? t`asking ${seedText(pool)} …`
        : t`no answer`
      : [
          ...(status === undefined ? [] : [statusText(status, Date.now())]),
          status?.isSilent === true ? t`last ${stateCountsText(view)}` : stateCountsText(view),
          WAYS[view.info.attach].word,
          ...(pool.environment === "production" ? [t`production`] : []),
        ]
          .filter((part) => part !== "")
          .join(" · ");
  const way =
    view === undefined ? [] : [WAYS[view.info.attach]].map(({ word, means }) => `${word}: ${means}`);
  return {
    // VS Code keeps rows collapsed by id. With the detached pool's id, an attached pool would start
    // collapsed.
    id: isAttached ? pool.id : `${pool.id}/detached`,
    label,
    description,
    icon: isAttached ? iconOf(status) : "detached",
    contextValue: poolContext(facts),
    expansion: isAttached ? "expanded" : undefined,
    poolId: pool.id,

    tooltip: [
      pool.name,
      ...(status?.merge === undefined ? [] : [status.merge.sentence]),
      ...way,
      seedText(pool),
    ].join("\n"),
  };
}

/** A collapsed pool has only this row to show that something is wrong with it. */
function iconOf(status: PoolStatus | undefined): RowIcon {
  if (status?.merge !== undefined && !status.merge.isOver) return "merge";
  return status?.isSilent === true ? "problem" : "pool";
}

/** The short word beside a pool, and what it means. */
const WAYS: Readonly<Record<PoolInfo["attach"], { readonly word: string; readonly means: string }>> = {
  shadow: { word: t`guest`, means: t`observed without joining, so no member is added` },
  api: { word: t`api`, means: t`read from one agent, as it sees the pool` },
  member: { word: t`member`, means: t`joined, and listed by the others` },
  cluster: { word: t`test`, means: t`members of a test cluster on this machine's loopback` },
  simulation: { word: t`simulation`, means: t`members of a test cluster in simulated time` },
  recording: { word: t`recording`, means: t`what was seen at an earlier time` },
  evidence: { word: t`evidence`, means: t`read from pasted output` },
};

/** Such as `pool.attached.shadow.production`, for `when` clauses. */
function poolContext({ pool, view, isAttached, recording }: PoolFacts): string {
  const way = view?.info.attach ?? (pool.api === undefined ? "shadow" : "api");
  const facts = isAttached ? ["pool", "attached", way] : ["pool", "detached"];
  if (recording !== undefined) facts.push("recording");
  return [...facts, ...(pool.environment === "production" ? ["production"] : [])].join(".");
}

/** The rows below a row. Pure, and cheap enough to call after every delta. */
export function childRows(facts: PoolFacts, parent: TreeRow): TreeRow[] {
  const { view } = facts;
  const path = parent.id.slice(facts.pool.id.length);
  if (path === "") return poolChildren(facts);
  if (view === undefined) return [];
  if (path === "/edges") return edgeItems(facts.pool.id, view);
  if (path === "/attention") return attentionRows(facts, view);
  const [, kind, datacenter = "", bucket] = path.split("/").map(decodeURIComponent);
  if (kind === "edge") return edgeMembers(facts, view, datacenter);
  if (kind === "attention") {
    const crowd = attentionIds(view).filter(
      (id) => isForeign(view, id) && memberDatacenter(view, id) === datacenter,
    );
    return crowd.slice(0, CHILDREN_MAX).map((id) => memberItem(facts, view, id, "attention"));
  }
  if (kind !== "dc") return [];
  const members = membersOf(view, datacenter);
  if (bucket !== undefined)
    return bucketMembers(members, Number(bucket)).map((id) => memberItem(facts, view, id, "dc"));
  if (members.length > CHILDREN_MAX) return bucketRows(facts, view, datacenter, members);
  return members.map((id) => memberItem(facts, view, id, "dc"));
}

/** Members that need attention, the worst first. */
export function attentionIds(view: PoolView): MemberId[] {
  const ids: MemberId[] = [];
  for (let id = 0; id < view.count; id += 1) if (troubleOf(view, id) < TROUBLE_NONE) ids.push(id);
  return sortedByName(view, ids).sort((a, b) => troubleOf(view, a) - troubleOf(view, b));
}

/** The rows below *Needs attention*: many members of one other datacenter are one row that opens. */
function attentionRows(facts: PoolFacts, view: PoolView): TreeRow[] {
  const ids = attentionIds(view);
  const crowds = new Map<string, MemberId[]>();
  for (const id of ids) {
    if (!isForeign(view, id)) continue;
    const datacenter = memberDatacenter(view, id);
    crowds.set(datacenter, [...(crowds.get(datacenter) ?? []), id]);
  }
  const large = new Map([...crowds].filter(([, members]) => members.length > CROWD_MIN));
  const groups = [...large].map(([datacenter, members]) => {
    const label = t`${countText(members.length, "member")} of ${datacenter}`;
    return group(facts, `attention/${encodeURIComponent(datacenter)}`, "merge", label, t`in this pool`);
  });
  const single = ids.filter((id) => !isForeign(view, id) || !large.has(memberDatacenter(view, id)));
  return [
    ...groups,
    ...single.slice(0, CHILDREN_MAX - groups.length).map((id) => memberItem(facts, view, id, "attention")),
  ];
}

/** The number in the badge: members that need attention, and findings that name none of them. */
export function attentionCount(view: PoolView, mergeNotices: "notify" | "badge" | "off"): number {
  const ids = attentionIds(view);
  if (mergeNotices === "off") return ids.filter((id) => !isForeign(view, id) || isInTrouble(view, id)).length;
  const shown = new Set(ids);
  const others = view.findings.filter(({ members }) => !members.some((id) => shown.has(id)));
  return ids.length + others.length;
}

function isInTrouble(view: PoolView, id: MemberId): boolean {
  const state = stateOf(view.columns.state[id]);
  return state === "suspect" || state === "failed";
}

/** `412 alive · 3 suspect · 1 failed`; states without members are left out. */
export function stateCountsText(view: PoolView): string {
  const counts = countStates(view);
  const shown = (["alive", "suspect", "failed", "leaving", "left"] as const).filter(
    (state) => state === "alive" || counts[state] > 0,
  );
  return shown.map((state) => `${counts[state]} ${STATE_WORDS[state]}`).join(" · ");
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

function poolChildren(facts: PoolFacts): TreeRow[] {
  const { pool, view, problem, recording } = facts;
  const rows: TreeRow[] = recording === undefined ? [] : [runningRow(pool, recording)];
  const problems = [...(problem === undefined ? [] : [problem]), ...(view?.problems ?? [])];
  for (const [index, { message, advice }] of problems.entries())
    rows.push(group(facts, `problem/${index}`, "problem", textOf(message), textOf(advice)));
  for (const other of facts.sameAs ?? []) {
    const detail = t`${seedText(other)}: each lists the other as alive`;
    rows.push(group(facts, `sameAs/${other.id}`, "merge", t`Same pool as ${other.name}`, detail));
  }
  if (view === undefined) return rows;
  rows.push(
    ...view.findings.slice(0, FINDING_ROWS_MAX).map((finding) => findingItem(pool.id, view, finding)),
  );
  const attention = attentionIds(view).length;
  const needy = group(facts, "attention", "attention", t`Needs attention`, `${attention}`);
  if (attention > 0) rows.push({ ...needy, expansion: "expanded" });
  const foreign = foreignDatacenters(view);
  for (const [datacenter, count] of datacenters(view)) {
    const key = `dc/${encodeURIComponent(datacenter)}`;
    const row = group(facts, key, "group", datacenterText(datacenter), countText(count, "member"));
    const description = `${row.description} · ${t`other datacenter`}`;
    const contextValue = isRingView(view) ? "ring" : "dc.foreign";
    rows.push(foreign.has(datacenter) ? { ...row, icon: "merge", description, contextValue } : row);
  }
  const edges = edgesGroup(pool.id, view);
  return edges === undefined ? rows : [...rows, edges];
}

function edgeMembers(facts: PoolFacts, view: PoolView, edgeId: string): TreeRow[] {
  const members = view.edges.find(({ id }) => id === edgeId)?.members ?? [];
  return members
    .slice(0, CHILDREN_MAX)
    .map((id) => memberItem(facts, view, id, `edge/${encodeURIComponent(edgeId)}`));
}

/** A row that isn't a member. The first word of its key says what it is. */
function group({ pool }: PoolFacts, key: string, icon: RowIcon, label: string, description: string): TreeRow {
  const [kind = ""] = key.split("/");
  const expansion = kind === "problem" || kind === "sameAs" ? undefined : "collapsed";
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

function memberItem({ pool }: PoolFacts, view: PoolView, id: MemberId, location: string): TreeRow {
  const member = memberRow(view, id);
  const isOther = isForeign(view, id);
  const isOdd = isOther || isInFinding(view, id);
  const since = member.stateSinceMs === 0 ? "" : ` ${durationText(view.atMs - member.stateSinceMs)}`;
  const state = member.state === "alive" ? "" : `${STATE_WORDS[member.state]}${since}`;
  const where =
    location !== "attention"
      ? ""
      : isOther
        ? t`dc=${member.datacenter}, but in this pool`
        : isOdd
          ? t`named by a finding`
          : "";
  const description = [where, state, raftText(view, id), member.state === "alive" ? member.address : ""]
    .filter((part) => part !== "")
    .join(" · ");
  const role = roleOf(view, id);
  return {
    id: `${pool.id}/${location}/m${id}`,
    label: member.name,
    description,
    icon: isOdd && member.state === "alive" ? "merge" : member.state,
    contextValue: ["member", member.state, role, ...(isOther ? ["foreign"] : [])]
      .filter((f) => f !== "")
      .join("."),
    poolId: pool.id,
    member: id,
    ariaLabel: `${member.name}, ${isOther ? `${t`other datacenter`}, ` : ""}${state || STATE_WORDS.alive}, ${member.address}, ${member.datacenter}`,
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

function bucketRows(
  facts: PoolFacts,
  view: PoolView,
  datacenter: string,
  members: readonly MemberId[],
): TreeRow[] {
  const buckets = Math.min(CHILDREN_MAX, Math.ceil(members.length / BUCKET_SIZE));
  return Array.from({ length: buckets }, (_, index) => {
    const inside = bucketMembers(members, index);
    const first = memberName(view, inside[0] ?? 0);
    const last = memberName(view, inside.at(-1) ?? 0);
    const key = `dc/${encodeURIComponent(datacenter)}/${index}`;
    const troubled = inside.filter((id) => troubleOf(view, id) < TROUBLE_NONE).length;
    const size = countText(inside.length, "member");
    const detail = troubled === 0 ? size : t`${size}, ${troubled} in trouble`;
    const row = group(facts, key, troubled === 0 ? "group" : "problem", `${first} … ${last}`, detail);
    return { ...row, contextValue: "bucket" };
  });
}

/** There are at most `CHILDREN_MAX` buckets, so members after the 20,000th are only in the dashboard. */
function bucketMembers(members: readonly MemberId[], bucket: number): readonly MemberId[] {
  return members.slice(bucket * BUCKET_SIZE, (bucket + 1) * BUCKET_SIZE);
}
