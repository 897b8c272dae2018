/** Lines over time, drawn by Chart.js. Each has its own dashes, so that readers need not tell colours apart. */
import { Chart, LinearScale, LineController, LineElement, PointElement } from "chart.js";
import { durationText } from "../../engine/view/text/formatting.ts";
import { readTheme } from "../controls/canvas.ts";
import { t } from "../l10n.ts";
import { stateColourName } from "../words.ts";
import { valueText, type HealthChart, type Series } from "./series.ts";

Chart.register(LineController, LineElement, PointElement, LinearScale);

/** The dashes of the lines, in their order. */
export const DASHES: readonly (readonly number[])[] = [[], [6, 3], [2, 2], [8, 3, 2, 3]];
/** For lines that are about no state: nothing green, amber or red. */
const COLOURS = ["foreground", "charts-blue", "charts-purple"];

/** The CSS variable with the colour of a line, on the canvas and in the legend. */
export function lineColourName({ state }: Series, index: number): string {
  return state === undefined ? `--vscode-${COLOURS[index % COLOURS.length]}` : stateColourName(state);
}

export interface DrawnChart {
  show(chart: HealthChart): void;
  /** Reads the theme's colours again. */
  recolour(): void;
  destroy(): void;
}

export function drawChart(canvas: HTMLCanvasElement, first: HealthChart): DrawnChart {
  const chart = new Chart(canvas, {
    type: "line",
    data: {
      datasets: first.series.map(({ label }, index) => ({
        label,
        data: [],
        borderDash: [...(DASHES[index] ?? [])],
      })),
    },
    options: {
      animation: false,
      responsive: true,
      maintainAspectRatio: false,
      parsing: false,
      normalized: true,
      events: [],
      elements: { point: { radius: 0 }, line: { borderWidth: 2 } },
      scales: {
        x: { type: "linear", max: 0, ticks: { callback: (value) => tickText(Number(value)) } },
        y: {
          type: "linear",
          beginAtZero: true,
          suggestedMax: 1,
          ticks: {
            maxTicksLimit: 5,
            callback: (value) => valueText(Number(value)),
            ...(first.isCount === true && { precision: 0 }),
          },
        },
      },
    },
  });

  const recolour = (): void => {
    colour(chart, first);
    chart.update();
  };
  colour(chart, first);
  return { show: (next) => show(chart, next), recolour, destroy: () => chart.destroy() };
}

/** x is in seconds relative to the last sample, so at most 0. */
function show(chart: Chart<"line">, { times, series }: HealthChart): void {
  const lastMs = times.at(-1) ?? 0;
  const firstMs = Math.min(times[0] ?? lastMs, lastMs - 60_000);
  series.forEach(({ values }, index) => {
    const dataset = chart.data.datasets[index];
    if (dataset === undefined) return;
    dataset.data = times.map((atMs, i) => ({ x: (atMs - lastMs) / 1_000, y: values[i] ?? NaN }));
    // A line needs two points; one without a neighbour is drawn as a dot.
    const pointRadius = values.map((_, i) => ((values[i - 1] ?? values[i + 1]) === undefined ? 2 : 0));
    Object.assign(dataset, { pointRadius });
  });
  showAges(chart, (lastMs - firstMs) / 1_000);
  chart.update();
}

function colour(chart: Chart<"line">, { series }: HealthChart): void {
  const { colour: read, font } = readTheme();
  const quiet = read("--vscode-descriptionForeground");
  const grid = `color-mix(in srgb, ${quiet} 25%, transparent)`;
  chart.options.font = { family: font };
  for (const axis of Object.values(chart.options.scales ?? {})) {
    Object.assign(axis?.ticks ?? {}, { color: quiet });
    Object.assign(axis ?? {}, { grid: { color: grid }, border: { color: grid } });
  }
  series.forEach((line, index) => {
    Object.assign(chart.data.datasets[index] ?? {}, { borderColor: read(lineColourName(line, index)) });
  });
}

/** Tick intervals, in seconds, whose labels need no rounding. Chart.js would choose 100 s, shown as "2 min". */
const AGE_STEPS = [15, 20, 60, 120, 180, 300];
const TICKS_MAX = 4;

/** Makes the x axis show the last `seconds` seconds. */
function showAges(chart: Chart<"line">, seconds: number): void {
  const x = chart.options.scales?.["x"];
  const stepSize = AGE_STEPS.find((step) => seconds <= step * TICKS_MAX) ?? seconds / TICKS_MAX;
  Object.assign(x ?? {}, { min: -seconds });
  Object.assign(x?.ticks ?? {}, { stepSize, includeBounds: false });
}

/** `seconds` is relative to the last sample, so at most 0. */
function tickText(seconds: number): string {
  return seconds === 0 ? t`now` : `−${durationText(-1_000 * seconds)}`;
}
