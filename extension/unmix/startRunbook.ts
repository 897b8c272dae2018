/**
 * *Separate Pools…*. Asks for the sides unless they are evident, then for the firewall format, or for
 * the kind of merge if a wrong guess could do harm. The back button leads to the sides.
 */
import type * as vscode from "vscode";
import { hasRaft } from "../../engine/base/products.ts";
import { countedKind } from "../../engine/view/kinds/findingKinds.ts";
import type { MergeKind } from "../../engine/view/kinds/findingKinds.ts";
import {
  assign,
  isIsolationNext,
  rosterOfView,
  withKnownAddresses,
  type FirewallFormat,
  type MemberId,
  type PoolView,
  type Roster,
  type RosterMember,
  type RunbookCase,
  type SideKey,
  type SidesRule,
} from "../../engine/index.ts";
import { knownMergesOf, standingFindings } from "../../engine/view/report/report.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { pickStep, runSteps, type StepFrame, type StepResult } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { loadTools, type Tools } from "../tools.ts";
import { sidesOfClick, type Click } from "./click.ts";
import { chooseFirewallFormat, usualFirewallFormat } from "./firewall.ts";
import { kindChoices } from "./runbookTexts.ts";
import { askForSides, chooseView, evidentSides, selectionIn, sideQuestion, undecided } from "./sides.ts";

/** The answers so far. */
interface Draft {
  readonly openCase: Tools["openCase"];
  readonly isShortCure: Tools["isShortCure"];
  readonly globalState: vscode.Memento;
  readonly view: PoolView;
  readonly roster: Roster;
  readonly findings: ReturnType<typeof standingFindings>;
  readonly selection: readonly MemberId[];
  /** The sides that were chosen, without the answers in `placements`. */
  sides?: SidesRule;
  /** Members without a side; there is one question per group. */
  groups: readonly (readonly RosterMember[])[];
  readonly placements: Map<readonly RosterMember[], SideKey | "apart">;
  firewallFormat: FirewallFormat;
  kind?: MergeKind | undefined;
}

type Step = (frame: StepFrame, draft: Draft) => Promise<StepResult<unknown>>;

/** Undefined if the user cancelled. */
export async function askForCase(
  { sessions, statuses, globalState }: Pick<Services, "sessions" | "statuses" | "globalState">,
  click: Click,
): Promise<{ readonly poolId: string; readonly runbookCase: RunbookCase } | undefined> {
  const view = await chooseView({ sessions, statuses }, click);
  if (view === undefined) return undefined;

  const [{ openCase, isShortCure }, firewallFormat] = await Promise.all([
    loadTools(),
    usualFirewallFormat(globalState),
  ]);
  const selection = selectionIn(sessions, view);
  const report = statuses.clusterOf(view.info.id)?.report;
  const draft: Draft = {
    openCase,
    isShortCure,
    globalState,
    view,
    roster: withKnownAddresses(rosterOfView(view), knownMergesOf(report, view)),
    findings: standingFindings(report, view),
    selection,
    firewallFormat,
    groups: [],
    placements: new Map(),
  };

  const clicked = sidesOfClick(view, click);
  const sides = clicked ?? evidentSides({ statuses }, view, selection);
  if (sides !== undefined) setSides(draft, sides);

  const stepsNow = (): readonly Step[] => [
    ...(clicked === undefined ? [askSides] : []),
    ...draft.groups.map(askGroup),
    ...lastSteps(draft),
  ];
  const steps = () => stepsNow().map((step) => (frame: StepFrame) => step(frame, draft));
  const first = clicked === undefined && sides !== undefined ? 1 : 0;
  if (!(await runSteps(t`Separate Pools`, steps, first))) return undefined;

  const opened = caseOf(draft);
  if (opened?.ok === false) throw new Error(opened.error);
  return opened && { poolId: view.info.id, runbookCase: opened.value };
}

function lastSteps(draft: Draft): readonly Step[] {
  if (isRing(draft.view) || hasNoMoreQuestions(draft)) return [];
  return [isKindInDoubt(draft) ? askKind : askFirewallFormat];
}

