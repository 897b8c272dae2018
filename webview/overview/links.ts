/** The links between the groups of one pool, and how each is doing. */
import { ownDatacenter } from "../../engine/view/datacenters.ts";
import { clockText } from "../../engine/view/formatting.ts";
import { hasTwoSides } from "../../engine/view/findingKinds.ts";
import { mergeLabel } from "../../engine/view/poolStatus.ts";
import { edgeOfFinding, mergeStart, offersRules } from "../../engine/view/remediation.ts";
import { isOnLink, placesOf, problemsAt, unreadIn } from "../../engine/view/report/places.ts";
import {
  hasProblem,
  mergesIn,
  shareOf,
  type Problem,
  type Report,
  type Tone,
} from "../../engine/view/report/report.ts";
import { stateOf, type FindingRow, type PoolView } from "../../engine/view/view.ts";
import type { WholeCluster } from "../../engine/view/wholeCluster.ts";
import { t } from "../l10n.ts";
import type { RulesSubject } from "../protocol.ts";
import { hasLeft, type Group } from "./groups.ts";
import { roundTripText } from "./roundTrips.ts";

/** `question`: the groups may be meant to be one pool. `separated`: a merge whose sides no longer gossip. */
export type LinkKind = "well" | "degraded" | "broken" | "merge" | "question" | "separated";

export const TONE_KINDS: Readonly<Record<Tone, LinkKind>> = {
  merge: "merge",
  outage: "broken",
  silent: "question",
  trouble: "degraded",
  doubt: "question",
  well: "well",
};

/** A sign for each kind, for readers who can't tell the colours apart. */
export const KIND_SIGNS: Readonly<Record<LinkKind, string>> = {
  well: "✓",
  degraded: "!",
  broken: "✕",
  merge: "⇄",
  question: "?",
  separated: "∥",
};

export interface Link {
  /** The same from both ends, because the pools of both sides of a merge show the same link. */
  readonly key: string;
  readonly from: Group;
  readonly to: Group;
  readonly kind: LinkKind;
  /** A word or two on the line. */
  readonly label: string;
  /** Below the label; "" if there is nothing to add. */
  readonly detail: string;
  /** The finding that the link shows. */
  readonly finding?: FindingRow | undefined;
  readonly problems?: readonly Problem[];
}

type Described = Omit<Link, "key">;

/**
 * Each datacenter is linked to the first, from which the pool is seen, and each side to the first side of its
 * datacenter. Two other datacenters are linked only while the report has a problem between them.
 */
export function linksOf(
  view: PoolView,
  groups: readonly Group[],
  whole: WholeCluster,
  report: Report,
): Link[] {
  // A WAN pool is seen from its first running member, which may not be in this page's datacenter.
  const own = view.info.poolType === "wan" ? ownDatacenter(whole.own) : undefined;
  const home = groups.find(({ key }) => key === own) ?? groups[0];
  if (home === undefined) return [];

  const links = groups.flatMap((to) => {
    if (to === home || to.by === "unplaced" || hasLeft(to)) return [];
    const from = groups.find(({ key }) => key === to.datacenter) ?? to;
    if (from !== to) return to.by === "split" ? splitLink(from, to, report) : sidesLink(from, to, report);
    return view.info.poolType === "wan" ? wanLink(home, to, whole, report) : lanLink(home, to, report);
  });

  if (view.info.poolType === "wan")
    for (const { subject } of report.problems) {
      if (subject.kind !== "link" || subject.between.includes(home.key)) continue;
      const [from, to] = subject.between.map((name) => groups.find(({ key }) => key === name));
      if (from && to) links.push(wanLink(from, to, whole, report));
    }

  const keyOf = ({ from, to }: Described): string =>
    [view.info.poolType, ...[from.key, to.key].sort()].join("\t");
  const isStale = hasProblem({ problems: unreadIn(report, view) }, "silent", "unheard");
  const unknown = { kind: "question", label: t`unknown`, detail: t`no current data` } as const;
  return links.map((link) => ({
    ...link,
    key: keyOf(link),
    ...(isStale && link.kind === "well" ? unknown : {}),
  }));
}

export function endsText({ from, to }: Link): string {
  return `${from.title} ↔ ${to.title}`;
}

/** Whether it links two datacenters over the WAN, and no finding of the cluster rules out firewall rules. */
export function isFederation({ from, to }: Link, whole: WholeCluster): boolean {
  return (
    to.view.info.poolType === "wan" && from.datacenter !== to.datacenter && offersRules(whole.view, undefined)
  );
}

/** The two sides of a merge, for firewall rules. */
export function sidesOf({ from, to }: Link): RulesSubject {
  const ends = [from.datacenter, to.datacenter].sort().join("\n");
  const edge = to.view.edges.find((each) => [each.from, each.to].sort().join("\n") === ends);
  return edge === undefined || edge.from === edge.to ? { members: to.ids } : { edge: edge.id };
}

