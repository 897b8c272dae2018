/** Edges between datacenters, with the members that cross, and the finding that says how certain it is. Pure. */
import { isAboutHealth } from "../../engine/view/health.ts";
import { sortedByName } from "../../engine/view/nameOrder.ts";
import { isOver } from "../../engine/view/poolStatus.ts";
import { isIsolationNext, mergeStart } from "../../engine/view/remediation.ts";
import { isRingView } from "../../engine/view/ring.ts";
import { roleOf } from "../../engine/view/role.ts";
import {
  addressOf,
  MEMBER_STATES,
  memberName,
  stateOf,
  type EdgeRow,
  type FindingRow,
  type MemberId,
  type MemberState,
  type PoolView,
} from "../../engine/view/view.ts";
import { clockText } from "../../engine/view/formatting.ts";
import { t, textOf } from "../l10n.ts";
import { gridBlocks, type GridBlock } from "../overview/stateGrid.ts";
import { countText, datacenterText } from "../words.ts";

/** Members named one by one; the rest is counted. */
const NAMED_MAX = 3;
/** The most members of one role that a hull draws one by one; with more, it only counts them. */
export const DRAWN_MAX = 240;

export interface Bridge {
  readonly edge: EdgeRow;
  /** Crossing members to name, and how many more there are. */
  readonly named: readonly { readonly id: MemberId; readonly name: string }[];
  readonly more: number;
  /** When the pools merged, and the member that showed it; undefined if that was before observing began. */
  readonly start: { readonly atMs: number; readonly name: string; readonly address: string } | undefined;
  readonly finding: FindingRow | undefined;
  /** Whether firewall rules that cut the sides apart are the next step. */
  readonly isIsolationNext: boolean;
  /** Its members are still listed, but none as alive. */
  readonly isOver: boolean;
  /** Labels separate rings, not firewall rules. */
  readonly isRing: boolean;
}

/** Unexpected edges first, then by id. */
export function bridgesOf(view: PoolView): Bridge[] {
  const edges = [...view.edges].sort(
    (a, b) => Number(a.expected) - Number(b.expected) || (a.id < b.id ? -1 : 1),
  );
  return edges.map((edge) => {
    const finding = findingOf(view, edge);
    const named = sortedByName(view, edge.members)
      .slice(0, NAMED_MAX)
      .map((id) => ({ id, name: memberName(view, id) }));
    const start = mergeStart(view, edge);
    return {
      edge,
      named,
      more: edge.members.length - named.length,
      start: start && {
        atMs: start.atMs,
        name: memberName(view, start.member),
        address: addressOf(view, start.member),
      },
      finding,
      isRing: isRingView(view),
      isOver: finding !== undefined && isOver(view, finding),
      isIsolationNext:
        finding === undefined ? !edge.expected && !isRingView(view) : isIsolationNext(view, finding),
    };
  });
}

/** `2 members of dc2 are in the LAN pool of dc1. Merged since 13:58:40. First seen: web-4 at 10.2.0.4:8301.` */
export function bridgeSentence(bridge: Bridge): string {
  const { edge, start, finding } = bridge;
  if (bridge.isOver && finding !== undefined) return textOf(finding.sentence);
  const { members, from, to, poolType, expected } = edge;
  const [count, other, own] = [members.length, datacenterText(to), datacenterText(from)];
  const pool = poolType.toUpperCase();
  if (expected)
    return count === 1
      ? t`1 member of ${other} is in the ${pool} pool of ${own}, as expected of servers.`
      : t`${count} members of ${other} are in the ${pool} pool of ${own}, as expected of servers.`;
  const what =
    from === to
      ? t`${countText(count, "member")} of another pool, also named ${own}, in this ${pool} pool.`
      : count === 1
        ? t`1 member of ${other} is in the ${pool} pool of ${own}.`
        : t`${count} members of ${other} are in the ${pool} pool of ${own}.`;
  if (start === undefined) return t`${what} Already merged when observing began.`;
  const { atMs, name, address } = start;
  return address === ""
    ? t`${what} Merged since ${clockText(atMs)}. First seen: ${name}.`
    : t`${what} Merged since ${clockText(atMs)}. First seen: ${name} at ${address}.`;
}

/** A datacenter without those who came with another pool of its name; or only these, with the edge on which they came. */
export function hullOf({ edges }: PoolView, block: GridBlock, crossing?: EdgeRow): GridBlock {
  if (crossing !== undefined && crossing.from !== crossing.to) return block;
  const met = crossing === undefined ? edges.filter(({ from, to }) => from === to) : [crossing];
  if (met.length === 0) return block;
  const came = new Set(met.flatMap(({ members }) => members));
  const isShown = (id: MemberId): boolean => came.has(id) === (crossing !== undefined);
  return { ...block, isForeign: crossing !== undefined, ids: block.ids.filter(isShown) };
}

