/**
 * Wrappers for VS Code's pick lists, input boxes, confirmations and progress notifications. A prompt can be shown
 * alone (`pickOne`, `askText`), or as one step of a wizard with a back button (`runSteps` with `pickStep` or
 * `inputStep`).
 *
 * Pick lists and input boxes stay open when they lose the focus, because users look up answers in other windows, and
 * a dashboard takes the focus when it loads.
 */
import * as vscode from "vscode";
import { showInformation, withoutLinks } from "./showMessage.ts";

export function pickOne<T extends vscode.QuickPickItem>(
  items: readonly T[],
  options: vscode.QuickPickOptions,
): Thenable<T | undefined> {
  return vscode.window.showQuickPick(items, { ...options, ignoreFocusOut: true });
}

export function askText(options: vscode.InputBoxOptions): Thenable<string | undefined> {
  return vscode.window.showInputBox({ ...options, ignoreFocusOut: true });
}

/** A row that says why there is nothing to pick. */
export function noteItem(text: string): vscode.QuickPickItem {
  return { label: `$(info) ${text}`, alwaysShow: true };
}

/** How the user left a step of a wizard: with an answer, with the back button, or by cancelling the whole wizard. */
export type StepResult<T> =
  | { readonly kind: "next"; readonly value: T }
  | { readonly kind: "back" | "cancelled" };

/** What the title bar of a step shows: the wizard's title, and a position such as 2/4. */
export interface StepFrame {
  readonly title: string;
  /** Counted from 1. */
  readonly step: number;
  readonly totalSteps: number;
}

/**
 * Runs a wizard's steps in order, and returns false if the user cancelled. `stepsNow` is called again before each
 * step, so an answer can change the later steps. The wizard starts at index `first`; earlier steps count as answered,
 * and appear only if the user goes back.
 */
export async function runSteps(
  title: string,
  stepsNow: () => readonly ((frame: StepFrame) => Promise<StepResult<unknown>>)[],
  first = 0,
): Promise<boolean> {
  let step = first;
  for (;;) {
    const steps = stepsNow();
    const ask = steps[step];
    if (ask === undefined) return true;
    const result = await ask({ title, step: step + 1, totalSteps: steps.length });
    if (result.kind === "cancelled") return false;
    step += result.kind === "next" ? 1 : -1;
  }
}

/** Asks for one of `items`; the first is active unless `active` names another. */
export function pickStep<T extends vscode.QuickPickItem>(
  frame: StepFrame,
  placeholder: string,
  items: readonly T[],
  active?: T,
): Promise<StepResult<T>> {
  const pick = vscode.window.createQuickPick<T>();
  pick.items = items;
  pick.placeholder = placeholder;
  if (active !== undefined) pick.activeItems = [active];
  return runStep(pick, frame, () => {
    const chosen = pick.activeItems[0];
    return chosen === undefined ? undefined : { kind: "next", value: chosen };
  });
}

/** Asks for one item from a list that is rebuilt as the user types. The first item is active. */
export function typedPickStep<T extends vscode.QuickPickItem>(
  frame: StepFrame,
  options: {
    readonly placeholder: string;
    readonly value: string;
    readonly items: (text: string) => readonly T[];
    /** Shown in the place of an empty list. */
    readonly whyNone: string;
  },
): Promise<StepResult<T>> {
  const pick = vscode.window.createQuickPick();
  let shown: readonly T[] = [];
  const show = (text: string): void => {
    // Otherwise VS Code would hide items whose label does not contain the typed address.
    shown = options.items(text).map((item) => ({ ...item, alwaysShow: true }));
    pick.items = shown.length > 0 ? shown : [noteItem(options.whyNone)];
  };

  pick.placeholder = options.placeholder;
  pick.value = options.value;
  pick.onDidChangeValue(show);
  show(options.value);

  return runStep(pick, frame, () => {
    // If Enter follows a letter at once, the active item may still belong to the text before that letter.
    const active = shown.find((item) => pick.activeItems.includes(item));
    const chosen = active ?? options.items(pick.value)[0];
    return chosen === undefined ? undefined : { kind: "next", value: chosen };
  });
}

