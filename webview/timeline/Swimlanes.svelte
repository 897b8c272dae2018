<script lang="ts">
  /** The canvas of swimlanes: arrow keys go from lane to lane and from event to event, a click shows a moment. */
  import type { TimeWindow } from "../../engine/incidents/past/journalLog.ts";
  import type { Swimlane } from "../../engine/incidents/past/swimlanes.ts";
  import { onThemeChange } from "../controls/canvas.ts";
  import { t } from "../l10n.ts";
  import { layoutPicture, paintPicture, rowAt, timeAt, type Band } from "./picture.ts";
  import { markSentence, neighbourMs, swimlaneSentence, type TimelineMark } from "./swimlanes.ts";

  interface Props {
    bands: readonly Band[];
    lanes: readonly Swimlane[];
    marks: readonly TimelineMark[];
    window: TimeWindow;
    nowMs: number;
    /** The moment at which all pages stand still; undefined while they are live. */
    atMs: number | undefined;
    onmoment: (atMs: number | undefined) => void;
    onmember: (lane: Swimlane) => void;
    /** `onzoom` shows `factor` times as much time around a moment; `onmove` moves by a part of the shown time. */
    onzoom?: (factor: number, atMs: number) => void;
    onmove?: (byPart: number) => void;
  }
  let {
    bands,
    lanes,
    marks,
    window: shown,
    nowMs,
    atMs,
    onmoment,
    onmember,
    onzoom,
    onmove,
  }: Props = $props();

  let widthPx = $state(600);
  let chosen = $state<string | undefined>();
  /** The height of one em. The picture is laid out for a text of 13 px, and grows with the page's text. */
  let emPx = $state(13);
  const scale = $derived(Math.max(1, emPx / 13));
  const picture = $derived(layoutPicture(Math.max(200, widthPx) / scale, shown, marks, lanes, bands));
  /** Identify rows by their content, so that the chosen one stays chosen when others come or go. */
  const keys = $derived([...marks.map(markKey), ...lanes.map(({ member }) => member)]);
  const row = $derived.by(() => {
    const at = chosen === undefined ? -1 : keys.indexOf(chosen);
    return at < 0 ? undefined : at;
  });
  const lane = $derived(row === undefined ? undefined : lanes[row - marks.length]);
  const sentence = $derived.by(() => {
    if (row === undefined) return "";
    if (lane !== undefined) return swimlaneSentence(lane, atMs ?? shown.toMs);
    const mark = marks[row];
    return mark === undefined ? "" : markSentence(mark, nowMs);
  });

  /** Paints again when the theme changes, or any reactive value that it read. */
  function paint(canvas: HTMLCanvasElement): () => void {
    const draw = (): void => paintPicture(canvas, picture, { row, atMs }, scale);
    draw();
    return onThemeChange(draw);
  }

  function markKey({ kind, text, fromMs }: TimelineMark): string {
    return `${kind} ${fromMs} ${text}`;
  }

  function step(by: 1 | -1): void {
    const mark = row === undefined ? undefined : marks[row];
    const from = atMs ?? shown.toMs;
    if (lane !== undefined) onmoment(neighbourMs(lane, from, by) ?? (by === 1 ? undefined : from));
    else if (mark !== undefined) onmoment(by === 1 ? mark.toMs : mark.fromMs);
  }

  function choose(to: number): void {
    chosen = keys[Math.max(0, Math.min(keys.length - 1, to))];
  }

  function onkeydown(event: KeyboardEvent): void {
    const last = keys.length - 1;
    const acts: Readonly<Record<string, () => void>> = {
      ArrowDown: () => choose((row ?? -1) + 1),
      ArrowUp: () => choose((row ?? keys.length) - 1),
      Home: () => choose(0),
      End: () => choose(last),
      ArrowLeft: () => (event.ctrlKey ? onmove?.(-0.5) : step(-1)),
      ArrowRight: () => (event.ctrlKey ? onmove?.(0.5) : step(1)),
      "+": () => onzoom?.(0.5, atMs ?? shown.toMs),
      "-": () => onzoom?.(2, atMs ?? shown.toMs),
      Enter: () => lane !== undefined && onmember(lane),
    };
    const act = acts[event.key];
    if (act === undefined) return;
    event.preventDefault();
    act();
  }

  function onclick(event: MouseEvent): void {
    const x = event.offsetX / scale;
    const at = rowAt(picture, event.offsetY / scale);
    if (at !== undefined) chosen = keys[at];
    if (x >= picture.labelPx) onmoment(timeAt(picture, x));
  }

  function onwheel(event: WheelEvent): void {
    if (!event.ctrlKey || onzoom === undefined) return;
    event.preventDefault();
    onzoom(event.deltaY > 0 ? 1.25 : 0.8, timeAt(picture, event.offsetX / scale));
  }
</script>

<div class="swimlanes" bind:clientWidth={widthPx}>
  <div class="one-em" bind:clientHeight={emPx}></div>
  <div
    role="grid"
    tabindex="0"
    aria-label={t`States of each member that changed, over time. Up and Down choose a member, Left and Right go from event to event, Enter opens the member`}
    aria-activedescendant={sentence === "" ? undefined : "swimlanes-cell"}
    {onkeydown}
    {onclick}
    {onwheel}
  >
    <canvas
      {@attach paint}
      style:width={`${widthPx}px`}
      style:height={`${picture.heightPx * scale}px`}
    ></canvas>
    <div role="row" class="sentence">
      <span role="gridcell" tabindex="-1" id="swimlanes-cell">{sentence}</span>
    </div>
  </div>
</div>
