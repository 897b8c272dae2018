<script lang="ts">
  /** Says that the process is gone or a proxy refuses, and how old the page therefore is. */
  import { durationText } from "../../engine/view/text/formatting.ts";
  import { t } from "../l10n.ts";
  import { service } from "../state/service.svelte.ts";

  const { isOffline, isSignedOut, heardAtMs, silentMs } = $derived(service);
</script>

{#if isOffline}
  <p class="message is-offline">
    <strong role="alert">
      ⚠ {isSignedOut ? t`The proxy wants a new sign-in.` : t`Lanekeeper doesn't answer.`}
    </strong>
    {#if heardAtMs > 0}{t`This picture is ${durationText(silentMs)} old.`}{/if}
    {isSignedOut ? t`This page reloads shortly.` : t`The page comes back by itself.`}
  </p>
{/if}
