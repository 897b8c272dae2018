<script lang="ts">
  /**
   * A canvas with one cell per member. Arrow keys read them one by one, a click opens a member. A frame that is drawn
   * over members selects them, and so do arrow keys with Shift; members that the filter hides are not selected.
   */
  import { memberName, memberRow, type MemberId, type PoolView } from "../../engine/view/view.ts";
  import { durationText, wholeText } from "../../engine/view/formatting.ts";
  import Button from "../controls/Button.svelte";
  import type { Band } from "../controls/canvas.ts";
  import ReadableCanvas from "../controls/ReadableCanvas.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { selectedText, STATE_WORDS } from "../words.ts";
  import { GridPainter } from "./gridPainter.ts";
  import { gridBlocks, idsWithin, indexAt, layoutGrid } from "./stateGrid.ts";

  let { view }: { view: PoolView } = $props();
  const { selection } = dashboard;
  const { filter } = $derived(dashboard.filter);

  let painter: GridPainter | undefined;
  let paintedTheme = 0;
  let widthPx = $state(600);
  let focusIndex = $state<number | undefined>();
  let band = $state.raw<Band | undefined>();
  /** The member at which a selection with Shift began. */
  let anchor: MemberId | undefined;
  const blocks = $derived(gridBlocks(view));
  const layout = $derived(layoutGrid(blocks, widthPx));
  const sentence = $derived.by(() => {
    if (band !== undefined) {
      const count = shownOf(idsWithin(layout, band)).length;
      return count === 1 ? t`1 member in the frame` : t`${wholeText(count)} members in the frame`;
    }
    const id = focusIndex === undefined ? undefined : layout.order[focusIndex];
    return id === undefined ? "" : memberSentence(id);
  });

  function paint(canvas: HTMLCanvasElement, theme: number): void {
    painter ??= new GridPainter(canvas);
    if (theme !== paintedTheme) painter.recolour();
    paintedTheme = theme;
    const matches = filter.isEmpty ? undefined : (id: MemberId) => filter.matches(view, id);
    painter.paint({ view, layout, widthPx, matches, selected: selection.ids, focusIndex });
  }

  function shownOf(ids: readonly MemberId[]): readonly MemberId[] {
    return filter.isEmpty ? ids : ids.filter((id) => filter.matches(view, id));
  }

  function onband(drawn: Band, { shiftKey }: PointerEvent): void {
    const ids = shownOf(idsWithin(layout, drawn));
    if (shiftKey) selection.add(ids);
    else selection.all(ids);
  }

  function extendTo(index: number): void {
    anchor ??= layout.order[focusIndex ?? index];
    const found = anchor === undefined ? -1 : layout.order.indexOf(anchor);
    const from = found < 0 ? index : found;
    selection.all(shownOf(layout.order.slice(Math.min(from, index), Math.max(from, index) + 1)));
  }

  function memberSentence(id: MemberId): string {
    const { name, state, stateSinceMs, datacenter } = memberRow(view, id);
    const accusers = view.accusations
      .filter(({ accused }) => accused === id)
      .map(({ accuser }) => memberName(view, accuser));
    return [
      name,
      stateSinceMs === 0
        ? STATE_WORDS[state]
        : t`${STATE_WORDS[state]} for ${durationText(view.atMs - stateSinceMs)}`,
      ...(accusers.length === 0 ? [] : [t`suspected by ${accusers.join(", ")}`]),
      datacenter || t`no datacenter`,
      ...(selection.ids.has(id) ? [t`selected`] : []),
    ].join(", ");
  }

  /** For arrow keys with Ctrl: where the nearest datacenter below or above begins. */
  function besideBlock(key: string): number | undefined {
    const starts = layout.blocks.map(({ firstIndex }) => firstIndex);
    const at = focusIndex ?? 0;
    if (key === "ArrowDown") return starts.find((start) => start > at);
    return key === "ArrowUp" ? starts.filter((start) => start < at).at(-1) : undefined;
  }

  function onkeydown(event: KeyboardEvent): void {
    const last = layout.order.length - 1;
    const at = focusIndex ?? -1;
    const moves: Readonly<Record<string, number>> = {
      ArrowRight: at + 1,
      ArrowLeft: at - 1,
      ArrowDown: at + layout.columns,
      ArrowUp: at - layout.columns,
      Home: 0,
      End: last,
    };
    const wanted = event.ctrlKey ? (besideBlock(event.key) ?? moves[event.key]) : moves[event.key];
    const id = layout.order[at];
    if (wanted !== undefined) {
      const target = Math.max(0, Math.min(last, wanted));
      if (event.shiftKey) extendTo(target);
      else anchor = undefined;
      focusIndex = target;
    } else if (event.key === "Enter" && id !== undefined) dashboard.openMember(id);
    else if (event.key === " " && id !== undefined) selection.toggle(id);
    else if (event.key.toLowerCase() === "a" && (event.ctrlKey || event.metaKey))
      selection.all(shownOf(layout.order));
    else return;
    event.preventDefault();
  }

  function onclick({ offsetX, offsetY, shiftKey, ctrlKey, metaKey }: MouseEvent): void {
    const id = layout.order[indexAt(layout, offsetX, offsetY) ?? -1];
    if (id === undefined) return;
    if (shiftKey || ctrlKey || metaKey) selection.toggle(id);
    else dashboard.openMember(id);
  }

  function onmousemove({ offsetX, offsetY }: MouseEvent): void {
    focusIndex = band === undefined ? indexAt(layout, offsetX, offsetY) : undefined;
    anchor = undefined;
  }
</script>

<ReadableCanvas
  name="state-grid"
  label={t`State of each member. Arrow keys go from one to the next, Enter opens it, and Shift with the arrow keys selects`}
  {sentence}
  bind:widthPx
  bind:band
  heightPx={layout.heightPx}
  {paint}
  {onkeydown}
  {onclick}
  {onmousemove}
  onmouseleave={() => (focusIndex = undefined)}
  {onband}
/>
<div class="selected-members">
  <span role="status">{selection.ids.size === 0 ? "" : selectedText(selection.ids.size)}</span>
  {#if selection.ids.size > 0}
    <Button label={t`Open in Members`} onclick={() => dashboard.goTo("members")} />
    <Button label={t`Clear Selection`} look="link" onclick={() => selection.clear()} />
  {/if}
</div>
