import { expect, it, vi } from "vitest";
import { pickRows } from "../../../engine/view/pool/columns.ts";
import type { ViewDelta } from "../../../engine/view/pool/delta.ts";
import type { PoolEvent } from "../../../engine/view/pool/event.ts";
import type { WorkerCommand } from "../../../engine/view/requests/poolProtocol.ts";
import { stateCode, stateOf, type PoolView } from "../../../engine/view/pool/poolView.ts";
import { poolId, createAttachRequest, type KnownPool } from "../../../extension/pools/pool.ts";
import { PoolSession, type SessionUpdate } from "../../../extension/pools/poolSession.ts";
import { samplePool } from "../../webview/samplePool.ts";
import { worded } from "../../support/worded.ts";
import { KNOWN_POOL } from "../samplePool.ts";

const pool: KnownPool = { ...KNOWN_POOL, confirmedCidrs: ["10.1.0.0/16"] };

function attached(): { session: PoolSession; sent: WorkerCommand[]; update: SessionUpdate[] } {
  const sent: WorkerCommand[] = [];
  const update: SessionUpdate[] = [];
  const worker = {
    send: (command: WorkerCommand) => void sent.push(command),
    end: () => Promise.resolve(),
    kill: () => Promise.resolve(),
  };
  const session = new PoolSession(pool, "guest", worker);
  session.onUpdate((each) => update.push(each));
  return { session, sent, update };
}

/** Member 0 becomes suspect. */
function suspectDelta(view: PoolView, revision: number): ViewDelta {
  const ids = Uint32Array.of(0);
  const columns = pickRows(view.columns, ids);
  columns.state[0] = stateCode("suspect");
  columns.stateSinceMs[0] = view.atMs;
  return {
    revision,
    atMs: view.atMs + 250,
    count: view.count,
    strings: [],
    tagSets: [],
    rows: { ids, columns },
  };
}

it("knows by how much the pool's clock is ahead after the system's was set back", () => {
  const { session } = attached();
  const view = samplePool(5);
  vi.useFakeTimers({ toFake: ["Date"], now: view.atMs });
  try {
    session.handle({ kind: "snapshot", view });
    expect(session.aheadMs).toBe(0);
    vi.setSystemTime(view.atMs - 3_600_000);
    session.handle({ kind: "delta", delta: suspectDelta(view, 2) });
    expect(session.aheadMs).toBe(3_600_250);
  } finally {
    vi.useRealTimers();
  }
});

it("leaves out a doubtful merge that the user said is meant, but no certain one and no other", () => {
  const { session, update } = attached();
  const sample = samplePool(50);
  const findings = sample.findings.map((finding) => ({ ...finding, needsLanes: true as const }));
  const view = { ...sample, findings };
  session.meant = findings.map(({ id }) => ({ finding: id, sides: ["dc1", "dc2"] }));
  session.handle({ kind: "snapshot", view });
  expect(update.at(-1)).toMatchObject({ view: { findings: [], edges: [] } });

  const changes = [{ certainty: "certain" }, { id: "mix/P/dc1/dc3" }, { kind: "raft" }] as const;
  changes.forEach((change, index) => {
    const lists = { findings: findings.map((finding) => ({ ...finding, ...change })), edges: view.edges };
    session.handle({ kind: "delta", delta: { ...suspectDelta(view, 2 + index), findings: lists.findings } });
    expect(session.view).toMatchObject(lists);
    expect(update.at(-1)).toMatchObject({ delta: lists });
  });
});

it("folds deltas into the snapshot", () => {
  const { session, sent, update } = attached();
  const view = samplePool(5);
  session.handle({ kind: "snapshot", view });
  session.handle({ kind: "delta", delta: suspectDelta(view, 2) });
  expect(sent).toEqual([]);
  expect(stateOf(session.view?.columns.state[0])).toBe("suspect");
  expect(update.map(({ kind }) => kind)).toEqual(["view", "delta"]);
});

it("keeps the events after the first view, for a page that opens later", () => {
  const { session, update } = attached();
  const view = samplePool(5);
  const event = (atMs: number, kind: PoolEvent["kind"]): PoolEvent => {
    return { atMs, kind, member: "web-1", by: "srv-1", incarnation: 1, detail: "" };
  };
  session.handle({ kind: "snapshot", view });
  session.handle({ kind: "events", events: [event(view.atMs - 5, "memberJoined")] });
  session.handle({ kind: "events", events: [event(view.atMs + 5, "memberSuspected")] });
  expect(update.map(({ kind }) => kind)).toEqual(["view", "events"]);
  expect(session.mirror.events.log()).toMatchObject({
    fromMs: view.atMs,
    events: [{ kind: "memberSuspected" }],
    before: [["web-1", "alive"]],
  });
});

