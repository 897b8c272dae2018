<script lang="ts">
  /** The gossip metrics of the agent that we ask. Asks for them only while they are shown. */
  import { onMount } from "svelte";
  import type { AgentMetric, AgentMetricsAnswer } from "../../engine/view/pool/vitals.ts";
  import Table from "../controls/Table.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { valueText } from "./series.ts";

  /** An agent updates its metrics every ten seconds. */
  const EVERY_MS = 10_000;
  let answer = $state.raw<AgentMetricsAnswer | undefined>();

  onMount(() => {
    const ask = (): void => {
      dashboard.ask("agentMetrics", {}).then((told) => (answer = told), dashboard.showError);
    };
    ask();
    const timer = setInterval(ask, EVERY_MS);
    return () => clearInterval(timer);
  });

  function words({ kind, count }: AgentMetric): string {
    if (kind === "gauge") return t`now`;
    return count === 1 ? t`1 time` : t`${valueText(count)} times`;
  }
</script>

<section class="card wide" aria-label={t`The agent's own metrics`}>
  <h2>{t`The agent's own metrics`}</h2>
  {#if answer === undefined}
    <p role="status">{t`Asking the agent …`}</p>
  {:else if answer.kind === "unknown"}
    <p class="quiet">{t`Unknown: ${answer.reason}`}</p>
  {:else if answer.metrics.rows.length === 0}
    <p class="quiet">
      {t`${answer.metrics.agent} reported no gossip metrics for the 10 seconds from
      ${answer.metrics.since}.`}
    </p>
  {:else}
    <p class="quiet">
      {#if answer.metrics.isOnePool}
        {t`From ${answer.metrics.agent} /v1/agent/metrics, for the 10 seconds from ${answer.metrics.since},
        this pool only. Metrics without a value in that time aren't listed.`}
      {:else}
        {t`From ${answer.metrics.agent} /v1/agent/metrics, for the 10 seconds from ${answer.metrics.since},
        LAN and WAN pool together. Metrics without a value in that time aren't listed.`}
      {/if}
    </p>
    <Table class="numbers" heads={[t`Metric`, t`Count`, t`Value or mean`, t`Maximum`]}>
      {#each answer.metrics.rows as metric, i (i)}
        <tr>
          <th scope="row">{metric.name}</th>
          <td>{words(metric)}</td>
          <td>{valueText(metric.value)}</td>
          <td>{metric.max === undefined ? "" : valueText(metric.max)}</td>
        </tr>
      {/each}
    </Table>
  {/if}
</section>
