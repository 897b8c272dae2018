<script lang="ts">
  /** A button that lists actions. It reads “…”, unless `isEllipsis` is false. */
  import Menu from "./Menu.svelte";

  interface Props {
    label: string;
    isEllipsis?: boolean;
    /** Those that are false are left out. */
    actions: readonly (false | { readonly label: string; readonly run: () => void })[];
  }
  let { label, isEllipsis = true, actions }: Props = $props();

  const offered = $derived(actions.filter((action) => action !== false));
</script>

{#if offered.length > 0}
  <Menu {label} {isEllipsis}>
    {#snippet children(close: () => void)}
      {#each offered as { label: text, run } (text)}
        <button
          type="button"
          class="menu-item"
          onclick={() => {
            close();
            run();
          }}
        >
          {text}
        </button>
      {/each}
    {/snippet}
  </Menu>
{/if}
