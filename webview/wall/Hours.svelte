<script lang="ts">
  /** The axis of the last 24 hours, which begin at `fromMs`: 00:00, 06:00, … by the reader's clock. */
  import { clockText } from "../../engine/view/text/formatting.ts";
  import { SLOT_MS, SLOTS } from "../feeds/day.ts";
  import { t } from "../l10n.ts";

  let { fromMs }: { fromMs: number } = $props();

  /** The first and the last slots have no room for a label. */
  const slots = Array.from({ length: SLOTS - 7 }, (_, at) => at + 2);
</script>

<p class="day-hours" aria-hidden="true">
  {#each slots as slot (slot)}
    {const time = $derived(clockText(fromMs + slot * SLOT_MS).slice(0, 5))}
    {#if /^(?:00|06|12|18):[01]/.test(time)}<span style:left="{(100 * slot) / SLOTS}%">{time}</span>{/if}
  {/each}
  {t`now`}
</p>
