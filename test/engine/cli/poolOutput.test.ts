/** A pool as `observe` prints it. */
import { expect, it } from "vitest";
import { toTerminal } from "../../../engine/base/terminal.ts";
import { eventText, membersPart, poolJson } from "../../../engine/cli/poolOutput.ts";
import { findingParts } from "../../../engine/diagnose/steps/findingText.ts";
import { reportDocument } from "../../../engine/view/report/reportDocument.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { samplePool } from "../../webview/samplePool.ts";
import { reportOn } from "../view/judged.ts";

it("says which members are servers, and what they run", () => {
  expect(toTerminal(membersPart(samplePool(5))).trimEnd()).toMatchInlineSnapshot(`
    "NAME    ADDRESS        STATE    ROLE    BUILD  DC   INC
    edge-1  10.2.0.4:8301  alive    client  1.8.7  dc2  9
    srv-1   10.1.0.0:8301  alive    server  1.8.7  dc1  12
    srv-2   10.1.0.1:8301  suspect  server  1.8.7  dc1  5
    srv-3   10.1.0.2:8301  alive    server  1.8.7  dc1  4
    web-1   10.1.0.3:8301  alive    client  1.8.7  dc1  2"
  `);
});

it("leaves out what no member tells, and an incarnation that nobody told", () => {
  const pool = samplePool(2);
  const columns = { ...pool.columns, incarnation: new Uint32Array(2) };
  const view = { ...pool, columns, tagSets: pool.tagSets.map(() => []) };
  expect(toTerminal(membersPart(view)).trimEnd()).toMatchInlineSnapshot(`
    "NAME   ADDRESS        STATE  DC   INC
    srv-1  10.1.0.0:8301  alive  dc1  -
    srv-2  10.1.0.1:8301  alive  dc1  -"
  `);
  expect(poolJson(view, reportOn(view))).toMatchObject({
    members: [{ incarnation: null }, { incarnation: null }],
  });
});

it("tells what happened to the pool as a whole in a sentence", () => {
  const event = { atMs: 0, member: "", by: "10.1.0.4:8301", incarnation: 0, detail: "it answers again." };
  expect(eventText({ ...event, kind: "poolAnswers" }, "text")).toBe(
    "1970-01-01T00:00:00.000Z  poolAnswers  it answers again.",
  );
});

it("tells of a mix how certain it is, who came, since when, and the first safe step", () => {
  const finding = {
    id: "mix/P/",
    kind: "pools",
    certainty: "certain",
    sentence: "2 members of another pool joined this pool of 3: two pools merged.",
    evidence: [],
    toBeCertain: "",
    firstStep: "Don't apply firewall rules yet.",
    members: ["b1", "b2"],
    sinceMs: 1_000,
  } as const;
  const event = { atMs: 9_000, kind: "mixFound", member: "b1", by: "", incarnation: 0 } as const;
  const told = { ...event, detail: finding.sentence, finding: finding.id };
  expect(eventText(told, "text", "", finding)).toBe(
    `1970-01-01T00:00:09.000Z  mixFound  certain: ${finding.sentence} (b1 and b2, since 1970-01-01T00:00:01.000Z)  First safe step: Don't apply firewall rules yet.`,
  );
  expect(JSON.parse(eventText(told, "json", "", finding))).toMatchObject({
    event: { kind: "mixFound", member: "b1", detail: finding.sentence },
    finding: {
      certainty: "certain",
      members: ["b1", "b2"],
      sinceMs: 1_000,
      firstStep: "Don't apply firewall rules yet.",
    },
  });
});

it("rules out a merge only with a whole list", () => {
  const pool = { ...samplePool(4), findings: [], problems: [] };
  const textOf = (view: PoolView): string => toTerminal(reportDocument(reportOn(view)));
  expect(textOf(pool)).toMatch(/3 alive; srv-2 suspected\n.*OK \] Merges.*Not checked: .*the leader/s);

  const reporters = pool.reporters.map((reporter) => ({ ...reporter, partial: "ACLs hide members" }));
  const problems = [{ kind: "tooLarge", message: "", advice: "" }] as const;
  for (const view of [
    { ...pool, reporters },
    { ...pool, problems },
  ])
    expect(textOf(view)).toMatch(/Also: Can't tell.*srv-2 suspected\n\nNot checked: .*merges/s);
});

it("prints the finding's own first step, also where two sides may be meant as one pool", () => {
  const finding = {
    id: "",
    evidence: [],
    toBeCertain: "",
    kind: "pools",
    certainty: "likely",
    sentence: "Two sides.",
    firstStep: "Cut.",
  } as const;
  expect(
    toTerminal(findingParts([{ ...finding, needsLanes: true }]))
      .split("\n")
      .slice(1, -1),
  ).toEqual(["  Do first  Cut.", expect.stringMatching(/Confirm .*--one-pool/)]);
  expect(
    toTerminal(findingParts([{ ...finding, toBeCertain: "look" }]))
      .split("\n")
      .slice(1, -1),
  ).toEqual(["  Do first  Cut.", "  Confirm   Look."]);
});
