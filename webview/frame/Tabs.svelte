<script lang="ts">
  /** One tab per page; arrow keys go from tab to tab. */
  import { t } from "../l10n.ts";
  import { PAGES, type Page } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { PAGE_TITLES } from "../words.ts";

  let { page }: { page: Page } = $props();

  function onkeydown(event: KeyboardEvent): void {
    const at = PAGES.indexOf(page);
    const targets: Readonly<Record<string, number>> = {
      ArrowRight: at + 1,
      ArrowLeft: at - 1,
      Home: 0,
      End: PAGES.length - 1,
    };
    const target = targets[event.key];
    const next = target === undefined ? undefined : PAGES[(target + PAGES.length) % PAGES.length];
    if (next === undefined) return;
    event.preventDefault();
    dashboard.goTo(next);
    document.getElementById(`tab-${next}`)?.focus();
  }
</script>

<div role="tablist" aria-label={t`Pages`} tabindex="-1" {onkeydown}>
  {#each PAGES as tab (tab)}
    <button
      type="button"
      role="tab"
      id={`tab-${tab}`}
      aria-selected={page === tab}
      aria-controls="page"
      tabindex={page === tab ? 0 : -1}
      onclick={() => dashboard.goTo(tab)}
    >
      {PAGE_TITLES[tab]}
    </button>
  {/each}
</div>
