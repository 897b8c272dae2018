<script lang="ts">
  import { textOf, type Message } from "../l10n.ts";

  /** A sentence from the engine. Shows text between backticks as code: it is a command. */
  let { text }: { text: Message } = $props();
</script>

{#each textOf(text).split("`") as part, i (i)}
  {#if i % 2 === 1}<code>{part}</code>{:else}{part}{/if}
{/each}
