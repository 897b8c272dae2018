<script lang="ts">
  /** A button in one of four looks. Two are the toolkit's; a link and a tool fit into a line of text. */
  import type { HTMLAttributes } from "svelte/elements";

  interface Props extends HTMLAttributes<HTMLElement> {
    label: string;
    look?: "primary" | "secondary" | "link" | "tool";
    disabled?: boolean;
  }
  let { label, look = "secondary", ...rest }: Props = $props();
</script>

{#if look === "link" || look === "tool"}
  <button type="button" {...rest} class={[look, rest.class]}>{label}</button>
{:else}
  <vscode-button appearance={look} role="presentation" {...rest}>{label}</vscode-button>
{/if}
