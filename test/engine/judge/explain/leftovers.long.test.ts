import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { numbered, poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { reportOn, wholeOf } from "../../view/judged.ts";
import { LivedIn, named } from "../livedIn.ts";

const OLD = named("web", 101, 116);
const WAVE = named("web", 1, 12);
const WAVE_PAGE = "opened: Clients down: web-1, web-2 and 10 more";

function leftoversIn({ report }: LivedIn): readonly string[] {
  return report.problems.at(-1)?.kind === "leftovers" ? (report.problems.at(-1)?.names ?? []) : [];
}

it("a failed client is news for ten minutes, and then a leftover", () => {
  const consul = new LivedIn(20).set("failed", "web-20");
  consul.watch(1);
  consul.set("failed", "web-1").watch(9);
  expect([textOf(consul.report.headline), leftoversIn(consul)]).toEqual([
    "Client web-1 (10.1.0.4) is down",
    ["web-20"],
  ]);

  consul.watch(2);
  expect(leftoversIn(consul)).toEqual(["web-1", "web-20"]);
});

it("a server is never a leftover", () => {
  const consul = new LivedIn(20).set("failed", "srv-3").restart("leftovers=5");
  expect(consul.watch(1)).toEqual(["opened: Server down: srv-3"]);
});

it("many leftovers of unknown age are an error that ranks behind a dead server", () => {
  const consul = new LivedIn(23).set("failed", ...OLD);
  expect(consul.watch(1)).toHaveLength(1);
  expect(textOf(consul.report.headline)).toBe("16 of 39 clients in fra are down");

  consul.set("failed", "srv-3").watch(1);
  expect(textOf(consul.report.headline)).toBe("Server srv-3 (10.1.0.3) is down");
});

it.each([
  [1, "manyLeftovers"],
  [5, "clientsDown"],
])("eleven failed clients, of which another source saw %i fail, are %s", (seen, kind) => {
  const failed = numbered("east-c", 11).replace(/\d+/g, "$&:failed");
  const pool = poolOf("lan", { east: `${failed} east-s1 east-c20` });
  pool.columns.stateSinceMs.fill(0, seen);

  expect(reportOn(withFinding(pool, "clientsDown", /-c(\d|1\d)$/)).problems[0]?.kind).toBe(kind);
});

it.each([
  ["our", "manyLeftovers", 0],
  ["the other", "clientsDown", 1],
])("after a merge, clients of %s side that had failed before the watch began are %s", (_, kind, side) => {
  const names = numbered("east-c", 6).split(" ");
  const pool = poolOf("lan", { east: `east-s1 ${names.map((name) => `${name}:failed`).join(" ")}` });
  pool.columns.stateSinceMs.fill(0);
  const sides = [
    { name: "ours", members: ["east-s1", ...(side === 0 ? names : [])] },
    { name: "theirs", members: ["stray", ...(side === 1 ? names : [])] },
  ] as const;
  const merges = [{ plane: "lan", datacenters: ["east"], sides, sinceMs: 0, untilMs: Infinity }] as const;

  const cluster = wholeOf(withFinding(pool, "clientsDown", /-c/));
  const { problems, explained } = makeReport({ cluster, background: { accepted: [], inWaves: [], merges } });
  expect([...problems, ...explained].map((each) => each.kind)).toEqual(
    expect.arrayContaining(["pastMerge", kind]),
  );
});

it.each([
  [60_000, "manyLeftovers"],
  [0, "clientsDown"],
])("beside a possible merge that began %i ms into the watch, old failures are %s", (afterMs, kind) => {
  const pool = poolOf("lan", { east: `east-s1 stray ${numbered("east-c", 6).replace(/\d+/g, "$&:failed")}` });
  pool.columns.stateSinceMs.fill(0);
  const sinceMs = (pool.columns.firstSeenMs[0] ?? 0) + afterMs;
  const merged = withFinding(pool, "raft", /stray/, { certainty: "possible", sinceMs });

  expect(reportOn(withFinding(merged, "clientsDown", /-c/)).problems.map((each) => each.kind)).toContain(
    kind,
  );
});

describe("a wave", () => {
  it("pages again when it has doubled", () => {
    const consul = new LivedIn(30);
    consul.watch(1);
    const pages = [12, 18, 24].map((count) => consul.set("failed", ...named("web", 1, count)).watch(2));
    expect(pages).toEqual([[WAVE_PAGE], [], ["worsened: Clients down: web-1, web-2 and 22 more"]]);
  });

  it("pages while an older one is still open", () => {
    const consul = new LivedIn(24);
    consul.watch(1);
    consul.set("failed", ...WAVE).watch(30);
    expect(consul.set("failed", ...named("web", 13, 18)).watch(2)).toEqual([
      "opened: Clients down: web-13, web-14 and 4 more",
    ]);
  });

  it("stays open after a restart, although its clients then look like accepted leftovers", () => {
    const consul = new LivedIn(23).set("failed", ...OLD).restart("leftovers=99");
    consul.watch(1);
    consul.set("failed", ...WAVE).watch(2);

    expect(consul.restart("leftovers=99").watch(20)).toEqual([]);
    expect(consul.report.problems[0]).toMatchObject({ status: "error", names: WAVE });
    expect(consul.set("alive", ...WAVE).watch(3)).toEqual(["ended"]);
  });

  it("ends when its clients are replaced", () => {
    const consul = new LivedIn(23);
    consul.watch(1);
    consul.set("failed", ...WAVE).watch(2);
    expect(consul.set("alive", ...named("web", 31, 42)).watch(3)).toEqual(["ended"]);
  });

  it("may take hours", () => {
    const consul = new LivedIn(18);
    consul.watch(1);
    const pages = named("web", 1, 6).map((name) => consul.set("failed", name).watch(15).length);
    expect(pages).toEqual([0, 0, 0, 0, 0, 1]);
  });
});

describe("clients that are replaced", () => {
  it.each(["failed", "left"] as const)("one by one, as %s, page nobody and don't hide a wave", (state) => {
    const consul = new LivedIn(20);
    consul.watch(1);
    for (let at = 13; at < 50; at += 1)
      expect([
        ...consul.set(state, `web-${at}`).watch(0.5),
        ...consul.set("alive", `web-${at + 8}`).watch(0.5),
      ]).toEqual([]);

    expect(consul.set("failed", ...WAVE).watch(1)).toEqual([WAVE_PAGE]);
  });

  it("by new ones that came first page nobody", () => {
    const consul = new LivedIn(12);
    consul.watch(1);
    consul.set("alive", ...named("web", 13, 24)).watch(3);
    expect(consul.set("failed", ...WAVE).watch(15)).toEqual([]);
  });
});
