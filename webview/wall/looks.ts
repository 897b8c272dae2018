/** The word and the sign of each state of a cluster. No two share a word, or an outline with its mark. */
import { t } from "../l10n.ts";
import type { CardState } from "../feeds/states.ts";

interface StateLook {
  readonly word: string;
  /** In the heading, such as `2 outages`. */
  readonly count: (clusters: number) => string;
  /** Paths in a square of 24: a filled outline, and the strokes of the mark on it. */
  readonly outline: string;
  readonly mark: string;
  /** For the tab's icon, which no theme reaches. */
  readonly colour: string;
}

const CIRCLE = "M12 1a11 11 0 0 1 0 22a11 11 0 0 1 0-22";
const SQUARE = "M5 2h14a3 3 0 0 1 3 3v14a3 3 0 0 1-3 3H5a3 3 0 0 1-3-3V5a3 3 0 0 1 3-3";
const HEXAGON = "M6 1.6h12L24 12l-6 10.4H6L0 12z";
const GREY = "#808080";

export const STATE_LOOKS: Readonly<Record<CardState, StateLook>> = {
  outage: {
    word: t`Outage`,
    count: (clusters) => t`${clusters}{1 outage|# outages}`,
    outline: "M7.4 1h9.2L23 7.4v9.2L16.6 23H7.4L1 16.6V7.4z",
    mark: "M8 8l8 8M16 8l-8 8",
    colour: "#e5322d",
  },
  merge: {
    word: t`Merged`,
    count: (clusters) => t`${clusters} merged`,
    outline: HEXAGON,
    mark: "M7 7l5 5l5-5M12 12v6",
    colour: "#a64dc4",
  },
  critical: {
    word: t`Critical`,
    count: (clusters) => t`${clusters} critical`,
    outline: "M12 0l12 12l-12 12L0 12z",
    mark: "M12 6.5v6.5M12 17v.1",
    colour: "#e8590c",
  },
  unknown: {
    word: t`Can't tell`,
    count: (clusters) => t`${clusters} can't tell`,
    outline: "M4 1h16a3 3 0 0 1 3 3v13a3 3 0 0 1-3 3H9l-5 4v-4a3 3 0 0 1-3-3V4a3 3 0 0 1 3-3",
    mark: "M9 8a3 3 0 1 1 4.5 2.5c-1 .6-1.5 1-1.5 2M12 16.2v.1",
    colour: GREY,
  },
  warning: {
    word: t`Warning`,
    count: (clusters) => t`${clusters}{1 warning|# warnings}`,
    outline: "M12 1l12 21H0z",
    mark: "M12 9v5.5M12 18.3v.1",
    colour: "#d9a429",
  },
  recovering: {
    word: t`Recovering`,
    count: (clusters) => t`${clusters} recovering`,
    outline: CIRCLE,
    mark: "M12 17.5V7M7.5 11L12 6.5l4.5 4.5",
    colour: "#2f81f7",
  },
  accepted: {
    word: t`Accepted`,
    count: (clusters) => t`${clusters} accepted`,
    outline: SQUARE,
    mark: "M7.5 12h9",
    colour: GREY,
  },
  leftovers: {
    word: t`Leftovers`,
    count: (clusters) => t`${clusters} with leftovers`,
    outline: SQUARE,
    mark: "M12 11v6M12 7v.1",
    colour: GREY,
  },
  healthy: {
    word: t`Healthy`,
    count: (clusters) => t`${clusters} healthy`,
    outline: CIRCLE,
    mark: "M7 12.5l3.5 3.5L17 8.5",
    colour: "#2da44e",
  },
};

/** The sign as the `href` of a tab's icon. It is markup, so it stays English. */
export function iconOf(state: CardState): string {
  const { outline, mark, colour } = STATE_LOOKS[state];
  const paths = `<path d="${outline}" fill="${colour}"/><path d="${mark}" fill="none" stroke="#fff" stroke-width="3" stroke-linecap="round"/>`;
  return `data:image/svg+xml,${encodeURIComponent(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 24 24">${paths}</svg>`)}`;
}
