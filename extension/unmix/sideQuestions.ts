/** Questions before rules can be written: which two sides, which side for a member without one, which dialect. */
import * as vscode from "vscode";
import {
  assign,
  splitMembers,
  type Dialect,
  type Roster,
  type RosterMember,
  type PoolView,
  type SideKey,
  type SidesRule,
} from "../../engine/index.ts";
import { suggestedSides } from "./clickedSides.ts";
import { tools } from "../tools.ts";
import { pickOne } from "../quickInput.ts";

/** Lets the user pick one of the pairs of sides that the pool suggests. */
export async function chooseSides(view: PoolView): Promise<SidesRule | undefined> {
  const suggestions = sideSuggestions(view);
  const placeHolder = vscode.l10n.t("Which two sides do you want to separate?");
  return (await pickOne(suggestions, { placeHolder }))?.sides;
}

/** The pairs of sides that the pool suggests; throws if there are none. */
export function sideSuggestions(view: PoolView): ReturnType<typeof suggestedSides> {
  const suggestions = suggestedSides(view);
  if (suggestions.length === 0) {
    throw new Error(
      vscode.l10n.t(
        "No member reports a datacenter. Select the members of one side in the Pools view or the dashboard; all others become the other side.",
      ),
    );
  }
  return suggestions;
}

/** Asks for the side of each group of members that have none; undefined if the user cancelled. */
export async function withAllAssigned(roster: Roster, rule: SidesRule): Promise<SidesRule | undefined> {
  let sides = rule;
  for (const group of undecided(roster, rule)) {
    const { title, placeHolder, items } = sideQuestion(group, rule);
    const to = (await pickOne(items, { title, placeHolder }))?.to;
    if (to === undefined) return undefined;
    sides = assign(
      sides,
      group.map(({ id }) => id),
      to,
    );
  }
  return sides;
}

/** Members without a side, grouped by datacenter and by any other clue to their side. */
export function undecided(roster: Roster, rule: SidesRule): readonly (readonly RosterMember[])[] {
  const { unassigned, contested } = splitMembers(roster.members, rule);
  const groups = new Map<string, RosterMember[]>();
  for (const member of [...unassigned, ...contested]) {
    const key = `${member.datacenter}\n${member.clue ?? ""}`;
    groups.set(key, [...(groups.get(key) ?? []), member]);
  }
  return [...groups.values()];
}

export interface SideChoice extends vscode.QuickPickItem {
  readonly to: SideKey | "apart";
}

/** The question on which side a group belongs. */
export function sideQuestion(
  members: readonly RosterMember[],
  { a, b }: SidesRule,
): { readonly title: string; readonly placeHolder: string; readonly items: readonly SideChoice[] } {
  const { datacenter = "", clue = "" } = members[0] ?? {};
  const names = members
    .slice(0, 4)
    .map(({ name }) => name)
    .join(", ");
  const some = members.length > 4 ? `${names} … (${members.length})` : names;
  const who = clue === "" ? some : `${some} (${clue})`;
  const items = [
    { label: vscode.l10n.t("Side A: {0}", a.name), to: "a" as const },
    { label: vscode.l10n.t("Side B: {0}", b.name), to: "b" as const },
    {
      label: vscode.l10n.t("Neither side"),
      detail: vscode.l10n.t("A member that gossips with both sides keeps them connected."),
      to: "apart" as const,
    },
  ];
  const title =
    datacenter === ""
      ? vscode.l10n.t("The datacenter of {0} is unknown", who)
      : vscode.l10n.t("{0} is on neither side: {1}", datacenter, who);
  return { title, placeHolder: vscode.l10n.t("Choose a side"), items };
}

export interface DialectChoice extends vscode.QuickPickItem {
  /** Undefined for the row that leads to the other dialects. */
  readonly dialect: Dialect | undefined;
}

/** Offers the measured dialects first; the others are one step further. */
export async function chooseDialect(): Promise<Dialect | undefined> {
  const placeHolder = vscode.l10n.t("Which firewall format?");
  const chosen = await pickOne(await dialectChoices(true), {
    placeHolder,
    matchOnDetail: true,
  });
  if (chosen === undefined || chosen.dialect !== undefined) return chosen?.dialect;
  return (await pickOne(await dialectChoices(false), { placeHolder, matchOnDetail: true }))?.dialect;
}

/** The measured dialects and a row that leads to the others; or, with `false`, the others. */
export async function dialectChoices(isMeasured: boolean): Promise<readonly DialectChoice[]> {
  const { DIALECTS } = await tools();
  const item = (dialect: Dialect) => ({
    label: dialect.title,
    description: dialect.group,
    detail: dialect.card,
    dialect,
  });
  const found = DIALECTS.filter((dialect) => dialect.isMeasured === isMeasured).map(item);
  const others = DIALECTS.filter((dialect) => !dialect.isMeasured).length;
  const more = {
    label: vscode.l10n.t("More…"),
    detail: vscode.l10n.t("{0} more formats, not tested yet", others),
    dialect: undefined,
  };
  return isMeasured && others > 0 ? [...found, more] : found;
}
