<script lang="ts">
  /** The unnamed members of a group as small dots. The pointer names one, and a click opens it. */
  import { memberName, stateOf, type MemberId } from "../../engine/view/view.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { STATE_WORDS } from "../words.ts";
  import type { Card } from "./picture.ts";
  import { crowdPaths, gridFor, indexAt } from "./shapes.ts";

  let { card, heightPx, onopen }: { card: Card; heightPx: number; onopen: (id: MemberId) => void } = $props();

  let widthPx = $state(0);
  let pointed = $state<MemberId | undefined>();
  const { filter } = $derived(dashboard.filter);
  const grid = $derived(gridFor(card.crowd.length, widthPx, heightPx));

  function isShown(id: MemberId): boolean {
    return filter.isEmpty || filter.matches(card.view, id);
  }

  function memberAt({ offsetX, offsetY }: MouseEvent): MemberId | undefined {
    return card.crowd[indexAt(grid, offsetX, offsetY)];
  }

  function onclick(event: MouseEvent): void {
    const id = memberAt(event);
    if (id !== undefined) onopen(id);
  }
</script>

<!-- Without a pointer, the group's title leads to the same members in the table. -->
<div
  class="crowd"
  aria-hidden="true"
  title={pointed === undefined
    ? undefined
    : `${memberName(card.view, pointed)}: ${STATE_WORDS[stateOf(card.states[pointed])]}`}
  bind:clientWidth={widthPx}
  onmousemove={(event) => (pointed = memberAt(event))}
  {onclick}
>
  {#if widthPx > 0}
    <svg height={grid.heightPx} style:--pitch={`${grid.pitch}px`}>
      {#each crowdPaths(card, grid, isShown) as [layer, d] (layer)}<path class="layer-{layer}" {d} />{/each}
    </svg>
  {/if}
</div>
