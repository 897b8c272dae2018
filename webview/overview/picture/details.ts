/** The facts in the details of a box or a link. The verdict and the step stand above the picture. Pure. */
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
  /** Why a link is thought to be broken. The lists below may well say that all are alive, because gossip goes around it. */
  readonly reasons?: readonly Message[];
  /** Those without a value aren't shown. */
  readonly facts: readonly Fact[];
  /** What the asked members say. */
  readonly accounts: readonly string[];
  /** Their evidence is folded away. */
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
  const saidBy = (end: DrawnGroup, other: DrawnGroup): string[] => {
    const asked = end.view.reporters.filter(({ member = -1 }) => end.ids.includes(member));
    const accounts = accountsOf(other, asked);
    return accounts.length > 0 ? accounts : [t`Lanekeeper has no current member list from ${end.title}.`];
  };
  const isFederated = to.view.info.poolType === "wan" && !problems.some(({ check }) => check === "merges");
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

/** The sentence of an earlier check says when that was. */
function reasonsFor({ live, finding, sentence }: Problem): readonly Message[] {
  const evidence = finding?.evidence ?? [];
  return live !== undefined && evidence.length > 0 ? evidence : [sentence, ...evidence];
}

function lastChangeIn({ view, ids }: DrawnGroup): string {
  const changedMs = ids.reduce((latest, id) => Math.max(latest, view.columns.stateSinceMs[id] ?? 0), 0);
  return changedMs === 0 ? t`none seen` : momentText(changedMs, view.atMs);
}

/** One sentence for all reporters that agree. */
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
