import { describe, expect, it } from "vitest";
import { fail, ok } from "../../../../engine/base/result.ts";
import type { Alert } from "../../../../engine/service/alerts/alert.ts";
import type { ReceiverKind } from "../../../../engine/service/alerts/formats.ts";
import type { AlertStores, StoredAlerts } from "../../../../engine/service/alerts/outbox.ts";
import type { Receiver } from "../../../../engine/service/alerts/receivers.ts";
import { Watchdog, type ClusterRound } from "../../../../engine/service/alerts/watchdog.ts";

const KINDS = ["chat", "pagerduty", "alertmanager", "script"] as const;
const SILENT = { isSilent: true };

function service(names = ["a", "b", "c"], stores?: AlertStores) {
  let nowMs = 0;
  const sent: (Alert & { to: ReceiverKind })[] = [];
  const beats: number[] = [];
  const receivers = KINDS.map((kind): Receiver => ({
    name: `the ${kind}`,
    id: kind,
    kind,
    wantsTrouble: true,
    wantsWarnings: kind !== "pagerduty",
    send: (alert) => Promise.resolve(ok(void sent.push({ ...alert, to: kind }))),
    list: () => Promise.resolve(fail({ cause: "down", reason: "", retryAfterMs: 0 })),
  }));
  const watchdog = new Watchdog(receivers, {
    clock: { now: () => nowMs, dateMs: () => nowMs },
    warn: () => undefined,
    host: "ops-1",
    stores,
    heartbeat: () => Promise.resolve(ok(void beats.push(nowMs / 1_000))),
  });

  /** `roundOf` returns undefined for a cluster that isn't judged. */
  const run = async (
    seconds: number,
    roundOf: (name: string) => Partial<ClusterRound> | undefined = () => ({}),
    tickS = 1,
  ) => {
    for (let second = 0; second < seconds; second += tickS) {
      for (const name of names) {
        const round = roundOf(name);
        if (round)
          watchdog.noteRound({
            name,
            isSilent: false,
            isStandby: false,
            undelivered: [],
            ...round,
          });
      }
      watchdog.tick();
      await new Promise(setImmediate);
      nowMs += tickS * 1_000;
    }
  };
  return {
    watchdog,
    run,
    beats,
    textsTo: (kind: ReceiverKind) => sent.flatMap(({ to, text }) => (to === kind ? text : [])),
    alerted: () => [...new Set(sent.map(({ to }) => to))],
    /** The receivers that get no alert of this cluster's own for its silence. */
    spared: (name: string) =>
      receivers.flatMap((each) => (watchdog.isSilenceTold(name, each) ? each.kind : [])),
  };
}

describe("clusters that go silent", () => {
  it("together are one alert and one end for a chat and PagerDuty", async () => {
    const { run, textsTo, alerted, spared } = service();
    await run(100, () => SILENT);
    expect([alerted(), spared("a")]).toEqual(Array(2).fill(["chat", "pagerduty"]));

    await run(50);
    expect(textsTo("chat")).toEqual([
      expect.stringMatching(/3 clusters went silent together.*a, b,? and c.*own network/),
      "Lanekeeper: Over: 3 clusters were silent together.",
    ]);
  });

  it("have their own alerts if they stay silent when another returns", async () => {
    const { run, textsTo, spared } = service();
    await run(30, () => SILENT);
    await run(50, (name) => (name === "a" ? {} : SILENT));
    expect(spared("b")).toEqual([]);
    expect(textsTo("chat").at(-1)).toMatch(/Still silent.*: b and c\.$/);
  });

  it.for([
    { when: "they are two", names: ["a", "b"], silent: /./ },
    { when: "one answers", names: ["a", "b", "c", "d"], silent: /[abc]/ },
  ])("alert each if $when", async ({ names, silent }) => {
    const { run, alerted, spared } = service(names);
    await run(60, (name) => (silent.test(name) ? SILENT : {}));
    expect([alerted(), spared("a")]).toEqual([[], []]);
  });

  it("alert each if minutes lie between them", async () => {
    const { run, alerted } = service();
    await run(200, (name) => (name === "a" ? SILENT : {}));
    await run(60, () => SILENT);
    expect(alerted()).toEqual([]);
  });

  it("alert nobody if they are back before one would have", async () => {
    const { run, alerted } = service();
    await run(15, () => SILENT);
    await run(60);
    expect(alerted()).toEqual([]);
  });
});