/** Groups the members of a hull. Servers have their own group, because they matter for Raft. */
export function hullGroups(
  view: PoolView,
  { ids }: GridBlock,
): readonly { readonly label: string; readonly ids: readonly MemberId[] }[] {
  if (isRingView(view))
    return [...new Set(ids.map((id) => roleOf(view, id)))].sort().map((role) => ({
      label: role === "" ? t`members` : role,
      ids: ids.filter((id) => roleOf(view, id) === role),
    }));
  const servers = ids.filter((id) => roleOf(view, id) === "server");
  const others = ids.filter((id) => roleOf(view, id) !== "server");
  const groups = [
    { label: t`servers`, ids: servers },
    { label: servers.length === 0 ? t`members` : t`clients`, ids: others },
  ];
  return groups.filter((group) => group.ids.length > 0);
}

/** Counts the members in each state; leaves out states without members. */
export function statesOf(
  view: PoolView,
  ids: readonly MemberId[],
): readonly { readonly state: MemberState; readonly count: number }[] {
  const counts = new Map<MemberState, number>();
  for (const id of ids) {
    const state = stateOf(view.columns.state[id]);
    counts.set(state, (counts.get(state) ?? 0) + 1);
  }
  return MEMBER_STATES.flatMap((state) => {
    const count = counts.get(state) ?? 0;
    return count === 0 ? [] : [{ state, count }];
  });
}

/** The most certain finding about one of the crossing members. */
function findingOf({ findings }: PoolView, { members }: EdgeRow): FindingRow | undefined {
  const crossing = new Set(members);
  return findings.find(
    (finding) => !isAboutHealth(finding) && finding.members.some((id) => crossing.has(id)),
  );
}

// Positions of datacenters and the edges between them in the drawing. The same input gives the same picture.

/** One datacenter's hull, drawing units. */
export interface Hull {
  readonly datacenter: string;
  readonly members: number;
  readonly isForeign: boolean;
  readonly x: number;
  readonly y: number;
  readonly radius: number;
}

/** An edge as a line between the borders of two hulls, and the position of its label. */
export interface EdgeLine {
  readonly edge: EdgeRow;
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
  readonly labelX: number;
  readonly labelY: number;
}

export interface Drawing {
  readonly width: number;
  readonly height: number;
  readonly hulls: readonly Hull[];
  readonly lines: readonly EdgeLine[];
}

const WIDTH = 900;

/** Two hulls side by side, more of them on an ellipse, by name clockwise from the left. */
export function drawTopology(view: PoolView): Drawing {
  const blocks = gridBlocks(view);
  const height = blocks.length <= 2 ? 300 : 520;
  const hulls = blocks.map((block, index): Hull => {
    const place = hullPlace(index, blocks.length, height);
    const radiusMax = blocks.length <= 2 ? 110 : Math.min(90, 600 / blocks.length);
    const radius = Math.max(38, Math.min(radiusMax, 30 + 9 * Math.log2(block.ids.length + 1)));
    return {
      ...place,
      datacenter: block.datacenter,
      members: block.ids.length,
      isForeign: block.isForeign,
      radius,
    };
  });
  const byName = new Map(hulls.map((hull) => [hull.datacenter, hull]));
  const lines = view.edges.flatMap((edge) => {
    const from = byName.get(edge.from);
    const to = byName.get(edge.to);
    return from === undefined || to === undefined || from === to ? [] : [edgeLine(edge, from, to)];
  });
  return { width: WIDTH, height, hulls, lines };
}

function hullPlace(index: number, count: number, height: number): { x: number; y: number } {
  if (count === 1) return { x: WIDTH / 2, y: height / 2 };
  if (count === 2) return { x: index === 0 ? 170 : WIDTH - 170, y: height / 2 };
  const angle = Math.PI + (2 * Math.PI * index) / count;
  return { x: WIDTH / 2 + 330 * Math.cos(angle), y: height / 2 + (height / 2 - 105) * Math.sin(angle) };
}

function edgeLine(edge: EdgeRow, from: Hull, to: Hull): EdgeLine {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const dx = (to.x - from.x) / length;
  const dy = (to.y - from.y) / length;
  const x1 = from.x + dx * from.radius;
  const y1 = from.y + dy * from.radius;
  const x2 = to.x - dx * to.radius;
  const y2 = to.y - dy * to.radius;
  return { edge, x1, y1, x2, y2, labelX: (x1 + x2) / 2, labelY: (y1 + y2) / 2 - 10 };
}
