<script lang="ts">
  /** The events that the history has from before the page's own. */
  import type { PoolEvent } from "../../engine/view/pool/event.ts";
  import { momentText } from "../../engine/view/text/formatting.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import EventTable from "./EventTable.svelte";

  interface Props {
    events: readonly PoolEvent[];
    /** Set if there may have been events before this time. */
    fromMs: number | undefined;
    titleOf: (member: string) => string;
  }
  let { events, fromMs, titleOf }: Props = $props();
</script>

{#if events.length > 0}
  <section id="earlier-events" class="card" aria-label={t`Earlier Events`}>
    <h2>{t`Earlier Events`}</h2>
    <EventTable {events} {titleOf} />
    {#if fromMs !== undefined}
      <p class="quiet">
        {t`Events before ${momentText(fromMs, dashboard.nowMs)} aren't shown. lanekeeper history --verbose lists all that are kept.`}
      </p>
    {/if}
  </section>
{/if}
