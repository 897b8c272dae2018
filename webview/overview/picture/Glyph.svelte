<script lang="ts">
  /**
   * The icon of one member in the dashboard's diagram of the cluster, and in its legend. The shape shows `look`, the
   * member's health status, such as a circle for alive or a cross for failed. A server has a frame, coloured by its
   * state in the WAN pool, and the Raft leader has a star.
   */
  import type { Look } from "../../../engine/view/report/memberMarks.ts";
  import { LEADERS, type Dot } from "./dots.ts";
  import { TONE_KINDS } from "../signs.ts";
  import { shapePath } from "./shapes.ts";

  interface Props extends Partial<Pick<Dot, "isServer" | "wan" | "leader">> {
    /** Omitted by the legend, to show a server's frame with no shape inside. */
    look?: Look;
  }
  let { look, isServer = false, wan, leader }: Props = $props();
</script>

<svg class="glyph" viewBox="-15 -15 30 30" aria-hidden="true">
  {#if isServer}
    <rect
      class={["layer-server", wan && ["in-wan", `kind-${TONE_KINDS[wan]}`]]}
      x="-13"
      y="-13"
      width="26"
      height="26"
      rx="6"
    />
  {/if}
  {#if look !== undefined}<path class="layer-{look}" d={shapePath(look, 0, 0, 6.5)} />{/if}
  {#if leader !== undefined}<text class="star" x="15" y="-7">{LEADERS[leader].star}</text>{/if}
</svg>
