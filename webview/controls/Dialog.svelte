<script lang="ts">
  /** A modal dialog with a title and a Close button. */
  import { onMount, type Snippet } from "svelte";
  import { t } from "../l10n.ts";
  import Button from "./Button.svelte";

  interface Props {
    title: string;
    isWide?: boolean;
    onclose: () => void;
    children: Snippet;
  }
  let { title, isWide = false, onclose, children }: Props = $props();

  const id = $props.id();
  let dialog: HTMLDialogElement;
  onMount(() => dialog.showModal());

  /** Closes the dialog on Escape. The browser does not always do so, because VS Code handles webview keys too. */
  function onkeydown(event: KeyboardEvent): void {
    if (event.key !== "Escape") return;
    event.preventDefault();
    event.stopPropagation();
    dialog.close();
  }
</script>

<dialog
  class={["sheet", { "is-wide": isWide }]}
  aria-labelledby={id}
  bind:this={dialog}
  {onclose}
  {onkeydown}
>
  <h2 {id}>{title}</h2>
  {@render children()}
  <footer><Button label={t`Close`} onclick={() => dialog.close()} /></footer>
</dialog>
