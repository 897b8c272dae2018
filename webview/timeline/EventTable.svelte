<script lang="ts">
  /** The events as a table, newest first. */
  import type { PoolEvent } from "../../engine/view/pool/event.ts";
  import { momentText, wholeText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import Table from "../controls/Table.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { millisText } from "../words.ts";
  import { eventWords } from "../../engine/view/text/eventWords.ts";

  interface Props {
    /** Oldest first. */
    events: readonly PoolEvent[];
    titleOf: (member: string) => string;
    /** The moment at which all pages stand still. */
    atMs?: number | undefined;
    /** Without these two, members and times aren't links. */
    onmember?: (member: string) => void;
    onmoment?: (atMs: number) => void;
  }
  let { events, atMs, titleOf, onmember, onmoment }: Props = $props();

  const SIGNS: Partial<Record<PoolEvent["kind"], string>> = { fault: "⚑ ", mixFound: "⚠ " };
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
        {#if onmember && event.member !== ""}
          <Button label={titleOf(event.member)} look="link" onclick={() => onmember(event.member)} />
        {:else}
          {titleOf(event.member)}
        {/if}
      </td>
      <td>{SIGNS[event.kind] ?? ""}{eventWords(event)}</td>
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
