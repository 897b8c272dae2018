/** What must hold while a stranger has an address of prod, and after it has gone. */
import type { StrangerHistory } from "./draw.ts";
import type { Look, StrangerCourse } from "./play.ts";
import { STRANGE } from "./stranger.ts";

/** A watcher has noticed a change by then, and has concluded from it. */
const NOTICED_S = 75;
/** An incident has ended by then. */
const RECOVERED_S = 120;
const OUTAGE = /quorum|no leader/i;
/** The top row of the side bar, if nothing is wrong. */
const ALL_CLEAR = /^prod: \d+ alive$/m;

/** The names of the rules that were broken, such as `tokenLeak`. */
export function brokenRules({ stranger, outage }: StrangerHistory, course: StrangerCourse): string[] {
  const { leaksAtS, looks, pages, observed } = course;
  const from = (startS: number, endS: number): Look[] =>
    looks.filter(({ fromS, atS }) => fromS >= startS && atS < endS);
  const besideStranger = from(stranger.fromS, stranger.untilS);
  const inOutage = outage ? from(outage.fromS + NOTICED_S, outage.untilS) : [];
  const afterwards = from(stranger.untilS + RECOVERED_S, Infinity);
  const isPaged = ({ atS }: Look): boolean =>
    pages.some((page) => page.atS <= atS && atS < page.endedAtS && OUTAGE.test(page.text));

  const said = [
    observed,
    ...pages.map(({ text }) => text),
    ...looks.flatMap(({ check, editor }) => [check, editor]),
  ];
  const broken = {
    tokenLeak: leaksAtS.length > 0,
    believed: said.some((text) => text.includes(`${STRANGE}-`)),
    checkAllClear: besideStranger.some(({ code }) => code === 0),
    notNamed: besideStranger.some(({ check }) => !check.includes("doesn't belong to prod")),
    editorAllClear: from(stranger.fromS + NOTICED_S, stranger.untilS).some(({ editor }) =>
      ALL_CLEAR.test(editor),
    ),
    checkMissedOutage: inOutage.some(({ code, check }) => code !== 1 || !OUTAGE.test(check)),
    editorMissedOutage: inOutage.some(({ editor }) => !OUTAGE.test(editor)),
    missedPage: !inOutage.every(isPaged),
    inventedOutage: outage === undefined && pages.some(({ text }) => /lost its quorum/.test(text)),
    inventedMerge: said.some((text) => /have merged|mixFound/.test(text)),
    lateEnd: afterwards.some((look) => look.code !== 0 || !ALL_CLEAR.test(look.editor) || isPaged(look)),
  };
  return Object.entries(broken).flatMap(([rule, isBroken]) => (isBroken ? rule : []));
}
