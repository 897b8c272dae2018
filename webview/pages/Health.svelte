<script lang="ts">
  /** The Health page: is gossip itself healthy? */
  import type { PoolView } from "../../engine/view/view.ts";
  import Choices from "../controls/Choices.svelte";
  import PictureSwitch from "../controls/PictureSwitch.svelte";
  import AgentMetrics from "../health/AgentMetrics.svelte";
  import ChartCard from "../health/ChartCard.svelte";
  import GossipKeys from "../health/GossipKeys.svelte";
  import { healthCharts, SPANS_MS } from "../health/series.ts";
  import { t } from "../l10n.ts";
  import Messages from "../messages/Messages.svelte";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { view }: { view: PoolView } = $props();

  const MODES = { charts: t`Charts`, messages: t`Messages`, keys: t`Gossip Keys` } as const;
  let mode = $state<keyof typeof MODES>("charts");

  let spanMs = $state<number>(SPANS_MS[2]);
  const charts = $derived(healthCharts(view, dashboard.pool.vitals, dashboard.pool.log, spanMs));
</script>

<div class="verdict health-head">
  <Choices label={t`View`} choices={MODES} bind:chosen={mode} />
  {#if mode === "charts"}
    <div class="choices" role="group" aria-label={t`Time range`}>
      {#each SPANS_MS as ms (ms)}
        <button type="button" class="choice" aria-pressed={spanMs === ms} onclick={() => (spanMs = ms)}>
          {t`${ms / 60_000} min`}
        </button>
      {/each}
      <span class="quiet">{t`limited to the time observed`}</span>
    </div>
    <PictureSwitch />
  {/if}
</div>
{#if mode === "messages"}
  <Messages {view} />
{:else if mode === "keys"}
  <GossipKeys {view} />
{:else}
  <div class="health-page">
    {#if view.info.attach === "api"}<AgentMetrics />{/if}
    {#each charts as chart (chart.id)}
      <ChartCard {chart} />
    {/each}
  </div>
{/if}
