<script lang="ts">
  /** Charts under a title that folds them. Folded charts are neither computed nor drawn. */
  import { untrack, type Snippet } from "svelte";

  let { title, startsOpen, children }: { title: string; startsOpen: boolean; children: Snippet } = $props();

  let isOpen = $state(untrack(() => startsOpen));
</script>

<details class="chart-group" bind:open={isOpen}>
  <summary>{title}</summary>
  {#if isOpen}<div class="health-page">{@render children()}</div>{/if}
</details>
