/** Watches of real rings in virtual time. Each scene's captured answers come again and again. */
import { expect, it } from "vitest";
import { makeReport } from "../../../../../engine/judge/makeReport.ts";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import {
  readMembersPage,
  readRingPage,
  withRings,
} from "../../../../../engine/observe/client/rings/membersPage.ts";
import { summarizeRings } from "../../../../../engine/observe/client/rings/ringSummary.ts";
import { decodeRingStore } from "../../../../../engine/protocol/wire/ringStore.ts";
import { startTracking, track } from "../../../../../engine/incidents/track.ts";
import { answersIn, gossipIn, MIMIR } from "../../../../support/capturedRing.ts";
import { worded } from "../../../../support/worded.ts";
import { wholeOf } from "../../../view/judged.ts";

const LOKI = [11, 12, 13, 14].map((host) => `10.77.1.${host}`);

type Ask = (observer: Observer, nowMs: number, scene: string, ip: string) => void;

const byGossip: Ask = (observer, nowMs, scene, ip) => {
  const rows = gossipIn(scene, ip);
  const store = rows && decodeRingStore(rows.userState);
  if (rows && store) observer.handleState(nowMs, `${ip}:7946`, rows, undefined, summarizeRings(store, rows));
  else observer.reporterFailed(nowMs, `${ip}:7946`, { kind: "noListener", message: "Refused.", advice: "" });
};

const byUrl: Ask = (observer, nowMs, scene, ip) => {
  const pages = answersIn(scene)[ip] ?? {};
  const members = readMembersPage(ip, pages["/memberlist"] ?? "");
  const ring = readRingPage(`${ip}/ring`, "ingester", [], pages["/ring"] ?? "");
  if (members.ok && ring) observer.handleReading(nowMs, withRings(members.value, [ring], 3));
};

/** Returns a function that asks these members in turn, and gives the events of the incidents and the last steps. */
function watch(ask: Ask) {
  const info = { id: "p", name: "p", kind: "ring", plane: "lan", environment: "unknown" } as const;
  const observer = new Observer({ ...info, attach: ask === byUrl ? "api" : "shadow", encrypted: false });
  let tracking = startTracking("watch");
  let nowMs = 1_800_000_000_000;

  return (scene: string, ips: readonly string[], seconds: number) => {
    const events: string[] = [];
    const steps = new Set<string>();
    for (let turn = 0; turn < seconds / 5; turn += 1) {
      nowMs += 5_000;
      ask(observer, nowMs, scene, ips[turn % ips.length] ?? "");
      const view = observer.viewBuilder.snapshot(nowMs);
      const tracked = track(tracking, makeReport({ cluster: wholeOf(view) }), nowMs);

      ({ tracking } = tracked);
      for (const { kind, incident } of tracked.events)
        if (kind !== "changed") events.push(`${kind} ${incident.topic}`);
      for (const { firstStep } of view.findings) steps.add(worded(firstStep));
    }
    return { events, forgotten: [...new Set([...steps].join().match(/(?<=forget=)(?!NAME)\S+ [^`]+/g))] };
  };
}

it("allows a minute for the restart of a partition's only owner", () => {
  const read = watch(byGossip);
  const distributor = MIMIR.slice(0, 1);
  expect(read("kafka-stopped", distributor, 55).events).toEqual([]);
  expect(read("kafka-stopped", distributor, 20).events).toEqual(["opened servers"]);
});

it("pages again by gossip when a second ingester is away, so that writes fail", () => {
  const read = watch(byGossip);
  const distributor = MIMIR.slice(0, 1);
  expect(read("one-killed", distributor, 60).events).toEqual(["opened members"]);
  expect(read("two-leaving", distributor, 60).events).toEqual(["worsened members"]);
});

it("a split is one incident that lasts after both sides have forgotten each other", () => {
  const read = watch(byGossip);
  expect(read("before-split", MIMIR, 40).events).toEqual([]);
  const early = read("split-early", MIMIR, 60);
  expect(early.events.filter((event) => !event.startsWith("worsened"))).toEqual([
    expect.stringMatching(/^opened/),
  ]);
  expect(early.forgotten).toEqual([]);
  expect(read("split", MIMIR, 400)).toEqual({ events: [], forgotten: [] });
});

it.each([
  ["gossip", byGossip, LOKI],
  ["URL", byUrl, LOKI.slice(0, 1)],
])("a merge pages by %s", (_, ask, ips) => {
  const read = watch(ask);
  expect(read("two-clusters", ips.slice(0, 2), 30).events).toEqual([]);
  expect(read("merged", ips, 20).events).toEqual(["opened merge"]);
});

it("after a separation, the merge ends, and only the other cluster's instances are forgotten, in each of our rings", () => {
  const read = watch(byGossip);
  read("two-clusters", LOKI.slice(0, 2), 30);
  read("merged", LOKI, 40);
  const { events, forgotten } = read("cut-apart", LOKI, 300);
  expect(events).toEqual(["opened servers", "ended merge"]);
  for (const line of forgotten) expect(line).toMatch(/^loki-[34] http:\/\/10\.77\.1\.1[12]:3100\//);
  expect(
    forgotten
      .filter((line) => line.startsWith("loki-3"))
      .map((line) => line.split("3100")[1])
      .sort(),
  ).toEqual(["/distributor/ring", "/ring"]);
});