/** Asks for a line of text; `check` returns an error to show below it, or undefined. */
export function inputStep(
  frame: StepFrame,
  options: {
    readonly prompt: string;
    readonly value?: string;
    readonly placeholder?: string;
    readonly isSecret?: boolean;
    readonly check: (value: string) => string | undefined;
  },
): Promise<StepResult<string>> {
  const box = vscode.window.createInputBox();
  // The prompt may quote untrusted text from an agent, and VS Code would render links in it.
  box.prompt = withoutLinks(options.prompt);
  box.value = options.value ?? "";
  box.placeholder = options.placeholder ?? "";
  box.password = options.isSecret ?? false;
  box.onDidChangeValue(() => (box.validationMessage = undefined));

  return runStep(box, frame, () => {
    box.validationMessage = options.check(box.value);
    return box.validationMessage === undefined ? { kind: "next", value: box.value } : undefined;
  });
}

/** Shows `input` until the user leaves it. `accept` is called on Enter, and returns undefined to keep the input open. */
function runStep<T>(
  input: vscode.QuickPick<vscode.QuickPickItem> | vscode.InputBox,
  frame: StepFrame,
  accept: () => StepResult<T> | undefined,
): Promise<StepResult<T>> {
  input.title = frame.title;
  // The first step shows no position such as 1/4, because the number of steps depends on its answer.
  if (frame.step > 1) Object.assign(input, { step: frame.step, totalSteps: frame.totalSteps });
  input.ignoreFocusOut = true;
  input.buttons = frame.step > 1 ? [vscode.QuickInputButtons.Back] : [];

  return new Promise((resolve) => {
    let result: StepResult<T> = { kind: "cancelled" };
    const finish = (next: StepResult<T>): void => {
      result = next;
      input.hide();
    };

    input.onDidAccept(() => {
      const accepted = accept();
      if (accepted !== undefined) finish(accepted);
    });
    input.onDidTriggerButton(
      (button) => button === vscode.QuickInputButtons.Back && finish({ kind: "back" }),
    );
    input.onDidHide(() => {
      input.dispose();
      resolve(result);
    });

    input.show();
  });
}

/**
 * Splits a text into the words that fit into `lengthMax` characters and the rest, for list rows and code lenses,
 * which don't wrap. With a limit of 10, "web-7 has failed" gives `["web-7 has", "failed"]`.
 */
export function wordsThatFit(text: string, lengthMax: number): readonly [fits: string, rest: string] {
  const end = text.length > lengthMax ? text.lastIndexOf(" ", lengthMax) : -1;
  return end < 0 ? [text, ""] : [text.slice(0, end), text.slice(end + 1)];
}

/**
 * Lets the user pick one of `all`, or returns a single element without asking. Undefined if there is none or they
 * cancel.
 */
export async function chooseOne<T>(
  all: readonly T[],
  placeHolder: string,
  itemOf: (one: T) => vscode.QuickPickItem,
): Promise<T | undefined> {
  if (all.length < 2) return all[0];
  return (
    await pickOne(
      all.map((one) => ({ ...itemOf(one), one })),
      { placeHolder },
    )
  )?.one;
}

/** Whether the user clicked the notification's one button. */
export async function askInNotification(message: string, yes: string): Promise<boolean> {
  return (await showInformation(message, yes)) === yes;
}

/** Whether the user agreed in a modal dialog. */
export async function askInDialog(question: string, detail: string, yes: string): Promise<boolean> {
  return (await vscode.window.showWarningMessage(question, { modal: true, detail }, yes)) === yes;
}

/** Says in the status bar, for a while, that something was done. */
export function showStatusMessage(text: string): void {
  vscode.window.setStatusBarMessage(text, 8_000);
}

/**
 * Runs `work` while showing a progress notification with a Cancel button. If `work` rejects after the user has
 * canceled, the result is undefined instead of an error.
 */
export function cancellable<T>(
  title: string,
  work: (cancel: vscode.CancellationToken) => Promise<T>,
): Thenable<T | undefined> {
  const options = {
    location: vscode.ProgressLocation.Notification,
    cancellable: true,
    title: withoutLinks(title),
  };
  return vscode.window.withProgress(options, (_, cancel) =>
    work(cancel).catch((cause: unknown) => {
      if (!cancel.isCancellationRequested) throw cause;
      return undefined;
    }),
  );
}

/** Shows a notification while `work` runs. */
export function withProgress<T>(title: string, work: () => Promise<T>): Thenable<T> {
  return vscode.window.withProgress(
    { location: vscode.ProgressLocation.Notification, title: withoutLinks(title) },
    work,
  );
}
