<script lang="ts">
  /** Beside the first page's heading: the worst that has come and gone in the last 24 hours, such as last night's outage. */
  import { escapeControlChars } from "../../engine/view/text/formatting.ts";
  import { clusterLink } from "../browser/links.ts";
  import { worstPast } from "../feeds/day.ts";
  import { incidentsIn, type ShownRow } from "../feeds/shownRow.ts";
  import { t } from "../l10n.ts";
  import { STATE_LOOKS } from "./looks.ts";
  import StateSign from "./StateSign.svelte";
  import { outcomeText, shortTime } from "./texts.ts";

  let { rows, nowMs }: { rows: readonly ShownRow[]; nowMs: number } = $props();

  const worst = $derived(worstPast(incidentsIn(rows)));
</script>

{#if worst !== undefined}
  {const { id, name, state, label, fromMs } = $derived(worst)}
  <a class="wall-earlier is-{state}" href={clusterLink(name, { incident: id })}>
    <StateSign {state} />
    <strong>{t`Earlier, at ${shortTime(fromMs, nowMs)}: ${escapeControlChars(label)}`}</strong>
    <span>{name} · {STATE_LOOKS[state].word} · {outcomeText(worst, nowMs)}</span>
  </a>
{/if}
