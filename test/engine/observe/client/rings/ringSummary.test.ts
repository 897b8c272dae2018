/** Captured answers of Loki 3.7.6, Tempo 3.0.3, and Alertmanager 0.25 and 0.28, as an observer reads them. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { toTerminal } from "../../../../../engine/base/terminal.ts";
import { membersPart, poolJson } from "../../../../../engine/cli/poolOutput.ts";
import { diagnose } from "../../../../../engine/diagnose/answer/diagnosis.ts";
import { inFull } from "../../../../../engine/diagnose/steps/stepParts.ts";
import { FIRST } from "../../../../../engine/diagnose/steps/steps.ts";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import { summarizeRings } from "../../../../../engine/observe/client/rings/ringSummary.ts";
import { PoolComparison } from "../../../../../engine/observe/cluster/poolComparison.ts";
import { LineEncoder } from "../../../../../engine/observe/recording/writer.ts";
import { decodeToJson } from "../../../../../engine/protocol/wire/describe.ts";
import {
  decodePushPullColumns,
  type PushPullColumns,
} from "../../../../../engine/protocol/wire/pushPullColumns.ts";
import { decodeRingStore, type RingStore } from "../../../../../engine/protocol/wire/ringStore.ts";
import { sealStream, StreamOpener } from "../../../../../engine/protocol/wire/stream.ts";
import type { PoolView } from "../../../../../engine/view/pool/poolView.ts";
import { worded } from "../../../../support/worded.ts";
import { reportOn } from "../../../view/judged.ts";

const NOW = 1_800_000_000_000;
type Answer = readonly [rows: PushPullColumns, store: RingStore | undefined];

function bytesOf(name: string): Uint8Array {
  return Buffer.from(readFileSync(`test/fixtures/rings/${name}.hex`, "utf8").replace(/\s/g, ""), "hex");
}

function rowsOf(bytes: Uint8Array): PushPullColumns {
  const plain = new StreamOpener({ label: "", dialed: true }).push(bytes);
  const rows = plain?.ok === true ? decodePushPullColumns(plain.value) : undefined;
  if (rows?.ok !== true) throw new Error("no push/pull");
  return rows.value;
}

function captured(name: string): Answer {
  const rows = rowsOf(bytesOf(name));
  return [rows, decodeRingStore(rows.userState)];
}

/** The answers come five seconds apart. */
function viewOf(...answers: readonly Answer[]): PoolView {
  const info = { id: "p", name: "p", kind: "ring", plane: "lan", attach: "shadow" } as const;
  const observer = new Observer({ ...info, environment: "unknown", encrypted: false });
  for (const [at, [rows, store]] of answers.entries())
    observer.handleState(
      NOW + at * 5_000,
      `${rows.ip(0)}:7946`,
      rows,
      undefined,
      store && summarizeRings(store, rows),
    );
  return observer.viewBuilder.snapshot(NOW);
}

function found({ findings }: PoolView): string[] {
  return findings.map(({ id, certainty }) => `${id} ${certainty}`);
}

it.each([
  ["healthy-loki-0", []],
  ["healthy-tempo-live-store-0", []],
  ["healthy-alertmanager-a-0", []],
  ["am28-a-0", []],
  ["mixed-loki-0", ["mix/P/loki/tempo certain"]],
  ["mixed-tempo-live-store-0", ["mix/P/loki/tempo certain"]],
  ["mixed-neutral-names", ["mix/P/loki/tempo certain"]],
  ["cured-loki-0", []],
  // Its ring of distributors still has those of Loki.
  ["cured-tempo-live-store-0", ["strayInstance certain"]],
  ["two-lokis-cured-prod-0", ["ringUnusable/writes likely"]],
])("finds in %s: %j", (name, findings) => {
  expect(captured(name)[1]).toBeDefined();
  expect(found(viewOf(captured(name)))).toEqual(findings);
});

it("knows which running member owns a partition", () => {
  const [reporter] = viewOf(captured("healthy-tempo-live-store-0")).reporters;
  expect(reporter?.partitions).toEqual([
    {
      key: "collectors/livestore-partitions",
      number: 0,
      members: [expect.stringMatching(/^tempo-live-store-0-/)],
    },
  ]);
});

it("keeps a ring whose running instances have all been silent for minutes", () => {
  const [rows, store] = captured("healthy-loki-0");
  const { instances = [] } = store ?? {};
  const slow = instances.map((each) =>
    each.key === "collectors/compactor" ? { ...each, heartbeatMs: each.heartbeatMs - 110_000 } : each,
  );
  const dead = slow
    .filter(({ key, id }) => key === "collectors/compactor" && id === "loki-0")
    .map((each) => ({ ...each, id: "loki-3", address: "10.1.0.3:9095" }));
  expect(found(viewOf([rows, store && { ...store, instances: slow }]))).toEqual([]);
  expect(found(viewOf([rows, store && { ...store, instances: [...slow, ...dead] }]))).toEqual([
    "strayInstance certain",
  ]);
});

