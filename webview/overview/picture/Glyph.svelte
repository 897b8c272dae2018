<script lang="ts">
  /**
   * The icon of one member in the dashboard's diagram of the cluster, and in its legend. The shape shows `look`, the
   * member's health status, such as a circle for alive or a cross for failed. A `halo` is the ring of a suspicion.
   */
  import type { Dot } from "./dots.ts";
  import { shapePath } from "./shapes.ts";

  let { look, isServer, halo }: Pick<Dot, "look"> & Partial<Pick<Dot, "isServer" | "halo">> = $props();
</script>

<span class={["glyph", halo && `halo-${halo}`]}>
  <svg viewBox="-9 -9 18 18" aria-hidden="true">
    <path class="layer-{look}" d={shapePath(look, 0, 0, 4.25, isServer)} />
  </svg>
</span>
