<script lang="ts">
  /** The lines of one chart. For a chart with other lines, create a new component. */
  import { onMount } from "svelte";
  import { onThemeChange, Pace } from "../controls/canvas.ts";
  import { drawChart, type DrawnChart } from "./chart.ts";
  import type { HealthChart } from "./series.ts";

  /** `sentence` describes the chart for screen readers. */
  let { chart, sentence }: { chart: HealthChart; sentence: string } = $props();

  const pace = new Pace();

  let canvas: HTMLCanvasElement;
  let drawn = $state.raw<DrawnChart | undefined>();

  onMount(() => {
    // In a task of its own: a whole page of charts would block for too long.
    const timer = setTimeout(() => (drawn = drawChart(canvas, chart)));
    const stop = onThemeChange(() => drawn?.recolour());
    return () => {
      clearTimeout(timer);
      stop();
      drawn?.destroy();
    };
  });
  $effect(() => {
    if (drawn !== undefined && pace.isDue(chart.times.at(-1) ?? 0, sentence)) drawn.show(chart);
  });
</script>

<div class="chart" role="img" aria-label={sentence}>
  <canvas bind:this={canvas}></canvas>
</div>
