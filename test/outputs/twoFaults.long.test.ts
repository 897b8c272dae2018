/** One trouble never hides another. Each cluster is simulated with one fault, and again with a second one on other members. */
import { describe, expect, it } from "vitest";
import { MARKS } from "../../engine/base/document.ts";
import { textOf } from "../../engine/base/message.ts";
import { SeededRandom } from "../../engine/base/random.ts";
import { makeReport } from "../../engine/judge/makeReport.ts";
import type { PlainFinding } from "../../engine/view/report/inputs.ts";
import { placesOf } from "../../engine/view/report/places.ts";
import { outcomeOf } from "../../engine/view/report/verdicts.ts";
import { overallTone, type Problem, type Report } from "../../engine/view/report/report.ts";
import { withoutDatacenter } from "../../engine/view/kinds/subject.ts";
import { Playback } from "../engine/incidents/playback.ts";
import { reportOn } from "../engine/view/judged.ts";
import type { Readings } from "./case.ts";
import { FAULTS, type Fault } from "./faults.ts";
import { settledReadings, type PlacedFault } from "./simulated.ts";
import { readFederation } from "./watch.ts";
import { isFullRun } from "../support/fullRun.ts";

const HOME = "fra";
const DATACENTERS = [HOME, "ams", "nyc", "sfo"];
const SINGLE = FAULTS.filter(({ name }) => name !== "no fault" && !name.includes(" and "));
/** Each pair of faults is tried in this many pairs of datacenters. */
const DRAWS = isFullRun ? 4 : 1;

const random = new SeededRandom(1);
const PAIRS = SINGLE.flatMap((one, at) =>
  SINGLE.slice(at)
    // There is only one stranger to merge with, and the readers know of only one cut.
    .filter((other) => other !== one || (one.inside !== "merge" && one.wan !== "cut"))
    .flatMap((other) => Array.from({ length: DRAWS }, () => drawPair(one, other))),
);
/** Nobody reads the members of a datacenter that is cut off. */
const WITHIN = SINGLE.filter(({ wan }) => wan !== "cut");
const NEIGHBOURS = WITHIN.flatMap((one, at) =>
  WITHIN.slice(at)
    .filter((other) => !other.strikes.some((member) => one.strikes.includes(member)))
    .flatMap((other) => Array.from({ length: DRAWS }, () => drawNeighbours(one, other))),
);

/** Both faults in one datacenter. */
function drawNeighbours(one: Fault, other: Fault): { name: string; faults: PlacedFault[] } {
  const { victim } = drawPlace(one);
  const faults = [one, other].map((fault) => ({ fault, victim }));
  return { name: nameOf(faults), faults };
}

function drawPair(one: Fault, other: Fault): { name: string; faults: PlacedFault[] } {
  const first = drawPlace(one);
  const faults = [first, drawPlace(other, first.victim)];
  return { name: nameOf(faults), faults };
}

/** A reader that is cut off itself can't see a fault elsewhere. The tests of lost sources cover that. */
function drawPlace(fault: Fault, taken?: string): PlacedFault {
  const free = DATACENTERS.slice(fault.wan === "cut" ? 1 : 0, -1).filter((name) => name !== taken);
  return { fault, victim: free[random.below(free.length)] ?? "" };
}

function nameOf(faults: readonly PlacedFault[]): string {
  return faults.map(({ fault, victim }) => `${fault.name} (${victim})`).join(" and ");
}

const simulated = new Map<string, ReadonlyMap<string, Readings>>();

/** By the way in which the cluster is read. */
function readingsAfter(...faults: PlacedFault[]): ReadonlyMap<string, Readings> {
  const readings = simulated.get(nameOf(faults)) ?? settledReadings(faults, DATACENTERS, HOME);
  simulated.set(nameOf(faults), readings);
  return readings;
}

/** Whether `other` says what `problem` does: the same kind, in the same places, about the same members. */
function covers(other: Problem, problem: Problem): boolean {
  const namesIn = ({ names }: Problem): string[] => names.map((name) => withoutDatacenter(name, DATACENTERS));
  return (
    other.kind === problem.kind &&
    MARKS.indexOf(other.status) <= MARKS.indexOf(problem.status) &&
    placesOf(problem.subject).every((place) => placesOf(other.subject).includes(place)) &&
    namesIn(problem).every((name) => namesIn(other).includes(name))
  );
}

