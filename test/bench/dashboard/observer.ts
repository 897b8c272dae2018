/** Processor time to merge the answers of a pool of 10,000, without sockets. */
import { concatBytes, EMPTY_BYTES } from "../../../engine/base/bytes.ts";
import { readAgentMembers } from "../../../engine/protocol/products/agentJson.ts";
import { Observer } from "../../../engine/observe/client/observer.ts";
import type { PoolInfo } from "../../../engine/view/pool/poolView.ts";
import { encodePushPull } from "../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../engine/protocol/wire/pushPullColumns.ts";
import type { NodeState, PushPull } from "../../../engine/protocol/wire/messages.ts";
import { Packr } from "msgpackr";
import { report } from "../rows.ts";
import { mean, median } from "../statistics.ts";

const MEMBERS = 10_000;
const ROUNDS = 15;
/** Rounds before measuring: a real observer runs for hours, so its code is fully compiled. */
const WARM_ROUNDS = 40;
const REPORTER = "10.1.0.0:8301";
const INFO: PoolInfo = {
  id: "bench",
  name: "dc1 LAN",
  kind: "consul",
  plane: "lan",
  attach: "shadow",
  environment: "unknown",
  encrypted: false,
};

export function observerRows(): void {
  const json = agentJson(new Set());
  const parseMs = median(rounds(() => JSON.parse(json)));
  gossipRow(parseMs);
  apiRows(parseMs);
  restRow();
}

/** Decodes a push/pull in which a hundred members have changed, merges it, and makes a delta. */
function gossipRow(parseMs: number): void {
  const observer = new Observer(INFO);
  let atMs = 1_790_000_000_000;
  const fold = (message: Uint8Array): void => {
    const rows = decodePushPullColumns(message);
    if (!rows.ok) throw new Error("not decoded");
    observer.handleState((atMs += 5_000), REPORTER, rows.value, undefined);
    observer.viewBuilder.takeDelta(atMs);
    observer.viewBuilder.takeEvents();
  };
  fold(pushPull(new Set(), 1));
  // Encoded before measuring, so that this garbage does not count.
  const messages = Array.from({ length: WARM_ROUNDS + ROUNDS }, (_, i) => pushPull(some(i, 100), i + 2));
  globalThis.gc?.();
  const times = messages.map((message) => cpuMs(() => fold(message)));
  // Only every second read is examined, so a median would jump between two values.
  const ms = mean(times.slice(WARM_ROUNDS));
  report({
    what: "read 10,000 members by gossip, 100 changed",
    measured: `${ms.toFixed(2)} ms`,
    beside: `JSON.parse of 10,000: ${parseMs.toFixed(1)} ms`,
  });
}

function apiRows(parseMs: number): void {
  const observer = new Observer({ ...INFO, attach: "api" });
  let atMs = 1_790_000_000_000;
  const aside = {
    reporter: "http://10.1.0.0:8500",
    self: "node-00000",
    partial: undefined,
    isEncrypted: true,
    problems: [],
    raft: undefined,
    coordinates: [],
  };
  const fold = (body: Buffer, before: Buffer): void => {
    const isSame = before.equals(body);
    const members = isSame ? undefined : readAgentMembers(body.toString("utf8"));
    if (members?.ok === false) throw new Error(JSON.stringify(members.error));
    observer.handleReading((atMs += 10_000), { ...aside, members: members?.value ?? undefined });
    observer.viewBuilder.takeDelta(atMs);
    observer.viewBuilder.takeEvents();
  };
  const bodies = Array.from({ length: ROUNDS }, (_, round) => Buffer.from(agentJson(some(round, 100))));
  let before = EMPTY_BODY;
  const changed = bodies.map((body) => {
    const ms = cpuMs(() => fold(body, before));
    before = body;
    return ms;
  });
  const same = Buffer.from(before);
  // Ten minutes pass, in which the members that came back still count as evidence.
  for (let round = 0; round < 65; round += 1) fold(same, before);
  const unchanged = rounds(() => fold(same, before));
  const changedMs = median(changed.slice(3));
  report({
    what: "read 10,000 members by HTTP, 100 changed",
    measured: `${changedMs.toFixed(1)} ms`,
    beside: `JSON.parse alone: ${parseMs.toFixed(1)} ms`,
  });
  report({
    what: "read 10,000 members by HTTP, none changed",
    measured: `${median(unchanged).toFixed(2)} ms`,
    beside: `${(same.length / 1e6).toFixed(1)} MB`,
  });
}

