/** Suggests how to continue a filter: first keys, then the values that this pool has. Pure. */
import { FILTER_KEYS, ODDITIES } from "../../engine/view/members/filter.ts";
import { roleOf } from "../../engine/view/members/role.ts";
import { memberDatacenter, stateOf, type PoolView } from "../../engine/view/pool/poolView.ts";
import { wholeText } from "../../engine/view/text/formatting.ts";
import { t } from "../l10n.ts";
import { buildOf } from "../members/columns.ts";

export interface Suggestion {
  /** The word to write, such as `state:failed`. */
  readonly word: string;
  /** What it means, or how many members have it. */
  readonly hint: string;
  /** The whole filter, with this word in it. */
  readonly text: string;
}

const MEANINGS: Readonly<Record<(typeof FILTER_KEYS)[number], string>> = {
  state: t`alive, suspect, failed …`,
  dc: "datacenter",
  role: t`server, client, or tag`,
  version: t`beginning of the version, version:1.8`,
  addr: t`address or range, 10.2.0.0/16`,
  name: t`part of the name`,
  tag: t`tag, tag:build=1.8`,
  since: t`state changed lately, since:10m`,
  is: t`foreign, found, disputed, accused, leader, peer`,
  rtt: t`round-trip time, rtt>50ms`,
  inc: t`incarnation, inc>3`,
};
const COMPARED: ReadonlySet<string> = new Set(["rtt", "inc"]);
const SUGGESTIONS_MAX = 8;

/** Suggestions for the last word of the filter, which is still being written. */
export function suggestions(text: string, view: PoolView): Suggestion[] {
  const last = [...text.matchAll(/(?:"[^"]*"?|[^\s"])+/g)].at(-1);
  const word = last !== undefined && last.index + last[0].length === text.length ? last[0] : "";
  const head = text.slice(0, text.length - word.length);
  const sign = word.startsWith("-") ? "-" : "";
  const bare = word.slice(sign.length);
  const colon = bare.indexOf(":");
  const offers = colon < 0 ? keyOffers(bare) : valueOffers(bare.slice(0, colon), bare.slice(colon + 1), view);
  return offers
    .filter((offer) => offer.word !== bare)
    .slice(0, SUGGESTIONS_MAX)
    .map((offer) => ({ ...offer, word: `${sign}${offer.word}`, text: `${head}${sign}${offer.word}` }));
}

type Offer = Omit<Suggestion, "text">;

function keyOffers(start: string): Offer[] {
  return FILTER_KEYS.filter((key) => key.startsWith(start.toLowerCase())).map((key) => ({
    word: `${key}${COMPARED.has(key) ? ">" : ":"}`,
    hint: MEANINGS[key],
  }));
}

/** The most common values first. In a list of values, as in `state:left|fai`, completes the last one. */
function valueOffers(key: string, written: string, view: PoolView): Offer[] {
  const counts = valueCounts(key, view);
  const bar = written.lastIndexOf("|") + 1;
  const start = written.slice(bar).replaceAll('"', "").toLowerCase();
  return [...counts]
    .filter(([value, count]) => value !== "" && count > 0 && value.toLowerCase().startsWith(start))
    .sort(([, a], [, b]) => b - a)
    .map(([value, count]) => ({
      word: `${key}:${written.slice(0, bar)}${/\s/.test(value) ? `"${value}"` : value}`,
      hint: wholeText(count),
    }));
}

function valueCounts(key: string, view: PoolView): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const add = (value: string): void => void counts.set(value, (counts.get(value) ?? 0) + 1);
  for (let id = 0; id < view.count; id += 1) {
    if (key === "state") add(stateOf(view.columns.state[id]));
    else if (key === "dc") add(memberDatacenter(view, id));
    else if (key === "role") add(roleOf(view, id));
    else if (key === "version") add(buildOf(view, id));
    else if (key === "is") for (const [name, test] of Object.entries(ODDITIES)) if (test(view, id)) add(name);
  }
  return counts;
}
