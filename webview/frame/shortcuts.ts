/** Keyboard shortcuts of the dashboard, for the page that handles them and for the sheet that lists them. */
import { t } from "../l10n.ts";
import { PAGES, type Page } from "../protocol.ts";

export type KeyAct = "help" | "filter" | "live" | "pause" | "earlier" | "later";

/** Single keys that act unless the focus is in a text field. Users can turn them off. */
const ACTS: Readonly<Record<string, KeyAct>> = {
  "?": "help",
  "/": "filter",
  l: "live",
  " ": "pause",
  "[": "earlier",
  "]": "later",
};

/** For the sheet, in its order. */
export const SHORTCUTS: readonly {
  readonly keys: string;
  readonly what: string;
  readonly isPlain: boolean;
  readonly needsEditor?: boolean;
}[] = [
  { keys: `Alt+1 … Alt+${PAGES.length}`, what: t`go to a page`, isPlain: false },
  { keys: "/", what: t`filter members`, isPlain: true },
  { keys: t`Space`, what: t`play or pause a recording`, isPlain: true, needsEditor: true },
  { keys: t`[ and ]`, what: t`go to the previous or next event`, isPlain: true, needsEditor: true },
  { keys: "L", what: t`back to live`, isPlain: true, needsEditor: true },
  { keys: "Esc", what: t`close details, then clear the selection`, isPlain: false },
  {
    keys: t`Arrows, Home, End`,
    what: t`move in tables, grids, and the Timeline; Enter opens`,
    isPlain: false,
  },
  {
    keys: t`Ctrl+A, Shift+arrows`,
    what: t`select members in the table`,
    isPlain: false,
  },
  { keys: t`+ and −`, what: t`show less or more time on the Timeline page`, isPlain: false },
  { keys: "?", what: t`show these shortcuts`, isPlain: true },
];

const TEXT = "input, textarea, select, vscode-text-field";
/** Elements for which Space already has a meaning. */
const PRESSED = `${TEXT}, button, a, summary, vscode-button, [role=grid], [role=tab], [role=option]`;

/** The page of Alt+1, Alt+2, … A text field keeps them, since Alt and a digit is a character on a Mac. */
export function pageForKey({
  altKey,
  ctrlKey,
  metaKey,
  shiftKey,
  code,
  key,
  target,
}: KeyboardEvent): Page | undefined {
  const isTyped = target instanceof Element && target.closest(TEXT) !== null && !/^\d$/.test(key);
  if (!altKey || ctrlKey || metaKey || shiftKey || isTyped) return undefined;
  return PAGES.find((_, at) => code === `Digit${at + 1}`);
}

/** What a key does; undefined if the focused element needs the key, or if single keys are off. */
export function actionForKey(event: KeyboardEvent, arePlainOn: boolean): KeyAct | undefined {
  if (!arePlainOn || event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey)
    return undefined;
  const act = ACTS[event.key.length === 1 ? event.key.toLowerCase() : event.key];
  const taken = act === "pause" ? PRESSED : TEXT;
  return event.target instanceof Element && event.target.closest(taken) !== null ? undefined : act;
}
