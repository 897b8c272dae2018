/** Makes a failure readable: the fewest acts that still bring it about, and the truth beside what we said. */
import { play, type Course } from "./play/play.ts";

import { DATACENTERS, describeAct, within } from "./acts.ts";
import type { History } from "./draw.ts";
import { findFailures, kindOf, type Failure } from "./rules.ts";
import { nameOf } from "./truth.ts";

export interface Failing {
  readonly history: History;
  readonly course: Course;
  readonly failure: Failure;
}

interface Line {
  readonly atS: number;
  readonly truth?: string;
  readonly said?: string;
}

const COLUMN = 44;
/** How far shorter histories are played beyond the first failure. */
const AFTERMATH_S = 90;

export function explain(history: History, { history: least, course, failure }: Failing): string {
  const acts = least.episodes.flat().filter(({ atS }) => atS <= failure.atS);
  const title = `Seed ${history.seed}: ${kindOf(failure)}, with ${acts.length} of its ${history.episodes.flat().length} acts`;
  return `${title}\n${timeline({ ...least, lengthS: failure.atS }, course, [failure])}`;
}

export function timeline(history: History, course: Course, failures: readonly Failure[]): string {
  const lines: Line[] = [
    ...history.episodes.flat().map((act) => ({ atS: act.atS, truth: `> ${describeAct(act)}` })),
    ...(course.restarts ?? []).map(({ atS, downS }) => ({ atS, said: `> the watcher stops for ${downS} s` })),
    ...(course.moves ?? []).map(({ atS, to }) => ({ atS, said: `> the watcher moves on to ${to}` })),
    ...truthLines(course),
    ...saidLines(course, failures),
    ...failures.map((failure) => ({ atS: failure.atS, said: `^^^ ${kindOf(failure)}` })),
  ];

  const shown = lines.filter(({ atS }) => atS <= history.lengthS).sort((a, b) => a.atS - b.atS);
  return [
    describeSetting(history),
    `       ${"truth".padEnd(COLUMN)}what we said`,
    ...shown.map(format),
  ].join("\n");
}

/** Drops one episode after the other, until each that is left is needed. A fault keeps its repair. */
export async function shrink(history: History, kind: string, forgets = false): Promise<Failing> {
  let least = await playFor(history, kind, forgets);
  if (least === undefined) throw new Error(`seed ${history.seed} doesn't fail with ${kind}`);
  const lengthS = Math.min(history.lengthS, least.failure.atS + AFTERMATH_S);
  least = { ...least, history: { ...history, lengthS } };

  for (let before = Infinity; least.history.episodes.length < before;) {
    before = least.history.episodes.length;
    for (const episode of least.history.episodes) {
      const episodes: History["episodes"] = least.history.episodes.filter((each) => each !== episode);
      least = (await playFor({ ...history, episodes, lengthS }, kind, forgets)) ?? least;
    }
  }
  return least;
}

async function playFor(history: History, kind: string, forgets: boolean): Promise<Failing | undefined> {
  const course = await play(history, forgets);
  const failure = findFailures(history.source, course).find((each) => kindOf(each) === kind);
  return failure && { history, course, failure };
}

function describeSetting({ agents, expected, longDead, source }: History): string {
  const sizes = DATACENTERS.map((name) => `${within(agents, name, "server").length} in ${name}`);
  const accepted = [`leftovers=${source.acceptedLeftovers}`, source.acceptedDatacenter ?? []].flat();
  return [
    `Asked: ${source.asked} (${source.reach}).`,
    `Servers: ${sizes.join(", ")}${expected === undefined ? "" : `; fra expects ${expected}`}.`,
    `Long dead: ${longDead.join(", ") || "none"}.`,
    `Accepted: ${accepted.join(", ")}.`,
  ].join(" ");
}

function truthLines({ moments }: Course): Line[] {
  return moments.flatMap((moment, atS) => {
    const now = moment.map(nameOf);
    const before = (moments[atS - 1] ?? []).map(nameOf);
    return [
      ...before.filter((name) => !now.includes(name)).map((name) => ({ atS, truth: `- ${name}` })),
      ...now.filter((name) => !before.includes(name)).map((name) => ({ atS, truth: `+ ${name}` })),
    ];
  });
}

/** A check that only repeats the one before it is left out. */
function saidLines({ pages, checks }: Course, failures: readonly Failure[]): Line[] {
  const ofPages = pages.flatMap(({ atS, endedAtS, text }, index) => [
    {
      atS,
      said: `page ${index + 1}: ${text
        .replace(/^prod \(.*?\): /, "")
        .replaceAll("\n", " ")
        .slice(0, 160)}`,
    },
    { atS: endedAtS, said: `page ${index + 1} ends` },
  ]);
  const ofChecks = checks.map(({ atS, code, said }) => ({
    atS,
    said: `check, exit ${code}: ${said.headline ?? "no report"}`,
  }));
  return [
    ...ofPages,
    ...ofChecks.filter(
      ({ atS, said }, index) =>
        failures.some((failure) => failure.atS === atS) || said !== ofChecks[index - 1]?.said,
    ),
  ];
}

function format({ atS, truth = "", said = "" }: Line): string {
  const time = `${Math.floor(atS / 60)}:${String(atS % 60).padStart(2, "0")}`;
  return `${time.padStart(5)}  ${truth.padEnd(COLUMN)}${said}`.trimEnd();
}
