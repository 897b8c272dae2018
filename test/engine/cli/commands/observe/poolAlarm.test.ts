import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { fail, ok } from "../../../../../engine/base/result.ts";
import { PoolAlarm } from "../../../../../engine/cli/commands/observe/poolAlarm.ts";
import type { WebhookFailure } from "../../../../../engine/io/network/webhook.ts";
import type { FindingRow, PoolView } from "../../../../../engine/view/view.ts";
import { samplePool } from "../../../../webview/samplePool.ts";
import { reportOn } from "../../../view/judged.ts";

const MERGE: FindingRow = {
  id: "mix/P/dc1/dc2",
  kind: "pools",
  certainty: "likely",
  sentence: "3 members of dc2 are in the LAN pool of dc1.",
  evidence: [],
  toBeCertain: "",
  firstStep: "Remove the join.",
  members: [],
  sinceMs: 0,
};
const CERTAIN = { ...MERGE, certainty: "certain" } as const;
const view = samplePool(20);

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

/** An alarm whose receiver gives `failures` first, and accepts what comes after them. */
function alarmWith(keepsAlarms: boolean, failures: WebhookFailure[] = [], wantsTrouble = false) {
  const sent: { atS: number; text: string; isEnd: boolean }[] = [];
  const warnings: string[] = [];
  let current = view;
  const alarm = new PoolAlarm(
    {
      keepsAlarms,
      wantsTrouble,
      send: ({ text, endsAtMs }) => {
        sent.push({ atS: Date.now() / 1_000, text, isEnd: endsAtMs <= Date.now() });
        const failure = failures.shift();
        return Promise.resolve(failure === undefined ? ok(undefined) : fail(failure));
      },
    },
    "dc1",
    (warning) => warnings.push(warning),
    () => ({ view: current, problems: reportOn(current).problems }),
  );
  const see = async (findings: readonly FindingRow[], seconds: number, more: Partial<PoolView> = {}) => {
    current = { ...view, findings, ...more };
    alarm.handle();
    await vi.advanceTimersByTimeAsync(seconds * 1_000);
  };
  return { see, sent, warnings, times: () => sent.map(({ atS }) => atS) };
}

const refusals = (count: number, retryAfterMs = 0): WebhookFailure[] =>
  Array.from({ length: count }, () => ({ reason: "it answered with status 503", retryAfterMs }));

describe("a receiver that shows each message", () => {
  it("gets a merge once, and once more when it is certain", async () => {
    const { see, sent } = alarmWith(false);
    for (const findings of [[], [MERGE], [MERGE], [CERTAIN], [MERGE], [CERTAIN]]) await see(findings, 100);
    expect(sent.map(({ text }) => text)).toEqual(
      Array(2).fill("dc1: 3 members of dc2 are in the LAN pool of dc1. First safe step: Remove the join."),
    );
  });

  it("gets no merge that is only possible, and no other finding", async () => {
    const { see, sent } = alarmWith(false);
    await see(
      [
        { ...MERGE, certainty: "possible" },
        { ...MERGE, id: "other", kind: "nameConflict" },
      ],
      5,
    );
    expect(sent).toEqual([]);
  });

  it("gets other troubles on request, and that no member answers", async () => {
    const { see, sent } = alarmWith(false, [], true);
    const down = {
      ...MERGE,
      id: "down",
      kind: "serversDown",
      sentence: "s3 is down.",
      firstStep: "Start it.",
    };
    await see([down, { ...down, id: "perhaps", certainty: "possible" }], 5);
    const problem = { kind: "timeout", message: "", advice: "" } as const;
    const reporters = view.reporters.map((reporter) => ({ ...reporter, answeredAtMs: 1, problem }));
    await see([down], 30, { reporters, info: { ...view.info, attach: "shadow" } });
    expect(sent.map(({ text }) => text)).toEqual([
      "dc1: s3 is down. First safe step: Start it.",
      expect.stringContaining("dc1: No member answers"),
    ]);
  });

  it("gets a merge again only if it was gone for a minute", async () => {
    const { see, times } = alarmWith(false);
    for (const goneS of [55, 65]) {
      await see([MERGE], 5);
      await see([], goneS);
    }
    await see([MERGE], 5);
    expect(times()).toEqual([0, 130]);
  });

  it("is asked again while the merge lasts, with one warning", async () => {
    const { see, times, warnings } = alarmWith(false, refusals(6));
    await see([MERGE], 600);
    expect(times()).toEqual([0, 1, 6, 26, 86, 146, 206]);
    expect(warnings).toEqual([
      expect.stringContaining("status 503"),
      expect.stringContaining("now accepted"),
    ]);
  });

  it("is left alone as long as it asks, but an hour at most", async () => {
    const { see, times } = alarmWith(false, [...refusals(1, 30_000), ...refusals(1, Infinity)]);
    await see([MERGE], 10);
    await see([CERTAIN], 4_000);
    expect(times()).toEqual([0, 30, 3_630]);
  });

  it("isn't asked after the merge has ended, and the loss is reported", async () => {
    const { see, times, warnings } = alarmWith(false, refusals(99));
    await see([MERGE], 2);
    await see([], 600);
    expect(times()).toEqual([0, 1, 6, 26]);
    expect(warnings.at(-1)).toContain("never delivered");
  });
});

describe("a receiver that keeps alarms", () => {
  it("gets the alarm every minute, and its end until it accepts that", async () => {
    const failures: WebhookFailure[] = [];
    const { see, sent } = alarmWith(true, failures);
    await see([MERGE], 130);
    await see([], 55);
    failures.push(...refusals(1));
    await see([], 600);
    expect(sent.map(({ atS, isEnd }) => (isEnd ? `end ${atS}` : atS))).toEqual([
      0,
      60,
      120,
      180,
      "end 190",
      "end 191",
    ]);
  });

  it("gets no end while the pool doesn't answer, or the merge is still possible", async () => {
    const { see, sent } = alarmWith(true);
    const problem = { kind: "timeout", message: "", advice: "" } as const;
    const reporter = { member: 0, address: "", answeredAtMs: 0, problem };
    const reporters = [{ ...reporter, states: new Uint8Array(), incarnations: new Uint32Array() }];
    await see([MERGE], 5);
    await see([], 300, { reporters });
    await see([{ ...MERGE, certainty: "possible" }], 300);
    expect(sent.map(({ isEnd }) => isEnd)).toEqual(Array(11).fill(false));
  });
});
