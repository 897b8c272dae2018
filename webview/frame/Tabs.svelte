<script lang="ts">
  /** The tabs, and the menu of other pages, which have a tab only while they are shown. Arrow keys go from tab to tab. */
  import { hasProblem, mergesIn } from "../../engine/view/report/report.ts";
  import MoreMenu from "../controls/MoreMenu.svelte";
  import { t } from "../l10n.ts";
  import { ADVANCED_PAGES, PAGES, type Page } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { PAGE_TITLES } from "../words.ts";

  let { page, onhelp }: { page: Page; onhelp: () => void } = $props();

  const { report, remedy } = $derived(dashboard);
  const hasSides = $derived(
    mergesIn(report).length > 0 || hasProblem(report, "question") || remedy.runbook !== undefined,
  );
  const inMenu: readonly Page[] = $derived(hasSides ? ADVANCED_PAGES : ["separate", ...ADVANCED_PAGES]);
  const tabs = $derived(
    [...PAGES, ...ADVANCED_PAGES].filter((each) => each === page || !inMenu.includes(each)),
  );

  function onkeydown(event: KeyboardEvent): void {
    const at = tabs.indexOf(page);
    const targets: Readonly<Record<string, number>> = {
      ArrowRight: at + 1,
      ArrowLeft: at - 1,
      Home: 0,
      End: tabs.length - 1,
    };
    const target = targets[event.key];
    const next = target === undefined ? undefined : tabs[(target + tabs.length) % tabs.length];
    if (next === undefined) return;
    event.preventDefault();
    dashboard.goTo(next);
    document.getElementById(`tab-${next}`)?.focus();
  }
</script>

<div role="tablist" aria-label={t`Pages`} tabindex="-1" {onkeydown}>
  {#each tabs as tab (tab)}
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
<MoreMenu
  label={t`Advanced`}
  actions={[
    ...inMenu.map((each) => ({ label: PAGE_TITLES[each], run: () => dashboard.goTo(each) })),
    { label: t`Keyboard Shortcuts`, run: onhelp },
  ]}
/>
