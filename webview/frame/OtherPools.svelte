<script lang="ts">
  /** A line for each other pool that is merged or doesn't answer: this page alone would hide it. */
  import { needsAttention, worstText, type PoolStatus } from "../../engine/incidents/poolStatus.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { ALL_POOLS } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  /** `pools`: without this page's own, the worst first. */
  let { pools }: { pools: readonly PoolStatus[] } = $props();

  const SHOWN_MAX = 2;
  const troubled = $derived(pools.filter((pool) => !pool.isTest && needsAttention(pool)));
  const rest = $derived(troubled.length - SHOWN_MAX);

  function show(pool: string): void {
    dashboard.send("openPool", { pool });
  }
</script>

{#each troubled.slice(0, SHOWN_MAX) as pool (pool.id)}
  <p class="message other-pool" role="status">
    ⚠ <strong>{pool.name}</strong>: {worstText(pool)}
    <Button label={t`Show`} look="link" aria-label={t`Show ${pool.name}`} onclick={() => show(pool.id)} />
  </p>
{/each}
{#if rest > 0}
  <p class="message other-pool">
    {rest === 1 ? t`1 more pool is in trouble.` : t`${rest} more pools are in trouble.`}
    <Button label={t`All Pools`} look="link" onclick={() => show(ALL_POOLS)} />
  </p>
{/if}
