import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { PoolHistory } from "../../../../engine/observe/recording/history.ts";
import { msg, textOf } from "../../../../engine/base/message.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { LineDecoder } from "../../../../engine/observe/recording/decode.ts";

import { RecordingReader } from "../../../../engine/observe/recording/reader.ts";
import { Redactor } from "../../../../engine/observe/recording/redact.ts";
import type { RecordedUpdate } from "../../../../engine/observe/recording/updateSink.ts";
import { RecordingWriter } from "../../../../engine/observe/recording/writer.ts";
import { ViewFold } from "../../../../engine/view/pool/delta.ts";
import type { ServerSummary } from "../../../../engine/view/pool/raft.ts";
import type { Subject } from "../../../../engine/view/kinds/subject.ts";
import { memberRow, type PoolView } from "../../../../engine/view/pool/poolView.ts";
import { samplePool } from "../../../webview/samplePool.ts";
import { INFO, sampleRecording, SampleRecording, SECRETS, START_MS } from "./sampleRecording.ts";
import { worded } from "../../../support/worded.ts";
import { runsOf } from "../../../support/longRun.ts";

function written(entries: readonly RecordedUpdate[], salt?: Uint8Array, lengthMax = 1e9): string[] {
  const lines: string[] = [];
  const redactor = salt === undefined ? undefined : new Redactor(salt);
  const writer = new RecordingWriter((line) => lines.push(line), {
    tool: "test",
    startedAtMs: START_MS,
    redactor,
    lengthMax,
  });
  for (const entry of entries) writer.handle(entry);
  writer.end("stopped");
  return lines;
}

it("tells which event ends which fault, also in a recording that says so only in words", () => {
  const line = { kind: "event", event: "fault", atMs: START_MS, member: "", by: "", incarnation: 0 } as const;
  const decoder = new LineDecoder();
  const [kill, pause, undone] = ["kill web-1", "pause web-1", "undone: kill web-1"].map((detail) =>
    decoder.event({ ...line, detail }),
  );
  expect(worded(undone)).toMatchObject({
    fault: kill?.fault,
    sequel: "undone",
    detail: "undone: kill web-1",
  });
  expect(pause?.fault).not.toBe(kill?.fault);
  expect(decoder.event({ ...line, event: "memberSuspected", detail: "confirms" }).sequel).toBe("confirms");

  const reworded = { ...line, kind: "fault", detail: "it is over", fault: 7, sequel: "undone" } as const;
  expect(read(written([{ kind: "events", events: [reworded] }])).entries).toMatchObject([
    { events: [{ fault: 7, sequel: "undone" }] },
  ]);
});

function read(lines: readonly string[]): { reader: RecordingReader; entries: RecordedUpdate[] } {
  const reader = new RecordingReader();
  const entries = lines.flatMap((line) => reader.push(line) ?? []);
  return { reader, entries: entries.filter((entry) => entry.kind !== "cluster" && entry.kind !== "journal") };
}

function lastView(entries: readonly RecordedUpdate[]): PoolView | undefined {
  let fold: ViewFold | undefined;
  for (const entry of entries) {
    if (entry.kind === "view") fold = new ViewFold(entry.view);
    else if (entry.kind === "delta") fold?.apply(entry.delta);
  }
  return fold?.view();
}

const rows = (view: PoolView | undefined): unknown[] =>
  view === undefined ? [] : Array.from({ length: view.count }, (_, id) => memberRow(view, id));