/** Sets the sides, and clears the answers that belonged to other sides. */
function setSides(draft: Draft, sides: SidesRule): void {
  draft.sides = sides;
  draft.groups = undecided(draft.roster, sides);
  draft.placements.clear();
  draft.kind = undefined;
}

const askSides: Step = async (frame, draft) => {
  const result = await askForSides(frame, draft.view, draft.selection);
  if (result.kind === "next") setSides(draft, result.value.sides);
  return result;
};

function askGroup(group: readonly RosterMember[]): Step {
  return async (frame, draft) => {
    if (draft.sides === undefined) return { kind: "back" };
    const { title, placeHolder, items } = sideQuestion(group, draft.sides);
    const result = await pickStep(frame, `${title}. ${placeHolder}`, items);
    if (result.kind === "next") draft.placements.set(group, result.value.to);
    return result;
  };
}

const askFirewallFormat: Step = async (frame, draft) => {
  const { a, b } = draft.sides ?? {};
  const placeHolder = t`Which firewall format separates ${a?.name ?? ""} from ${b?.name ?? ""}?`;
  let last: StepResult<unknown> = { kind: "cancelled" };
  const firewallFormat = await chooseFirewallFormat(draft.globalState, async (items) => {
    const result = await pickStep(frame, placeHolder, items);
    last = result;
    return result.kind === "next" ? result.value : undefined;
  });
  draft.firewallFormat = firewallFormat ?? draft.firewallFormat;
  return last;
};

/** Offers the likeliest kind first. The firewall format is the usual one, and a row changes it. */
const askKind: Step = async (frame, draft) => {
  const opened = caseOf({ ...draft, kind: undefined });
  const placeHolder = hasRaft(draft.view.info.kind)
    ? t`What kind of merge is it? If you aren't sure about Raft, choose “Merged pools and Raft”`
    : t`What kind of merge is it?`;
  const format = {
    label: `$(gear) ${t`Change Firewall Format…`}`,
    description: textOf(draft.firewallFormat.title),
    mergeKind: undefined,
  };
  const kinds = kindChoices(opened?.ok === true ? opened.value.kind : "pools", hasRaft(draft.view.info.kind));
  const result = await pickStep(frame, placeHolder, [...kinds, format]);
  if (result.kind !== "next") return result;
  draft.kind = result.value.mergeKind;
  if (draft.kind !== undefined) return result;
  const changed = await askFirewallFormat(frame, draft);
  return changed.kind === "cancelled" ? changed : askKind(frame, draft);
};

/** Labels separate rings, so there is no firewall format to choose. */
function isRing(view: PoolView): boolean {
  return rosterOfView(view).kind === "ring";
}

/** True for the short cure, which detects a shared Raft itself, and for fully assigned sides that were refused. */
function hasNoMoreQuestions(draft: Draft): boolean {
  const opened = caseOf({ ...draft, kind: undefined });
  if (opened?.ok === false) return draft.placements.size === draft.groups.length;
  return opened !== undefined && draft.isShortCure(opened.value);
}

/** A kind is in doubt unless it is certain, or is a likely plain merge that puts no Raft at risk. */
function isKindInDoubt(draft: Draft): boolean {
  const opened = caseOf({ ...draft, kind: undefined });
  if (opened?.ok !== true || opened.value.certainty === "certain") return false;
  const { view } = draft;
  const isPlain = opened.value.kind === "pools" && opened.value.certainty === "likely";
  return (
    !isPlain ||
    !view.findings.every((finding) => countedKind(finding) !== "pools" || isIsolationNext(view, finding))
  );
}

/** Undefined while the sides are not known. */
function caseOf(draft: Draft): ReturnType<Draft["openCase"]> | undefined {
  const { openCase, view, findings, sides, placements, firewallFormat, kind } = draft;
  if (sides === undefined) return undefined;
  let rule = sides;
  for (const [group, to] of placements) {
    const ids = group.map(({ id }) => id);
    rule = assign(rule, ids, to);
  }
  const options = {
    firewallFormat: isRing(view) ? "gossip-keys" : firewallFormat.id,
    findings,
    nowMs: Date.now(),
  };
  return openCase(draft.roster, rule, kind === undefined ? options : { ...options, kind });
}
