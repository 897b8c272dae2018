/** *Start Unmix Runbook…*: asks for pool, sides and dialect, and for the kind of mix only if that is not certain. */
import * as vscode from "vscode";
import {
  assign,
  rosterOfView,
  type Dialect,
  type RosterMember,
  type MixKind,
  type PoolView,
  type RunbookCase,
  type SideKey,
  type SidesRule,
} from "../../engine/index.ts";
import { noPool, poolItem } from "../pools/poolPick.ts";
import { pickStep, runSteps, type StepFrame, type StepResult } from "../quickInput.ts";
import { dialectChoices, sideQuestion, sideSuggestions, undecided } from "./sideQuestions.ts";
import { onlyMerge, requestOfRows, sidesOfRequest } from "./clickedSides.ts";
import type { Clicked } from "./poolSubject.ts";
import type { Sessions } from "../pools/sessions.ts";
import { tools, type Tools } from "../tools.ts";
import { kindChoices } from "./kindChoices.ts";

/** The answers so far. */
interface Draft {
  readonly openCase: Tools["openCase"];
  view: PoolView | undefined;
  /** The sides that were chosen, without the answers in `places`. */
  sides: SidesRule | undefined;
  /** Members without a side; there is one question per group. */
  groups: readonly (readonly RosterMember[])[];
  readonly places: Map<readonly RosterMember[], SideKey | "apart">;
  dialect: Dialect | undefined;
  kind: MixKind | undefined;
}

type Step = (frame: StepFrame, draft: Draft) => Promise<StepResult<unknown>>;

/** Undefined if the user cancelled. */
export async function askForCase(
  sessions: Sessions,
  clicked: Clicked,
): Promise<{ readonly poolId: string; readonly runbookCase: RunbookCase } | undefined> {
  const { openCase } = await tools();
  const draft = startDraft(sessions, clicked, openCase);
  const isPoolAsked = draft.view === undefined;
  const areSidesAsked = draft.sides === undefined;
  const stepsNow = (): readonly Step[] => [
    ...(isPoolAsked ? [askPool(sessions)] : []),
    ...(areSidesAsked ? [askSides] : []),
    ...draft.groups.map(askGroup),
    ...(isRing(draft) ? [] : [askDialect]),
    ...(needsKind(draft) ? [askKind] : []),
  ];
  const steps = () => stepsNow().map((step) => (frame: StepFrame) => step(frame, draft));
  // A click beside the only merge has named the sides. The question is still there for a user who goes back.
  const met =
    areSidesAsked && clicked[0] !== undefined && draft.view !== undefined ? onlyMerge(draft.view) : undefined;
  if (met !== undefined) setSides(draft, met);
  const title = vscode.l10n.t("Start Unmix Runbook");
  if (!(await runSteps(title, steps, met === undefined ? 0 : 1))) return undefined;
  const opened = caseOf(draft);
  if (draft.view === undefined || opened === undefined) return undefined;
  if (!opened.ok) throw new Error(opened.error);
  return { poolId: draft.view.info.id, runbookCase: opened.value };
}

/** Fills in what follows from the click, or from the only attached pool. */
function startDraft(sessions: Sessions, [what, rows]: Clicked, openCase: Draft["openCase"]): Draft {
  const request = what !== undefined && "contextValue" in what ? requestOfRows(what, rows ?? [what]) : what;
  const attached = sessions.list().flatMap(({ view }) => (view === undefined ? [] : [view]));
  if (attached.length === 0) throw noPool();
  const shown = sessions.get(sessions.inFront ?? "")?.view;
  const only = shown ?? (attached.length === 1 ? attached[0] : undefined);
  const view = request === undefined ? only : sessions.get(request.poolId)?.view;
  if (request !== undefined && view === undefined)
    throw new Error(vscode.l10n.t("This pool has not answered yet."));
  const sides = request === undefined || view === undefined ? undefined : sidesOfRequest(view, request);
  const draft: Draft = {
    openCase,
    view,
    sides: undefined,
    groups: [],
    places: new Map(),
    dialect: undefined,
    kind: undefined,
  };
  if (sides !== undefined) setSides(draft, sides);
  return draft;
}

