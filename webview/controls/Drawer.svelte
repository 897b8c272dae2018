<script lang="ts">
  /**
   * A panel that opens below its parent and covers the page, so that nothing moves. It takes the focus. Escape closes
   * it, and so does a click or the focus going elsewhere.
   */
  import type { Snippet } from "svelte";
  import { passFocus } from "./passFocus.ts";

  let { label, onclose, children }: { label: string; onclose: () => void; children: Snippet } = $props();

  const opener = document.activeElement;
  /** The button that has opened it closes it by itself. A dialog gives the focus back when it ends. */
  const KEEPS_OPEN = [".drawer", "[aria-expanded=true]", "dialog"].join();

  function closeIfElsewhere({ target }: Event): void {
    if (target instanceof Element && target.closest(KEEPS_OPEN) === null) onclose();
  }

  function onkeydown(event: KeyboardEvent): void {
    if (event.key !== "Escape") return;
    if (opener instanceof HTMLElement) opener.focus();
    onclose();
  }
</script>

<svelte:window onpointerdown={closeIfElsewhere} onfocusin={closeIfElsewhere} {onkeydown} />
<section
  class="drawer"
  aria-label={label}
  tabindex="-1"
  {@attach passFocus}
  {@attach (panel: HTMLElement) => panel.focus({ preventScroll: true })}
>
  {@render children()}
</section>
