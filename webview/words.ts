/**
 * Texts and formatting that the pages share with VS Code's own views: states, certainty, counts and times.
 */
import { isAboutHealth } from "../engine/view/kinds/findingKinds.ts";
import { STATE_NAMES } from "../engine/view/members/memberStates.ts";
import { edgeOfFinding } from "../engine/view/separation/mergeSides.ts";
import type { Look } from "../engine/view/report/memberMarks.ts";
import { isRingView } from "../engine/view/members/ringRoles.ts";
import { isLastElected, raftRoleOf, type RaftRole } from "../engine/view/members/role.ts";
import type { RuleScope } from "../engine/view/separation/firewallRules.ts";
import type { FindingRow, MemberId, MemberState, PoolView } from "../engine/view/pool/poolView.ts";
import { wholeText } from "../engine/view/text/formatting.ts";
import { t, textOf } from "./l10n.ts";
import type { Page } from "./protocol.ts";

export const STATE_WORDS = Object.fromEntries(
  Object.entries(STATE_NAMES).map(([state, name]) => [state, textOf(name)]),
) as Readonly<Record<MemberState, string>>;

export const CERTAINTY_LABELS: Readonly<Record<FindingRow["certainty"], string>> = {
  certain: t`certain`,
  likely: t`likely`,
  possible: t`possible`,
};

type Noun = "member" | "event" | "file" | "pool" | "finding";

/**
 * `1 member`, `1,412 members`. Two phrases per noun, because in other languages a plural is more than an
 * ending.
 */
export function countText(count: number, noun: Noun): string {
  const isOne = count === 1;
  const many = wholeText(count);
  switch (noun) {
    case "member":
      return isOne ? t`1 member` : t`${many} members`;
    case "event":
      return isOne ? t`1 event` : t`${many} events`;
    case "file":
      return isOne ? t`1 file` : t`${many} files`;
    case "pool":
      return isOne ? t`1 pool` : t`${many} pools`;
    case "finding":
      return isOne ? t`1 finding` : t`${many} findings`;
  }
}

/**
 * What would make a finding certain; "" if nothing. Rewords the engine's hint, which is written for the
 * command line.
 */
export function toBeCertainText(view: PoolView, finding: FindingRow): string {
  if (finding.toBeCertain === "" || isAboutHealth(finding)) return t`${finding.toBeCertain}`;
  const edge = finding.kind === "pools" ? edgeOfFinding(view, finding) : undefined;
  if (view.info.kind === "serf" && edge !== undefined && edge.from !== edge.to)
    return t`Serf allows several datacenters in one pool. If ${edge.from} and ${edge.to} are meant to be separate, they are merged.`;
  return finding.needsLanes === true
    ? t`Lanekeeper can't see whether these members are meant to be in one pool. Ask the people who run them.`
    : t`To be certain: ${finding.toBeCertain}.`;
}

const RAFT_WORDS: Readonly<Record<RaftRole, string>> = {
  leader: t`Raft leader`,
  voter: t`Raft voter`,
  nonvoter: t`Raft non-voter`,
};

/** "" unless the member is known to be a Raft peer, or to have been elected. */
export function raftText(view: PoolView, id: MemberId): string {
  const role = raftRoleOf(view, id);
  if (role !== undefined) return RAFT_WORDS[role];
  return isLastElected(view, id) ? t`last elected` : "";
}

/** The label for a member that doesn't belong in this pool. Members of a ring have no datacenter. */
export function foreignText(view: PoolView): string {
  return isRingView(view) ? t`⚠ other side` : t`⚠ other DC`;
}

export const PAGE_TITLES: Readonly<Record<Page, string>> = {
  overview: t`Overview`,
  members: t`Members`,
  timeline: t`Timeline`,
  separate: t`Separate`,
  health: t`Health Charts`,
  messages: t`Gossip Messages`,
  keys: t`Gossip Keys`,
};

/** What firewall rules block between the two sides. */
export const SCOPE_TEXTS: Readonly<Record<RuleScope, { readonly label: string; readonly detail: string }>> = {
  gossip: {
    label: t`Gossip ports only`,
    detail: t`Enough to separate the pools. SSH, APIs, RPC, and federation over the WAN stay open.`,
  },
  rpc: {
    label: t`Gossip and the servers' RPC port`,
    detail: t`Also blocks requests that servers forward to the other side. Not allowed while both sides may share one Raft cluster.`,
  },
  everything: {
    label: t`Whole addresses`,
    detail: t`Blocks every port and protocol between the two sides, including SSH and monitoring.`,
  },
};

/** `dc2`, or words for a missing tag. */
export function datacenterText(datacenter: string): string {
  return datacenter === "" ? t`no datacenter` : datacenter;
}

/** `0.8 ms`, `41 ms`, `–` if it was never measured. */
export function rttText(rttMs: number | undefined): string {
  if (rttMs === undefined || Number.isNaN(rttMs)) return "–";
  return t`${rttMs < 10 ? rttMs.toFixed(1) : Math.round(rttMs)} ms`;
}

export function selectedText(count: number): string {
  return count === 1 ? t`1 member selected` : t`${wholeText(count)} members selected`;
}

/** A shape for each state, for readers who can't tell the colours apart. */
export const STATE_SHAPES: Readonly<Record<Look, string>> = {
  warned: "▲",
  recovering: "◆",
  known: "×",
  unknown: "◌",
  alive: "●",
  suspect: "◐",
  failed: "✕",
  leaving: "▷",
  left: "○",
  reaped: "·",
};

/** The CSS variable with a state's colour; `reaped` looks like `unknown`. */
export function stateColourName(state: MemberState): string {
  return `--vscode-lanekeeper-${state === "reaped" ? "unknown" : state}`;
}

/** `.042`, to follow a time of day. */
export function millisText(atMs: number): string {
  return `.${String(Math.floor(atMs % 1_000)).padStart(3, "0")}`;
}

export function encryptionText(isEncrypted: boolean | undefined): string {
  if (isEncrypted === undefined) return t`encryption unknown`;
  return isEncrypted ? t`encrypted` : t`not encrypted`;
}
