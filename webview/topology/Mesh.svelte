<script lang="ts">
  /** A WAN pool, in which all datacenters may meet: hulls stand on an ellipse, and unexpected edges are thick. */
  import type { PoolView } from "../../engine/view/view.ts";
  import { t } from "../l10n.ts";
  import { countText, datacenterText } from "../words.ts";
  import { drawTopology } from "./bridges.ts";

  let { view, summary }: { view: PoolView; summary: string } = $props();
  const drawing = $derived(drawTopology(view));
</script>

<svg
  viewBox={`0 0 ${drawing.width} ${drawing.height}`}
  role="img"
  aria-label={t`${summary}. The table shows the same.`}
>
  {#each drawing.lines as { edge, x1, y1, x2, y2, labelX, labelY } (edge.id)}
    <line
      class:expected={edge.expected}
      class="edge"
      {x1}
      {y1}
      {x2}
      {y2}
      stroke-width={edge.expected ? 1.5 : Math.min(7, 2 + edge.members.length / 2)}
    />
    {#if !edge.expected || drawing.hulls.length <= 3}
      <text class="edge-label" x={labelX} y={labelY} text-anchor="middle">
        {edge.expected ? "" : "⚠ "}{countText(edge.members.length, "member")} · {edge.poolType.toUpperCase()}
      </text>
    {/if}
  {/each}
  {#each drawing.hulls as { datacenter, members, isForeign, x, y, radius } (datacenter)}
    <circle class="hull-circle" class:is-foreign={isForeign} cx={x} cy={y} r={radius} />
    <text class="hull-name" {x} y={y - 4} text-anchor="middle">
      {isForeign ? "⚠ " : ""}{datacenterText(datacenter)}
    </text>
    <text class="hull-count" {x} y={y + 16} text-anchor="middle">{countText(members, "member")}</text>
  {/each}
</svg>
