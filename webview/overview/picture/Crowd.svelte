<script lang="ts">
  /**
   * The dashboard draws each datacenter as a box, called a card. This draws a card's "crowd": the members for whose
   * names there is no room, as a grid of small dots. There can be thousands, so they are a few SVG paths inside a
   * single button. The button acts for the member that the mouse or the arrow keys point at: its tooltip reads "web-7:
   * alive", and a click selects web-7.
   */
  import { shownName, type MemberId } from "../../../engine/view/pool/poolView.ts";
  import { memberMenu } from "../../members/memberMenu.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { ALIVE_MARK } from "./dots.ts";
  import type { Size } from "./layout.ts";
  import { isSelected, selectMember } from "./open.ts";
  import type { Card } from "./picture.ts";
  import { crowdPaths, gridFor, indexAt, ringPath } from "./shapes.ts";

  let { card, size }: { card: Card; size: Size } = $props();

  let pointedAt = $state(0);
  // `view` is the pool's member table, and `crowd` has ids in it. `marks` has a status word for each member in trouble.
  const { view, crowd, marks } = $derived(card);
  const { filter } = $derived(dashboard.filter);
  const grid = $derived(gridFor(crowd.length, size.widthPx, size.heightPx));
  const at = $derived(Math.min(pointedAt, crowd.length - 1));
  const pointed = $derived({ view, id: crowd[at] ?? 0 });
  const text = $derived(`${shownName(view, pointed.id)}: ${(marks.get(pointed.id) ?? ALIVE_MARK).word}`);
  const selectedAt = $derived(
    dashboard.selection.ids.size === 1 ? crowd.findIndex((id) => isSelected({ view, id })) : -1,
  );

  function isShown(id: MemberId): boolean {
    return filter.isEmpty || filter.matches(view, id);
  }

  function pointAt(index: number): void {
    if (crowd[index] !== undefined) pointedAt = index;
  }

  function onkeydown(event: KeyboardEvent): void {
    const step = { ArrowRight: 1, ArrowLeft: -1, ArrowDown: grid.columns, ArrowUp: -grid.columns }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    pointAt(at + step);
  }
</script>

<button
  type="button"
  class="crowd"
  title={text}
  aria-label={text}
  data-vscode-context={memberMenu(pointed)}
  onmousemove={({ offsetX, offsetY }) => pointAt(indexAt(grid, offsetX, offsetY))}
  onclick={() => selectMember(pointed)}
  {onkeydown}
>
  <svg width={size.widthPx} height={grid.heightPx} style:--pitch={`${grid.pitch}px`} aria-hidden="true">
    {#each crowdPaths(card, grid, isShown) as [layer, d] (layer)}<path class="layer-{layer}" {d} />{/each}
    <path class="layer-pointed" d={ringPath(grid, at)} />
    {#if selectedAt >= 0}<path class="layer-selected" d={ringPath(grid, selectedAt)} />{/if}
  </svg>
</button>
