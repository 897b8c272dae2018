<script lang="ts">
  /** On a browser's Overview: the cluster's last 24 hours, as the first page has them. */
  import { service } from "../state/service.svelte.ts";
  import { SHOWN_CLUSTER } from "../vscodeApi.ts";
  import DayBar from "./DayBar.svelte";
  import RecentIncidents from "./RecentIncidents.svelte";

  const { rows, isOffline, nowMs } = $derived(service);
  const row = $derived(rows.find(({ name }) => name === SHOWN_CLUSTER));
</script>

{#if row?.card !== undefined}
  <div class="own-day">
    <DayBar day={row.card.day} {nowMs} hasHours />
    {#if row.card.day.incidentCount > 0}<RecentIncidents rows={[row]} {nowMs} {isOffline} />{/if}
  </div>
{/if}
