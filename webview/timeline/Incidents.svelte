<script lang="ts">
  /** The last incidents, newest first, with the times in which nobody watched. */
  import { escapeControlChars, momentText } from "../../engine/view/text/formatting.ts";
  import { entryText, isOpen } from "../../engine/incidents/story.ts";
  import { t, textOf } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  /** `most` of each kind are shown, and all that are open. */
  let { most = Infinity }: { most?: number } = $props();

  const { story, nowMs } = $derived(dashboard);
  const latest = $derived(
    ["incident", "unwatched"].flatMap((wanted) => story.filter(({ kind }) => kind === wanted).slice(-most)),
  );
  const shown = $derived(story.filter((entry) => isOpen(entry) || latest.includes(entry)).reverse());
</script>

{#if shown.length > 0}
  <section class="incidents" aria-label={t`Incidents`}>
    <h2>{t`Incidents`}</h2>
    <ol>
      {#each shown as entry, at (at)}
        <li class:is-open={isOpen(entry)} class:quiet={entry.kind === "unwatched"}>
          <time class="quiet">{momentText(entry.fromMs, nowMs)}</time>
          <span title={entry.kind === "incident" ? escapeControlChars(textOf(entry.sentence)) : undefined}>
            {escapeControlChars(textOf(entryText(entry)))}
          </span>
        </li>
      {/each}
    </ol>
  </section>
{/if}
