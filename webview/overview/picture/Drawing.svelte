<script lang="ts">
  /**
   * Draws the diagram of the cluster (the "picture" of `picture.ts`) if it has up to four groups of members, usually
   * datacenters: a box ("card") for each group, and a labelled line for each link between two groups. CSS places the
   * boxes; they are then measured, and the lines are drawn in an SVG.
   * `Matrix.svelte` takes over for more groups.
   */
  import GroupCard from "./GroupCard.svelte";
  import { layoutOf } from "./layout.ts";
  import { linesOf, type Box } from "./lines.ts";
  import LinkLabel from "./LinkLabel.svelte";
  import type { Picture } from "./picture.ts";

  let { picture, nowMs }: { picture: Picture; nowMs: number } = $props();

  let element: HTMLElement;
  let widthPx = $state(0);
  let boxes = $state.raw<readonly Box[]>([]);
  const { cards } = $derived(picture);
  const { gapPx, isTight, grid } = $derived(layoutOf(cards, widthPx));
  const lines = $derived(linesOf(picture, boxes));

  /** Measures the boxes, relative to the picture's top left corner. */
  function measure(): void {
    const { x, y } = element.getBoundingClientRect();
    boxes = [...element.querySelectorAll(".group")].map((box) => {
      const { left, top, right, bottom } = box.getBoundingClientRect();
      return { left: left - x, top: top - y, right: right - x, bottom: bottom - y };
    });
  }

  // No direct call of `measure` is needed: a ResizeObserver also fires once initially, after the browser's next
  // layout.
  $effect(() => {
    // There is nothing to measure before the first layout, or for a single box.
    if (widthPx === 0 || cards.length === 1) return undefined;

    const observer = new ResizeObserver(measure);
    observer.observe(element);
    return () => observer.disconnect();
  });
</script>

<div
  class={["drawing", "boxes", `boxes-${cards.length}`, { "is-tight": isTight }]}
  style:--gap={`${gapPx}px`}
  bind:this={element}
  bind:clientWidth={widthPx}
>
  {#each widthPx > 0 ? cards : [] as card (card.key)}<GroupCard {card} {grid} {nowMs} />{/each}
  <svg class="lines" aria-hidden="true">
    {#each lines as { key, links, path } (key)}<path class="line kind-{links[0]?.kind}" d={path} />{/each}
  </svg>
  {#each lines as { key, links, labelAt: [x, y], isUpright } (key)}
    <div class={["line-labels", { "is-upright": isUpright }]} style:left={`${x}px`} style:top={`${y}px`}>
      {#each links as link (link.key)}<LinkLabel {link} />{/each}
    </div>
  {/each}
</div>
