import { expect, it } from "vitest";
import type {
  WireAnswer,
  WireMessage,
  WirePart,
  WireRequest,
} from "../../../engine/view/requests/wireMessages.ts";
import {
  chosenLines,
  Endpoints,
  linesJson,
  listen,
  withMessages,
  type LineFilter,
} from "../../../webview/messages/lines.ts";
import { partWords, typeText } from "../../../webview/messages/words.ts";
import { SAMPLE_MS, samplePool } from "../samplePool.ts";

const view = samplePool(40);
const ALL: LineFilter = { group: "all", text: "", isShown: undefined };

function message(parts: readonly WirePart[], changed: Partial<WireMessage> = {}): WireMessage {
  return {
    number: 1,
    atMs: SAMPLE_MS,
    from: "10.1.0.0:8301",
    to: "10.1.0.3:8301",
    protocol: "udp",
    sizeBytes: 60,
    framing: [],
    parts,
    problem: "",
    ...changed,
  };
}

const PING = message([{ type: "ping", SeqNo: 42, Node: "web-1" }]);
const RUMOURS = message(
  [
    { type: "ackResp", SeqNo: 42 },
    { type: "suspect", Node: "web-9", From: "srv-2", Incarnation: 3 },
    { type: "suspect", Node: "web-8", From: "srv-2", Incarnation: 1 },
  ],
  { from: "10.1.0.3:8301", to: "10.1.0.0:8301" },
);

it.each<[WirePart, string]>([
  [{ type: "ping", SeqNo: 42, Node: "web-1" }, "Ping to web-1 #42"],
  [{ type: "indirectPing", SeqNo: 43, Node: "web-1" }, "Asks for a ping to web-1 #43"],
  [{ type: "dead", Node: "web-1", From: "web-1", Incarnation: 3 }, "web-1 is leaving (incarnation 3)"],
  [
    { type: "dead", Node: "web-1", From: "srv-1", Incarnation: 3 },
    "srv-1 reports web-1 as dead (incarnation 3)",
  ],
  [{ type: "pushPull", header: { Join: false, Nodes: 0 } }, "Asks for the member list and sends none"],
  [{ type: "pushPull", header: { Join: true, Nodes: 1 } }, "Sends a list of 1 member, to join"],
  [{ type: "user", serf: "userEvent", body: { Name: "deploy" } }, "Event deploy"],
  [
    {
      type: "user",
      serf: "relay",
      header: { DestName: "web-1" },
      inner: { serf: "queryResponse", body: { From: "srv-1" } },
    },
    "For web-1: srv-1 answers a query",
  ],
  [{ type: "user", raw: "5 bytes" }, "Application data"],
])("says %j in a few words", (part, words) => {
  expect(partWords(part)).toBe(words);
});

it("names a packet by all that is in it", () => {
  expect(typeText(RUMOURS)).toBe("ack + suspect ×2");
  expect(typeText(message([], { problem: "the message is encrypted" }))).toBe("unreadable");
});

it("finds members by address, or by host alone if a stream has a random port, and names our guest", () => {
  const endpoints = new Endpoints();
  expect(endpoints.at(view, "10.1.0.0:8301")).toEqual({ name: "srv-1", member: 0 });
  expect(endpoints.at(view, "10.1.0.0:51234").name).toBe("srv-1");
  expect(endpoints.at(view, "10.9.0.1:8301")).toEqual({ name: "10.9.0.1:8301", member: undefined });
  expect(endpoints.at(view, "").name).toBe("Lanekeeper");
});

it("chooses by kind, by text, and by the members that the filter of all pages shows", () => {
  const lines = withMessages([], [PING, RUMOURS], view, new Endpoints());
  const ids = (filter: Partial<LineFilter>): number[] =>
    chosenLines(lines, { ...ALL, ...filter }).map(({ id }) => id);
  expect(ids({})).toEqual([1, 2]);
  expect(ids({ group: "rumours" })).toEqual([2]);
  expect(ids({ text: " WEB-9" })).toEqual([2]);
  expect(ids({ isShown: (id) => id === 3 })).toEqual([1, 2]);
  expect(ids({ isShown: (id) => id === 4 })).toEqual([]);
});

it("keeps the last thousand lines, and goes on with their numbers", () => {
  const endpoints = new Endpoints();
  const many = Array.from({ length: 900 }, () => PING);
  const lines = withMessages(withMessages([], many, view, endpoints), many, view, endpoints);
  expect([lines.length, lines[0]?.id, lines.at(-1)?.id]).toEqual([1_000, 801, 1_800]);
});

it("copies what was decoded, with names beside addresses", () => {
  const [line] = withMessages([], [PING], view, new Endpoints());
  expect(JSON.parse(linesJson(line === undefined ? [] : [line]))).toEqual({
    at: new Date(SAMPLE_MS).toISOString(),
    from: "srv-1",
    to: "web-1",
    fromAddress: "10.1.0.0:8301",
    toAddress: "10.1.0.3:8301",
    protocol: "udp",
    sizeBytes: 60,
    framing: [],
    parts: [{ type: "ping", SeqNo: 42, Node: "web-1" }],
  });
});

it("continues after the last answer, pauses while the page is hidden, and stops when it is ended", async () => {
  const asked: WireRequest[] = [];
  const heard: WireAnswer[] = [];
  const later: (() => void)[] = [];
  let isSeen = true;
  const answer = { kind: "known", latest: 9, leftOut: 0, messages: [] } as const;
  const end = listen(
    {
      ask: (filter) => {
        asked.push(filter);
        return Promise.resolve(answer);
      },
      onAnswer: (each) => heard.push(each),
      fail: (error) => expect.fail(String(error)),
      later: (action) => later.push(action),
      isSeen: () => isSeen,
    },
    "10.1.0.3:8301",
  );
  const goOn = async (): Promise<void> => {
    later.shift()?.();
    await Promise.resolve();
    await Promise.resolve();
  };
  await goOn();
  expect(later).toHaveLength(1);
  isSeen = false;
  await goOn();
  isSeen = true;
  await goOn();
  expect(asked).toEqual([{ only: "10.1.0.3:8301" }, { only: "10.1.0.3:8301", after: 9 }]);
  end();
  await goOn();
  expect([asked.length, heard.length, later.length]).toEqual([2, 2, 0]);
});
