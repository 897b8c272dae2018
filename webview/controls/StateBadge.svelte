<script lang="ts">
  /** A member's state: shape, word and colour, never the colour alone. */
  import type { MemberMark } from "../../engine/view/report/memberMarks.ts";
  import type { MemberState } from "../../engine/view/pool/poolView.ts";
  import { STATE_SHAPES, STATE_WORDS } from "../words.ts";

  interface Props {
    state: MemberState;
    /** What the report makes of that state. */
    mark?: MemberMark | undefined;
    suffix?: string;
  }
  let { state, mark, suffix = "" }: Props = $props();

  const { look, word } = $derived(mark ?? { look: state, word: STATE_WORDS[state] });
</script>

<span class="state state-{look}">
  <span class="shape" aria-hidden="true">{STATE_SHAPES[look]}</span>{word}{#if suffix !== ""}
    <span class="quiet since">
      {suffix}
    </span>
  {/if}
</span>