it.each([
  ["querier", ["strayInstance certain"]],
  ["index-gateway", []],
])("misses the last store-gateway only in a Mimir: beside a %s, %j", (role, findings) => {
  const [rows, store] = captured("healthy-loki-0");
  const running = (store?.instances ?? []).filter(({ key }) => key === "collectors/distributor");
  const dead = running.slice(0, 1).map((each) => ({
    ...each,
    key: "store-gateway",
    id: "store-gateway-0",
    address: "10.1.0.9:9095",
    heartbeatMs: each.heartbeatMs - 110_000,
  }));
  const instances = [...running.map((each) => ({ ...each, key: role })), ...dead];
  const view = viewOf([rows, store && { ...store, keys: [role, "store-gateway"], instances }]);
  expect(found(view)).toEqual(findings);
  // No member that is left serves that ring's page.
  expect(view.deadInstances?.map(({ url }) => url)).toEqual(
    findings.map(() => "http://MEMBER:8080/store-gateway/ring"),
  );
});

it.each([
  ["store-gateway", "collectors/querier", 1],
  ["store-gateway", "collectors/distributor", 1],
  ["index-gateway", "collectors/compactor", 1],
  ["index-gateway", "collectors/querier", 0],
  ["live-store", "collectors/distributor", 0],
  ["store-gateway", "rulers/ring", 0],
  ["store-gateway", "other/store-gateway", 0],
])("beside a running %s, a dead last instance in %s makes %i findings", (runningKey, deadKey, count) => {
  const [rows, store] = captured("healthy-loki-0");
  const running = (store?.instances ?? []).filter(({ key }) => key === "collectors/distributor");
  const dead = running.slice(0, 1).map((each) => ({
    ...each,
    key: deadKey,
    id: "last-0",
    address: "10.1.0.9:9095",
    heartbeatMs: each.heartbeatMs - 110_000,
  }));
  const instances = [...running.map((each) => ({ ...each, key: runningKey })), ...dead];
  expect(found(viewOf([rows, store && { ...store, keys: [runningKey, deadKey], instances }]))).toHaveLength(
    count,
  );
});

it("finds Tempo's partition without an owner, although no live-store is left", () => {
  const [rows, store] = captured("healthy-tempo-live-store-0");
  const instances = (store?.instances ?? []).filter(({ key }) => !key.endsWith("live-store"));
  const partitions = (store?.partitions ?? []).map((each) => ({ ...each, state: "active" as const }));
  expect(found(viewOf([rows, store && { ...store, instances, partitions }]))).toEqual([
    "ownerlessPartition/live-store/active certain",
  ]);
});

it("shows product and roles where a key has them, and reads that output again", () => {
  const view = viewOf(captured("mixed-neutral-names"));
  const text = toTerminal(membersPart(view));
  expect(text).toMatch(/node-0-.* live-store +tempo/);
  expect(text).toMatch(/node-1-.* ingester,distributor,compactor,scheduler +loki/);
  expect(text).toMatch(/node-4-.* distributor +-/);
  expect(view.edges).toMatchObject([{ from: "loki", to: "tempo", expected: false }]);
  for (const saved of [text, JSON.stringify(poolJson(view, reportOn(view)))])
    expect(diagnose([{ name: "saved", text: saved }]).findings).toMatchObject([
      { certainty: "certain", step: "labelRings" },
    ]);
});

it("gives two named pools that are one the first step for rings", () => {
  const view = viewOf(captured("mixed-loki-0"));
  expect(
    worded(
      new PoolComparison().update(
        [
          { name: "a", view },
          { name: "b", view },
        ],
        0,
      )[0]?.[0]?.firstStep,
    ),
  ).toContain(worded(inFull(FIRST.labelRings)));
});

it("keeps instances out of recordings, where they would get no pseudonyms", () => {
  const view = viewOf(captured("two-lokis-cured-prod-0"));
  expect(JSON.stringify(view.reporters)).toContain("loki-dev-0");
  expect(
    JSON.stringify(
      new LineEncoder().lines({ kind: "view", view }).map((line) => line.kind === "view" && line.vantages),
    ),
  ).not.toContain("loki-dev-0");
});

it("decodes a store for people", () => {
  expect(decodeToJson(bytesOf("healthy-loki-0"), { stream: true, label: "" })).toMatchObject({
    messages: [{ user: { store: "ring", keys: { length: 4 } } }],
  });
});

