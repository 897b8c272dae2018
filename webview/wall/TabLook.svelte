<script lang="ts">
  /** Shows a state in the browser's tab, where it is seen while another tab is in front. */
  import type { CardState } from "../feeds/states.ts";
  import { iconOf } from "./looks.ts";

  let { state, title }: { state: CardState; title: string } = $props();

  const icon = $derived(iconOf(state));
  $effect(() => document.getElementById("icon")?.setAttribute("href", icon));
  $effect(() => {
    document.title = title;
  });
</script>