/** What `alone` shows, and `both` doesn't. No row of the table lets one of these faults explain another. */
function lossesBetween(alone: Report, both: Report): string[] {
  const removed = alone.problems.filter((problem) => !both.problems.some((other) => covers(other, problem)));
  const improved = alone.rows.filter(({ check, status }) =>
    both.rows.some((row) => row.check === check && MARKS.indexOf(row.status) > MARKS.indexOf(status)),
  );
  return [
    ...removed.map(({ sentence }) => `removed: ${textOf(sentence)}`),
    ...improved.map(({ check }) => `improved: ${check}`),
  ];
}

function paged(report: Report): Problem[] {
  return new Playback()
    .see(report, 60)
    .flatMap((event) => (event.kind === "opened" || event.kind === "worsened" ? event.problem : []));
}

/** "" stands for a source of ours. */
function pagedPlaces(report: Report): string[] {
  return paged(report).flatMap(({ subject }) => (subject.kind === "source" ? "" : placesOf(subject)));
}

function pagedKinds(report: Report): string[] {
  return paged(report).map(({ kind }) => kind);
}

describe("a second fault removes no problem, improves no mark, and takes no page", () => {
  it.each([...PAIRS, ...NEIGHBOURS])("$name", async ({ faults }) => {
    for (const [way, readings] of readingsAfter(...faults)) {
      const both = makeReport(await readFederation(readings));
      const said = `by ${way}: ${both.problems.map(({ sentence }) => textOf(sentence)).join(" | ")}`;

      for (const fault of faults) {
        const alone = makeReport(await readFederation(readingsAfter(fault).get(way) ?? expect.fail(way)));
        expect.soft(lossesBetween(alone, both), said).toEqual([]);
        expect.soft(pagedPlaces(both), said).toEqual(expect.arrayContaining(pagedPlaces(alone)));
        if (faults[0]?.victim === faults[1]?.victim)
          expect.soft(pagedKinds(both), said).toEqual(expect.arrayContaining(pagedKinds(alone)));
      }
    }
  });
});

describe("pings that find a slow member at home, and a fault elsewhere, are both reported", () => {
  const names = [`${HOME}-client-1`];
  const slow: PlainFinding = {
    id: "slow",
    kind: "slowMember",
    certainty: "likely",
    members: names,
    subject: { kind: "members", names, datacenters: [HOME] },
    sentence: "It answers late.",
    evidence: [],
    toBeCertain: "",
    firstStep: "",
  };

  it.each(SINGLE)("$name", async (fault) => {
    for (const [way, readings] of readingsAfter({ fault, victim: "ams" })) {
      const live = await readFederation(readings);
      const examined = { findings: [slow], gaps: [], survey: reportOn(readings.own).survey };
      const pings = { atMs: 0, skipped: [], pools: [{ ...examined, name: HOME }] };

      for (const both of [makeReport({ ...live, examined }), makeReport({ ...live, pings })]) {
        expect.soft(lossesBetween(makeReport(live), both), way).toEqual([]);
        expect
          .soft(
            both.problems.map(({ subject }) => subject),
            way,
          )
          .toContainEqual(slow.subject);
      }
    }
  });
});

describe.each(["lost", "unreached"] as const)("a source that is %s turns nothing green, and pages", (how) => {
  const faults = [[], ...SINGLE.map((fault) => [{ fault, victim: "ams" }])];
  const okRows = ({ rows }: Report): string[] =>
    rows.flatMap(({ check, status }) => (status === "ok" ? check : []));

  it.each(faults.map((each) => [nameOf(each) || "no fault", each] as const))("%s", async (_, placed) => {
    for (const [way, readings] of readingsAfter(...placed)) {
      const live = await readFederation(readings);
      const pools = live.cluster?.pools ?? [];
      expect(pools.length).toBeGreaterThan(1);

      for (const { view } of pools) {
        const report = makeReport(await readFederation(readings, { [how]: view }));
        const said = `by ${way}, without ${view.info.name}: ${textOf(report.headline)}`;
        const turnedGreen = okRows(report).filter((check) => !okRows(makeReport(live)).includes(check));

        // Only the WAN pool names the other datacenters. Without it, all rows but its own are about home.
        const isOnlyHome = [...report.survey.clusters, ...report.survey.remote].join() === HOME;
        expect
          .soft(isOnlyHome ? okRows(report).filter((check) => check === "wan") : turnedGreen, said)
          .toEqual([]);
        expect
          .soft([report.status === "ok", overallTone(report) === "known", outcomeOf(report) === "well"], said)
          .not.toContain(true);
        expect.soft(pagedPlaces(report), said).not.toEqual([]);
      }
    }
  });
});
