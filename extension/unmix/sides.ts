/**
 * Asks for the pool and the two sides of a firewall or runbook command, unless the user's click already shows
 * them.
 */
import type * as vscode from "vscode";
import {
  assign,
  clusterName,
  rosterOfView,
  sideOfMembers,
  splitMembers,
  type MemberId,
  type PoolView,
  type Roster,
  type RosterMember,
  type SideKey,
  type SideRule,
  type SidesRule,
} from "../../engine/index.ts";
import { mergesIn, shareOf } from "../../engine/view/report/report.ts";
import { t } from "../../webview/l10n.ts";
import { onCommand } from "../workbench/log.ts";
import { chooseCluster } from "../pools/poolPick.ts";
import type { EditorCluster } from "../pools/poolStatuses.ts";
import type { Sessions } from "../pools/sessions.ts";
import {
  pickOne,
  pickStep,
  typedPickStep,
  type StepFrame,
  type StepResult,
} from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";
import { onlyMerge, parseClick, sidesOfClick, type Click, type Clicked } from "./click.ts";
import { namesText, sideOptions, typedOptions } from "./sideOptions.ts";
import { knownMergesOf } from "../../engine/view/report/report.ts";
import { rowsOfSides } from "../../engine/view/separation/knownMerge.ts";

/** Registers a command that gets what was clicked. */
export function onClick(id: string, run: (click: Click) => unknown): void {
  onCommand(id, (clicked?: Clicked, rows?: readonly Clicked[]) => run(parseClick(clicked, rows)));
}

export type Observed = Pick<Services, "sessions" | "statuses">;

/** The pool of what was clicked. For a cluster as a whole, that is the pool with its merge, or else its main pool. */
export async function chooseView(observed: Observed, click: Click): Promise<PoolView | undefined> {
  const { sessions, statuses } = observed;
  const answering = sessions.list().flatMap(({ pool, view }) => (view === undefined ? [] : [pool]));
  const poolId = "poolId" in click ? click.poolId : (await chooseCluster(observed, answering, undefined))?.id;
  if (poolId === undefined) return undefined;

  const { main, whole, report } = statuses.clusterOf(poolId) ?? {};
  const isWhole =
    main?.pool.id === poolId && main.selection.length < 2 && ["pool", "palette"].includes(click.kind);
  const merged =
    isWhole && report
      ? whole?.pools.find(({ view }) => mergesIn(shareOf(report, view)).length > 0)
      : undefined;

  const view = sessions.get(merged?.view.info.id ?? poolId)?.view;
  if (view === undefined) throw new Error(t`This pool has not answered yet.`);
  return view;
}

/** The pool with every address that the Members page has for it. */
export function completed({ statuses }: Pick<Observed, "statuses">, view: PoolView): PoolView {
  return statuses.clusterOf(view.info.id)?.whole?.completed(view) ?? view;
}

interface ChosenSides {
  /** The pool whose members the sides divide. */
  readonly view: PoolView;
  readonly sides: SidesRule;
}

/** Undefined if the user cancelled. The datacenters of the pool's cluster are offered too. */
export async function chooseSides(observed: Observed, click: Click): Promise<ChosenSides | undefined> {
  if (click.kind === "members" && click.elsewhere !== undefined)
    throw new Error(t`The selected members are in different pools. Select members of one pool.`);

  const { sessions, statuses } = observed;
  const view = await chooseView(observed, click);
  if (view === undefined) return undefined;
  const selection = selectionIn(sessions, view);
  const sides = sidesOfClick(view, click) ?? evidentSides(observed, view, selection);
  if (sides !== undefined) return { view, sides };

  const wan = view.info.plane === "lan" ? wanOf(statuses.clusterOf(view.info.id)) : undefined;
  const result = await askForSides(
    { title: t`Choose Two Sides`, step: 1, totalSteps: 1 },
    view,
    selection,
    wan,
  );
  return result.kind === "next" ? result.value : undefined;
}

/** The cluster's WAN pool, if it links datacenters. */
function wanOf(cluster: EditorCluster | undefined): PoolView | undefined {
  return cluster?.whole?.pools.find(({ view }) => view.info.plane === "wan" && view.edges.length > 0)?.view;
}

export function selectionIn(sessions: Sessions, view: PoolView): readonly MemberId[] {
  return sessions.get(view.info.id)?.selection ?? [];
}

/**
 * The sides of the pool's only merge, also if it is merely remembered. Undefined if several members are selected: the user
 * may mean them instead.
 */
export function evidentSides(
  { statuses }: Pick<Observed, "statuses">,
  view: PoolView,
  selection: readonly MemberId[],
): SidesRule | undefined {
  if (selection.length > 1) return undefined;

  const [merge, another] = knownMergesOf(statuses.clusterOf(view.info.id)?.report, view);
  const shown = onlyMerge(view);
  if (merge === undefined || another !== undefined) return shown;
  // The sides of a merge that is only possible are a guess, until a cut runs along them.
  const isGuess = merge.finding?.certainty === "possible";
  if (merge.separation.stage === "onePool" && (shown !== undefined || isGuess)) return shown;

  const [a, b] = rowsOfSides(merge, view);
  if (a.length === 0 || b.length === 0) return undefined;
  return { a: sideOfMembers(merge.sides[0].name, a), b: sideOfMembers(merge.sides[1].name, b), apart: [] };
}

