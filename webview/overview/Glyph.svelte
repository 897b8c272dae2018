<script lang="ts">
  /** A member's mark: the shape of its state, in a frame if it is a server, with a star if it is the leader. */
  import type { MemberState } from "../../engine/view/view.ts";
  import { LEADERS, type Dot } from "./dots.ts";
  import { shapePath } from "./shapes.ts";

  interface Props {
    state: MemberState;
    isServer?: boolean;
    leader?: Dot["leader"];
  }
  let { state, isServer = false, leader }: Props = $props();
</script>

<svg class="glyph" viewBox="-15 -15 30 30" aria-hidden="true">
  {#if isServer}<rect class="layer-server" x="-13" y="-13" width="26" height="26" rx="6" />{/if}
  <path class="layer-{state}" d={shapePath(state, 0, 0, state === "failed" ? 6 : 7.5)} />
  {#if leader !== undefined}<text class="star" x="15" y="-9">{LEADERS[leader].star}</text>{/if}
</svg>
