<script lang="ts">
  /** A plain table that scrolls sideways in a narrow panel. Its rows are the children. */
  import type { Snippet } from "svelte";

  interface Props {
    heads: readonly string[];
    /** For screen readers. */
    caption?: string;
    class?: string;
    children: Snippet;
  }
  let { heads, caption, class: look, children }: Props = $props();
</script>

<div class="scroll-x">
  <table class={["plain", look]}>
    {#if caption !== undefined}
      <caption class="unseen">
        {caption}
      </caption>
    {/if}
    <thead>
      <tr>
        {#each heads as head, index (index)}<th scope="col">{head}</th>{/each}
      </tr>
    </thead>
    <tbody>
      {@render children()}
    </tbody>
  </table>
</div>
