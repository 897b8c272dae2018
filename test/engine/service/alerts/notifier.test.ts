import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { fail, ok } from "../../../../engine/base/result.ts";
import type { Alert } from "../../../../engine/service/alerts/alert.ts";
import { ALERT_FORMATS } from "../../../../engine/service/alerts/formats.ts";
import { parseEarlierAlerts } from "../../../../engine/service/alerts/earlierAlerts.ts";
import { Notifier } from "../../../../engine/service/alerts/notifier.ts";
import { takeOverIncidents } from "../../../../engine/incidents/track.ts";
import { MergedWatch, QUEUE } from "../../judge/gather/mergedWatch.ts";
import type { ServerList } from "../../../../engine/view/pool/serverList.ts";
import { Playback } from "../../incidents/playback.ts";
import type { WebhookFailure } from "../../../../engine/io/network/http/webhook.ts";
import type { FindingRow, PoolView } from "../../../../engine/view/pool/poolView.ts";
import { samplePool } from "../../../webview/samplePool.ts";
import { askedAt, idsOf, poolOf } from "../../../webview/overview/scenes.ts";
import { reportOn } from "../../view/judged.ts";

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
const OWNER = { label: "prod", marks: ["a1"] };
const view = samplePool(20);

const DOWN = { ...MERGE, id: "down", kind: "serversDown", sentence: "s3 is down.", firstStep: "Start it." };
const OUTAGE = { ...DOWN, id: "outage", kind: "noLeader", sentence: "Nobody leads." };

/** A watch whose receiver gives `failures` first, and accepts what comes after them. */
function watchWith(
  format: keyof typeof ALERT_FORMATS,
  failures: WebhookFailure[] = [],
  wantsTrouble = false,
) {
  const sent: (Alert & { atS: number; isEnd: boolean })[] = [];
  const warnings: string[] = [];
  const playback = new Playback();
  let nowMs = 0;

  const send = (alert: Alert) => {
    sent.push({ ...alert, atS: nowMs / 1_000, isEnd: alert.isEnd === true });
    const failure = failures.shift();
    return Promise.resolve(failure === undefined ? ok(undefined) : fail(failure));
  };
  const { kind } = ALERT_FORMATS[format];
  const notifier = new Notifier(
    { name: "the webhook", kind, wantsTrouble, send },
    { warn: (warning) => warnings.push(warning), clock: { now: () => nowMs, dateMs: () => nowMs } },
  );

  const see = async (
    findings: readonly FindingRow[],
    seconds: number,
    more: Partial<PoolView> = {},
    serverLists?: ServerList[],
  ) => {
    const report = { ...reportOn({ ...view, findings, ...more }), serverLists };
    for (let second = 0; second < seconds; second += 1) {
      nowMs = playback.nowMs;
      for (const event of playback.see(report, 1))
        notifier.handle(event, report, { owner: OWNER, pool: "dc1", atMs: nowMs });
      for (const incident of playback.tracking.open)
        notifier.remind(incident, report, { owner: OWNER, pool: "dc1", atMs: nowMs });
      await notifier.flush();
    }
  };
  const takeOver = (alerts: unknown): void => {
    for (const alert of parseEarlierAlerts(alerts)) {
      playback.tracking = takeOverIncidents(playback.tracking, [alert.incident]);
      notifier.inherit(alert);
    }
  };
  return { see, takeOver, sent, warnings, times: () => sent.map(({ atS }) => atS) };
}

const refusals = (count: number, retryAfterMs = 0): WebhookFailure[] =>
  Array.from({ length: count }, () => ({
    cause: "down",
    reason: "it answered with status 503",
    retryAfterMs,
  }));

