<script lang="ts">
  /** Messages about the page itself. What is wrong with the cluster, or with reading it, is in the report. */
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../vscodeApi.ts";

  const { pool, filter } = dashboard;
  const isInBanner = $derived(pool.stopped !== undefined && dashboard.page === "overview");
</script>

{#if pool.playback !== undefined && pool.playback.report !== ""}
  <p class="message" role="status">⚠ {pool.playback.report}</p>
{/if}
{#each filter.filter.problems as problem (problem)}
  <p class="message" role="status">
    {t`Filter: ${problem}.`}
  </p>
{/each}
{#if filter.text !== "" && dashboard.page === "overview"}
  <p class="message">
    {t`Members that don't match ${filter.text} are dimmed.`}
    <Button label={t`Clear Filter`} look="link" onclick={() => filter.set("")} />
  </p>
{/if}
{#if dashboard.error !== ""}
  <p class="message" role="alert">
    {dashboard.error}
    <Button label={t`Dismiss`} look="link" onclick={() => (dashboard.error = "")} />
  </p>
{/if}
{#if !IS_BROWSER && pool.lack?.kind === "detached" && pool.view !== undefined && !isInBanner}
  <p class="message" role="status">
    {t`${pool.lack.reason} Showing the last known state.`}
    {#if pool.playback === undefined}
      <Button
        label={pool.stopped?.again ?? t`Observe Again`}
        look="link"
        onclick={() => dashboard.send("poolCommand", { command: "observe" })}
      />
    {/if}
  </p>
{/if}
