<script lang="ts">
  /** The head of the member table: a single tab stop. Arrow keys go from column to column, Shift sorts by one more. */
  import { t } from "../l10n.ts";
  import type { TableColumn, ColumnKey } from "./columns.ts";
  import type { Sort } from "./order.ts";

  interface Props {
    columns: readonly TableColumn[];
    sorts: readonly Sort[];
    template: string;
    onsort: (key: ColumnKey, isAdded: boolean) => void;
  }
  let { columns, sorts, template, onsort }: Props = $props();

  const ARROWS = { ascending: "▲", descending: "▼", none: "" } as const;
  const tabStop = $derived(columns.find(({ key }) => key === sorts[0]?.key)?.key ?? columns[0]?.key);

  function onkeydown(event: KeyboardEvent): void {
    const by = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (by === undefined || !(event.currentTarget instanceof HTMLElement)) return;
    const buttons = [...event.currentTarget.querySelectorAll("button")];
    const at = buttons.findIndex((button) => button === document.activeElement);
    buttons[(at + by + buttons.length) % buttons.length]?.focus();
    event.preventDefault();
    event.stopPropagation();
  }

  function direction(key: ColumnKey): "ascending" | "descending" | "none" {
    const sort = sorts.find((each) => each.key === key);
    if (sort === undefined) return "none";
    return sort.isDescending ? "descending" : "ascending";
  }
</script>

<div
  class="table-row table-head"
  role="row"
  tabindex="-1"
  aria-rowindex={1}
  style:grid-template-columns={template}
  {onkeydown}
>
  {#each columns as { key, label, isNumber } (key)}
    {const sorted = $derived(direction(key))}
    {const place = $derived(sorts.findIndex((sort) => sort.key === key) + 1)}
    <div role="columnheader" aria-sort={sorted} class={{ number: isNumber }}>
      <button
        type="button"
        tabindex={key === tabStop ? 0 : -1}
        title={t`Sort. Hold Shift to add this column to the order`}
        onclick={(event) => onsort(key, event.shiftKey)}
      >
        {label}<span aria-hidden="true" class="sort">
          {ARROWS[sorted]}{place > 0 && sorts.length > 1 ? place : ""}
        </span>
      </button>
    </div>
  {/each}
</div>
