<script lang="ts">
  /** The sign of a cluster's state. Its word must stand beside it. */
  import type { CardState } from "../feeds/states.ts";
  import { STATE_LOOKS } from "./looks.ts";

  let { state }: { state: CardState } = $props();
</script>

<svg class="state-sign is-{state}" viewBox="0 0 24 24" aria-hidden="true">
  <path d={STATE_LOOKS[state].outline} />
  <path d={STATE_LOOKS[state].mark} />
</svg>
