<script lang="ts">
  /** The last 24 hours in half hours. The worse one was, the taller it is. */
  import { SLOTS, type Day, type SlotState } from "../feeds/day.ts";
  import Hours from "./Hours.svelte";
  import { dayText } from "./texts.ts";

  let { day, nowMs, hasHours }: { day: Day; nowMs: number; hasHours: boolean } = $props();

  const HEIGHTS: Readonly<Record<SlotState, number>> = {
    outage: 10,
    merge: 10,
    critical: 9,
    unknown: 8,
    warning: 8,
    recovering: 7,
    accepted: 6,
    leftovers: 6,
    healthy: 6,
    unwatched: 1,
  };
  const runs = $derived.by(() => {
    let end = 0;
    return day.runs.map(({ state, slots }) => ({ state, slots, start: (end += slots) - slots }));
  });
</script>

<div class="day">
  <p class="day-text">{dayText(day, nowMs)}</p>
  <svg viewBox="0 0 {SLOTS} 10" preserveAspectRatio="none" aria-hidden="true">
    {#each runs as { state, start, slots }, at (at)}
      <path class="is-{state}" d="M{start} {10 - HEIGHTS[state] / 2}h{slots}" stroke-width={HEIGHTS[state]} />
    {/each}
  </svg>
  {#if hasHours}<Hours fromMs={day.fromMs} />{/if}
</div>
