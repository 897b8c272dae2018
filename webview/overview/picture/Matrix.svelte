<script lang="ts">
  /**
   * Draws the diagram of the cluster (the "picture" of `picture.ts`) if it has more than four groups of members
   * ("cards"), where lines between boxes would be unreadable. Each group, usually a datacenter, gets a row and a
   * column. The cell in the row of fra and the column of ams shows the round-trip time of their link, or the sign of
   * its state.
   *
   * The cells are a single tab stop, and the arrow keys move between them.
   */
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import GroupCard from "./GroupCard.svelte";
  import { KIND_SIGNS } from "../signs.ts";
  import { matrixLayoutOf } from "./layout.ts";
  import { linksByPair, linkText, pairKey } from "./links.ts";
  import type { Picture } from "./picture.ts";
  import { roundTripFigure } from "./roundTrips.ts";

  let { picture, nowMs }: { picture: Picture; nowMs: number } = $props();

  /**
   * The estimated width of a letter. If the longest title is wider than a cell, the column heads are written
   * vertically.
   */
  const LETTER_PX = 9;

  let element: HTMLElement;
  let widthPx = $state(0);
  const { selection } = dashboard;
  const { cards } = $derived(picture);
  const { cellPx, isTight, grid } = $derived(matrixLayoutOf(cards, widthPx));
  const pairs = $derived(linksByPair(picture.links));
  const [tabStop] = $derived([...pairs.values()]);
  const longest = $derived(Math.max(...cards.map(({ title }) => title.length)));

  function onkeydown(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
    const step = { ArrowRight: 1, ArrowLeft: -1, ArrowDown: cards.length, ArrowUp: -cards.length }[event.key];
    if (step === undefined) return;
    event.preventDefault();

    const cells = [...element.querySelectorAll<HTMLElement>(".cell")];
    let at = cells.indexOf(event.currentTarget) + step;
    // Skip the cells without a link, which are spans rather than buttons.
    while (cells[at] instanceof HTMLSpanElement) at += step;
    cells[at]?.focus();
  }
</script>

<div
  class={["drawing", "matrix", { "is-tight": isTight, "has-long-names": longest * LETTER_PX > cellPx }]}
  style:--count={cards.length}
  style:--cell={`${cellPx}px`}
  style:--title={`${longest + 1}ch`}
  bind:this={element}
  bind:clientWidth={widthPx}
>
  <span></span>
  {#each cards as { key, title } (key)}
    <span class="column-head quiet" aria-hidden="true">
      {title}
    </span>
  {/each}
  {#each widthPx > 0 ? cards : [] as card (card.key)}
    <GroupCard {card} {grid} {nowMs} />
    {#each cards as other (other.key)}
      {const link = $derived(pairs.get(pairKey(card, other))?.[0])}
      {#if link === undefined}
        <span class="cell"></span>
      {:else}
        {const text = $derived(linkText(link))}
        <button
          type="button"
          class="cell kind-{link.kind}"
          tabindex={link === tabStop?.[0] && link.from.key === card.key ? 0 : -1}
          title={text}
          aria-label={text}
          aria-expanded={selection.part === link.key}
          onclick={() => selection.choosePart(link.key)}
          {onkeydown}
        >
          {link.roundTripMs !== undefined && !isTight
            ? roundTripFigure(link.roundTripMs)
            : KIND_SIGNS[link.kind]}
        </button>
      {/if}
    {/each}
  {/each}
</div>
