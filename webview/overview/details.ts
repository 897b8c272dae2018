/** What the details of a box or a link say: its state, since when, and who says so. Pure. */
import { listed, momentText } from "../../engine/view/formatting.ts";
import type { Problem } from "../../engine/view/report/report.ts";
import { shownName, stateOf, tagRecord, type Reporter } from "../../engine/view/view.ts";
import { t, textOf } from "../l10n.ts";
import type { Group } from "./groups.ts";
import { TONE_KINDS, type Link, type LinkKind } from "./links.ts";
import { countsText, type Card } from "./picture.ts";

export interface PartDetails {
  readonly kind: LinkKind;
  readonly state: string;
  readonly since: string;
  readonly facts: readonly string[];
  /** What the asked members say. */
  readonly accounts: readonly string[];
  readonly problems: readonly Problem[];
}

export function cardDetails(card: Card): PartDetails {
  const { problems, view, tone } = card;
  const well = view.info.poolType === "wan" ? t`No problem seen among its servers` : t`No problem seen`;
  return {
    kind: TONE_KINDS[tone],
    state: textOf(problems[0]?.label ?? well),
    since: sinceText(problems, [card]),
    facts: [countsText(card)],
    accounts: accountsOf(card, view.reporters),
    problems,
  };
}

export function linkDetails({ from, to, kind, label, detail, problems = [] }: Link): PartDetails {
  const saidBy = (end: Group, other: Group): string[] => {
    const asked = end.view.reporters.filter(({ member = -1 }) => end.ids.includes(member));
    const accounts = accountsOf(other, asked);
    return accounts.length > 0 ? accounts : [t`Lanekeeper has no current member list from ${end.title}.`];
  };
  const isFederated = to.view.info.poolType === "wan" && !problems.some(({ check }) => check === "merges");
  return {
    kind,
    state: textOf(problems[0]?.label ?? (detail === "" ? label : `${label} · ${detail}`)),
    since: sinceText(problems, [from, to]),
    facts: isFederated && from.datacenter !== to.datacenter ? portsBetween(from, to) : [],
    accounts: [...saidBy(from, to), ...saidBy(to, from)],
    problems,
  };
}

function sinceText([worst]: readonly Problem[], groups: readonly Group[]): string {
  const nowMs = groups[0]?.view.atMs ?? 0;
  if (worst?.live !== undefined) return t`Seen since ${momentText(worst.live.finding.sinceMs, nowMs)}.`;

  const changedMs = groups
    .flatMap(({ view, ids }) => ids.map((id) => view.columns.stateSinceMs[id] ?? 0))
    .reduce((a, b) => Math.max(a, b), 0);
  return changedMs === 0
    ? t`No change seen since observing began.`
    : t`A member last changed at ${momentText(changedMs, nowMs)}.`;
}

/** One sentence for all reporters that agree. */
function accountsOf({ view, ids, title }: Group, reporters: readonly Reporter[]): string[] {
  const answering = reporters.filter(
    ({ answeredAtMs, problem }) => answeredAtMs > 0 && problem === undefined,
  );
  const counts = answering.map(({ states }) => ids.filter((id) => stateOf(states[id]) === "alive").length);

  return [...new Set(counts)]
    .sort((a, b) => a - b)
    .map((alive) => {
      const agreeing = answering.filter((_, at) => counts[at] === alive);
      const names = agreeing.map(({ member, address }) =>
        member === undefined ? address : shownName(view, member),
      );
      const time = momentText(Math.max(...agreeing.map(({ answeredAtMs }) => answeredAtMs)), view.atMs);
      return t`${listed(names)}: ${alive} of ${ids.length} alive in ${title}, as of ${time}`;
    });
}

/** The ports that the servers advertise, which may not be the defaults. */
function portsBetween(from: Group, { view, servers }: Group): string[] {
  const ids = [...from.servers, ...servers];
  const known = (ports: readonly number[]): string =>
    [...new Set(ports.filter((port) => port > 0))].join(", ");
  const gossip = known(ids.map((id) => view.columns.port[id] ?? 0));
  const rpc = known(ids.map((id) => Number(tagRecord(view, id)["port"])));
  if (gossip === "" || rpc === "") return [];
  return [
    t`A direct link needs these ports open between all servers, both ways: ${gossip} (TCP and UDP) and ${rpc} (TCP).`,
  ];
}