/** Sets the sides, and clears the answers that belonged to other sides. */
function setSides(draft: Draft, sides: SidesRule): void {
  draft.sides = sides;
  draft.groups = draft.view === undefined ? [] : undecided(rosterOfView(draft.view), sides);
  draft.places.clear();
}

function askPool(sessions: Sessions): Step {
  return async (frame, draft) => {
    const items = sessions
      .list()
      .flatMap(({ pool, view }) => (view === undefined ? [] : [{ ...poolItem(pool), view }]));
    const result = await pickStep(frame, vscode.l10n.t("Which pool?"), items);
    if (result.kind === "next") Object.assign(draft, { view: result.value.view, sides: undefined });
    return result;
  };
}

const askSides: Step = async (frame, draft) => {
  const items = draft.view === undefined ? [] : sideSuggestions(draft.view);
  const placeHolder = vscode.l10n.t("Which two sides do you want to separate?");
  const result = await pickStep(frame, placeHolder, items);
  if (result.kind === "next") setSides(draft, result.value.sides);
  return result;
};

function askGroup(group: readonly RosterMember[]): Step {
  return async (frame, draft) => {
    if (draft.sides === undefined) return { kind: "back" };
    const { title, placeHolder, items } = sideQuestion(group, draft.sides);
    const result = await pickStep(frame, `${title}. ${placeHolder}`, items);
    if (result.kind === "next") draft.places.set(group, result.value.to);
    return result;
  };
}

const askDialect: Step = async (frame, draft) => {
  const placeHolder = vscode.l10n.t("Which firewall format?");
  for (;;) {
    let result = await pickStep(frame, placeHolder, await dialectChoices(true));
    const isMore = result.kind === "next" && result.value.dialect === undefined;
    if (isMore) result = await pickStep(frame, placeHolder, await dialectChoices(false));
    // Going back from the other dialects leads to the measured ones.
    if (isMore && result.kind === "back") continue;
    if (result.kind === "next") draft.dialect = result.value.dialect;
    return result;
  }
};

/** Offers the likeliest kind first. */
const askKind: Step = async (frame, draft) => {
  const told = caseOf({ ...draft, kind: undefined });
  const poolKind = draft.view?.info.kind;
  const hasRaft = poolKind === "consul" || poolKind === "nomad";
  const placeHolder = hasRaft
    ? vscode.l10n.t("What kind of merge is it? If you aren't sure about Raft, choose “Merged pools and Raft”")
    : vscode.l10n.t("What kind of merge is it?");
  const likeliest = told?.ok === true ? told.value.kind : "P";
  const result = await pickStep(frame, placeHolder, kindChoices(likeliest, hasRaft));
  if (result.kind === "next") draft.kind = result.value.mix;
  return result;
};

/** Labels separate rings, so there is no firewall format to choose. */
function isRing({ view }: Draft): boolean {
  return view !== undefined && rosterOfView(view).kind === "ring";
}

function needsKind(draft: Draft): boolean {
  const told = caseOf({ ...draft, kind: undefined });
  return told?.ok === true && told.value.certainty !== "certain";
}

/** Undefined while an answer is missing. */
function caseOf(draft: Draft): ReturnType<Draft["openCase"]> | undefined {
  const { openCase, view, sides, places, kind } = draft;
  const dialect = isRing(draft) ? "gossip-keys" : draft.dialect?.id;
  if (view === undefined || sides === undefined || dialect === undefined) return undefined;
  let rule = sides;
  for (const [group, to] of places)
    rule = assign(
      rule,
      group.map(({ id }) => id),
      to,
    );
  const options = { dialect, findings: view.findings, nowMs: Date.now() };
  return openCase(rosterOfView(view), rule, kind === undefined ? options : { ...options, kind });
}