describe("a recording", () => {
  it("gives back every view, change and event that was written", () => {
    const { entries: sink } = sampleRecording();
    const { reader, entries } = read(written(sink));
    expect(reader.report).toBeUndefined();
    expect(rows(lastView(entries))).toEqual(rows(lastView(sink)));
    const events = (from: readonly RecordedUpdate[]): unknown =>
      from
        .flatMap((entry) => (entry.kind === "events" ? entry.events : []))
        .map((event) => ({
          ...event,
          // Its id has names in it.
          finding: undefined,
        }));
    expect(events(entries)).toEqual(events(sink));
    expect(lastView(entries)?.reporters).toEqual(lastView(sink)?.reporters);
    expect(lastView(entries)?.findings).toEqual(lastView(sink)?.findings);
  });

  it("keeps unknown times unknown, although live times have fractions", () => {
    const observer = new Observer(INFO);
    observer.viewBuilder.table.idOf("a", START_MS);
    observer.viewBuilder.setBelief(0, "alive", 1, START_MS, 0);
    const { entries } = read(
      written([{ kind: "view", view: observer.viewBuilder.snapshot(START_MS + 0.37) }]),
    );
    expect(lastView(entries)?.columns.stateSinceMs[0]).toBe(0);
  });

  it("keeps a large view bit for bit but for rounded round trips", () => {
    const view = {
      ...samplePool(500),
      coordinates: new Map([[3, { vec: [1], error: 1, adjustment: 0, height: 0 }]]),
    };
    const [back] = read(written([{ kind: "view", view }])).entries;
    expect(
      back?.kind === "view" && { ...back.view, columns: { ...back.view.columns, rttMs: view.columns.rttMs } },
    ).toEqual(view);
  });

  it("shows what came before a line that is cut off, and says so", () => {
    const lines = written(sampleRecording().entries);
    const cut = [...lines.slice(0, -2), lines.at(-2)?.slice(0, 40) ?? ""];
    const { reader, entries } = read(cut);
    expect(reader.report).toContain(`Line ${cut.length} cannot be read`);
    expect(reader.report).toContain("The part before that line is shown");
    expect(entries.length).toBeGreaterThan(2);
  });

  it("says that it was not ended when the end is missing", () => {
    const { reader } = read(written(sampleRecording().entries).slice(0, -1));
    expect(reader.report).toBe("The recording was interrupted. What was saved is shown.");
  });

  it("ends in good order at its largest size", () => {
    const lines = written(sampleRecording().entries, undefined, 2_000);
    const { reader } = read(lines);
    expect(reader.endReason).toBe("the largest size was reached");
    expect(lines.length).toBeLessThan(written(sampleRecording().entries).length);
  });

  it.each([
    ["", "It is empty."],
    ["{}", "isn't a Lanekeeper recording"],
    [
      '{"lanekeeper":"recording","version":99,"tool":"x","startedAtMs":1,"redacted":true}',
      "a newer Lanekeeper wrote it, in format 99",
    ],
  ])("refuses %j", (line, why) => {
    expect(read([line]).reader.report).toContain(why);
  });

  it("is refused where it names members, texts or tags that are not there", () => {
    const lines = written(sampleRecording().entries);
    const spoilt = lines.map((line) => line.replace('"name":[1', '"name":[1000000'));
    expect(read(spoilt).reader.problem).toContain("a text that is not there");
    const stray = lines.map((line) => line.replace('"name":"frankfurt","members":[', "$&999,"));
    expect(read(stray).reader.problem).toContain("a member that is not there");
  });
});