function splitLink(from: Group, to: Group, report: Report): Described {
  const splits = shareOf(report, to.view).problems.filter(({ kind, finding }) =>
    ["split", "notJoined"].includes(finding?.kind ?? kind),
  );
  const [worst] = splits;
  if (worst === undefined) return plainLink(from, to);
  return {
    from,
    to,
    kind: TONE_KINDS[worst.tone],
    ...(worst.finding?.kind === "notJoined"
      ? { label: t`not joined`, detail: t`neither lists the other` }
      : { label: t`split`, detail: t`each lists the other as failed` }),
    problems: splits,
    finding: splits.find(({ live }) => live !== undefined)?.live?.finding,
  };
}

function plainLink(from: Group, to: Group): Described {
  return { from, to, kind: "well", label: t`one pool`, detail: roundTripText(from, to) };
}

/** A merge that names no members is placed by its subject. */
function mergeAbout({ view, ids, datacenter }: Group, merges: readonly Problem[]): Problem | undefined {
  const members = new Set(ids);
  return merges.find(({ live, subject }) =>
    live === undefined || live.finding.members.length === 0
      ? placesOf(subject).includes(datacenter)
      : live.view === view && live.finding.members.some((id) => members.has(id)),
  );
}

function sidesLink(from: Group, to: Group, report: Report): Described {
  const ofSides = mergesIn(report).filter(({ finding }) => finding === undefined || hasTwoSides(finding));
  const merge = mergeAbout(to, ofSides) ?? mergeAbout(from, ofSides);
  return merge === undefined ? unmergedLink(from, to, report) : mergeLink(from, to, merge);
}

function lanLink(from: Group, to: Group, report: Report): Described {
  const { view } = to;
  const edge = view.edges.find((each) => each.from === from.datacenter && each.to === to.datacenter);
  if (edge === undefined) return plainLink(from, to);

  const merges = mergesIn(report);
  const merge =
    merges.find(({ live }) => live?.view === view && edgeOfFinding(view, live.finding) === edge) ??
    mergeAbout(to, merges);
  return merge === undefined ? unmergedLink(from, to, report) : mergeLink(from, to, merge);
}

/** Two sides that no merge names are in question, unless the report has nothing to say about merges. */
function unmergedLink(from: Group, to: Group, { problems, notes }: Report): Described {
  const isOpen = [...problems, ...notes].some(({ check }) => check === "merges");
  return isOpen ? { from, to, kind: "question", label: t`one pool?`, detail: "" } : plainLink(from, to);
}

function mergeLink(from: Group, to: Group, merge: Problem): Described {
  const { kind, tone, finding, live } = merge;
  const ends = { from, to, finding: live?.finding, problems: [merge] };
  if (kind === "pastMerge")
    return { ...ends, kind: "separated", label: t`were merged`, detail: t`no longer gossip` };

  const start = mergeStart(to.view, { members: to.ids });
  const detail = start === undefined ? t`before observing began` : t`since ${clockText(start.atMs)}`;
  return { ...ends, kind: TONE_KINDS[tone], label: mergeLabel(finding?.certainty ?? "certain"), detail };
}

function wanLink(from: Group, to: Group, whole: WholeCluster, report: Report): Described {
  const federations = mergesIn(report).filter(({ finding }) => finding?.kind === "federation");
  const merge = mergeAbout(to, federations) ?? mergeAbout(from, federations);
  if (merge !== undefined) return mergeLink(from, to, merge);

  const problems = report.problems.filter((each) => isOnLink(each, [from.datacenter, to.datacenter]));
  const [worst] = problems;
  if (worst !== undefined)
    return {
      from,
      to,
      kind: TONE_KINDS[worst.tone],
      ...wanWords(worst),
      problems,
      finding: worst.live?.finding,
    };

  const accepted = report.accepted.flatMap((each) => each.problems);
  if (accepted.some((each) => isOnLink(each, [from.datacenter, to.datacenter])))
    return { from, to, kind: "question", label: t`unreachable`, detail: t`accepted` };

  const missing = [to, from].find((end) => isMissing(end, whole, report));
  return missing === undefined
    ? { from, to, kind: "well", label: t`WAN`, detail: roundTripText(from, to) }
    : { from, to, kind: "question", label: t`unknown`, detail: t`${missing.title} is silent` };
}

/** Whether no server at this end could show that the link works. Accusations that the report dismisses don't count. */
function isMissing({ view, ids, datacenter }: Group, whole: WholeCluster, report: Report): boolean {
  if (whole.isOutdated(view) || problemsAt(report, datacenter, view).length === 0) return false;

  const lists = [view.columns.state, whole.statesIn(view)];
  return !ids.some((id) => lists.every((states) => stateOf(states[id]) === "alive"));
}

function wanWords({ subject, status, finding }: Problem): Pick<Link, "label" | "detail"> {
  if (finding?.kind === "packetLoss") return { label: t`packet loss`, detail: placesOf(subject).join(" ↔ ") };
  if (subject.kind === "sides") return { label: t`split`, detail: "" };
  return {
    label: status === "error" ? t`unreachable` : t`unreachable?`,
    detail: placesOf(subject).join(" ↔ "),
  };
}
