<script lang="ts">
  /**
   * The picture. A CSS grid places the groups and the labels of their links, so that any font and language fits;
   * the lines are then drawn between those boxes.
   */
  import { dashboard } from "../state/dashboard.svelte.ts";
  import GroupCard from "./GroupCard.svelte";
  import { layoutOf } from "./layout.ts";
  import { arrowPath, routePath, routesOf, startsAt, type Box, type Seat } from "./lines.ts";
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
  let arrows = $state.raw<readonly string[]>([]);
  const freePx = $derived(picture.cards.length > 1 ? windowPx - REST_OF_PAGE_PX : 0);
  const heightPx = $derived(Math.max(HEIGHT_MIN_PX, freePx));
  const layout = $derived(layoutOf(picture.cards, { widthPx, heightPx }));
  const routes = $derived(routesOf(picture));

  /** Finds the groups, the labels, and the ends of arrows, from the picture's top left corner. */
  function measure(): void {
    const { x, y } = element.getBoundingClientRect();
    const boxOf = (part: Element): Box => {
      const { left, top, right, bottom } = part.getBoundingClientRect();
      return { left: left - x, top: top - y, right: right - x, bottom: bottom - y };
    };
    const seatOf = (key: string): Seat | undefined => {
      const dot = element.querySelector(`[data-dot="${CSS.escape(key)}"]`);
      return dot?.firstElementChild ? { dot: boxOf(dot), glyph: boxOf(dot.firstElementChild) } : undefined;
    };

    const anchors = [...element.querySelectorAll<HTMLElement>("[data-anchor]")];
    boxes = new Map(anchors.map((each) => [each.dataset["anchor"], boxOf(each)]));
    arrows = picture.suspicions.flatMap(({ from, to }) => {
      const [start, end] = [from, to].map(seatOf);
      return start && end ? arrowPath(start, end) : [];
    });
  }

  // A ResizeObserver also fires once initially, after the browser's next layout.
  $effect(() => {
    if (layout.cells.length === 1 && picture.suspicions.length === 0) return undefined;

    const observer = new ResizeObserver(measure);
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
    {#each arrows.slice(0, picture.suspicions.length) as d, at (at)}<path class="arrow" {d} />{/each}
  </svg>
</div>
