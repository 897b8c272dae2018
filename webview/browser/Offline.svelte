<script lang="ts">
  /** Says that the process is gone, and how old the page therefore is. */
  import { durationText } from "../../engine/view/text/formatting.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  const { isOffline, heardAtMs } = $derived(dashboard.service);
</script>

{#if isOffline}
  <p class="message is-offline">
    <strong role="alert">⚠ {t`Lanekeeper doesn't answer.`}</strong>
    {#if heardAtMs > 0}{t`This picture is ${durationText(dashboard.nowMs - heardAtMs)} old.`}{/if}
    {t`The page comes back by itself.`}
  </p>
{/if}
