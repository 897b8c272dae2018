<script lang="ts">
  /** How long a member has been suspected, compared with the shortest and longest time until it is declared failed. */
  import { timingsOf } from "../../engine/view/timings.ts";
  import type { PoolView } from "../../engine/view/view.ts";
  import { durationText } from "../../engine/view/formatting.ts";
  import { t } from "../l10n.ts";

  let { view, sinceMs }: { view: PoolView; sinceMs: number } = $props();

  const forMs = $derived(Math.max(0, view.atMs - sinceMs));
  const { shortest, longest } = $derived(timingsOf(view.info, view.count).suspicionMs);
  const text = $derived(
    t`for ${durationText(forMs)}; failed after ${durationText(shortest)} to ${durationText(longest)} unless it refutes`,
  );
</script>

<div
  class="suspicion-bar"
  title={t`Estimated from memberlist's defaults. The more members suspect it, the sooner it fails.`}
>
  <svg viewBox="0 0 100 6" preserveAspectRatio="none" aria-hidden="true">
    <rect class="suspicion-room" width="100" height="6" />
    <rect class="suspicion-spent" width={Math.min(100, (100 * forMs) / longest)} height="6" />
    <rect class="suspicion-mark" x={(100 * shortest) / longest} width="0.7" height="6" />
  </svg>
  <p class="quiet">{text}</p>
</div>