it("asks for one snapshot after a gap and drops deltas until it comes", () => {
  const { session, sent } = attached();
  const view = samplePool(5);
  session.handle({ kind: "snapshot", view });
  session.handle({ kind: "delta", delta: suspectDelta(view, 3) });
  session.handle({ kind: "delta", delta: suspectDelta(view, 4) });
  expect(sent.filter(({ kind }) => kind === "snapshot")).toHaveLength(1);
  expect(session.view?.revision).toBe(1);
  session.handle({ kind: "snapshot", view: { ...view, revision: 9 } });
  session.handle({ kind: "delta", delta: suspectDelta(view, 12) });
  expect(sent.filter(({ kind }) => kind === "snapshot")).toHaveLength(2);
});

it("passes on requests for messages until it ends, and says so where its worker has no answer", async () => {
  const answer = { kind: "known", latest: 7, leftOut: 0, messages: [] } as const;
  const wireMessages = vi.fn().mockResolvedValueOnce(answer).mockResolvedValue(undefined);
  const session = new PoolSession(pool, "guest", { ...attached().session.worker, ask: { wireMessages } });
  const notObserved = { kind: "unknown", reason: "This pool isn't being observed." };
  expect(await session.wireMessages({})).toBe(answer);
  expect(await session.wireMessages({ after: 7 })).toEqual(notObserved);
  session.ended(undefined);
  expect(await session.wireMessages({ after: 8 })).toEqual(notObserved);
  expect(wireMessages.mock.calls).toEqual([[{}], [{ after: 7 }]]);
});

it("keeps the last view and says what happened when its thread dies", () => {
  const { session } = attached();
  session.handle({ kind: "snapshot", view: samplePool(5) });
  session.ended("out of memory");
  expect(session.view?.count).toBe(5);
  expect(worded(session.problem?.message)).toContain("out of memory");
});

it("gives the same id to the same address, plane and label only", () => {
  expect(poolId(pool)).toBe("lan/10.1.0.1:8301");
  expect(poolId({ ...pool, plane: "wan" })).not.toBe(poolId(pool));
  expect(poolId({ ...pool, host: "fd00::1", label: "x" })).toBe("lan/[fd00::1]:8301/x");
  const api = { kind: "consulHttp", url: "http://10.1.0.1:8500" } as const;
  expect(poolId({ ...pool, api })).toBe("api/lan/http://10.1.0.1:8500");
});

it("sends a token to the API it belongs to, and gossip keys nowhere near it", () => {
  const api = { kind: "consulHttp", url: "http://10.1.0.1:8500" } as const;
  const pace = { intervalMs: 5_000 };
  const secrets = { keys: [Uint8Array.of(1)], token: Uint8Array.of(2), tls: {} };
  expect(createAttachRequest({ ...pool, api }, secrets, pace)).toMatchObject({
    keys: [],
    api: { kind: "consulHttp", token: Uint8Array.of(2) },
  });
  expect(createAttachRequest(pool, secrets, pace)).toMatchObject({
    keys: [Uint8Array.of(1)],
    confirmedCidrs: ["10.1.0.0/16"],
  });
  expect(createAttachRequest(pool, secrets, pace).api).toBeUndefined();
});

it("continues the timeline of an earlier session, without the joins of its own first list", () => {
  const view = samplePool(5);
  const event = (kind: PoolEvent["kind"], afterMs: number): PoolEvent => ({
    kind,
    atMs: view.atMs + afterMs,
    member: "a",
    by: "",
    incarnation: 1,
    detail: "",
  });
  const { session: earlier } = attached();
  earlier.handle({ kind: "snapshot", view });
  earlier.handle({ kind: "events", events: [event("memberSuspected", 1)] });

  const { session } = attached();
  session.handle({ kind: "snapshot", view: { ...view, atMs: view.atMs + 3 } });
  session.mirror.continueFrom(earlier.mirror);
  session.handle({ kind: "events", events: [event("memberJoined", 2), event("memberFailed", 4)] });
  expect(session.mirror.events.log().events.map(({ kind }) => kind)).toEqual([
    "memberSuspected",
    "memberFailed",
  ]);
});
