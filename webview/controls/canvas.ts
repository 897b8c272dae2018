/** Helpers for all canvas charts: theme colors and redraw pacing. */

const VISIBLE_MS = 2_000;

/** Limits redraws of a time chart: one is due when the content changes, or after `VISIBLE_MS`. */
export class Pace {
  private shown: { readonly atMs: number; readonly contentKey: string } | undefined;

  /** Whether to draw the chart for `atMs`. `contentKey` changes whenever its content does. */
  isDue(atMs: number, contentKey: string): boolean {
    const { shown } = this;
    if (shown?.contentKey === contentKey && Math.abs(atMs - shown.atMs) < VISIBLE_MS) return false;
    this.shown = { atMs, contentKey };
    return true;
  }
}

/**
 * Calls `listener` when the theme changes: VS Code then changes the body's class. Returns a function that
 * stops it.
 */
export function onThemeChange(listener: () => void): () => void {
  const observer = new MutationObserver(listener);
  observer.observe(document.body, { attributes: true, attributeFilter: ["class"] });
  return () => observer.disconnect();
}

export interface Theme {
  /** The colour in a CSS variable, or else the foreground. */
  readonly colour: (name: string) => string;
  readonly foreground: string;
  readonly background: string;
  readonly foreign: string;
  readonly focus: string;
  readonly font: string;
}

export function readTheme(): Theme {
  const style = getComputedStyle(document.body);
  const read = (name: string): string => style.getPropertyValue(name).trim();
  const foreground = read("--vscode-foreground") || style.color;
  const colour = (name: string): string => read(name) || foreground;
  const background = read("--vscode-editor-background") || "Canvas";
  const foreign = colour("--vscode-lanekeeper-foreign");
  const focus = colour("--vscode-focusBorder");
  return { colour, foreground, background, foreign, focus, font: style.fontFamily };
}

export interface Brush extends Theme {
  readonly context: CanvasRenderingContext2D;
}

/** Clears the canvas and gives it this size; what is painted then is in px of the page, times `scale`. */
export function prepareCanvas(
  canvas: HTMLCanvasElement,
  size: { readonly widthPx: number; readonly heightPx: number },
  scale = 1,
): Brush | undefined {
  const context = canvas.getContext("2d");
  if (context === null) return undefined;
  const theme = readTheme();
  const ratio = scale * devicePixelRatio;
  canvas.width = Math.round(size.widthPx * ratio);
  canvas.height = Math.round(size.heightPx * ratio);
  context.scale(ratio, ratio);
  context.font = `12px ${theme.font}`;
  context.textBaseline = "middle";
  return { ...theme, context };
}
