<script lang="ts">
  /** Lists the parts of the cluster that aren't contacted or read, with a button to allow more IP ranges. */
  import { RANGES_NAMED_MAX, type PoolStatus } from "../../engine/view/poolStatus.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { status }: { status: PoolStatus | undefined } = $props();

  const ranges = $derived(status?.leftOut?.slice(0, RANGES_NAMED_MAX) ?? []);
</script>

{#each status?.unread ?? [] as text (text)}<p class="quiet"><Sentence {text} /></p>{/each}
{#if ranges.length > 0}
  <p class="offers-row">
    <span class="quiet">{t`Some members are listed, but not contacted.`}</span>
    <Button
      label={t`Include ${ranges.join(", ")}`}
      look="tool"
      needsPool
      title={t`Lets Lanekeeper ask the members there.`}
      onclick={() => dashboard.send("includeRanges", { ranges })}
    />
  </p>
{/if}
