<script lang="ts">
  /** The Health page: is gossip itself healthy? */
  import type { PoolView } from "../../engine/view/view.ts";
  import PictureSwitch from "../controls/PictureSwitch.svelte";
  import AgentMetrics from "../health/AgentMetrics.svelte";
  import ChartCard from "../health/ChartCard.svelte";
  import { healthCharts, SPANS_MS } from "../health/series.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { view }: { view: PoolView } = $props();

  let spanMs = $state<number>(SPANS_MS[2]);
  const charts = $derived(healthCharts(view, dashboard.pool.vitals, dashboard.pool.log, spanMs));
</script>

<div class="verdict health-head">
  <div class="choices" role="group" aria-label={t`Time range`}>
    {#each SPANS_MS as ms (ms)}
      <button type="button" class="choice" aria-pressed={spanMs === ms} onclick={() => (spanMs = ms)}>
        {t`${ms / 60_000} min`}
      </button>
    {/each}
    <span class="quiet">{t`limited to the time observed`}</span>
  </div>
  <PictureSwitch />
</div>
<div class="health-page">
  {#if dashboard.api !== undefined}<AgentMetrics />{/if}
  {#each charts as chart (chart.id)}
    <ChartCard {chart} />
  {/each}
</div>
