<script lang="ts">
  /** The messages, oldest first. Follows new ones as long as the reader is at the end. */
  import { onMount, tick } from "svelte";
  import { clockText, wholeText } from "../../engine/view/text/formatting.ts";
  import { RowWindow } from "../controls/rowWindow.svelte.ts";
  import { t } from "../l10n.ts";
  import { gridOf } from "../members/columns.ts";
  import { millisText } from "../words.ts";
  import type { MessageLine } from "./lines.ts";
  import { toneOf } from "./words.ts";

  interface Props {
    lines: readonly MessageLine[];
    chosen: MessageLine | undefined;
    onchoose: (line: MessageLine | undefined) => void;
    onpause: () => void;
  }
  let { lines, chosen, onchoose, onpause }: Props = $props();

  const COLUMNS = [
    { label: t`Time`, minPx: 116, share: 0 },
    { label: t`From`, minPx: 122, share: 1 },
    { label: t`To`, minPx: 122, share: 1 },
    { label: t`Type`, minPx: 80, share: 1 },
    { label: t`Size`, minPx: 72, share: 0, isNumber: true },
    { label: t`Content`, minPx: 170, share: 4 },
  ] as const;

  let scroller: HTMLElement | undefined = $state();
  const rowHeightPx = 26;
  const rows = new RowWindow(() => scroller, rowHeightPx);
  const grid = gridOf(COLUMNS);
  let focus = $state<number | undefined>();
  /** Element id of the focused row, while it is in the DOM. */
  const active = $derived(
    rows.rows.some(({ index }) => lines[index]?.id === focus) ? `message-${focus}` : undefined,
  );
  let isAtEnd = true;
  let before: readonly MessageLine[] = [];

  onMount(() => rows.mount());
  $effect(() => {
    rows.setCount(lines.length);
    const firstId = lines[0]?.id ?? 0;
    const gone = before.findIndex(({ id }) => id >= firstId);
    before = lines;
    void tick().then(() => {
      if (scroller === undefined) return;
      // If the reader has scrolled up, keep the same rows visible, although older ones were dropped.
      if (isAtEnd) scroller.scrollTop = scroller.scrollHeight;
      else if (gone > 0) scroller.scrollTop -= gone * rowHeightPx;
    });
  });

  function onscroll(): void {
    if (scroller === undefined) return;
    const { scrollHeight, scrollTop, clientHeight } = scroller;
    isAtEnd = scrollHeight - scrollTop - clientHeight < 2 * rowHeightPx;
  }

  function moveTo(at: number): void {
    const line = lines[at];
    if (line === undefined) return;
    focus = line.id;
    if (chosen !== undefined) onchoose(line);
    isAtEnd = at === lines.length - 1;
    rows.show(at);
  }

  function onkeydown(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const at = lines.findIndex(({ id }) => id === focus);
    const target = rows.rowAfter(event.key, at < 0 && event.key === "ArrowUp" ? lines.length : at);
    if (target !== undefined) moveTo(target);
    else if (event.key === "Enter") onchoose(lines[at]);
    else if (event.key === " ") onpause();
    else return;
    event.preventDefault();
    event.stopPropagation();
  }

  function onclick(line: MessageLine): void {
    focus = line.id;
    onchoose(line);
  }
</script>

<div
  class="table message-table"
  role="grid"
  tabindex="0"
  aria-label={t`Messages, oldest first. Enter opens one, Space pauses.`}
  aria-rowcount={lines.length + 1}
  aria-activedescendant={active}
  bind:this={scroller}
  {onkeydown}
  {onscroll}
>
  <div
    class="table-row table-head"
    role="row"
    aria-rowindex={1}
    style:grid-template-columns={grid.template}
    style:min-width={`${grid.minPx}px`}
  >
    {#each COLUMNS as column (column.label)}
      <div role="columnheader" class={{ number: "isNumber" in column }}>{column.label}</div>
    {/each}
  </div>
  <div
    class="table-body"
    role="rowgroup"
    style:height={`${rows.heightPx}px`}
    style:min-width={`${grid.minPx}px`}
  >
    {#each rows.rows as { index, start } (lines[index]?.id ?? -1 - index)}
      {const line = $derived(lines[index])}
      {#if line !== undefined}
        {const { message } = $derived(line)}
        <!-- svelte-ignore a11y_click_events_have_key_events (the grid has the keys) -->
        <div
          class={["table-row", { "is-selected": chosen?.id === line.id, "is-focused": focus === line.id }]}
          id={`message-${line.id}`}
          role="row"
          tabindex="-1"
          aria-rowindex={index + 2}
          aria-selected={chosen?.id === line.id}
          style:transform={`translateY(${start}px)`}
          style:height={`${rowHeightPx}px`}
          style:grid-template-columns={grid.template}
          onclick={() => onclick(line)}
        >
          <div role="gridcell">
            {clockText(message.atMs)}<span class="quiet">{millisText(message.atMs)}</span>
          </div>
          <div role="gridcell" title={message.from}>{line.from.name}</div>
          <div role="gridcell" title={message.to}>{line.to.name}</div>
          <div role="gridcell" class="said said-{toneOf(message)}" title={line.type}>
            {line.type}
          </div>
          <div role="gridcell" class="number" title={message.protocol.toUpperCase()}>
            {t`${wholeText(message.sizeBytes)} B`}
          </div>
          <div role="gridcell" title={line.says}>{line.says}</div>
        </div>
      {/if}
    {/each}
  </div>
</div>
