<script lang="ts">
  /** The incidents, newest first, with the times in which nobody watched. */
  import {
    distinctEntries,
    historySentence,
    historyText,
    type ClusterHistory,
  } from "../../engine/incidents/history.ts";
  import { escapeControlChars, momentText, wholeText } from "../../engine/view/text/formatting.ts";
  import { isOpen } from "../../engine/incidents/journal.ts";
  import Button from "../controls/Button.svelte";
  import { t, textOf } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { history }: { history: ClusterHistory | null } = $props();

  /** This many of each kind are shown at first, and all that are open. */
  let most = $state(10);
  const { story, nowMs } = $derived(dashboard);
  const entries = $derived(
    (history === null ? story : withJournal(history)).filter(({ kind }) => kind !== "leader"),
  );
  const latest = $derived(
    new Set(
      ["incident", "undelivered", "unwatched"].flatMap((wanted) =>
        entries.filter(({ kind }) => kind === wanted).slice(-most),
      ),
    ),
  );
  const shown = $derived(entries.filter((entry) => isOpen(entry) || latest.has(entry)).reverse());

  /** The history was read when the page opened, and the story goes on. */
  function withJournal({ entries: kept, toMs }: ClusterHistory) {
    const isNews = ({ kind, fromMs }: (typeof story)[number]) => kind === "incident" || fromMs >= toMs;
    return distinctEntries([...kept.filter((entry) => !isOpen(entry)), ...story.filter(isNews)]);
  }
</script>

{#if shown.length > 0 || history !== null}
  <section class="incidents" aria-label={t`Incidents`}>
    <h2>{t`Incidents`}</h2>
    {#if history !== null}
      <p>{textOf(historySentence({ ...history, entries }))}</p>
    {/if}
    <ol>
      {#each shown as entry, at (at)}
        <li class={{ "is-open": isOpen(entry), quiet: entry.kind === "unwatched" }}>
          <time class="quiet">{momentText(entry.fromMs, nowMs)}</time>
          <span title={entry.kind === "incident" ? escapeControlChars(textOf(entry.sentence)) : undefined}>
            {escapeControlChars(textOf(historyText(entry)))}
          </span>
        </li>
      {/each}
    </ol>
    {#if entries.length > shown.length}
      <Button
        label={t`Show Older (${wholeText(entries.length - shown.length)})`}
        onclick={() => (most += 100)}
      />
    {/if}
  </section>
{/if}
