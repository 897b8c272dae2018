<script lang="ts">
  /** Shown when there is no pool to draw: says why, and what to do. */
  import { onMount } from "svelte";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../vscodeApi.ts";
  import Result from "./Result.svelte";

  /** After this time, ms, the page says what it waits for. */
  const PATIENCE_MS = 2_000;
  let isLate = $state(false);
  const { lack, playback, stopped } = $derived(dashboard.pool);

  onMount(() => {
    const timer = setTimeout(() => (isLate = true), PATIENCE_MS);
    return () => clearTimeout(timer);
  });

  function command(name: "observe" | "setKey" | "connectVia" | "detach"): void {
    dashboard.send("poolCommand", { command: name });
  }
</script>

<!-- A pool can be checked without being observed. -->
{#if dashboard.result !== undefined}<Result result={dashboard.result} />{/if}
<div class="notice">
  {#if dashboard.isDamaged}
    <p role="alert">
      ⚠ {t`This page received damaged data, so it shows no members. The Pools view isn't affected.`}
    </p>
    <Button label={t`Load Again`} look="primary" onclick={() => dashboard.loadAgain()} />
  {:else if lack?.kind === "detached"}
    <p role="status">{stopped ? "" : "⚠"} {lack.reason}</p>
    <p class="offers-row">
      {#if playback === undefined && lack.isRecording !== true && !IS_BROWSER}
        {#if lack.isKeyWanted === true}
          <Button label={t`Set Gossip Key…`} look="primary" onclick={() => command("setKey")} />
        {/if}
        <Button
          label={stopped?.again ?? t`Observe Again`}
          look={lack.isKeyWanted === true ? "secondary" : "primary"}
          onclick={() => command("observe")}
        />
        {#if lack.mayNeedVia === true}
          <Button label={t`Connect Through SSH…`} onclick={() => command("connectVia")} />
        {/if}
      {/if}
      <Button label={t`Show Log`} needsEditor onclick={() => dashboard.send("showLog", {})} />
    </p>
  {:else}
    <div class="skeleton" aria-hidden="true"><span></span><span></span><span></span></div>
    <p role="status">
      {isLate && lack !== undefined ? t`Waiting for ${lack.waitsFor} …` : t`Waiting for the first answer …`}
    </p>
    {#if isLate && !IS_BROWSER}
      <p class="offers-row">
        <Button label={t`Cancel`} onclick={() => command("detach")} />
        <Button label={t`Show Log`} onclick={() => dashboard.send("showLog", {})} />
      </p>
    {/if}
  {/if}
</div>
