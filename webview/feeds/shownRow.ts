/** What a browser is sent of each cluster: its row, and for the first page its card. `cards.ts` makes them. */
import type { ClusterRow } from "../../engine/incidents/clusterRows.ts";
import type { MemberMark } from "../../engine/view/report/memberMarks.ts";
import type { SignKind } from "../overview/signs.ts";
import type { Day, DayIncident } from "./day.ts";
import type { CardState } from "./states.ts";

export interface ShownRow extends ClusterRow {
  readonly state: CardState;
  /** Only the first page and the cluster's own get it. */
  readonly card?: ClusterCard | undefined;
}

export interface ClusterCard {
  /** Such as `Consul`; "" until the cluster has answered. */
  readonly product: string;
  /** Replaces the row's headline if all that is wrong is accepted; else "". */
  readonly acceptedHeadline: string;
  readonly sketch: Sketch;
  /** What is accepted, and what is about to expire. */
  readonly notes: readonly CardNote[];
  readonly day: Day;
}

interface CardNote {
  readonly text: string;
  /** For an acceptance. The page adds it in the reader's time zone. */
  readonly untilMs?: number | undefined;
}

/** The Overview's picture in small. */
export interface Sketch {
  readonly boxes: readonly SketchBox[];
  /** How many more there are. */
  readonly hidden: number;
  /** The links in trouble that aren't between neighbouring boxes, such as `fra ↔ nyc: broken`. */
  readonly otherLinks: readonly SketchLink[];
}

export interface SketchBox {
  readonly title: string;
  readonly kind: SignKind;
  /** The servers, or else the members if they are few. */
  readonly dots: readonly (MemberMark & { readonly name: string; readonly isServer: boolean })[];
  /** Such as `142 clients, 1 failed`. */
  readonly counts: string;
  /** To the box before it. */
  readonly link: SketchLink | undefined;
}

interface SketchLink {
  readonly kind: SignKind;
  readonly label: string;
}

/** The incidents of all these clusters, each with its cluster's name. */
export function incidentsIn(rows: readonly ShownRow[]): (DayIncident & { readonly name: string })[] {
  return rows.flatMap(({ name, card }) => (card?.day.incidents ?? []).map((each) => ({ ...each, name })));
}
