/** A cluster's troubles, played second by second to a notifier whose clocks the test sets. */
import { fail, ok } from "../../../../engine/base/result.ts";
import { takeOverIncidents } from "../../../../engine/incidents/track.ts";
import type { WebhookFailure } from "../../../../engine/io/network/http/webhook.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import type { Alert } from "../../../../engine/service/alerts/alert.ts";
import { Notifier, type NotifierOptions } from "../../../../engine/service/alerts/notifier.ts";
import type { Receiver } from "../../../../engine/service/alerts/receivers.ts";
import type { FindingRow } from "../../../../engine/view/pool/poolView.ts";
import type { Condition } from "../../../../engine/view/report/background.ts";
import { askedAt, idsOf, poolOf } from "../../../webview/overview/scenes.ts";
import { Playback } from "../../incidents/playback.ts";
import { wholeOf } from "../../view/judged.ts";

const MEMBERS = "fra-s1 fra-s2 fra-s3 web-1 web-2 web-3 web-4";
const FRA = { kind: "datacenter", name: "fra" } as const;

type Trouble = readonly [kind: FindingRow["kind"], sentence: string, members: RegExp];

export const FLAPPING_CLIENT: Trouble = ["flapping", "web-1 flaps.", /web-1/];
export const FLAPPING_SERVER_TOO: Trouble = ["flapping", "web-1 and fra-s3 flap.", /web-1|s3/];
export const DEAD_SERVER: Trouble = ["serversDown", "fra-s3 is down.", /s3/];
export const LOST_QUORUM: Trouble = ["quorumLost", "fra has lost its quorum.", /s[23]/];

export class Scene {
  readonly playback = new Playback();
  accepted: Condition[] = [];
  readonly notifier: Notifier;
  readonly warnings: string[] = [];
  /** Each attempt, also one that has failed. */
  readonly calls: (Alert & { atS: number; isAccepted: boolean })[] = [];
  /** How far the system's time is from the true one. */
  shiftMs = 0;
  answer: (alert: Alert) => Omit<WebhookFailure, "retryAfterMs"> | undefined = () => undefined;

  constructor(
    receiver: Pick<Receiver, "kind"> & Partial<Receiver>,
    options: Partial<NotifierOptions> = {},
    private readonly startMs = Date.UTC(2027, 0, 1),
  ) {
    const send = (alert: Alert) => {
      const failure = this.answer(alert);
      this.calls.push({ ...alert, atS: this.playback.nowMs / 1_000, isAccepted: failure === undefined });
      return Promise.resolve(failure ? fail({ ...failure, retryAfterMs: 0 }) : ok(undefined));
    };
    this.notifier = new Notifier(
      { name: "the webhook", wantsTrouble: true, send, ...receiver },
      {
        clusterName: "prod",
        warn: (warning) => this.warnings.push(warning),
        clock: { now: () => this.playback.nowMs, dateMs: () => this.dateMs },
        ...options,
      },
    );
  }

  get texts(): string[] {
    return this.calls.flatMap(({ isAccepted, text }) => (isAccepted ? text : []));
  }

  async see(seconds: number, ...troubles: readonly Trouble[]): Promise<void> {
    const { playback, notifier } = this;
    const report = reportWith(troubles, this.accepted);
    for (let second = 0; second < seconds; second += 1) {
      const earlier = notifier.restore(() => true, playback.tracking.open);
      playback.tracking = takeOverIncidents(playback.tracking, earlier);

      const origin = { owner: { label: "prod", marks: [] }, pool: "fra", atMs: this.dateMs };
      for (const event of playback.see(report, 1)) notifier.handle(event, report, origin);
      for (const incident of playback.tracking.open) notifier.remind(incident, report, origin);
      await notifier.flush();
    }
  }

  private get dateMs(): number {
    return this.startMs + this.playback.nowMs + this.shiftMs;
  }
}

function reportWith(troubles: readonly Trouble[], accepted: readonly Condition[]) {
  const dead = troubles.flatMap(([kind, , who]) => (kind === "flapping" ? [] : who));
  const names = MEMBERS.split(" ").map((name) =>
    dead.some((who) => who.test(name)) ? `${name}:failed` : name,
  );
  const view = askedAt(poolOf("lan", { fra: names.join(" ") }), "fra-s1");
  const running = 3 - names.filter((name) => name.endsWith("failed")).length;
  const leader = running > 1 ? "fra-s1" : "";

  const findings = troubles.map(([kind, sentence, who]): FindingRow => {
    const words = { sentence, evidence: [], toBeCertain: "", firstStep: "Look." };
    const place = kind === "flapping" ? {} : { subject: FRA };
    return { ...words, ...place, id: kind, kind, certainty: "likely", members: idsOf(view, who), sinceMs: 0 };
  });
  const servers = [
    { cluster: "fra", size: 3, running, leader, mayFail: running - 2, areFollowersRead: true },
  ];
  return makeReport({
    cluster: wholeOf({ ...view, servers, findings }),
    background: { accepted, inWaves: [] },
  });
}