describe("a redacted recording", () => {
  const salt = Uint8Array.from({ length: 32 }, (_, i) => i);

  it("holds none of the names, addresses and tags that tell who runs the pool", () => {
    const text = written(sampleRecording().entries, salt).join("\n");
    for (const secret of SECRETS) expect(text).not.toContain(secret);
    expect(text).toContain("1.8.7");
    expect(text).toContain('"redacted":true');
  });

  it("hides words that no sentence of ours has, however harmless they look", () => {
    const sample = samplePool(1);
    const problem = {
      kind: "refused",
      message: "The agent refused it: Permission denied for accounting (123456789012) in Wuppertal.",
      advice: "Ask another member, or set the token of Herbert_Schmidt with enough rights.",
    } as const;
    const event = {
      atMs: START_MS,
      kind: "userEvent",
      member: "",
      by: "",
      incarnation: 0,
      detail: "deploy moonbase",
    } as const;
    const text = written(
      [
        { kind: "view", view: { ...sample, problems: [problem] } },
        { kind: "events", events: [event] },
      ],
      salt,
    ).join("\n");
    for (const secret of ["accounting", "123456789012", "Wuppertal", "Herbert", "moonbase"])
      expect(text).not.toContain(secret);
    expect(text).toContain("The agent refused it: Permission denied for x");
  });

  it("leaves every sentence of ours as it was but for the names", () => {
    const { entries } = read(written(sampleRecording().entries, salt));
    const sentences = lastView(entries)?.findings.map(({ sentence }) => textOf(sentence)) ?? [];
    const original =
      lastView(sampleRecording().entries)?.findings.map(({ sentence }) => textOf(sentence)) ?? [];
    const words = (text: string): number => text.split(/\s+/).length;
    const hidden = (text: string): number => text.match(/x[0-9a-f]{8}/g)?.length ?? 0;
    expect(sentences.map(words)).toEqual(original.map(words));
    expect(sentences.length).toBeGreaterThan(0);
    const names = (text: string): number => SECRETS.filter((secret) => text.includes(secret)).length;
    expect(sentences.map(hidden)).toEqual(original.map(names));
  });

  it("hides a name that is a common word, and keeps our words however rare, also when a file is redacted later", () => {
    const detail = msg`Quixotically, ${"network"} answers.`;
    const event = { atMs: START_MS, kind: "note", member: "", by: "", incarnation: 0, detail } as const;
    const sink: RecordedUpdate[] = [{ kind: "events", events: [event] }];
    const plain = written(sink);
    expect(plain[1]).toContain('"detail":"Quixotically, network answers."');
    for (const entries of [sink, read(plain).entries]) {
      const [, line] = written(entries, salt);
      expect(line).toMatch(/"detail":"Quixotically, x[0-9a-f]{8} answers."/);
      expect(line).not.toContain("network");
    }
  });

  it("calls the same member the same throughout, and keeps its states", () => {
    const { entries: sink } = sampleRecording();
    const { entries } = read(written(sink, salt));
    const [original, redacted] = [lastView(sink), lastView(entries)];
    expect(redacted?.columns.state).toEqual(original?.columns.state);
    const failed = entries.flatMap((entry) => (entry.kind === "events" ? entry.events : []));
    expect(failed[0]?.member).toBe(redacted === undefined ? "" : memberRow(redacted, 1).name);
    expect(redacted === undefined ? [] : memberRow(redacted, 3).datacenter).not.toBe(
      redacted === undefined ? "" : memberRow(redacted, 0).datacenter,
    );
  });

  it("calls an endpoint the same in an event as among the members, also the one that names the pool", () => {
    const sample = samplePool(1);
    const ip = sample.strings[sample.columns.ip[0] ?? 0] ?? "";
    const seed = `${ip}:8301`;
    const view: PoolView = { ...sample, info: { ...sample.info, id: seed, name: seed } };
    const event = {
      atMs: START_MS,
      kind: "memberFailed",
      member: "",
      by: seed,
      incarnation: 1,
      detail: "",
    } as const;
    const sink: RecordedUpdate[] = [
      { kind: "view", view },
      { kind: "events", events: [event] },
    ];
    const { entries } = read(written(sink, salt));
    const member = lastView(entries);
    const by = entries.flatMap((entry) => (entry.kind === "events" ? entry.events : []))[0]?.by;
    expect(by).toBe(member === undefined ? "" : memberRow(member, 0).address);
    expect(written(sink, salt).join("\n")).not.toContain(ip);
  });

  it("names nobody whatever members, datacenters and tags are called", async () => {
    const word = fc.stringMatching(/^[a-zA-Z][a-zA-Z0-9 ._-]{3,12}[a-z0-9]$/);
    await fc.assert(
      fc.property(fc.uniqueArray(word, { minLength: 3, maxLength: 3 }), fc.ipV4(), ([name, dc, tag], ip) => {
        const [a = "", b = "", c = ""] = [name, dc, tag].map((text) => `Q${text ?? ""}`);
        const sample = samplePool(1);
        const strings = [...sample.strings, a, b, c, ip];
        const at = sample.strings.length;
        const columns = {
          ...sample.columns,
          name: Uint32Array.of(at),
          datacenter: Uint32Array.of(at + 1),
          ip: Uint32Array.of(at + 3),
        };
        const view: PoolView = {
          ...sample,
          strings,
          columns,
          tagSets: [[3, at + 2]],
          problems: [
            { kind: "timeout", message: `${a} at ${ip}:8301 (${b}) is silent.`, advice: `Ask ${c}.` },
          ],
        };
        const text = written([{ kind: "view", view }], salt).join("\n");
        for (const secret of [a, b, c]) expect(text).not.toContain(secret);
        expect(text).not.toContain(`"${ip}`);
        expect(text).not.toContain(`${ip}:8301`);
      }),
    );
  });
});

describe("the reader", () => {
  const lines = written(sampleRecording().entries);

  it("refuses sentences that would grow or nest without end", () => {
    const event = {
      kind: "event",
      event: "note",
      atMs: START_MS,
      member: "",
      by: "",
      incarnation: 0,
      detail: "",
    };
    const nested = (pattern: string, depth: number): unknown =>
      depth === 0 ? "x" : { pattern, facts: [nested(pattern, depth - 1)] };
    const isRead = (sentence: unknown): boolean =>
      read([lines[0] ?? "", JSON.stringify({ ...event, sentences: [sentence] })]).entries.length > 0;
    expect([nested("{0}", 10), nested("{0}{0}", 10), nested("{0}", 100)].map(isRead)).toEqual([
      true,
      false,
      false,
    ]);
  });

  it("survives any bytes in any place", async () => {
    const runs = Number(process.env["FUZZ_CASES"] ?? runsOf(3_000));
    await fc.assert(
      fc.property(fc.nat(lines.length - 1), fc.nat(), fc.string({ maxLength: 6 }), (at, place, junk) => {
        const spoilt = lines.map((line, index) => {
          if (index !== at) return line;
          const cut = place % (line.length + 1);
          return line.slice(0, cut) + junk + line.slice(cut + junk.length);
        });
        const { entries } = read(spoilt);
        lastView(entries);
      }),
      { numRuns: Math.min(runs, 200_000) },
    );
  });

  it("survives any JSON as a line", async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        lastView(read([lines[0] ?? "", JSON.stringify(value)]).entries);
      }),
    );
  });

  it("survives any number in place of another", async () => {
    await fc.assert(
      fc.property(
        fc.nat(lines.length - 1),
        fc.nat(200),
        fc.oneof(fc.integer(), fc.double(), fc.constant(2 ** 32)),
        (at, nth, number) => {
          let seen = 0;
          const spoilt = lines.map((line, index) =>
            index === at
              ? line.replace(/\d+/g, (digits) => (seen++ === nth ? String(number) : digits))
              : line,
          );
          lastView(read(spoilt).entries);
        },
      ),
      { numRuns: runsOf(2_000) },
    );
  });
});

