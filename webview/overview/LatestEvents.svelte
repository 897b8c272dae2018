<script lang="ts">
  /** What happened last, in a few lines; the Timeline has the rest. */
  import { isAboutFinding } from "../../engine/view/event.ts";
  import type { PoolView } from "../../engine/view/view.ts";
  import { clockText } from "../../engine/view/formatting.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { eventWords, sourceText } from "../timeline/swimlanes.ts";

  let { view }: { view: PoolView } = $props();

  const LINES = 8;
  const latest = $derived(
    dashboard.pool.log.events
      .filter(({ atMs }) => atMs <= view.atMs || dashboard.moment.atMs === undefined)
      .slice(-LINES)
      .reverse(),
  );
</script>

<section class="card" aria-label={t`Latest events`}>
  <h2>{t`Latest events`}</h2>
  {#if latest.length === 0}
    <p class="quiet">{t`No events since observing began.`}</p>
  {:else}
    <ul class="latest">
      {#each latest as event, index (latest.length - index)}
        <li>
          <span class="quiet">{clockText(event.atMs)}</span>
          <span class="latest-words" title={event.by === "" ? undefined : sourceText(event)}>
            {event.member === "" || isAboutFinding(event) ? "" : `${event.member} `}{eventWords(event)}
          </span>
        </li>
      {/each}
    </ul>
    <Button label={t`Show in the Timeline`} look="link" onclick={() => dashboard.goTo("timeline")} />
  {/if}
</section>
