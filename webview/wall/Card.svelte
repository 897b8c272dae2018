<script lang="ts">
  /** One cluster on the first page. A click anywhere on it opens its Overview. In the dense list, it is one line. */
  import { durationText, escapeControlChars } from "../../engine/view/text/formatting.ts";
  import { clusterLink } from "../browser/links.ts";
  import Sentence from "../controls/Sentence.svelte";
  import type { ShownRow } from "../feeds/shownRow.ts";
  import { t } from "../l10n.ts";
  import DayBar from "./DayBar.svelte";
  import { STATE_LOOKS } from "./looks.ts";
  import Sketch from "./Sketch.svelte";
  import StateSign from "./StateSign.svelte";
  import { shortTime } from "./texts.ts";

  interface Props {
    row: ShownRow;
    nowMs: number;
    isOffline: boolean;
    isDense: boolean;
  }
  let { row, nowMs, isOffline, isDense }: Props = $props();

  const { name, card, sinceMs } = $derived(row);
  const state = $derived(isOffline ? "unknown" : row.state);
  const latest = $derived(card?.acceptedHeadline || row.headline);
  const headline = $derived(escapeControlChars(isOffline ? t`Last known: ${latest}` : latest));
  const minuteMs = $derived(nowMs - (nowMs % 60_000));
</script>

<li class={["cluster", `is-${state}`]}>
  <header>
    <StateSign {state} />
    <h2><a href={clusterLink(name)} title={headline}>{name}</a></h2>
    <span class="cluster-product">{card?.product}</span>
    <p class="cluster-state">
      <strong>{STATE_LOOKS[state].word}</strong>
      {#if sinceMs !== undefined && !isOffline}<span>{t`for ${durationText(nowMs - sinceMs)}`}</span>{/if}
    </p>
  </header>
  <p class="cluster-headline"><Sentence text={headline} /></p>
  {#if card !== undefined}
    <div class="cluster-facts">
      {#if !isDense}<Sketch sketch={card.sketch} />{/if}
      {#if card.notes.length > 0}
        <div class="cluster-notes">
          {#each card.notes as { text, untilMs }, at (at)}
            <p>
              {#if untilMs !== undefined}{t`Until ${shortTime(untilMs, minuteMs)}:`}{/if}
              {escapeControlChars(text)}
            </p>
          {/each}
        </div>
      {/if}
    </div>
    <DayBar day={card.day} nowMs={minuteMs} hasHours={!isDense} />
  {/if}
</li>
