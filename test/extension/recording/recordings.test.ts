import { describe, expect, it } from "vitest";
import type {
  RecordingCommand,
  RecordingReply,
} from "../../../engine/observe/recording/recordingProtocol.ts";
import { EMPTY_LOG } from "../../../engine/incidents/past/journalLog.ts";
import { makeReport } from "../../../engine/judge/makeReport.ts";
import { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
import type { Playback } from "../../../engine/view/requests/playback.ts";
import type { PoolSession } from "../../../extension/pools/poolSession.ts";
import {
  RecordingInEditor,
  SessionRecording,
  type RecordingHost,
  type RecordingUpdate,
  type StartThread,
} from "../../../extension/recording/recording.ts";
import { SAMPLE_MS, samplePool } from "../../webview/samplePool.ts";
import { worded } from "../../support/worded.ts";
import { idleSession, KNOWN_POOL } from "../samplePool.ts";

const WISH = { path: "/tmp/a.lkrec", isRedacted: true, startedAtMs: 1, lengthMax: 1e6, durationMsMax: 1e6 };
const EVENT = {
  atMs: SAMPLE_MS + 1_000,
  member: "web-1",
  by: "10.1.0.1:8301",
  incarnation: 2,
  detail: "",
  kind: "memberFailed",
} as const;

function watched(): PoolSession {
  const session = idleSession({ ...KNOWN_POOL, id: "lan/a" });
  session.handle({ kind: "snapshot", view: samplePool(5) });
  return session;
}

/** A thread that only keeps the commands that it gets. */
function thread(): {
  sent: RecordingCommand[];
  reply: (reply: RecordingReply) => void;
  ended: () => boolean;
  start: (onReply: (reply: RecordingReply) => void) => { send(command: RecordingCommand): void; end(): void };
} {
  const sent: RecordingCommand[] = [];
  let hear: (reply: RecordingReply) => void = () => undefined;
  let isEnded = false;
  return {
    sent,
    reply: (reply) => hear(reply),
    ended: () => isEnded,
    start: (onReply) => {
      hear = onReply;
      return { send: (command) => void sent.push(command), end: () => (isEnded = true) };
    },
  };
}

function record(
  session: PoolSession,
  startThread: StartThread,
  cluster: RecordingHost["cluster"] = () => undefined,
) {
  return new SessionRecording(session, WISH, {
    startThread,
    cluster,
    onChange: () => undefined,
  });
}

describe("a recording that runs", () => {
  it("follows each pool while it is part of the cluster, and writes the facts when they change", () => {
    const [main, wan] = [watched(), idleSession({ ...KNOWN_POOL, id: "wan-of/lan/a" })];
    const view = samplePool(2);
    wan.handle({
      kind: "snapshot",
      view: { ...view, info: { ...view.info, id: wan.pool.id, plane: "wan" } },
    });
    let sessions = [main];
    const { sent, start } = thread();
    const recording = record(main, start, () => {
      const [own = { view }, ...others] = sessions.map((each) => ({ view: each.view ?? view }));
      const readings = { cluster: new WholeCluster(own, others) };
      return { sessions, readings, report: makeReport(readings), log: EMPTY_LOG };
    });

    for (sessions of [[main], [main, wan], [main]]) {
      recording.renew();
      wan.handle({ kind: "events", events: [EVENT] });
    }
    const entries = sent.flatMap((each) =>
      each.kind === "update" && each.entry.kind !== "journal" ? each.entry : [],
    );
    expect(
      entries.map((each) => `${each.kind} ${each.kind === "cluster" ? each.facts.pools.length : each.pool}`),
    ).toEqual([...["view 0", "cluster 1"], ...["view 1", "cluster 2", "events 1"], "cluster 1"]);
  });

  it("begins with the view, and then writes the pool's update", () => {
    const session = watched();
    const { sent, start, reply } = thread();
    const recording = record(session, start);
    session.handle({ kind: "events", events: [EVENT] });
    reply({ kind: "recording", length: 77 });
    expect(sent.map((each) => (each.kind === "update" ? each.entry.kind : each.kind))).toEqual([
      "record",
      "view",
      "events",
    ]);
    expect(recording.length).toBe(77);
  });

  it("ends in good order when its pool is detached", async () => {
    const session = watched();
    const { sent, start, reply, ended } = thread();
    const recording = record(session, start);
    session.ended(undefined);
    expect(worded(sent.at(-1))).toEqual({ kind: "stop", reason: "Lanekeeper stopped observing the pool" });
    reply({ kind: "ended", length: 90, problem: undefined });
    expect(await recording.ended).toEqual({ length: 90, problem: undefined });
    expect(ended()).toBe(true);
  });

  it("says once why it ended by itself, and writes nothing more", async () => {
    const session = watched();
    const { sent, start, reply } = thread();
    const recording = record(session, start);
    reply({ kind: "ended", length: 5, problem: "the disk is full" });
    reply({ kind: "failed", message: "again" });
    session.handle({ kind: "events", events: [EVENT] });
    expect(await recording.ended).toEqual({ length: 5, problem: "the disk is full" });
    expect(sent.filter(({ kind }) => kind === "update")).toHaveLength(1);
  });
});

const PLAYBACK: Playback = {
  fromMs: 0,
  toMs: 9,
  atMs: 3,
  speed: 0,
  isRedacted: true,
  report: "",
  events: [],
  density: [],
  trouble: [],
  hasEarlier: false,
  hasLater: true,
};

describe("a recording that is looked at", () => {
  function opened(): {
    recording: RecordingInEditor;
    update: RecordingUpdate[];
    reply: (reply: RecordingReply) => void;
    sent: RecordingCommand[];
  } {
    const update: RecordingUpdate[] = [];
    const { sent, start, reply } = thread();
    const recording = new RecordingInEditor(
      "recording/a",
      "/tmp/a.lkrec",
      (each) => update.push(each),
      start,
    );
    return { recording, update, reply, sent };
  }

  it("shows another moment with what happened until then, and goes on from there", () => {
    const { recording, update, reply } = opened();
    const view = samplePool(5);
    reply({
      kind: "jump",
      view,
      past: { fromMs: SAMPLE_MS - 5_000, events: [{ ...EVENT, atMs: SAMPLE_MS - 1 }] },
    });
    reply({ kind: "playback", playback: PLAYBACK });
    expect(update.map(({ kind }) => kind)).toEqual(["view", "playback"]);
    expect(recording.session.mirror.events.log()).toMatchObject({
      fromMs: SAMPLE_MS - 5_000,
      events: [{ member: "web-1" }],
    });
    reply({ kind: "pool", reply: { kind: "events", events: [EVENT] } });
    expect(recording.session.mirror.events.log().events).toHaveLength(2);
    reply({ kind: "jump", view, past: { fromMs: SAMPLE_MS - 5_000, events: [] } });
    expect(recording.session.mirror.events.log().events).toEqual([]);
    expect(recording.playback).toEqual(PLAYBACK);
  });

  it("asks its own thread for a snapshot after a gap, and sends nothing else", async () => {
    const { recording, reply, sent } = opened();
    const view = samplePool(5);
    reply({ kind: "jump", view, past: { fromMs: 1, events: [] } });
    const rows = { ids: Uint32Array.of(), columns: view.columns };
    const gap = { revision: 9, atMs: view.atMs, count: view.count, strings: [], tagSets: [], rows };
    reply({ kind: "pool", reply: { kind: "delta", delta: gap } });
    expect(sent).toEqual([{ kind: "snapshot" }]);
    await recording.session.worker.end();
    expect(sent).toHaveLength(1);
  });

  it("says what is wrong with its file", () => {
    const { recording, reply, update } = opened();
    reply({ kind: "failed", message: "a.lkrec: Line 1 cannot be read." });
    expect(worded(recording.session.problem?.message)).toBe("a.lkrec: Line 1 cannot be read.");
    expect(update.map(({ kind }) => kind)).toEqual(["problem"]);
  });
});
