<script lang="ts">
  /** A member's state: shape, word and colour, never the colour alone. */
  import type { MemberState } from "../../engine/view/view.ts";
  import { STATE_SHAPES, STATE_WORDS } from "../words.ts";

  let { state, suffix = "" }: { state: MemberState; suffix?: string } = $props();
</script>

<span class="state state-{state}">
  <span class="shape" aria-hidden="true">{STATE_SHAPES[state]}</span>{STATE_WORDS[
    state
  ]}{#if suffix !== ""}<span class="quiet since">{suffix}</span>{/if}
</span>
