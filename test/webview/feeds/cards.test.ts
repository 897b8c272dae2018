import { expect, it } from "vitest";
import { unreadRow } from "../../../engine/incidents/clusterRows.ts";
import { clusterStateOf, sketchOf } from "../../../webview/feeds/cards.ts";
import { CLUSTER_STATES, type CardState } from "../../../webview/feeds/states.ts";
import { STATE_LOOKS } from "../../../webview/wall/looks.ts";
import { headingParts, wallTitle } from "../../../webview/wall/texts.ts";
import { reportOn } from "../../engine/view/judged.ts";
import { askedAt, poolOf } from "../overview/scenes.ts";

function rowsOf(...states: CardState[]) {
  return states.map((state, at) => ({ ...unreadRow(`c${at + 1}`, ""), state }));
}

it("draws a datacenter's servers and its clients in trouble, and counts all clients", () => {
  const report = reportOn(
    askedAt(poolOf("lan", { fra: "fra-s1 fra-s2 fra-s3 fra-c1 fra-c2:failed" }), "fra-s1"),
  );
  const [box, ...others] = sketchOf(report).boxes;
  expect(box?.dots.map(({ name }) => name)).toEqual(["fra-s1", "fra-s2", "fra-s3", "fra-c2"]);
  expect(box?.counts).toMatch(/^2 clients, 1 \w+/);
  expect(others).toEqual([]);
  expect(clusterStateOf(report)).not.toBe("healthy");
});

it("draws the datacenter that is in trouble, however many there are", () => {
  const wan = poolOf("wan", { a: "a-s1", b: "b-s1", c: "c-s1", d: "d-s1", e: "e-s1 e-s2 e-s3:failed" });
  const { boxes, hidden } = sketchOf(reportOn(askedAt(poolOf("lan", { a: "a-s1" }), "a-s1"), wan));
  expect([boxes.map(({ title }) => title), hidden]).toEqual([["a", "b", "e"], 2]);
});

it("gives each state a word and a sign of its own", () => {
  const looks = Object.values(STATE_LOOKS);
  expect(new Set(looks.map(({ word }) => word)).size).toBe(CLUSTER_STATES.length);
  expect(new Set(looks.map(({ mark }) => mark)).size).toBe(CLUSTER_STATES.length);
});

it("calls all clusters healthy only if each was read and found so", () => {
  const heading = (...states: CardState[]) => headingParts(rowsOf(...states)).map(({ text }) => text);
  expect(heading("healthy", "healthy")).toEqual(["All 2 clusters are healthy"]);
  expect(heading("healthy", "accepted")).toEqual(["1 accepted", "1 healthy"]);
  expect(heading("healthy", "unknown", "outage", "outage")).toEqual([
    "2 outages",
    "1 can't tell",
    "1 healthy",
  ]);
  expect(heading()).toEqual([]);
});

it("names the worst clusters in the tab", () => {
  expect(wallTitle(rowsOf("outage", "outage", "warning"))).toBe("Outage: c1 and c2");
  expect(wallTitle([])).toBe("Can't tell");
});
