<script lang="ts">
  /** What is wrong with the service itself, such as a receiver that refuses its alerts. */
  import { escapeControlChars } from "../../engine/view/text/formatting.ts";
  import { service } from "../state/service.svelte.ts";

  const { alerts, isOffline } = $derived(service);
</script>

{#each isOffline ? [] : alerts.troubles as trouble, at (at)}
  <p class="message is-failing"><strong role="alert">⚠ {escapeControlChars(trouble)}</strong></p>
{/each}