/** Offers the selected members and the groups of the census, or lets the user type both sides. */
export async function askForSides(
  frame: StepFrame,
  view: PoolView,
  selection: readonly MemberId[],
  wan?: PoolView,
): Promise<StepResult<ChosenSides>> {
  const roster = rosterOfView(view);
  if (roster.members.length < 2 && wan === undefined)
    throw new Error(t`This pool has only one member, so there is nothing to separate.`);
  const { sideChoices, parseSide } = await loadTools();
  const enter = {
    label: `$(edit) ${t`Enter Sides…`}`,
    detail: t`IP ranges, patterns such as prod-*, exact names, or datacenters`,
    alwaysShow: true,
    sides: undefined,
  };
  const options = [
    ...sideOptions(view, sideChoices(roster), selection).map((option) => ({ ...option, view })),
    ...(wan === undefined ? [] : sideOptions(wan, [], []).map((option) => ({ ...option, view: wan }))),
    enter,
  ];

  const typedIn = (pool: PoolView, text: string, a?: SideRule) => {
    const ofPool = pool === view ? roster : rosterOfView(pool);
    const side = parseSide(ofPool.members, text);
    const description = pool === wan ? t`federated over the WAN; firewall rules end the federation` : "";
    return typedOptions(ofPool, side.ok ? side.value : undefined, a).map((option) => ({
      ...option,
      description,
      view: pool,
    }));
  };
  const typeSide = (placeholder: string, first?: ChosenSides) =>
    typedPickStep(
      { ...frame, step: frame.step + (first === undefined ? 1 : 2), totalSteps: frame.totalSteps + 2 },
      {
        placeholder,
        value: "",
        whyNone: t`Enter what matches some members, but not all. Separate several entries with commas.`,
        items: (text) => {
          if (first !== undefined) return typedIn(first.view, text, first.sides.a);
          const own = typedIn(view, text);
          return own.length > 0 || wan === undefined ? own : typedIn(wan, text);
        },
      },
    );
  for (;;) {
    const picked = await pickStep(frame, t`Which two sides do you want to separate?`, options);
    if (picked.kind !== "next") return picked;
    if (picked.value.sides !== undefined) return { kind: "next", value: picked.value };
    const a = await typeSide(t`Side A: IP ranges, patterns such as prod-*, exact names, or datacenters`);
    const b = a.kind === "next" ? await typeSide(t`Side B: the same, or all other members`, a.value) : a;
    if (b.kind !== "back") return b;
  }
}

/** Asks for the side of each group of members that have none; undefined if the user cancelled. */
export async function withAllAssigned(roster: Roster, rule: SidesRule): Promise<SidesRule | undefined> {
  let sides = rule;
  for (const group of undecided(roster, rule)) {
    const { title, placeHolder, items } = sideQuestion(group, rule);
    const to = (await pickOne(items, { title, placeHolder }))?.to;
    if (to === undefined) return undefined;
    const ids = group.map(({ id }) => id);
    sides = assign(sides, ids, to);
  }
  return sides;
}

/** Members without a side, grouped by datacenter and by any other clue to their side. */
export function undecided(roster: Roster, rule: SidesRule): readonly (readonly RosterMember[])[] {
  const { unassigned, contested } = splitMembers(roster.members, rule);
  const groups = new Map<string, RosterMember[]>();
  for (const member of [...unassigned, ...contested]) {
    const key = `${clusterName(member)}\n${member.clue ?? ""}`;
    groups.set(key, [...(groups.get(key) ?? []), member]);
  }
  return [...groups.values()];
}

interface Placement extends vscode.QuickPickItem {
  readonly to: SideKey | "apart";
}

/** The question that asks which side a group of members belongs to. */
export function sideQuestion(
  members: readonly RosterMember[],
  { a, b }: SidesRule,
): { readonly title: string; readonly placeHolder: string; readonly items: readonly Placement[] } {
  const [cluster = ""] = members.map(clusterName);
  const { clue = "" } = members[0] ?? {};
  const who = clue === "" ? namesText(members) : `${namesText(members)} (${clue})`;

  const items = [
    { label: t`Side A: ${a.name}`, to: "a" as const },
    { label: t`Side B: ${b.name}`, to: "b" as const },
    {
      label: t`Neither side`,
      detail: t`A member that gossips with both sides keeps them connected.`,
      to: "apart" as const,
    },
  ];
  const title =
    cluster === "" ? t`The datacenter of ${who} is unknown` : t`${cluster} is on neither side: ${who}`;
  return { title, placeHolder: t`Choose a side`, items };
}