/** One minute of a guest: a push/pull every five seconds, a ping every second, and ten changes a second. */
function restRow(): void {
  globalThis.gc?.();
  globalThis.gc?.();
  const heapBefore = process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers;
  const observer = new Observer(INFO);
  let atMs = 1_790_000_000_000;
  const hear = (message: Uint8Array): void => {
    const rows = decodePushPullColumns(message);
    if (rows.ok) observer.handleState(atMs, REPORTER, rows.value, undefined);
  };
  hear(pushPull(new Set(), 1));
  const messages = Array.from({ length: 12 }, (_, round) => pushPull(some(round, 50), round + 2));
  const started = process.cpuUsage();
  for (let tick = 0; tick < 240; tick += 1) {
    atMs += 250;
    if (tick % 20 === 0) hear(messages[tick / 20] ?? EMPTY_BYTES);
    if (tick % 4 === 0) observer.handlePong(atMs, nameOf(tick), 1 + tick / 100, undefined);
    for (let i = 0; i < 2; i += 1)
      observer.handleGossip(atMs, REPORTER, {
        kind: "suspect",
        incarnation: 100,
        node: nameOf(7 * tick + i),
        from: nameOf(tick + 1),
      });
    observer.viewBuilder.takeDelta(atMs);
    observer.viewBuilder.takeEvents();
  }
  const { user, system } = process.cpuUsage(started);
  messages.length = 0;
  globalThis.gc?.();
  globalThis.gc?.();
  const heapMb = (process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers - heapBefore) / 1e6;
  const percent = (user + system) / 1e6 / 60;
  report({
    what: "observe 10,000 members, 10 changes a second",
    measured: `${(100 * percent).toFixed(2)} % of a core, ${heapMb.toFixed(1)} MB`,
    beside: "without sockets, in virtual time",
  });
  if (observer.viewBuilder.table.count !== MEMBERS) throw new Error("members are missing");
}

const EMPTY_BODY = Buffer.alloc(0);
const packr = new Packr({ useRecords: false });

function nameOf(i: number): string {
  return `node-${String(i % MEMBERS).padStart(5, "0")}`;
}

function some(seed: number, count: number): Set<number> {
  return new Set(Array.from({ length: count }, (_, i) => (seed * 997 + i * 97) % MEMBERS));
}

function tagsOf(i: number): Record<string, string> {
  const id = `a521319c-951e-e203-1657-${i.toString(16).padStart(12, "0")}`;
  // Go writes keys in alphabetical order.
  return { build: "1.8.7:", dc: "dc1", id, role: i < 5 ? "consul" : "node", segment: "", vsn: "2" };
}

/** All members are alive, but those in `changed` have a new incarnation, and the even ones of them are suspect. */
function pushPull(changed: ReadonlySet<number>, incarnation: number): Uint8Array {
  const nodes = Array.from({ length: MEMBERS }, (_, i) => {
    const state: NodeState = changed.has(i) && i % 2 === 0 ? "suspect" : "alive";
    return {
      name: nameOf(i),
      ip: `10.1.${(i >> 8) & 255}.${i & 255}`,
      port: 8301,
      state,
      incarnation: changed.has(i) ? incarnation : 1,
      meta: concatBytes([Uint8Array.of(0xff), packr.pack(tagsOf(i))]),
      versions: [1, 5, 2, 2, 5, 4] as const,
    };
  });
  const message: PushPull = { kind: "pushPull", join: false, userState: EMPTY_BYTES, nodes };
  return encodePushPull(message);
}

/** The member list in the format of Consul's API; status 4 is failed. */
function agentJson(changed: ReadonlySet<number>): string {
  return JSON.stringify(
    Array.from({ length: MEMBERS }, (_, i) => ({
      Name: nameOf(i),
      Addr: `10.1.${(i >> 8) & 255}.${i & 255}`,
      Port: 8301,
      Tags: tagsOf(i),
      Status: changed.has(i) ? 4 : 1,
      ProtocolMin: 1,
      ProtocolMax: 5,
      ProtocolCur: 2,
      DelegateMin: 2,
      DelegateMax: 5,
      DelegateCur: 4,
    })),
  );
}

function rounds(act: () => unknown): number[] {
  return Array.from({ length: ROUNDS + 3 }, () => cpuMs(act)).slice(3);
}

function cpuMs(act: () => unknown): number {
  const started = process.cpuUsage();
  act();
  const { user, system } = process.cpuUsage(started);
  return (user + system) / 1_000;
}
