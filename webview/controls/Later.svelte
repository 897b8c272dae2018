<script lang="ts">
  /** Renders its content in a later task. Cold code is slow, and a whole page at once would block for too long. */
  import { onMount, type Snippet } from "svelte";

  let { children }: { children: Snippet } = $props();

  let isDue = $state(false);
  onMount(() => {
    const timer = setTimeout(() => (isDue = true));
    return () => clearTimeout(timer);
  });
</script>

{#if isDue}{@render children()}{/if}
