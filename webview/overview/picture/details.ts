/**
 * Computes the texts that `Selected.svelte` shows when the user clicks a card (the box of a datacenter, or of a part of
 * one) or a link between two cards in the dashboard's picture of the cluster: member counts, the Raft leader, ports,
 * and what each reporter says. A reporter is a member or API that Lanekeeper has asked for its member list.
 *
 * These are only facts. What is wrong and what to do about it is shown above the picture. The functions have no side
 * effects.
 */
import { datacenterTexts } from "../../../engine/view/members/datacenters.ts";
import { listed, momentText } from "../../../engine/view/text/formatting.ts";
import type { Problem } from "../../../engine/view/report/report.ts";
import { shownName, stateOf, tagRecord, type Reporter } from "../../../engine/view/pool/poolView.ts";
import { t, type Message } from "../../l10n.ts";
import type { DrawnGroup } from "./groups.ts";
import type { GroupLink } from "./links.ts";
import { countsText, type Card } from "./picture.ts";
import { roundTripWords } from "./roundTrips.ts";

type Fact = readonly [name: string, value: string];

export interface PartDetails {
  /**
   * Why a link is thought to be broken. `accounts` may still say that all members are alive, because gossip can go
   * around a broken link by way of a third datacenter.
   */
  readonly reasons?: readonly Message[];
  /** Pairs such as `["Round trip", "about 8 ms"]`. A pair whose value is "" isn't shown. */
  readonly facts: readonly Fact[];
  /** What the reporters say, one sentence each; see `accountsOf`. */
  readonly accounts: readonly string[];
  /** The problems whose evidence is shown in a collapsed section. */
  readonly problems: readonly Problem[];
}

export function cardDetails(card: Card): PartDetails {
  const { problems, view, isStale } = card;
  const { leader, spare } = datacenterTexts(card);
  const raft = isStale ? [] : [leader, spare].filter((text) => text !== "");
  return {
    facts: [
      [t`Members`, countsText(card)],
      [t`Raft`, raft.join(" · ")],
      [t`Last change`, lastChangeIn(card)],
    ],
    accounts: accountsOf(card, view.reporters),
    problems,
  };
}

/** The kinds of traffic that were seen to cross a link, and so prove that it works. */
const PROOFS = { pings: t`pings`, requests: t`requests`, gossip: t`gossip` };

export function linkDetails({
  from,
  to,
  kind,
  label,
  roundTripMs,
  proofs = [],
  problems = [],
}: GroupLink): PartDetails {
  /** What the reporters at one end of the link say about the members at the other end. */
  const saidBy = (end: DrawnGroup, other: DrawnGroup): string[] => {
    const asked = end.view.reporters.filter(({ member = -1 }) => end.ids.includes(member));
    const accounts = accountsOf(other, asked);
    return accounts.length > 0 ? accounts : [t`Lanekeeper has no current member list from ${end.title}.`];
  };
  // An ordinary WAN link, as opposed to one between clusters that may have joined by mistake.
  const isFederated = to.view.info.plane === "wan" && !problems.some(({ check }) => check === "merges");
  return {
    reasons: problems.flatMap(reasonsFor),
    facts: [
      [t`State`, label],
      [t`Seen to pass`, proofs.map((proof) => PROOFS[proof]).join(", ")],
      [t`Round trip`, roundTripMs === undefined ? "" : roundTripWords(roundTripMs)],
      [t`A check needs`, isFederated && kind === "question" ? t`an answered ping between their servers` : ""],
      ...(isFederated && from.datacenter !== to.datacenter ? portsBetween(from, to) : []),
    ],
    accounts: from.view === to.view ? [...saidBy(from, to), ...saidBy(to, from)] : [],
    problems: [],
  };
}

/**
 * The lines that explain a problem. If it was diagnosed in a pool that is being observed (`live`), its evidence is
 * enough. Otherwise its sentence comes first, because for an earlier health check, that says when the check ran.
 */
function reasonsFor({ live, finding, sentence }: Problem): readonly Message[] {
  const evidence = finding?.evidence ?? [];
  return live !== undefined && evidence.length > 0 ? evidence : [sentence, ...evidence];
}

function lastChangeIn({ view, ids }: DrawnGroup): string {
  const changedMs = ids.reduce((latest, id) => Math.max(latest, view.columns.stateSinceMs[id] ?? 0), 0);
  return changedMs === 0 ? t`none seen` : momentText(changedMs, view.atMs);
}

/**
 * How many of a group's members are alive according to each reporter that answers. Reporters with the same count
 * share a sentence, and the lowest count comes first: `fra-s1: 2 of 3 alive in ams, as of 14:02:11`.
 */
function accountsOf({ view, ids, title }: DrawnGroup, reporters: readonly Reporter[]): string[] {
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
function portsBetween(from: DrawnGroup, { view, servers }: DrawnGroup): Fact[] {
  const ids = [...from.servers, ...servers];
  const known = (ports: readonly number[]): string =>
    [...new Set(ports.filter((port) => port > 0))].join(", ");
  const gossip = known(ids.map((id) => view.columns.port[id] ?? 0));
  const rpc = known(ids.map((id) => Number(tagRecord(view, id)["port"])));
  return [
    [t`Gossip port`, gossip],
    [t`RPC port`, rpc],
  ];
}
