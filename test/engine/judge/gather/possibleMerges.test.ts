/** Staging has the server node-2 and the client node-3, and joins production. Names and addresses tell nothing. */
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { backgroundOf, startTracking, track } from "../../../../engine/incidents/track.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import type { ListedMember } from "../../../../engine/protocol/serf/tags.ts";
import { knownMergesIn, standingFindings } from "../../../../engine/view/report/report.ts";
import { wholeOf } from "../../view/judged.ts";

const ROUND_MS = 5_000;
const PRODUCTION = [1, 4, 5];
const EXPECTS_THREE = { role: "consul", port: "8300", expect: "3" };
const ELECTS_ITSELF = { role: "consul", port: "8300", bootstrap: "1" };
const CLIENT = { role: "node" };

/** A watch on the API of node-1. */
class Watch {
  report = makeReport({});
  /** The numbers of Raft's peers; undefined if they can't be read. */
  peers: readonly number[] | undefined = PRODUCTION;
  private readonly members = new Map<number, Pick<ListedMember, "status" | "tags">>();
  private readonly observer = new Observer({
    ...({ id: "p", name: "p", environment: "unknown", encrypted: false } as const),
    ...({ kind: "consul", plane: "lan", attach: "api" } as const),
  });
  private tracking = startTracking("watch");
  private nowMs = Date.UTC(2026, 0, 1);

  constructor() {
    this.observer.contact.intervalMs = ROUND_MS;
    this.add(EXPECTS_THREE, ...PRODUCTION);
  }

  get headline(): string {
    return textOf(this.report.headline);
  }

  get view() {
    return this.observer.viewBuilder.snapshot(this.nowMs);
  }

  add(role: Readonly<Record<string, string>>, ...numbers: number[]): this {
    for (const number of numbers) {
      const tags = Object.entries({ ...role, dc: "dc1", id: `id-${number}`, build: "1.21.4", vsn: "2" });
      this.members.set(number, { status: "alive", tags });
    }
    return this;
  }

  set(status: ListedMember["status"], ...numbers: number[]): this {
    for (const number of numbers) this.members.set(number, { tags: [], ...this.members.get(number), status });
    return this;
  }

  /** Returns the kinds of the events of merges. */
  watch(seconds: number): string[] {
    return Array.from({ length: (seconds * 1_000) / ROUND_MS }).flatMap(() => this.round());
  }

  private round(): string[] {
    this.nowMs += ROUND_MS;
    this.observer.handleReading(this.nowMs, {
      reporter: "http://10.1.0.1:8500",
      self: "node-1",
      members: [...this.members].map(([number, member]) => ({
        name: `node-${number}`,
        ip: `10.1.0.${number}`,
        port: 8301,
        versions: [1, 5, 2, 2, 5, 4],
        ...member,
      })),
      raft: this.peers?.map((number) => ({
        id: `id-${number}`,
        node: `node-${number}`,
        address: `10.1.0.${number}:8300`,
        voter: true,
        leader: number === 1,
      })),
      ...{ partial: undefined, isEncrypted: false, problems: [], coordinates: [] },
    });

    this.report = makeReport({ cluster: wholeOf(this.view), background: backgroundOf(this.tracking) });
    const { tracking, events } = track(this.tracking, this.report, this.nowMs);
    this.tracking = tracking;
    return events.flatMap(({ kind, incident }) => (incident.topic === "merge" ? kind : []));
  }
}

/** The watch begins after the join, so only the servers' tags show the merge. */
function paged(watch = new Watch()): Watch {
  expect(watch.add(ELECTS_ITSELF, 2).add(CLIENT, 3).watch(40)).toEqual(["opened"]);
  expect(watch.report.problems[0]?.finding).toMatchObject({ kind: "raft", certainty: "possible" });
  return watch;
}

describe("a merge that has paged as only possible", () => {
  it("isn't ended by the death of the other side's server", () => {
    const watch = paged();
    const events = [...watch.set("failed", 2).watch(10), ...watch.set("left", 2).watch(600)];

    expect(events).not.toContain("ended");
    expect(knownMergesIn(watch.report)).toHaveLength(1);
  });

  it("isn't ended by a block, and no longer warns against it", () => {
    const watch = paged();

    expect(watch.set("failed", 2, 3).watch(30)).not.toContain("ended");
    expect(watch.headline).toMatch(/were merged, and aren't fully separated yet$/);
    expect(textOf(watch.report.step[0]?.text ?? "")).toMatch(/^Keep any firewall rules.* start no server/);

    expect(watch.set("left", 2).watch(600)).not.toContain("ended");
    expect(watch.headline).toMatch(/were merged, and aren't fully separated yet$/);
  });

  it("pages again if the block is lifted too early", () => {
    const watch = paged();
    watch.set("failed", 2, 3).watch(120);

    expect(watch.set("alive", 2, 3).watch(30)).toContain("worsened");
  });

  it.each([
    ["has the stopped server", [...PRODUCTION, 2]],
    ["can't be read", undefined],
  ])("still holds up a force-leave while Raft %s", (_, peers) => {
    const watch = new Watch();
    watch.peers = peers;
    paged(watch).set("failed", 2, 3).watch(120);

    expect(watch.headline).not.toContain("were merged");
    expect(standingFindings(watch.report, watch.view).map(({ kind }) => kind)).toContain("raft");
  });
});

it("the client that came with a dead server keeps the pools merged", () => {
  const watch = new Watch().add(CLIENT, 6);
  watch.watch(60);
  watch.add(ELECTS_ITSELF, 2).watch(5);
  watch.add(CLIENT, 3).watch(40);

  expect(watch.set("left", 2).watch(600)).not.toContain("ended");
  expect(knownMergesIn(watch.report)[0]?.separation).toMatchObject({
    isMixed: true,
    near: { members: ["node-1", "node-4", "node-5", "node-6"] },
    far: { members: ["node-2", "node-3"] },
  });
  expect(JSON.stringify(knownMergesIn(watch.report)[0]?.finding)).not.toContain('"selector"');
});

it("a server that is added and removed again leaves no merge behind", () => {
  const watch = new Watch();
  watch.watch(60);
  watch.peers = [...PRODUCTION, 2];

  expect([...watch.add(EXPECTS_THREE, 2).watch(60), ...watch.set("left", 2).watch(60)]).toEqual([]);
  expect(knownMergesIn(watch.report)).toEqual([]);
});
