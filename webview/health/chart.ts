/** Lines over time, drawn by Chart.js. Each has its own dashes, so that readers need not tell colours apart. */
import {
  Chart,
  Filler,
  LinearScale,
  LineController,
  LineElement,
  LogarithmicScale,
  PointElement,
} from "chart.js";
import { durationText } from "../../engine/view/formatting.ts";
import { readTheme } from "../controls/canvas.ts";
import { t } from "../l10n.ts";
import { stateColourName } from "../words.ts";
import { valueText, type ChartLines } from "./series.ts";

Chart.register(LineController, LineElement, PointElement, LinearScale, LogarithmicScale, Filler);

/** Dashes and theme colours of the lines, in their order; `theme/health.css` has the same colours for the legend. */
export const DASHES: readonly (readonly number[])[] = [[], [6, 3], [2, 2], [8, 3, 2, 3], [12, 4], [1, 4]];
const COLOURS = ["blue", "orange", "red", "purple", "green", "yellow"];

/** Label of the threshold's horizontal line. */
const THRESHOLD = "threshold";

export interface DrawnChart {
  show(chart: ChartLines): void;
  /** Reads the theme's colours again. */
  recolour(): void;
  destroy(): void;
}

export function drawChart(canvas: HTMLCanvasElement, first: ChartLines): DrawnChart {
  let shown = first;
  const { states } = first;
  const chart = new Chart(canvas, {
    type: "line",
    plugins: [{ id: "marks", afterDatasetsDraw: (drawn: Chart<"line">) => drawMarks(drawn, shown) }],
    data: {
      datasets: [
        ...first.series.map(({ label }, index) => ({
          label,
          data: [],
          ...(states === undefined
            ? { borderDash: [...(DASHES[index] ?? [])] }
            : { fill: index === 0 ? "origin" : "-1", stepped: "before" as const, borderWidth: 1.5 }),
        })),
        ...(first.threshold === undefined ? [] : [{ label: THRESHOLD, data: [], borderWidth: 1 }]),
      ],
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
        y: first.isLog === true ? { type: "logarithmic", ticks } : linearScale(first),
      },
    },
  });
  const recolour = (): void => {
    colour(chart, first);
    chart.update();
  };
  colour(chart, first);
  const showNext = (next: ChartLines): void => {
    shown = next;
    show(chart, next);
  };
  return { show: showNext, recolour, destroy: () => chart.destroy() };
}

const ticks = { maxTicksLimit: 5, callback: (value: number | string) => valueText(Number(value)) };

function linearScale({ isCount, states }: ChartLines): { type: "linear" } & Record<string, unknown> {
  const whole = isCount === true ? { precision: 0 } : {};
  return {
    type: "linear",
    beginAtZero: true,
    stacked: states !== undefined,
    suggestedMax: states === undefined ? 1 : 4,
    ticks: { ...ticks, ...whole },
  };
}

/** x is in seconds relative to the last sample, so at most 0. */
function show(chart: Chart<"line">, { times, series, threshold, states }: ChartLines): void {
  const lastMs = times.at(-1) ?? 0;
  const firstMs = Math.min(times[0] ?? lastMs, lastMs - 60_000);
  series.forEach(({ values }, index) => {
    const dataset = chart.data.datasets[index];
    if (dataset === undefined) return;
    dataset.data = times.map((atMs, i) => ({ x: (atMs - lastMs) / 1_000, y: values[i] ?? NaN }));
    // A line needs two points; a single one is drawn as a dot.
    Object.assign(dataset, { pointRadius: times.length === 1 && states === undefined ? 3 : 0 });
  });
  const line = chart.data.datasets[series.length];
  if (line !== undefined && threshold !== undefined)
    line.data = [(firstMs - lastMs) / 1_000, 0].map((x) => ({ x, y: threshold.value }));
  showAges(chart, (lastMs - firstMs) / 1_000);
  chart.update();
}

function colour(chart: Chart<"line">, { states }: ChartLines): void {
  const { colour: read, font } = readTheme();
  const quiet = read("--vscode-descriptionForeground");
  const grid = `color-mix(in srgb, ${quiet} 25%, transparent)`;
  chart.options.font = { family: font };
  for (const axis of Object.values(chart.options.scales ?? {})) {
    Object.assign(axis?.ticks ?? {}, { color: quiet });
    Object.assign(axis ?? {}, { grid: { color: grid }, border: { color: grid } });
  }
  chart.data.datasets.forEach((dataset, index) => {
    const state = states?.[index];
    const token =
      dataset.label === THRESHOLD
        ? "--vscode-editorWarning-foreground"
        : `--vscode-charts-${COLOURS[index] ?? "foreground"}`;
    const stroke = read(state === undefined ? token : stateColourName(state));
    dataset.borderColor = stroke;
    if (state !== undefined) dataset.backgroundColor = stroke.length === 7 ? `${stroke}55` : stroke;
  });
}

const BAR_PX = 4;
/** The least width, so that a short mark stays visible. */
const BAR_PX_MIN = 3;

/** Draws faults and mixes above the lines of a chart: a bar while each lasts, and a line down from its beginning. */
function drawMarks({ ctx, chartArea, scales }: Chart<"line">, { marks = [], times }: ChartLines): void {
  const axis = scales["x"];
  const lastMs = times.at(-1);
  if (axis === undefined || lastMs === undefined || marks.length === 0) return;
  const { left, right, top, bottom } = chartArea;
  const xOf = (atMs: number): number => axis.getPixelForValue((atMs - lastMs) / 1_000);
  ctx.save();
  ctx.fillStyle = readTheme().foreign;
  ctx.strokeStyle = ctx.fillStyle;
  ctx.lineWidth = 1;
  ctx.setLineDash([3, 3]);
  for (const { fromMs, toMs } of marks) {
    const from = Math.max(left, Math.min(right - BAR_PX_MIN, xOf(fromMs)));
    const to = Math.min(right, Math.max(from + BAR_PX_MIN, xOf(toMs ?? lastMs)));
    ctx.fillRect(from, top, to - from, BAR_PX);
    if (xOf(fromMs) < left) continue;
    ctx.beginPath();
    ctx.moveTo(Math.round(from) + 0.5, top + BAR_PX);
    ctx.lineTo(Math.round(from) + 0.5, bottom);
    ctx.stroke();
  }
  ctx.restore();
}

/** Seconds between two ticks, all exact in words. Chart.js would choose 100 s, which reads as "2 min". */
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
