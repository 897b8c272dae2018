/** Pools are generated, observed, and shown everywhere. No surface may come to a verdict of its own. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { toTerminal } from "../../../engine/base/terminal.ts";
import { summaryDocument } from "../../../engine/cli/commands/observe/healthSummary.ts";
import type { MeantPool } from "../../../engine/view/separation/declaredPools.ts";
import { Playback } from "../incidents/playback.ts";
import { poolJson } from "../../../engine/cli/poolOutput.ts";
import { makeReport } from "../../../engine/judge/makeReport.ts";
import {
  allHidden,
  filteredByHeader,
  leaderUnknown,
} from "../../../engine/observe/client/connection/apiProblems.ts";
import { Observer } from "../../../engine/observe/client/observer.ts";
import { expositionText } from "../../../engine/observe/metrics/exposition.ts";
import { poolFamilies } from "../../../engine/observe/metrics/poolFamilies.ts";
import { PoolMeter } from "../../../engine/observe/metrics/poolMeter.ts";
import type { ListedMember } from "../../../engine/protocol/serf/tags.ts";
import { outcomeOf, type Outcome } from "../../../engine/view/report/verdicts.ts";
import { reportDocument } from "../../../engine/view/report/reportDocument.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { barSummary } from "../../../extension/status/statusSummary.ts";
import { poolRow } from "../../../extension/trees/poolRows.ts";
import { kindOf } from "../../../webview/overview/report/checkMarks.ts";
import { pageHints } from "../../../webview/overview/hints.ts";
import { summaryOf } from "../../../webview/pools/rows.ts";
import { KNOWN_POOL } from "../../extension/samplePool.ts";
import { INFO, START_MS } from "../observe/recording/sampleRecording.ts";
import { findingOutcome, reportOn, statusAt, wholeOf } from "./judged.ts";
import { answersTo } from "./sources.ts";

const rarely = fc.integer({ min: 0, max: 4 }).map((number) => number === 0);

const SCENES = fc.record({
  size: fc.integer({ min: 6, max: 40 }),
  /** Members of dc2, at the end of the list. */
  foreign: fc.constantFrom(0, 0, 0, 2, 9),
  failed: fc.constantFrom(0, 0, 0, 1, 2),
  /** The view has room for the pool's own members only, or for fewer. */
  isCutShort: rarely,
  /** ACLs show the token the pool's own members only. */
  isFiltered: rarely,
  isRaftHidden: rarely,
  isStale: rarely,
  /** A member that failed a minute ago is back. */
  hasReturned: rarely,
  hasSlowMember: rarely,
});
type Scene = typeof SCENES extends fc.Arbitrary<infer Value> ? Value : never;

/** The right answer, from what was done to the pool. No scene reads the leader, so the best is that nothing is found. */
function truthOf(scene: Scene): Outcome | "clear" {
  const isHidden = scene.isCutShort || scene.isFiltered;
  // At the limit, the failed make room for the living.
  const isStrangerSeen =
    scene.foreign > 0 && !scene.isFiltered && (!scene.isCutShort || scene.failed > 0 || scene.hasReturned);
  if (isStrangerSeen) return "merged";
  if (scene.isStale) return "unknown";
  if (failedSeen(scene) > 0 || scene.hasSlowMember) return "trouble";
  return isHidden || scene.isRaftHidden || scene.hasReturned ? "unknown" : "clear";
}

function failedSeen({ failed, isCutShort }: Scene): number {
  return Math.max(0, failed - Number(isCutShort));
}

function member(number: number, datacenter: string, isFailed: boolean): ListedMember {
  const role = number < 3 && datacenter === "dc1" ? "consul" : "node";
  return {
    name: `node-${number}`,
    ip: `10.1.0.${number + 1}`,
    port: 8301,
    status: isFailed ? "failed" : "alive",
    tags: [
      ["role", role],
      ["dc", datacenter],
      ["id", `id-${number}`],
    ],
    versions: [1, 5, 2, 2, 5, 4],
  };
}

