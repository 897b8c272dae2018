<script lang="ts">
  /** One chart with its legend and source, or its numbers as a table. */
  import { clockText } from "../../engine/view/text/formatting.ts";
  import HowToRead from "../controls/HowToRead.svelte";
  import Table from "../controls/Table.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { DASHES, lineColourName } from "./chart.ts";
  import ChartCanvas from "./ChartCanvas.svelte";
  import { chartSentence, valueText, type HealthChart } from "./series.ts";

  let { chart }: { chart: HealthChart } = $props();

  /** The most rows of the table, one per moment, newest first. */
  const ROWS = 12;
  const labels = $derived(chart.series.map(({ label }) => label).join());
  const rows = $derived(
    chart.times
      .map((atMs, i) => ({ atMs, values: chart.series.map(({ values }) => values[i]) }))
      .reverse()
      .slice(0, ROWS),
  );
</script>

<section class="card" aria-label={chart.title}>
  <h2>{chart.title} <span class="quiet">{chart.unit}</span></h2>
  {#if chart.unknown !== ""}
    <p class="quiet">{chart.unknown}</p>
  {:else if dashboard.picture.isTable}
    <Table
      class="numbers"
      caption={t`${chart.title}, ${chart.unit}, newest first`}
      heads={[t`Time`, ...chart.series.map(({ label }) => label)]}
    >
      {#each rows as { atMs, values } (atMs)}
        <tr>
          <th scope="row">{clockText(atMs)}</th>
          {#each values as value, i (i)}<td>{valueText(value)}</td>{/each}
        </tr>
      {/each}
    </Table>
  {:else}
    <ul class="chart-legend" aria-hidden="true">
      {#each chart.series as line, i (line.label)}
        <li>
          <svg style:stroke={`var(${lineColourName(line, i)})`} width="24" height="8" viewBox="0 0 24 8">
            <line x1="0" y1="4" x2="24" y2="4" stroke-dasharray={DASHES[i]?.join(" ")} />
          </svg>
          {line.label} <span class="quiet">{valueText(line.values.at(-1))}</span>
        </li>
      {/each}
    </ul>
    {#key labels}<ChartCanvas {chart} sentence={chartSentence(chart)} />{/key}
  {/if}
  <HowToRead>
    {chart.meaning}
    {t`Source: ${chart.source}.`}
    {#if chart.metrics !== undefined}{t`In an agent's metrics: ${chart.metrics}.`}{/if}
  </HowToRead>
</section>