describe("a service", () => {
  it("that is stopped for 4 s at a time says so once, and blames neither an agent nor its network", async () => {
    const { run, textsTo, spared } = service();
    await run(25, () => ({}), 5);
    await run(200, () => SILENT, 5);
    expect(spared("a")).toEqual(KINDS);

    await run(400);
    expect(spared("a")).toEqual([]);
    expect(textsTo("chat")).toEqual([
      expect.stringContaining("ops-1 falls behind"),
      expect.stringContaining("keeps up again"),
    ]);
  });

  it("that was suspended once says nothing", async () => {
    const { run, alerted } = service();
    await run(3_600, () => ({}), 3_600);
    await run(10);
    expect(alerted()).toEqual([]);
  });

  it("calls the heartbeat each minute, until one cluster is no longer judged", async () => {
    const { run, beats, watchdog } = service();
    await run(125);
    expect(watchdog.isStalled).toBe(false);
    await run(300, (name) => (name === "a" ? undefined : {}));
    expect([beats, watchdog.isStalled]).toEqual([[0, 60, 120, 180], true]);
  });

  it("calls no heartbeat as a standby, or without a cluster", async () => {
    const [standby, idle] = [service(), service([])];
    await standby.run(70, () => ({ isStandby: true }));
    await idle.run(70);
    expect([standby.beats, idle.beats]).toEqual([[], []]);
  });

  it.for([
    ["critical", ["pagerduty", "alertmanager", "script"]],
    ["warning", ["alertmanager", "script"]],
  ] as const)(
    "tells the others of a %s alert that the chat refuses, and pauses the heartbeat",
    async ([severity, told]) => {
      const { run, beats, alerted, textsTo, watchdog } = service();
      const alert = {
        pool: "",
        text: "",
        finding: undefined,
        labels: { cluster: "a", severity },
        startsAtMs: 0,
        endsAtMs: 0,
      };
      const refused = {
        receiver: { id: "chat", name: "the chat" },
        alert,
        severity,
        reason: "it answered with status 404",
      };

      await run(20, () => ({ undelivered: [{ ...refused, waitedMs: 20_000 }] }));
      expect(alerted()).toEqual([]);
      await run(130, () => ({ undelivered: [{ ...refused, waitedMs: 30_000 }] }));
      await run(1);
      expect([alerted(), beats, watchdog.isStalled]).toEqual([told, [0, 150], false]);
      expect(textsTo("script")).toEqual([
        expect.stringContaining("Alerts about a aren't delivered to the chat: it answered with status 404."),
        expect.stringContaining("Over"),
      ]);
    },
  );

  it("doesn't repeat its own alert after a restart, and ends one whose trouble is gone", async () => {
    const files = new Map<string | undefined, StoredAlerts>();
    const stores: AlertStores = {
      storeOf: ({ id }) => ({
        isSender: () => true,
        read: () => files.get(id),
        write: (all) => void files.set(id, all),
      }),
    };
    const trouble = (id: string) => ({ id, kind: id, sentence: `${id} is broken.`, step: "Mend it." });
    const first = service([], stores);
    for (const id of ["file", "disk"]) first.watchdog.alerts.raise(trouble(id));
    await first.run(1);

    const second = service([], stores);
    second.watchdog.alerts.raise(trouble("file"));
    await second.run(130);
    expect(second.textsTo("chat")).toEqual([
      "Lanekeeper: Not seen since Lanekeeper restarted: disk is broken.",
    ]);
  });
});
