/**
 * The pairs of sides that the user can pick from, each with its members. No side is ever empty. No VS Code
 * here.
 */
import {
  membersAgainstRest,
  namesOfSplit,
  rosterOfView,
  sidesOfEdge,
  sidesOfMembers,
  splitMembers,
  type MemberId,
  type PoolView,
  type Roster,
  type RosterMember,
  type SideChoice,
  type SideRule,
  type SidesRule,
  type Split,
} from "../../engine/index.ts";
import { isActive } from "../../engine/view/members/memberStates.ts";
import { t } from "../../webview/l10n.ts";

export interface SideOption {
  readonly label: string;
  /** What tells the sides apart. */
  readonly description: string;
  /** The members of each side. */
  readonly detail: string;
  readonly sides: SidesRule;
}

const TRAITS: Readonly<Record<SideChoice["by"][number], string>> = {
  origin: t`the pool that they joined first`,
  datacenter: t`datacenter`,
  release: t`namespace and release`,
  raft: t`Raft peers`,
  tag: t`tag`,
  environment: t`environment`,
  name: t`name`,
  network: t`network`,
  version: t`version`,
};

function hasLivingMember({ members }: SideChoice["a"]): boolean {
  return members.some(({ state }) => isActive(state));
}

/** The selected members first, then the links between datacenters, then the groups of the census. */
export function sideOptions(
  view: PoolView,
  census: readonly SideChoice[],
  selection: readonly MemberId[],
): SideOption[] {
  const roster = rosterOfView(view);
  const links = (isExpected: boolean, description: string) =>
    view.edges
      .filter(({ expected }) => expected === isExpected)
      .map((edge) => named(roster, sidesOfEdge(view, edge), description));
  const selected = {
    label: t`All others | Selected members`,
    description: t`${selection.length} selected`,
    sides: sidesOfMembers(view, selection),
  };
  const wan = links(true, t`federated over the WAN; firewall rules end the federation`);
  // Failed members that only their names set apart are leftovers, and no side.
  const groups = census
    .filter(({ by, a, b }) => by.some((trait) => trait !== "name") || [a, b].every(hasLivingMember))
    .map(({ by, sides }) => named(roster, sides, t`by ${by.map((trait) => TRAITS[trait]).join(", ")}`));

  const offered = new Set<string>();
  // Where a WAN link and a group are the same pair, the link's warning has to stay.
  return [selected, ...links(false, t`merged in this pool`), ...wan, ...groups].flatMap((option) => {
    const split = splitMembers(roster.members, option.sides);
    const key = [split.a, split.b]
      .map((side) => side.map(({ id }) => id).join())
      .sort()
      .join("|");
    if (split.a.length === 0 || split.b.length === 0 || offered.has(key)) return [];
    if (option !== selected) offered.add(key);
    return [{ ...option, detail: splitText(split) }];
  });
}

/**
 * The option for the text typed so far, unless a side would be empty. `a` is undefined until side A is chosen,
 * and `typed` while the text is empty or invalid.
 */
export function typedOptions(
  { members }: Roster,
  typed: SideRule | undefined,
  a?: SideRule,
): Omit<SideOption, "description">[] {
  const first = a ?? typed;
  if (first === undefined) return [];
  const sides: SidesRule =
    a && typed ? { a, b: typed, apart: [] } : { a: first, b: REST, rest: "b", apart: [] };
  const split = splitMembers(members, sides);
  if (split.a.length === 0 || split.b.length === 0) return [];
  return [{ label: typed?.name ?? t`All other members`, sides, detail: splitText(split) }];
}

const REST = membersAgainstRest("", []).a;

function named({ members, kind }: Roster, sides: SidesRule, description: string): Omit<SideOption, "detail"> {
  const { a, b } = namesOfSplit(sides, splitMembers(members, sides), kind);
  return { label: `${a} | ${b}`, description, sides };
}

function splitText({ a, b, unassigned, contested }: Split): string {
  const both = `${namesText(a)} | ${namesText(b)}`;
  const undecided = unassigned.length + contested.length;
  return undecided === 0 ? both : t`${both} · ${undecided} without a side`;
}

const NAMED_MAX = 4;

/** `a1, a2, a3, a4 and 3 more`. */
export function namesText(members: readonly Pick<RosterMember, "name">[]): string {
  const names = members
    .slice(0, NAMED_MAX)
    .map(({ name }) => name)
    .join(", ");
  return members.length > NAMED_MAX ? t`${names} and ${members.length - NAMED_MAX} more` : names;
}