function observed(scene: Scene): PoolView {
  const { size, foreign, failed, isCutShort, isFiltered, isRaftHidden, hasReturned } = scene;
  const reporter = "10.1.0.1:8500";
  const observer = new Observer(INFO, isCutShort ? size - Number(isFiltered || foreign === 0) : undefined);
  observer.contact.intervalMs = 60_000;
  for (const minute of [0, 1]) {
    const isFailed = (number: number): boolean =>
      (number >= 3 && number < 3 + failed) || (hasReturned && minute === 0 && number === 2);
    const length = isFiltered ? size : size + foreign;
    observer.handleReading(START_MS + minute * 60_000, {
      reporter,
      self: "node-0",
      members: Array.from({ length }, (_, at) => member(at, at < size ? "dc1" : "dc2", isFailed(at))),
      partial: isFiltered ? filteredByHeader(reporter, length) : undefined,
      problems: isRaftHidden ? [leaderUnknown("", allHidden(reporter))] : [],
      isEncrypted: true,
      raft: undefined,
      coordinates: [],
    });
  }
  const view = observer.viewBuilder.snapshot(START_MS + 90_000);
  const problem = scene.isStale ? ({ kind: "noListener", message: "", advice: "" } as const) : undefined;
  const texts = { sentence: "node-1 is slow.", evidence: [], toBeCertain: "", firstStep: "" };
  const slow = {
    id: "slow",
    kind: "slowMember",
    certainty: "likely",
    members: [1],
    sinceMs: 0,
    ...texts,
  } as const;
  return {
    ...view,
    reporters: view.reporters.map((each) => ({ ...each, problem })),
    findings: [...view.findings, ...(scene.hasSlowMember ? [slow] : [])],
  };
}

/** The first outcome whose pattern the text has. */
function reading(text: string, patterns: Partial<Record<Outcome | "known" | "clear", RegExp>>): string {
  return Object.entries(patterns).find(([, pattern]) => pattern.test(text))?.[0] ?? text;
}

