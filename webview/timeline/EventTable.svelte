<script lang="ts">
  /** The events as a table, newest first. */
  import type { JournalEvent } from "../../engine/view/cluster/journalEvents.ts";
  import { momentText, wholeText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import Table from "../controls/Table.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { millisText } from "../words.ts";
  import { placedWords } from "./swimlanes.ts";

  interface Props {
    /** Oldest first. */
    events: readonly JournalEvent[];
    /** The moment at which all pages stand still. */
    atMs?: number | undefined;
    onmember: (event: JournalEvent) => void;
    /** Without it, the times aren't links. */
    onmoment?: (atMs: number) => void;
  }
  let { events, atMs, onmember, onmoment }: Props = $props();

  const SIGNS: Partial<Record<JournalEvent["kind"], string>> = { fault: "⚑ ", mixFound: "⚠ " };
  /** Rows at once; older ones are shown when asked for. */
  const ROWS = 50;
  let most = $state(ROWS);
  const rows = $derived(events.slice(-most).reverse());
</script>

{#snippet time(ms: number)}
  {momentText(ms, dashboard.nowMs)}<span class="quiet">{millisText(ms)}</span>
{/snippet}

<Table
  class="event-table"
  caption={t`Events, newest first`}
  heads={[t`Time`, t`Member`, t`Event`, t`Reported By`]}
>
  {#each rows as event, index (events.length - index)}
    <tr class={{ "is-current": event.atMs === atMs }}>
      <td>
        {#if onmoment}
          <button type="button" class="link" onclick={() => onmoment(event.atMs)}>
            {@render time(event.atMs)}
          </button>
        {:else}
          {@render time(event.atMs)}
        {/if}
      </td>
      <td>
        {#if event.member !== ""}
          <Button label={event.title ?? event.member} look="link" onclick={() => onmember(event)} />
        {/if}
      </td>
      <td>{SIGNS[event.kind] ?? ""}{placedWords(event)}</td>
      <td class="quiet">{event.by}</td>
    </tr>
  {/each}
</Table>
{#if events.length > rows.length}
  <Button
    label={t`Show Older (${wholeText(events.length - rows.length)})`}
    onclick={() => (most += 4 * ROWS)}
  />
{/if}
