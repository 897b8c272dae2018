<script lang="ts">
  /** The events that the history has from before the page's own. */
  import type { ClusterHistory } from "../../engine/incidents/history.ts";
  import type { PoolEvent } from "../../engine/view/pool/event.ts";
  import { momentText } from "../../engine/view/text/formatting.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import EventTable from "./EventTable.svelte";

  interface Props {
    history: ClusterHistory | null;
    isMatching: (event: PoolEvent) => boolean;
    titleOf: (member: string) => string;
  }
  let { history, isMatching, titleOf }: Props = $props();

  const untilMs = $derived(dashboard.log.fromMs);
  const events = $derived(
    (history?.events ?? []).filter((event) => event.atMs <= untilMs && isMatching(event)),
  );
</script>

{#if events.length > 0}
  <section class="card" aria-label={t`Earlier Events`}>
    <h2>{t`Earlier Events`}</h2>
    <EventTable {events} {titleOf} />
    {#if history?.eventsFromMs !== undefined}
      <p class="quiet">
        {t`Events before ${momentText(history.eventsFromMs, dashboard.nowMs)} aren't shown. lanekeeper history --verbose lists all that are kept.`}
      </p>
    {/if}
  </section>
{/if}
