/** Previews firewall rules for a live pool: who would be blocked from whom, or what must be answered first. */
import { formatCidr } from "../../base/address.ts";
import { series, t, textOf } from "../../base/message.ts";
import { clusterName } from "../../diagnose/evidence/member.ts";
import { isOver } from "../../view/members/poolFacts.ts";
import { isIsolationNext } from "../../view/separation/safeRemedies.ts";
import type {
  RulesAnswers,
  RuleScope,
  RulesQuestion,
  RulesSide,
  RulesView,
} from "../../view/separation/firewallRules.ts";
import { isMerge } from "../../view/kinds/findingKinds.ts";
import type { MemberId, PoolView } from "../../view/pool/poolView.ts";
import { buildPolicy } from "./buildPolicy.ts";
import { groupOfFile, setWarnings, stepsToApply, type FirewallFormat } from "./format.ts";
import { FIREWALL_FORMATS } from "./formats/index.ts";
import { lineText } from "./plainText.ts";
import type { Policy, PolicyOptions } from "./policy.ts";
import { trafficText, type PortChoice } from "./ports.ts";
import { shortSideName } from "../../view/text/groupNames.ts";
import { namesText, type PolicyRefusal } from "./refusal.ts";
import { rosterOfView } from "./roster.ts";
import {
  assign,
  namesOfSplit,
  splitMembers,
  type SideKey,
  type SidesRule,
} from "../../diagnose/census/sides.ts";
import { sidesOfEdge, sidesOfMembers } from "./viewSides.ts";

const NAMED_MAX = 6;
const RANGES_MAX = 3;

/** The sides of an edge, or these members against all others. Throws if the edge is gone. */
export function requestedSides(
  view: PoolView,
  { edge: id, members = [] }: { readonly edge?: string; readonly members?: readonly MemberId[] },
): SidesRule {
  if (id === undefined) return sidesOfMembers(view, members);
  const edge = view.edges.find((each) => each.id === id);
  if (edge === undefined) throw new Error(t`These two sides are no longer in one pool.`);
  return sidesOfEdge(view, edge);
}

export function portsOfScope(scope: RuleScope): PortChoice {
  return { wan: false, serverRpc: scope === "rpc", everything: scope === "everything" };
}

/** `policy` is undefined if the rules are refused. */
export function previewRules(
  view: PoolView,
  chosen: SidesRule,
  asked: RulesAnswers & { readonly format: FirewallFormat; readonly scope: RuleScope },
  options: PolicyOptions,
): { readonly preview: RulesView; readonly policy: Policy | undefined } {
  const { format, scope, placed = [], raftIsApart = false } = asked;
  const roster = rosterOfView(view);
  const rule = placed.reduce((sides, { members, to }) => assign(sides, members, to), chosen);
  const built = buildPolicy(roster, rule, {
    ...options,
    ports: portsOfScope(scope),
    isRaftChecked: raftIsApart,
  });
  const policy = built.ok ? built.value : undefined;

  const split = splitMembers(roster.members, rule);
  const names = namesOfSplit(rule, split, view.info.kind);
  const side = (key: SideKey): RulesSide => ({
    name: lineText(shortSideName(names[key]), 40),
    count: split[key].length,
    members: textOf(namesText(split[key], NAMED_MAX)),
    drops: (policy?.statements ?? [])
      .filter(({ on }) => on === key)
      .map(
        ({ traffic, from }) => t`${trafficText(traffic)} from ${series(from.map(formatCidr), RANGES_MAX)}`,
      ),
  });

  const preview: RulesView = {
    sides: [side("a"), side("b")],
    format: format.id,
    formats: FIREWALL_FORMATS.map(({ id, title, isTested }) => ({ id, title: textOf(title), isTested })),
    scope,
    // A refusal because of Raft has the first step itself.
    caution: !built.ok && built.error.kind.startsWith("raft") ? "" : cautionOf(view),
    warnings: policy === undefined ? [] : setWarnings(policy, format),
    steps: policy === undefined ? [] : stepsToApply(policy, format),
    ...(built.ok ? firstFile(built.value, format) : { refusal: questionOf(built.error, rule) }),
  };
  return { preview, policy };
}

function firstFile(policy: Policy, format: FirewallFormat): Pick<RulesView, "group"> {
  const [file] = format.render(policy);
  return file === undefined ? {} : { group: groupOfFile(file) };
}

function cautionOf(view: PoolView): string {
  const risky = view.findings.find(
    (finding) => isMerge(finding) && !isOver(view, finding) && !isIsolationNext(view, finding),
  );
  return risky === undefined ? "" : t`Before you use these rules: ${risky.firstStep}`;
}

function questionOf({ kind, message, advice, members }: PolicyRefusal, { a, b }: SidesRule): RulesQuestion {
  const text = t`${message} ${advice}`;
  const place = (who: typeof members, to: SideKey | "apart") => [{ members: who.map(({ id }) => id), to }];

  if (kind === "sharedAddress")
    return { text, answers: [{ label: t`Leave Out of Both Sides`, placed: place(members, "apart") }] };
  if (kind === "raftUnread")
    return { text, answers: [{ label: t`I Checked Every Server: Raft Is Separate`, raftIsApart: true }] };
  if (kind === "raftReadOnce")
    return {
      text,
      answers: [{ label: t`I Checked Again After Two Minutes: Raft Is Separate`, raftIsApart: true }],
    };
  if (kind !== "unassigned" && kind !== "contested") return { text, answers: [] };

  const [group = []] = Map.groupBy(
    members,
    (member) => `${clusterName(member)}\n${member.clue ?? ""}`,
  ).values();
  return {
    text: t`Choose the side of ${namesText(group)}. A member that gossips with both sides keeps them connected.`,
    answers: [
      { label: lineText(a.name, 40), placed: place(group, "a") },
      { label: lineText(b.name, 40), placed: place(group, "b") },
      { label: t`Neither Side`, placed: place(group, "apart") },
    ],
  };
}
