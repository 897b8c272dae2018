<script lang="ts">
  /**
   * The dashboard draws each datacenter as a box, called a card. This draws a card's "crowd": the members for whose
   * names there is no room, as a grid of small dots. There can be thousands, so they are a few SVG paths inside a
   * single button. The button acts for the member that the mouse or the arrow keys point at: its tooltip reads "web-7:
   * alive", and a click selects web-7.
   */
  import type { MemberId } from "../../../engine/view/pool/poolView.ts";
  import { memberMenu } from "../../members/memberMenu.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { isSelected, selectMember } from "./open.ts";
  import type { Card } from "./picture.ts";
  import { centerAt, crowdPaths, haloPath, indexAt, ringPath, type Grid } from "./shapes.ts";

  interface Props {
    card: Card;
    grid: Grid;
    textOf: (id: MemberId) => string;
    /** Asks for a member's tooltip, at a point of the card. */
    onpoint: (id: MemberId, x: number, y: number) => void;
    onleave: () => void;
  }
  let { card, grid, textOf, onpoint, onleave }: Props = $props();

  let element: HTMLElement;
  let pointedAt = $state(0);
  // `view` is the pool's member table, and `crowd` has ids in it.
  const { view, crowd } = $derived(card);
  const { filter } = $derived(dashboard.filter);
  const heightPx = $derived(grid.pitch * Math.ceil(crowd.length / grid.columns));
  const at = $derived(Math.min(pointedAt, crowd.length - 1));
  const pointed = $derived({ view, id: crowd[at] ?? 0 });
  const openHalos = $derived(haloPath(card, grid, "open"));
  const selectedAt = $derived(
    dashboard.selection.ids.size === 1 ? crowd.findIndex((id) => isSelected({ view, id })) : -1,
  );

  function isShown(id: MemberId): boolean {
    return filter.isEmpty || filter.matches(view, id);
  }

  function pointAt(index: number): void {
    const id = crowd[index];
    if (id === undefined) return;
    pointedAt = index;

    const [x, y] = centerAt(grid, index);
    onpoint(id, element.offsetLeft + x, element.offsetTop + y);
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
  style:--pitch={`${grid.pitch}px`}
  aria-label={textOf(pointed.id)}
  data-vscode-context={memberMenu(pointed)}
  onmousemove={({ offsetX, offsetY }) => pointAt(indexAt(grid, offsetX, offsetY))}
  onclick={() => selectMember(pointed)}
  onfocus={() => pointAt(at)}
  onmouseleave={onleave}
  onblur={onleave}
  {onkeydown}
  bind:this={element}
>
  <svg width="100%" height={heightPx} aria-hidden="true">
    {#each crowdPaths(card, grid, isShown) as [layer, d] (layer)}<path class="layer-{layer}" {d} />{/each}
    <path class="layer-halo" d={haloPath(card, grid, "over")} />
    <path class="layer-pointed" d={ringPath(grid, at)} />
    {#if selectedAt >= 0}<path class="layer-selected" d={ringPath(grid, selectedAt)} />{/if}
  </svg>
  <!-- In an SVG of their own, the rings can pulse without the whole crowd being painted again. -->
  {#if openHalos !== ""}
    <svg class="open-halos" width="100%" height={heightPx} aria-hidden="true">
      <path class="layer-halo" d={openHalos} />
    </svg>
  {/if}
</button>