describe("a receiver that shows each message", () => {
  it("gets a merge once, and once more when it is certain", async () => {
    const { see, sent } = watchWith("json");
    for (const findings of [[], [MERGE], [MERGE], [CERTAIN], [MERGE], [CERTAIN]]) await see(findings, 100);
    expect(sent.map(({ text }) => text)).toEqual(
      Array(2).fill("dc1: 3 members of dc2 are in the LAN pool of dc1. Remove the join."),
    );
  });

  it("gets no merge that is only possible, and no other finding", async () => {
    const { see, sent } = watchWith("json");
    await see(
      [
        { ...MERGE, certainty: "possible" },
        { ...MERGE, id: "other", kind: "nameConflict" },
      ],
      5,
    );
    expect(sent).toEqual([]);
  });

  it("gets a cluster's replaced data without asking for other troubles", async () => {
    const { see, sent } = watchWith("json");
    await see([{ ...CERTAIN, id: "replaced", kind: "replacedData", sentence: "The ID is new." }], 30);
    expect(sent.map(({ text }) => text)).toEqual([expect.stringContaining("The ID is new.")]);
  });

  it("gets other troubles on request, and that no member answers", async () => {
    const { see, sent } = watchWith("json", [], true);
    await see([DOWN, { ...DOWN, id: "perhaps", certainty: "possible" }], 10);
    const problem = { kind: "timeout", message: "", advice: "" } as const;
    const reporters = view.reporters.map((reporter) => ({ ...reporter, answeredAtMs: 1, problem }));
    await see([DOWN], 30, { reporters, info: { ...view.info, attach: "shadow" } });
    expect(sent.map(({ text }) => text)).toEqual([
      "dc1: s3 is down. Start it.",
      expect.stringContaining("No member answers"),
    ]);
  });

  it.each(["slack", "teams", "json"] as const)("hears of the end once: %s", async (format) => {
    const { see, sent } = watchWith(format, [], true);
    for (const findings of [[DOWN], [OUTAGE], []]) await see(findings, 90);
    expect(sent.slice(2).map(({ text }) => text)).toEqual(["dc1: Over: No leader"]);
  });

  it("can tell an end in JSON from a page, and which incident it ends", async () => {
    const { see, sent } = watchWith("json", [], true);
    for (const findings of [[DOWN], []]) await see(findings, 90);
    const [page, end] = sent.map((alert) => ALERT_FORMATS.json.body(alert));
    const incident = sent[0]?.incident?.id;
    expect(page).toMatchObject({ incident, finding: { kind: "serversDown" } });
    expect(page).not.toHaveProperty("ended");
    expect(end).toMatchObject({ incident, ended: true });
    expect(end).not.toHaveProperty("finding");
  });

  it("gets a merge again only if it was gone for a minute", async () => {
    const { see, times } = watchWith("json");
    for (const goneS of [55, 65]) {
      await see([MERGE], 5);
      await see([], goneS);
    }
    await see([MERGE], 5);
    // The second message is the end.
    expect(times()).toEqual([0, 125, 130]);
  });

  it("is asked again while the merge lasts, with one warning", async () => {
    const { see, times, warnings } = watchWith("json", refusals(6));
    await see([MERGE], 600);
    expect(times()).toEqual([0, 1, 6, 26, 86, 146, 206]);
    expect(warnings).toEqual([
      expect.stringContaining("status 503"),
      expect.stringContaining("now accepted"),
    ]);
  });

  it("is left alone as long as it asks, but an hour at most", async () => {
    const { see, times } = watchWith("json", [...refusals(1, 30_000), ...refusals(1, Infinity)]);
    await see([MERGE], 10);
    await see([CERTAIN], 4_000);
    expect(times()).toEqual([0, 30, 3_630]);
  });

  it("is told of a trouble that has passed while it was down, without the advice, and then of its end", async () => {
    const { see, sent } = watchWith("json", refusals(6));
    await see([MERGE], 2);
    await see([], 600);
    expect(sent.slice(6).map((alert) => ALERT_FORMATS.json.body(alert))).toMatchObject([
      {
        late: true,
        text: expect.stringMatching(/is late.* 3 members of dc2 are in the LAN pool of dc1\.$/) as string,
      },
      { ended: true },
    ]);
  });
});

describe("a receiver that keeps alerts", () => {
  it("gets the alert every minute, and its end for five minutes after it has accepted that", async () => {
    const failures: WebhookFailure[] = [];
    const { see, sent } = watchWith("alertmanager", failures);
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
      ...Array.from({ length: 11 }, (_, repeat) => `end ${191 + 30 * repeat}`),
    ]);
  });

  it("gets no more repeats of an end once the alert fires again", async () => {
    const { see, sent } = watchWith("alertmanager");
    await see([MERGE], 10);
    await see([], 100);
    await see([MERGE], 400);
    expect(sent.filter(({ isEnd }) => isEnd).map(({ atS }) => atS)).toEqual([70, 100]);
  });

  it("gets one more alert for each worsening, and the end of all", async () => {
    const { see, sent } = watchWith("alertmanager", [], true);
    for (const findings of [[DOWN], [OUTAGE], [DOWN], [OUTAGE], []]) await see(findings, 50);
    const released = { alertname: "GossipPoolTrouble", severity: "critical", cluster: "prod", pool: "dc1" };
    expect(sent.filter(({ isEnd }) => isEnd).map(({ labels }) => labels)).toEqual(
      [
        ["serversDown", "down"],
        ["noLeader", "outage"],
        ["noLeader", "outage@2"],
      ].map(([kind, finding]) => ({ ...released, kind, finding })),
    );
    expect(sent[0]).toMatchObject({ startsAtMs: 5_000, endsAtMs: 5_000 + 24 * 3_600_000 });
  });

  it("gets no second alert from a restarted watcher, but the end of the first", async () => {
    const [first, second] = [watchWith("alertmanager", [], true), watchWith("alertmanager", [], true)];
    await first.see([OUTAGE], 10);
    second.takeOver(first.sent.flatMap(ALERT_FORMATS.alertmanager.body));
    await second.see([{ ...OUTAGE, id: "other", kind: "quorumLost", sentence: "No quorum." }], 100);
    await second.see([], 40);
    expect(second.sent.map(({ labels, isEnd }) => `${labels["finding"]} ${isEnd}`)).toEqual([
      "outage false",
      "outage false",
      "outage false",
      "outage true",
    ]);
  });

  it("gets the end of a stored alert once all is read as good, but not of Prometheus's or of older releases", async () => {
    const read = (file: string) =>
      JSON.parse(readFileSync(`test/fixtures/stored/v1/${file}`, "utf8")) as object[];
    const [old, stored] = [read("alerts.json"), read("clusterAlerts.json")];
    const ofPrometheus = {
      ...stored[0],
      labels: { alertname: "GossipPoolsMixed", severity: "critical", cluster: "prod", pool: "dc1" },
    };
    const all = [...old, ...stored, ofPrometheus, null];

    const { see, takeOver, sent } = watchWith("alertmanager");
    takeOver(all);
    await see([], 300, { isSilent: true });
    await see([], 100);
    expect(sent.flatMap(({ labels, isEnd, atS }) => (isEnd ? `${labels["cluster"]} ${atS}` : []))).toEqual([
      "prod 390",
    ]);
  });

  it("gets no end while the pool doesn't answer, or the merge is still possible", async () => {
    const { see, sent } = watchWith("alertmanager");
    const problem = { kind: "timeout", message: "", advice: "" } as const;
    const reporter = { member: 0, address: "", answeredAtMs: 0, problem };
    const reporters = [{ ...reporter, states: new Uint8Array(), incarnations: new Uint32Array() }];
    await see([MERGE], 5);
    await see([], 300, { reporters });
    await see([{ ...MERGE, certainty: "possible" }], 300);
    expect(sent.map(({ isEnd }) => isEnd)).toEqual(Array(11).fill(false));
  });
});

