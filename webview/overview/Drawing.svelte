<script lang="ts">
  /**
   * The picture. A CSS grid places the groups and the labels of their links, so that any font and language fits;
   * the lines are then drawn between those boxes.
   */
  import { dashboard } from "../state/dashboard.svelte.ts";
  import GroupCard from "./GroupCard.svelte";
  import { layoutOf } from "./layout.ts";
  import { arrowPath, routePath, routesOf, startsAt, type Box } from "./lines.ts";
  import LinkLabel from "./LinkLabel.svelte";
  import type { Link } from "./links.ts";
  import type { Picture } from "./picture.ts";

  let { picture, nowMs, onrules }: { picture: Picture; nowMs: number; onrules: (link: Link) => void } =
    $props();

  /** For the headline above, and a few lines below. It is fixed, so that no box shrinks when a step appears. */
  const REST_OF_PAGE_PX = 375;
  const HEIGHT_MIN_PX = 300;

  let element: HTMLElement;
  let widthPx = $state(0);
  let windowPx = $state(0);
  let boxes = $state.raw<ReadonlyMap<string | undefined, Box>>(new Map());
  const freePx = $derived(picture.cards.length > 1 ? windowPx - REST_OF_PAGE_PX : 0);
  const heightPx = $derived(Math.max(HEIGHT_MIN_PX, freePx));
  const layout = $derived(layoutOf(picture.cards, { widthPx, heightPx }));
  const routes = $derived(routesOf(picture));

  /** The boxes of groups, labels and members, from the picture's top left corner. */
  function measure(): typeof boxes {
    const { x, y } = element.getBoundingClientRect();
    return new Map(
      [...element.querySelectorAll<HTMLElement>("[data-anchor]")].map((each) => {
        const { left, top, right, bottom } = each.getBoundingClientRect();
        return [
          each.dataset["anchor"],
          { left: left - x, top: top - y, right: right - x, bottom: bottom - y },
        ];
      }),
    );
  }

  // A ResizeObserver also fires once initially, after the browser's next layout.
  $effect(() => {
    if (layout.cells.length === 1 && picture.suspicions.length === 0) return undefined;

    const observer = new ResizeObserver(() => (boxes = measure()));
    observer.observe(element);
    return () => observer.disconnect();
  });
</script>

<svelte:window bind:innerHeight={windowPx} />

<div
  class={[
    "drawing",
    {
      "is-alone": layout.cells.length === 1,
      "is-pair": layout.cells.length === 2,
      "is-tight": layout.isTight,
    },
  ]}
  style:--aisle={layout.aislePx.map((px) => `${px}px`).join(" ")}
  style:min-height={`${heightPx}px`}
  bind:this={element}
  bind:clientWidth={widthPx}
>
  {#each widthPx > 0 ? layout.cells : [] as { cards, isLeft, row, rowSpan, room } (cards[0]?.key)}
    <div class={["cell", { "is-left": isLeft }]} style:grid-row={`${row} / ${row + rowSpan}`}>
      {#each cards as card (card.key)}
        <GroupCard {card} {room} {nowMs} />
        <div class="link-ends">
          {#each routes.filter(({ far }) => far === card.key) as { link } (link.key)}
            <LinkLabel {link} {onrules} />
          {/each}
          {#each startsAt(card.key, routes) as start (start)}
            <span class="link-start" data-anchor={start}></span>
          {/each}
        </div>
      {/each}
    </div>
  {/each}
  <span class="lanes-anchor" data-anchor="lanes"></span>
  <svg class="lines" aria-hidden="true">
    {#each routes as route (route.link.key)}
      {@const { key, kind } = route.link}
      <path
        class={["line", `kind-${kind}`, { "is-selected": dashboard.selection.part === key }]}
        d={routePath(route, boxes)}
      />
    {/each}
    {#each picture.suspicions as { from, to }, at (at)}
      {@const [start, end] = [boxes.get(from), boxes.get(to)]}
      {#if start && end}<path class="arrow" d={arrowPath(start, end)} />{/if}
    {/each}
  </svg>
</div>