describe("the servers and the subjects of findings", () => {
  const remote: Required<ServerSummary> = {
    cluster: "planted-dc",
    size: 3,
    running: 1,
    gone: ["planted-server"],
    leader: "10.77.0.1:8300",
    mayHaveLeader: false,
    isPastElection: true,
    suspectPort: 8300,
    mayFail: 0,
    areFollowersRead: true,
    isNoneBehind: true,
    unready: [{ name: "planted-restarted", why: "noVote" }],
    retired: ["planted-retired"],
    rebuilt: [{ name: "planted-old", successor: "planted-new" }],
    proof: "failed",
    isProofOwn: true,
    isForwarded: true,
    isAutopilotRead: true,
    failure: "planted-agent could not answer",
    peerings: [{ name: "planted-peer", state: "failing" }],
  };
  const servers = [remote, { ...remote, leader: "" }, { ...remote, leader: undefined }];
  const subjects: Subject[] = [
    { kind: "members", names: ["ledger-db-1", "planted-client"], datacenters: ["frankfurt"] },
    { kind: "datacenter", name: "planted-a" },
    { kind: "link", between: ["planted-b", "planted-c"] },
    { kind: "sides", datacenters: ["planted-d"] },
    { kind: "source", address: "https://planted.example:8501/planted" },
  ];

  function updates(): RecordedUpdate[] {
    const sample = new SampleRecording();
    const texts = { id: "", kind: "crashed", sentence: "", evidence: [], toBeCertain: "", firstStep: "" };
    const finding = { ...texts, certainty: "certain", members: [], sinceMs: START_MS } as const;
    sample.observer.viewBuilder.set("servers", servers);
    sample.observer.viewBuilder.set(
      "findings",
      subjects.map((subject) => ({ ...finding, subject })),
    );
    sample.take(1_000);
    return sample.entries;
  }

  it("are kept for each moment, also in a saved history", () => {
    const history = new PoolHistory(1e9);
    for (const entry of updates()) history.handle(entry);
    const { entries } = read(written(history.entries()));

    expect(lastView(entries.slice(0, 1))?.servers).toMatchObject([{ leader: "ledger-db-1" }]);
    expect(lastView(entries)?.servers).toEqual(servers);
    expect(lastView(entries)?.findings.map(({ subject }) => subject)).toEqual(subjects);
  });

  it("get the pseudonyms of the members, also for names that no member has", () => {
    const lines = written(updates(), new Uint8Array(16));
    expect(lines.join()).not.toMatch(/planted|10\.77\.|ledger|frankfurt/);

    const { entries } = read(lines);
    const view = lastView(entries) ?? expect.unreachable();
    const { name, datacenter } = memberRow(view, 0);
    expect(lastView(entries.slice(0, 1))?.servers).toMatchObject([{ leader: name, cluster: datacenter }]);
    expect(view.servers?.map(({ leader }) => leader)).toEqual([
      expect.stringMatching(/:8300$/),
      "",
      undefined,
    ]);
    expect(view.findings[0]?.subject).toEqual({
      kind: "members",
      names: [name, expect.any(String)],
      datacenters: [datacenter],
    });
  });

  it("don't end the reading if a later release has another kind of subject", () => {
    const { reader, entries } = read(written(updates()).map((line) => line.replace('"link"', '"rack"')));
    expect(reader.report).toBeUndefined();
    expect(lastView(entries)?.findings[2]).not.toHaveProperty("subject");
  });
});

it("keeps a time in a redacted sentence", () => {
  const sentence = { pattern: "{0} has been silent since {1}", args: ["web-7", "2026-11-23 01:36:48Z"] };
  expect(new Redactor(new Uint8Array(16)).message(sentence)).toMatchObject({
    args: [expect.stringMatching(/^x[\da-f]{8}$/), "2026-11-23 01:36:48Z"],
  });
});
