import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { NO_EVENTS } from "../../engine/view/pool/event.ts";
import {
  answerRequest,
  checksumOf,
  decodeView,
  encodePush,
  encodeView,
  isReceipt,
  PageChannel,
} from "../../webview/channel.ts";
import {
  requestSchemas,
  type Handlers,
  type PostedPush,
  type RequestMessage,
} from "../../webview/protocol.ts";
import { worded } from "../support/worded.ts";
import { samplePool } from "./samplePool.ts";

const OWN = "http://127.0.0.1:2";
const deliver = (channel: PageChannel, data: unknown): void => channel.receive({ data, origin: "" }, OWN);

function handlers(changed: Partial<Handlers> = {}): Handlers {
  const done = (): Promise<void> => Promise.resolve();
  return new Proxy(changed, { get: (own, name: keyof Handlers) => own[name] ?? done }) as Handlers;
}

it("answers a good request with its number", async () => {
  const reply = await answerRequest(handlers(), { id: 7, request: "copy", params: { text: "a" } });
  expect(reply).toEqual({ kind: "reply", id: 7 });
});

it.each([
  undefined,
  "snapshot",
  { id: 1, request: "deleteEverything", params: {} },
  { id: 1, request: "copy", params: { text: 5 } },
  { id: 1, request: "forceLeaveCommands", params: { members: [-1] } },
  { id: 1, request: "moveTo", params: { atMs: Infinity } },
  { id: 1, request: "step", params: { by: 5 } },
  { id: 1, request: "play", params: { speed: -1 } },
  { id: 1, request: "wireMessages", params: { after: -1 } },
  { id: 1, request: "previewRules", params: { edge: "e", command: "rm" } },
  { id: 1, request: "toString", params: {} },
  { id: 1, request: "poolCommand", params: { command: "forceLeave" } },
  { id: 1, request: "memberCommand", params: { command: "ping", member: 0.5 } },
  { id: 1, request: "sayOfStep", params: { runbook: "r", step: "lift", what: "down" } },
  { id: 1, request: "runbookCommands", params: { runbook: "r", action: "cut".repeat(200) } },
])("calls no handler for %j", async (message) => {
  const copy = vi.fn<Handlers["copy"]>();
  const previewRules = vi.fn<Handlers["previewRules"]>();
  const reply = await answerRequest(handlers({ copy, previewRules }), message);
  expect(reply.kind).toBe("error");
  expect(copy).not.toHaveBeenCalled();
  expect(previewRules).not.toHaveBeenCalled();
});

it("answers whatever a page sends, with an error where it is no request", async () => {
  const request = fc.constantFrom(...Object.keys(requestSchemas()));
  const almost = fc.record({ id: fc.anything(), request, params: fc.anything() });
  await fc.assert(
    fc.property(fc.oneof(fc.anything(), almost), async (message) => {
      expect(["reply", "error"]).toContain((await answerRequest(handlers(), message)).kind);
    }),
    { numRuns: 1_000, seed: 9 },
  );
});

it("sends a handler's failure back as a sentence", async () => {
  const showLog = (): Promise<never> => Promise.reject(new Error("no log yet"));
  const reply = await answerRequest(handlers({ showLog }), { id: 3, request: "showLog", params: {} });
  expect(worded(reply)).toEqual({ kind: "error", id: 3, message: "no log yet" });
});

it("ties each answer on the page to its question", async () => {
  const posted: RequestMessage[] = [];
  const channel = new PageChannel(
    (message) => "id" in message && posted.push(message),
    () => undefined,
    expect.unreachable,
  );
  const answer = { kind: "unknown", reason: "no API" };
  const first = channel.ask("keyring", {});
  const second = channel.ask("showLog", {});
  deliver(channel, { kind: "error", id: posted[1]?.id, message: "no" });
  deliver(channel, { kind: "reply", id: posted[0]?.id, result: answer });
  await expect(first).resolves.toEqual(answer);
  await expect(second).rejects.toThrow("no");
});

it("carries a view with its coordinates over a channel that knows no maps", () => {
  const coordinate = { vec: [0.1], error: 1, adjustment: 0, height: 0 };
  const view = { ...samplePool(5), coordinates: new Map([[2, coordinate]]) };
  const pushes: PostedPush[] = [];
  const channel = new PageChannel(
    () => undefined,
    (push) => pushes.push(push),
    expect.unreachable,
  );
  deliver(channel, {
    kind: "push",
    push: encodePush({ kind: "snapshot", view, log: NO_EVENTS, roundTrips: [] }),
  });
  const [push] = pushes;
  expect(push?.kind === "snapshot" && decodeView(push.view)).toEqual(view);
});

it("cuts columns with spare capacity to the rows in use", () => {
  const view = { ...samplePool(10), count: 4 };
  const push = encodePush({ kind: "snapshot", view, log: NO_EVENTS, roundTrips: [] });
  expect(
    push.kind === "snapshot" && [push.view.columns.name.length, push.view.columns.versions.length],
  ).toEqual([4, 24]);
});

it("takes no notice of what another site posts to the page", () => {
  const pushes: PostedPush[] = [];
  const channel = new PageChannel(
    () => undefined,
    (push) => pushes.push(push),
    expect.unreachable,
  );
  const data = { kind: "push", push: { kind: "page", page: "members" } };
  for (const origin of ["http://127.0.0.1:1", "null", OWN]) channel.receive({ data, origin }, OWN);
  expect(pushes).toEqual([data.push]);
});

it.each<[string, (states: Uint8Array) => unknown]>([
  ["empty", () => new Uint8Array()],
  ["cut short", (states) => states.subarray(0, -1)],
  ["as zeros", (states) => new Uint8Array(states.length)],
  ["with one changed", (states) => states.map((code, id) => (id === 3 ? code + 1 : code))],
  ["as plain JSON", (states): unknown => JSON.parse(JSON.stringify(states))],
])("reports an update as damaged, and still confirms it, if its members' states arrive %s", (_, damage) => {
  const heard: string[] = [];
  const channel = new PageChannel(
    (message) => heard.push(isReceipt(message) ? "receipt" : "request"),
    ({ kind }) => heard.push(kind),
    () => heard.push("damaged"),
  );
  const view = encodeView(samplePool(10));
  const checksum = checksumOf(view);
  for (const state of [view.columns.state, damage(view.columns.state)]) {
    const pushes = [{ kind: "snapshot", view: { ...view, columns: { ...view.columns, state } } }];
    deliver(channel, { kind: "update", number: 1, pushes, checksum });
  }
  expect(heard).toEqual(["snapshot", "receipt", "damaged", "receipt"]);
});

it("confirms an update that the page fails on, so that the next one comes", () => {
  const posted: unknown[] = [];
  const channel = new PageChannel(
    (message) => posted.push(message),
    () => expect.unreachable("a fault of the page"),
    expect.unreachable,
  );
  const update = { kind: "update", number: 7, pushes: [{ kind: "page", page: "members" }], checksum: 0 };
  expect(() => deliver(channel, update)).toThrow("a fault of the page");
  expect(posted).toEqual([{ received: 7 }]);
});