describe("two servers of five that fail one after the other", () => {
  const subject = { kind: "datacenter", name: "fra" } as const;

  /** The findings and the view for `see`. */
  function fra(others: string, running: number, down = /^$/) {
    const pool = askedAt(poolOf("lan", { fra: `s1 s2 s3 ${others}` }), "s1");
    const members = idsOf(pool, down);
    const servers = [
      {
        cluster: "fra",
        size: members.length + running,
        running,
        leader: "s1",
        mayFail: 1,
        areFollowersRead: true,
      },
    ];
    return { ...pool, servers, findings: members.length === 0 ? [] : [{ ...DOWN, members, subject }] };
  }

  async function bothDown(format: "slack" | "alertmanager") {
    const watch = watchWith(format, [], true);
    await watch.see([], 10, fra("s4 s5:failed", 4, /s5/));
    await watch.see([], 10, fra("s4:failed s5:failed", 3, /s[45]/));
    return watch;
  }

  it.each(["slack", "alertmanager"] as const)("get an end in %s for the one that returns", async (format) => {
    const { see, sent } = await bothDown(format);
    await see([], 40, fra("s4 s5:failed", 4, /s5/));

    const ends = sent.filter(({ isEnd }, at) => (format === "slack" ? at >= 2 : isEnd));
    expect(ends.map(({ text }) => text)).toEqual([expect.stringMatching(/^dc1: s4 is back\. Still open: /)]);
    if (format === "alertmanager") expect(ends[0]?.labels).toEqual(sent[1]?.labels);
  });

  it("tell a chat once what would end their page, after they have vanished", async () => {
    const { see, sent } = await bothDown("slack");
    const pages = sent.length;
    const servers = ["s4", "s5"].map((name) => ({ name, ip: "", state: "crashed" }) as const);
    await see([], 300, fra("web-1", 3), [{ datacenter: "fra", size: 5, servers }]);

    expect(sent.slice(pages).map(({ text }) => text)).toEqual([
      expect.stringMatching(/Not read since .* This ends when s5\.fra and s4\.fra are back\./),
    ]);
  });
});

it("tells a chat once which answer ends a merge whose other side can't be read", async () => {
  const texts: string[] = [];
  const send = ({ text }: Alert) => Promise.resolve(ok(void texts.push(text)));
  const watch = new MergedWatch();
  const receiver = { name: "the webhook", kind: "chat", wantsTrouble: false, send } as const;
  const notifier = new Notifier(receiver, {
    warn: expect.unreachable,
    clock: { now: () => watch.nowMs, dateMs: () => watch.nowMs },
  });
  const see = async (seconds: number) => {
    watch.watch(seconds);
    for (const incident of watch.incidents) {
      notifier.remind(incident, watch.report, { owner: OWNER, pool: "cache", atMs: watch.nowMs });
    }
    await notifier.flush();
  };

  await see(30);
  watch.block();
  await see(60);
  expect(texts).toHaveLength(1);

  watch.set("cache", "left", QUEUE).reload();
  await see(60);
  await see(60);
  expect(texts.slice(1)).toEqual([expect.stringContaining("`lanekeeper accept CLUSTER both-clean`")]);
});
