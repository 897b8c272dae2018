<script lang="ts">
  /** The table of members. Only visible rows are in the DOM; sorting, selection and keys work with member ids. */
  import { onMount } from "svelte";
  import { isForeign } from "../../engine/view/members/role.ts";
  import { stateOf, type MemberId, type PoolView } from "../../engine/view/pool/poolView.ts";
  import { durationText } from "../../engine/view/text/formatting.ts";
  import { RowWindow } from "../controls/rowWindow.svelte.ts";
  import StateBadge from "../controls/StateBadge.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { foreignText, raftText } from "../words.ts";
  import { cellText, gridOf, type ColumnKey, type TableColumn } from "./columns.ts";
  import { memberMenu } from "./memberMenu.ts";
  import { accuserCounts, type Sort } from "./order.ts";
  import TableHead from "./TableHead.svelte";

  interface Props {
    view: PoolView;
    /** In the order of the table. They are sorted only when this is read. */
    ids: readonly MemberId[];
    /** The length of `ids`, available without sorting them. */
    count: number;
    columns: readonly TableColumn[];
    sorts: readonly Sort[];
    nameLines: number;
    isCompact: boolean;
    onsort: (key: ColumnKey, isAdded: boolean) => void;
  }
  let { view, ids, count, columns, sorts, nameLines, isCompact, onsort }: Props = $props();
  const { selection } = dashboard;

  let scroller: HTMLElement | undefined = $state();
  // svelte-ignore state_referenced_locally
  const rowHeightPx = (isCompact ? 6 : 10) + 16 * nameLines;
  const rows = new RowWindow(() => scroller, rowHeightPx);
  const accusers = $derived(accuserCounts(view));
  const grid = $derived(gridOf(columns));

  function sinceText(id: MemberId): string {
    const sinceMs = view.columns.stateSinceMs[id] ?? 0;
    return sinceMs === 0 ? "" : durationText(view.atMs - sinceMs);
  }

  onMount(() => {
    // Sort in a separate task first: sorting ten thousand names takes as long as drawing the first rows.
    const timer = setTimeout(() => {
      // Scroll to a member that was selected on another page.
      const first = ids.findIndex((id) => selection.ids.has(id));
      if (first > 0) rows.show(first, "center");
    });
    const unmount = rows.mount();
    return () => {
      clearTimeout(timer);
      unmount();
    };
  });
  $effect(() => rows.setCount(count));
  /** Scrolls to the focused member, also if it was chosen elsewhere (*Find Member…*), but not after each delta. */
  $effect(() => {
    const { focus } = selection;
    if (focus === undefined) return;
    const timer = setTimeout(() => {
      const at = ids.indexOf(focus);
      if (at >= 0) rows.show(at);
    });
    return () => clearTimeout(timer);
  });

  function contextOf(id: MemberId | undefined): string | undefined {
    return id === undefined ? undefined : memberMenu(dashboard.whole?.placeOf(id) ?? { view, id });
  }

  function moveTo(at: number, isExtending: boolean): void {
    const id = ids[at];
    if (id === undefined) return;
    if (isExtending) selection.extend(id, ids);
    else selection.focus = id;
    rows.show(at);
  }

  function onkeydown(event: KeyboardEvent): void {
    // The buttons of the head handle their keys themselves.
    if (event.target instanceof Element && event.target.closest(".table-head") !== null) return;
    const at = selection.focus === undefined ? -1 : ids.indexOf(selection.focus);
    const target = rows.rowAfter(event.key, at);
    if (target !== undefined) moveTo(target, event.shiftKey);
    else if (event.key === " " && selection.focus !== undefined) selection.toggle(selection.focus);
    else if (event.key === "Enter" && selection.focus !== undefined) selection.choose(selection.focus);
    else if (event.key.toLowerCase() === "a" && (event.ctrlKey || event.metaKey)) selection.all(ids);
    else if (event.key === "Escape") selection.clear();
    else return;
    event.preventDefault();
    event.stopPropagation();
  }

  function onclick(event: MouseEvent, id: MemberId): void {
    // Focus the table, not the row: the focus would be lost when the row scrolls away.
    scroller?.focus({ preventScroll: true });
    if (event.shiftKey) selection.extend(id, ids);
    else if (event.ctrlKey || event.metaKey) selection.toggle(id);
    else selection.choose(id);
  }
</script>

<div
  class="table"
  role="grid"
  tabindex="0"
  aria-label={t`Members`}
  aria-rowcount={count + 1}
  aria-multiselectable="true"
  aria-activedescendant={selection.focus === undefined ? undefined : `member-${selection.focus}`}
  data-vscode-context={contextOf(selection.focus)}
  bind:this={scroller}
  {onkeydown}
>
  <TableHead {columns} {sorts} template={grid.template} {onsort} />
  <div
    class="table-body"
    role="rowgroup"
    style:height={`${rows.heightPx}px`}
    style:min-width={`${grid.minPx}px`}
  >
    {#each rows.rows as { index, start } (ids[index] ?? -1 - index)}
      {const id = $derived(ids[index])}
      {#if id !== undefined}
        <!-- svelte-ignore a11y_click_events_have_key_events (the grid has the keys) -->
        <div
          class={[
            "table-row",
            { "is-selected": selection.ids.has(id), "is-focused": selection.focus === id },
          ]}
          id={`member-${id}`}
          role="row"
          tabindex="-1"
          aria-rowindex={index + 2}
          data-vscode-context={contextOf(id)}
          aria-selected={selection.ids.has(id)}
          style:transform={`translateY(${start}px)`}
          style:height={`${rowHeightPx}px`}
          style:grid-template-columns={grid.template}
          onclick={(event) => onclick(event, id)}
        >
          {#each columns as { key, isNumber } (key)}
            {#if key === "state"}
              {const state = $derived(stateOf((dashboard.marks?.states ?? view.columns.state)[id]))}
              {const mark = $derived(dashboard.marks?.members.get(id))}
              <div role="gridcell">
                <StateBadge
                  {state}
                  {mark}
                  suffix={
                    (mark?.look ?? state) === stateOf(view.columns.state[id]) && !mark?.isUndated
                      ? sinceText(id)
                      : ""
                  }
                />
                {#if isForeign(view, id)}
                  <span class="foreign" title={t`A member of another datacenter or cluster, in this pool`}>
                    {foreignText(view)}
                  </span>
                {:else if mark === undefined && dashboard.named.has(id)}
                  <span class="foreign" title={t`A finding names this member`}>
                    {t`⚠ see Overview`}
                  </span>
                {/if}
              </div>
            {:else if key === "accusers"}
              <div role="gridcell" class="number">{accusers.get(id) ?? "–"}</div>
            {:else}
              {const place = $derived(dashboard.whole?.placeOf(id) ?? { view, id })}
              {const text = $derived(
                (key === "role" && raftText(place.view, place.id)) || cellText(view, id, key),
              )}
              {const isWrapped = $derived(key === "name" && nameLines > 1)}
              <div role="gridcell" class={{ number: isNumber, "is-wrapped": isWrapped }} title={text}>
                {text}
              </div>
            {/if}
          {/each}
        </div>
      {/if}
    {/each}
  </div>
</div>
