/** What the screens show of a product that has random names, and forgets its dead. */
import { expect, it } from "vitest";
import { makeReport } from "../../engine/judge/makeReport.ts";
import { Observer } from "../../engine/observe/client/observer.ts";
import { readMembersPage } from "../../engine/observe/client/rings/membersPage.ts";
import { memberName, type PoolView } from "../../engine/view/pool/poolView.ts";
import { members } from "../../webview/overview/report/numbers.ts";
import { kindOf } from "../../webview/overview/report/checkMarks.ts";
import { recentLines } from "../../webview/overview/recentLines.ts";
import { countsText, pictureOf } from "../../webview/overview/picture/picture.ts";
import { pastWith, reportedBy } from "../engine/view/toldEvents.ts";
import { reportOn, wholeOf } from "../engine/view/judged.ts";
import { factsOf, rowFor } from "../extension/samplePool.ts";
import { SAMPLE_MS } from "../webview/samplePool.ts";
import { happened } from "../webview/timeline/sampleLog.ts";

const PEERS = [1, 2, 3].map((n) => ({ name: `01HZZZZZZZAAAAAAAAAAAAAAA${n}`, address: `10.1.0.${n}:9094` }));

/** The first peer is read every ten seconds, and lists this many peers. */
function viewAfter(...counts: number[]): PoolView {
  const pool = { id: "a", name: "a", kind: "ring", plane: "lan", attach: "api" } as const;
  const observer = new Observer({ ...pool, environment: "unknown", encrypted: undefined });

  for (const [at, count] of counts.entries()) {
    const cluster = { name: PEERS[0]?.name, peers: PEERS.slice(0, count) };
    const page = readMembersPage("10.1.0.1", JSON.stringify({ cluster }));
    if (page.ok) observer.handleReading(SAMPLE_MS - 10_000 * (counts.length - 1 - at), page.value);
  }
  return observer.viewBuilder.snapshot(SAMPLE_MS);
}

it("one list earns a tick neither on the page nor in the side bar", () => {
  const view = viewAfter(3);
  expect([kindOf(reportOn(view)), rowFor(factsOf([view])).icon]).toEqual(["question", "unsure"]);
});

it("a forgotten peer is in the picture, the side bar and the numbers", () => {
  const view = viewAfter(3, 3, 3, 2, 2, 2);
  const { cards } = pictureOf(wholeOf(view), reportOn(view));

  expect(cards.flatMap(({ forgotten }) => forgotten)).toMatchObject([{ name: "10.1.0.3", look: "unknown" }]);
  expect(cards.map(countsText)).toEqual(["2 members · 1 more missing"]);
  expect(rowFor(factsOf([view])).below?.()[0]).toMatchObject({ label: "10.1.0.3", description: "missing" });
  expect(members(wholeOf(view), reportOn(view))).toMatchObject({ value: "2", detail: "alive · 1 missing" });
});

it("accepting the dead one of two peers leaves no problem that can't be accepted", () => {
  const cluster = wholeOf(viewAfter(2, 2, 2, 1, 1, 1));
  const accepted = makeReport({ cluster }).problems.flatMap(({ toAccept = [] }) => toAccept);
  expect(accepted).toEqual([{ kind: "name", name: expect.stringContaining("10.1.0.2") as string }]);
  expect(makeReport({ cluster, background: { accepted, inWaves: [] } }).problems).toEqual([]);
});

it("a peer that is dropped from the list is in the last minutes", () => {
  const event = happened(SAMPLE_MS - 1_000, "memberReaped");
  const past = pastWith([{ ...event, was: "alive" }]);
  const lines = recentLines({ view: viewAfter(3), past, suspicions: [] }, SAMPLE_MS);
  expect(lines).toMatchObject([{ text: `${event.member} was dropped from the list` }]);
});

it("an accuser goes by its address", () => {
  const view = viewAfter(3);
  const event = { ...happened(SAMPLE_MS, "memberFailed"), by: memberName(view, 1) };
  expect(pastWith(reportedBy([view, [event]])).events).toMatchObject([{ by: "10.1.0.2" }]);
});
