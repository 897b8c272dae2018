/** Keeps the keyboard focus in the page when the focused element is removed. */
import type { Attachment } from "svelte/attachments";

/** When an element disappears that has the focus, moves the focus to the page's grid, or else to its tab. */
export const passFocus: Attachment = () => () => {
  // An editor beside the page may have the focus: don't take it.
  if (!document.hasFocus() || document.activeElement !== document.body) return;
  const next =
    document.querySelector<HTMLElement>("#page [role=grid]") ??
    document.querySelector<HTMLElement>("[role=tab][aria-selected=true]");
  next?.focus({ preventScroll: true });
};
