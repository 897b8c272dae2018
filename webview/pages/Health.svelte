<script lang="ts">
  /** The Health page: how did each datacenter do over time? */
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import PictureSwitch from "../controls/PictureSwitch.svelte";
  import ChartCard from "../health/ChartCard.svelte";
  import ChartGroup from "../health/ChartGroup.svelte";
  import { datacenterCharts, datacentersIn } from "../health/datacenterCharts.ts";
  import { SPANS_MS } from "../health/series.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { view }: { view: PoolView } = $props();

  /** Further datacenters start folded. */
  const OPEN_MAX = 3;

  let spanMs = $state<number>(SPANS_MS[2]);

  const { pool, federation } = dashboard;
  const datacenters = $derived(
    datacentersIn(
      (dashboard.whole?.pools ?? []).flatMap((each) => {
        const { id } = each.view.info;
        if (id === view.info.id) return { ...each, log: pool.log, samples: pool.roundTrips };
        const log = federation.logs[id];
        return log === undefined ? [] : { ...each, log, samples: federation.samples[id] ?? [] };
      }),
    ),
  );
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
{#each datacenters as datacenter, index (`${datacenter.name} ${datacenter.view.info.plane}`)}
  <ChartGroup
    title={datacenter.isStale ? t`${datacenter.title}: no answer` : datacenter.title}
    startsOpen={index < OPEN_MAX}
  >
    {#each datacenterCharts(datacenter, spanMs) as chart (chart.id)}<ChartCard {chart} />{/each}
  </ChartGroup>
{/each}
