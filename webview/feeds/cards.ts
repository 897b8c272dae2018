/** What the first page shows of a cluster. The service makes it, so that a page of 200 clusters needs no member list. */
import { PRODUCTS } from "../../engine/base/products.ts";
import { isCritical } from "../../engine/incidents/severity.ts";
import { datacenterParts } from "../../engine/view/members/datacenters.ts";
import { isRingView, productIn } from "../../engine/view/members/ringRoles.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";
import { markCounts, marksAt, TROUBLED } from "../../engine/view/report/memberMarks.ts";
import { coversProblems, overallTone, type Report, type Tone } from "../../engine/view/report/report.ts";
import { t } from "../l10n.ts";
import type { GroupLink } from "../overview/picture/links.ts";
import { pictureOf, type Card } from "../overview/picture/picture.ts";
import { TONE_KINDS } from "../overview/signs.ts";
import type { Sketch, SketchBox } from "./shownRow.ts";
import type { CardState } from "./states.ts";

const NO_SKETCH: Sketch = { boxes: [], hidden: 0, otherLinks: [] };

const BOXES_MAX = 3;
const OTHER_LINKS_MAX = 2;
const DOTS_MAX = 9;

const TONE_STATES: Readonly<Record<Tone, CardState>> = {
  outage: "outage",
  merge: "merge",
  silent: "unknown",
  trouble: "warning",
  doubt: "unknown",
  recovering: "recovering",
  known: "leftovers",
  well: "healthy",
};

export function clusterStateOf(report: Report): CardState {
  const tone = overallTone(report);
  if (tone === "trouble" && report.problems.some(isCritical)) return "critical";
  return tone === "known" && report.accepted.some(coversProblems) ? "accepted" : TONE_STATES[tone];
}

/** Such as `Consul`. */
export function productName(view: PoolView, { survey }: Report): string {
  return PRODUCTS[isRingView(view) ? productIn(view) : survey.kind].name;
}

/** Of too many datacenters, those in trouble are drawn. */
export function sketchOf(report: Report): Sketch {
  if (report.whole === undefined) return NO_SKETCH;
  const { cards, links, hidden } = pictureOf(report.whole, report);
  const first = cards.toSorted((a, b) => Number(a.tone === "well") - Number(b.tone === "well"));
  const drawn = cards.filter((card) => first.indexOf(card) < BOXES_MAX);

  const troubled = links.filter(({ problems = [] }) => problems.length > 0);
  const between = drawn.map((card, at) =>
    [...troubled, ...links].find(({ from, to }) =>
      [card.key, drawn[at - 1]?.key].every((key) => key === from.key || key === to.key),
    ),
  );
  return {
    boxes: drawn.map((card, at) => boxOf(card, between[at])),
    hidden: hidden + cards.length - drawn.length,
    otherLinks: troubled
      .filter((link) => !between.includes(link))
      .slice(0, OTHER_LINKS_MAX)
      .map(({ kind, label, from, to }) => ({ kind, label: `${from.title} ↔ ${to.title}: ${label}` })),
  };
}

function boxOf(card: Card, link: GroupLink | undefined): SketchBox {
  const { title, ids, servers, marks, isLastKnown, forgotten } = card;
  // Beside servers, only the clients in trouble are drawn, and only if all of them fit.
  const notable = card.dots.filter(({ isServer, look }) => isServer || TROUBLED.includes(look));
  const fitting = notable.filter(({ isServer }) => isServer || notable.length <= DOTS_MAX);
  const named = servers.length > 0 ? fitting : card.dots;
  const dots = [...named, ...forgotten.map((peer) => ({ ...peer, isServer: false }))];
  const { size, clients } = datacenterParts({
    ...card,
    countMarks: (some) => markCounts(marksAt(marks, some)),
  });
  const counts = servers.length > 0 && ids.length > servers.length && clients !== "" ? clients : size;

  return {
    title,
    kind: isLastKnown ? "question" : TONE_KINDS[card.tone],
    dots:
      dots.length > DOTS_MAX
        ? []
        : dots.map(({ name, look, word, isServer }) => ({ name, look, word, isServer })),
    counts: isLastKnown ? t`last known` : [counts, ...markCounts(forgotten)].join(", "),
    link: link && { kind: link.kind, label: link.label },
  };
}
