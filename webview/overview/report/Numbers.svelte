<script lang="ts">
  /** The four numbers below the banner, which `numbers.ts` chooses. A click on one opens the checks. */
  import type { Report } from "../../../engine/view/report/report.ts";
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import Drawer from "../../controls/Drawer.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { KIND_SIGNS, TONE_KINDS } from "../signs.ts";
  import Checks from "./Checks.svelte";
  import { numbersOf } from "./numbers.ts";

  let { report, whole }: { report: Report; whole: WholeCluster } = $props();

  const numbers = $derived(numbersOf(whole, report, dashboard.recent.events));
  /** The position of the number whose checks are shown. */
  let opened = $state<number>();
</script>

<div class="with-drawer">
  <div class="numbers" role="group" aria-label={t`Numbers`}>
    {#each numbers as { title, value, detail, tone }, at (at)}
      {const kind = $derived(tone && TONE_KINDS[tone])}
      <button
        type="button"
        class={["tile", kind && `kind-${kind}`]}
        title={t`${value} ${detail}. Click for the checks.`}
        aria-expanded={opened === at}
        onclick={() => (opened = opened === at ? undefined : at)}
      >
        <span class="quiet">
          {title}
          {#if kind !== undefined}<span class="tile-sign" aria-hidden="true">{KIND_SIGNS[kind]}</span>{/if}
        </span>
        <span><strong>{value}</strong> {detail}</span>
      </button>
    {/each}
  </div>
  {#if opened !== undefined}
    <Drawer label={t`Checks`} onclose={() => (opened = undefined)}>
      <Checks {report} {whole} first={numbers[opened]?.checks ?? []} />
    </Drawer>
  {/if}
</div>