/** What a user of each surface would take the verdict to be. */
function shownOutcomes(view: PoolView): Record<string, string> {
  const status = statusAt(
    { id: "a", name: "a", address: "", environment: "unknown" },
    view,
    false,
    view.atMs,
  );
  const metrics = expositionText(
    poolFamilies([{ name: "a", id: "a", view, report: reportOn(view), counters: new PoolMeter() }]),
  );
  const overview = makeReport({ cluster: wholeOf(view) }, pageHints(wholeOf(view)));
  return {
    // Also what assistants get.
    terminal: reading(toTerminal(reportDocument(reportOn(view))), {
      merged: /^\[FAIL.*merged/,
      trouble: /^\[(FAIL\] Slow member|WARN\] (.* ha(s|ve) failed|[^]*\nLeftovers: ))/,
      unknown: /^.*(Can't tell|just come back|one pool\?)|leader and peers are unknown/,
      clear: /^\[ \?\? \] Gossip in dc1 is healthy; the leader wasn't checked$/m,
    }),
    json: (poolJson(view, reportOn(view)) as { verdict: { outcome: string } }).verdict.outcome,
    overview: reading(`${kindOf(overview)}: ${toTerminal(reportDocument(overview))}`, {
      merged: /^merge/,
      known: /^known/,
      trouble: /^(degraded|broken)/,
      unknown: /^question: .*(Can't tell|just come back|one pool\?)|leader and peers are unknown/,
      clear: /^question: .* Gossip in dc1 is healthy; the leader wasn't checked$/m,
    }),
    tree: reading(
      poolRow(
        { pool: KNOWN_POOL, view, status, problem: undefined, whole: wholeOf(view), parts: [] },
        overview,
      ).icon ?? "",
      {
        merged: /merge/,
        trouble: /problem|outage/,
        known: /note/,
        unknown: /unsure|silent/,
        well: /well/,
      },
    ),
    statusBar: reading(barSummary([status], true).tone, {
      merged: /merge/,
      trouble: /trouble|outage/,
      known: /known/,
      unknown: /doubt|silent/,
      well: /well/,
    }),
    allPools: reading(summaryOf([status]), {
      merged: /is merged/,
      trouble: /in trouble/,
      unknown: /Can't tell|doesn't answer/,
      known: /has leftovers/,
      well: /no problems seen/,
    }),
    metrics: /^lanekeeper_verdict\{.*verdict="(\w+)"\} 1$/m.exec(metrics)?.[1] ?? metrics,
  };
}

function isAlarmSent(view: PoolView): boolean {
  return new Playback().see(reportOn(view), 1).some(({ incident }) => incident.topic === "merge");
}

it("all surfaces agree with the verdict, and the verdict with what was done to the pool", async () => {
  const met = new Set<string>();
  await fc.assert(
    fc.property(SCENES, (scene) => {
      const view = observed(scene);
      const truth = truthOf(scene);
      met.add(truth);
      expect(findingOutcome(reportOn(view))).toBe(truth);
      const shown = shownOutcomes(view);
      // The failed members are leftovers, which screens show as known, and behind all else.
      const rest = truthOf({ ...scene, failed: 0 });
      const onScreen = rest === "clear" ? "known" : rest;
      const calm = failedSeen(scene) > 0 &&
        truth === "trouble" && {
          overview: onScreen,
          tree: onScreen,
          statusBar: onScreen,
          allPools: onScreen,
        };
      // Only a headline says that nothing was found. All else has its question mark.
      const verdict = truth === "clear" ? "unknown" : truth;
      const headlines = truth === "clear" && { terminal: truth, overview: truth };
      expect(shown).toEqual({
        ...Object.fromEntries(Object.keys(shown).map((surface) => [surface, verdict])),
        ...calm,
        ...headlines,
      });
      expect(isAlarmSent(view)).toBe(truth === "merged");
      const summary = toTerminal(
        summaryDocument({ durationMs: 0, ended: [], open: [], count: 0 }, view, reportOn(view)),
      );
      expect(summary.includes("No incident")).toBe(truth === "clear");
    }),
    { numRuns: 300, seed: 56 },
  );
  expect(met.size).toBe(4);
});

it("every source gives the same findings, first steps and verdict for the same members", async () => {
  const states = (minLength: number, maxLength: number) =>
    fc.array(fc.constantFrom("alive", "alive", "alive", "alive", "failed", "left"), { minLength, maxLength });
  const client = { role: "node", dc: "dc1", vsn: "2", build: "1.8.7:" };
  const server = { ...client, role: "consul", port: "8300", wan_join_port: "8302", expect: "3", acls: "0" };
  const group = (
    stem: string,
    network: string,
    tags: Record<string, string>,
    all: readonly ListedMember["status"][],
  ): ListedMember[] =>
    all.map((status, at) => ({
      name: `${stem}-${at}`,
      ip: `${network}${at}`,
      port: 8301,
      status,
      tags: Object.entries(tags),
      versions: [],
    }));
  const strangers = fc.constantFrom<ListedMember[]>(
    [],
    [],
    group("db", "10.2.0.1", { ...client, dc: "dc2" }, ["alive", "alive"]),
    group("solo", "10.2.0.1", { ...server, bootstrap: "1" }, ["alive"]),
  );
  const met = new Set<Outcome>();
  await fc.assert(
    fc.property(states(2, 4), states(2, 5), strangers, (servers, clients, others) => {
      const answers = answersTo([
        ...group("srv", "10.1.0.1", server, ["alive", ...servers]),
        ...group("web", "10.1.0.2", client, clients),
        ...others,
      ]);
      const { live } = answers;
      met.add(live.outcome);
      expect(answers).toEqual({ live, check: live, kubernetes: live, paste: live });
      expect(live.isRaftUnchecked).toBe(true);
    }),
    { numRuns: 100, seed: 74 },
  );
  // No source here reads the leader.
  expect([...met].sort()).toEqual(["merged", "trouble", "unknown"]);
});

it("can't tell anywhere about two groups that could each be a cluster, until the user has answered", () => {
  const observer = new Observer({ ...INFO, kind: "serf" });
  const members = ["blue", "green"].flatMap((color, network) =>
    [1, 2, 3, 4].map((number) => ({
      ...member(number, "", false),
      name: `${color}-${number}`,
      ip: `10.${network}.0.${number}`,
      tags: [],
    })),
  );
  const rest = { partial: undefined, problems: [], isEncrypted: true, raft: undefined, coordinates: [] };
  observer.handleReading(START_MS, { reporter: "10.0.0.1:7373", self: "blue-1", members, ...rest });
  const view = observer.viewBuilder.snapshot(START_MS);
  expect(new Set(Object.values(shownOutcomes(view)))).toEqual(new Set(["unknown"]));

  const { id = "", sides = [] } = view.census?.question ?? {};
  const after = (answer: MeantPool): Outcome => outcomeOf(reportOn({ view, meant: [answer] }));
  expect(after({ finding: id, sides })).toBe("well");
  expect(after({ finding: "a merge", sides: sides.toReversed() })).toBe("well");
  expect(after({ finding: "a merge", sides: [...sides.slice(1), "red-*"] })).toBe("unknown");
});
