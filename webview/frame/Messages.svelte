<script lang="ts">
  /** Problems that the reader should know of before the picture: one sentence each, with what to do. */
  import { distinctProblems } from "../../engine/view/poolStatus.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import ConnectVia from "./ConnectVia.svelte";

  const { pool, filter } = dashboard;
</script>

{#if pool.playback !== undefined && pool.playback.report !== ""}
  <p class="message" role="status">⚠ {pool.playback.report}</p>
{/if}
{#each filter.filter.problems as problem (problem)}<p class="message" role="status">
    {t`Filter: ${problem}.`}
  </p>{/each}
{#if dashboard.error !== ""}
  <p class="message" role="alert">
    {dashboard.error}
    <Button label={t`Dismiss`} look="link" onclick={() => (dashboard.error = "")} />
  </p>
{/if}
{#each distinctProblems(pool.view) as problem, at (at)}
  <p class="message" role="status">
    ⚠ {t`${problem.message} ${problem.advice}`}
    {#if problem.mayNeedVia && pool.isLive}<ConnectVia look="link" />{/if}
  </p>
{/each}
{#if pool.lack?.kind === "detached" && pool.view !== undefined}
  <p class="message" role="status">
    {t`Stopped observing: ${pool.lack.reason} Showing the last known state.`}
    {#if pool.playback === undefined}
      <Button
        label={t`Observe Again`}
        look="link"
        onclick={() => dashboard.send("poolCommand", { command: "observe" })}
      />
    {/if}
  </p>
{/if}