it("refuses a store that is cut, and survives every damaged byte", () => {
  const { userState } = rowsOf(bytesOf("healthy-loki-0"));
  expect(decodeRingStore(userState.subarray(0, -1))).toBeUndefined();
  for (const at of userState.keys())
    expect(() =>
      decodeRingStore(userState.map((byte, index) => (index === at ? ~byte : byte))),
    ).not.toThrow();
});

type Ingester = readonly [name: string, ip: string, ageMs: number];

/** Their clocks are an hour behind the observer's. */
function answerOf(ingesters: readonly Ingester[]): Answer {
  const rest = {
    port: 7946,
    state: "alive",
    incarnation: 1,
    meta: new Uint8Array(0),
    versions: [1, 5, 2, 0, 0, 0],
  } as const;
  const nodes = ingesters.map(([name, ip]) => ({ name, ip, ...rest }));
  const bytes = sealStream(
    { kind: "pushPull", join: false, nodes, userState: new Uint8Array(0) },
    { label: "", dialed: false, compress: false },
  );
  const heartbeatMs = NOW - 3_600_000;
  const instances = ingesters.map(([name, ip, ageMs]) => ({
    key: "ring",
    id: name.slice(0, -9),
    address: `${ip}:9095`,
    state: "active" as const,
    zone: "",
    hasTokens: true,
    isReadOnly: false,
    heartbeatMs,
    registeredMs: heartbeatMs - ageMs,
  }));
  return [rowsOf(bytes), { of: "ring", keys: ["ring"], instances, partitions: [] }];
}

const DAY = 86_400_000;
const zone = (host: string, subnet: number, ageMs: number, suffix = "00000000"): Ingester[] =>
  [1, 2].map((n) => [`${host}-${n}-${suffix}`, `10.1.${subnet}.${n}`, ageMs]);
const steady = (ingesters: readonly Ingester[]): Answer[] => new Array<Answer>(30).fill(answerOf(ingesters));
const OWN = zone("a", 1, DAY);

it("finds a second cluster of the same product by its age, also after it has restarted", () => {
  const merged = [...steady(OWN), ...steady([...OWN, ...zone("b", 2, DAY)])];
  expect(found(viewOf(...merged))).toEqual(["mix/P/ likely"]);
  expect(found(viewOf(...merged, ...steady([...OWN, ...zone("b", 3, 0, "11111111")])))).toEqual([
    "mix/P/ likely",
  ]);
});

it("reads from gossip that an ingester is read-only", () => {
  const field = (number: number, bytes: readonly number[]) => [number * 8 + 2, bytes.length, ...bytes];
  const text = (number: number, value: string) => field(number, [...Buffer.from(value)]);
  const readOnly = [11 * 8, 1];
  const ring = field(1, [...text(1, "a-1"), ...field(2, [...text(1, "10.1.1.1:9095"), ...readOnly])]);
  const asSnappyLiteral = [ring.length, (ring.length - 1) * 4, ...ring];
  const pair = [...text(1, "ring"), ...field(2, asSnappyLiteral), ...text(3, "ringDesc")];
  expect(decodeRingStore(Uint8Array.from([0, 0, 0, pair.length, ...pair]))?.instances).toMatchObject([
    { id: "a-1", isReadOnly: true },
  ]);
});

it("warns from gossip alone if all ingesters but one are read-only", () => {
  const [rows, store] = answerOf([...OWN, ["a-3-00000000", "10.1.1.3", DAY]]);
  const instances = (store?.instances ?? []).map((each, at) => ({ ...each, isReadOnly: at > 0 }));
  expect(found(viewOf([rows, store && { ...store, instances }]))).toEqual(["strayInstance/readOnly likely"]);
});

it("is quiet when a new zone starts, and when a zone restarts elsewhere with its old entries", () => {
  const grown = [...steady(OWN), ...steady([...OWN, ...zone("b", 2, 0)])];
  expect(found(viewOf(...grown))).toEqual([]);
  const rolled = [[...OWN, ...zone("b", 2, DAY)], OWN, [...OWN, ...zone("b", 3, DAY, "11111111")]];
  expect(found(viewOf(...rolled.flatMap(steady)))).toEqual([]);
});

it.each([
  [2, "strayInstance possible"],
  [15, "strayInstance certain"],
])("an ingester that has been leaving for %d minutes is a %s", (minutes, finding) => {
  const [rows, store] = captured("healthy-loki-0");
  const { instances = [] } = store ?? {};
  const stopped = instances
    .filter(({ key, id }) => key === "collectors/ring" && id === "loki-0")
    .map((each) => ({
      ...each,
      id: "loki-3",
      address: "10.1.0.3:9095",
      state: "leaving" as const,
      heartbeatMs: each.heartbeatMs - minutes * 60_000,
    }));
  expect(found(viewOf([rows, store && { ...store, instances: [...instances, ...stopped] }]))).toEqual([
    finding,
  ]);
});
