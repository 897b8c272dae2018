/**
 * Plays one history to receivers that refuse, hang and return, while the clock jumps. Each has a twin that always works.
 * Prints what each was told and has open, as JSON in the last line.
 *
 *   node test/script.mjs test/histories/play/delivery.ts SEED
 */
import { shiftDate } from "./clock.ts";

import { SeededRandom } from "../../../engine/base/random.ts";
import { PagerDuty } from "../../support/pagerDuty.ts";
import { drawHistory } from "../draw.ts";
import { HANGS, json, REFUSED, type Reply } from "../model/reply.ts";
import { play, secondsSoFar, WEBHOOK } from "./play.ts";
import type { Request } from "./transport.ts";

export interface Outcome {
  /** The alerts that it has got, and those of them without an end. */
  readonly told: readonly string[];
  readonly open: readonly string[];
}

export interface Delivery {
  readonly receivers: Readonly<Record<string, { readonly steady: Outcome; readonly shaky: Outcome }>>;
  readonly failedCalls: number;
  /** Messages that broke a rule of their receiver. */
  readonly invalid: readonly string[];
}

interface StandIn {
  /** Returns the status. */
  take(path: string, body: string): number;
  outcome(): Outcome;
}

/** Faults end this long before the history does. That is the longest pause after a hang, and the life of a late alert. */
const CALM_S = 420;
const HOUR_MS = 3_600_000;

const seed = Number(process.argv[2]);
const drawn = drawHistory(seed);
// Incidents that end in the last minutes would be compared while their messages are under way.
const history = { ...drawn, lengthS: drawn.lengthS + CALM_S, checksAtS: [] };
const random = new SeededRandom(seed);
const startMs = Date.now();
const invalid: string[] = [];

let elapsedMs = 0;

/** The receivers' clocks don't jump, and stop when the history ends. */
function trueMs(): number {
  elapsedMs = Math.max(elapsedMs, performance.now());
  return startMs + elapsedMs;
}

/** The twins are told of each other's failures, which they can't have in common. */
function isOfCluster(text: string): boolean {
  return !text.includes("Lanekeeper: ");
}

function script(): StandIn {
  const [told, open] = [new Set<string>(), new Set<string>()];
  return {
    take(_, body) {
      const { incident, ended, text } = JSON.parse(body) as { incident: string; ended?: true; text: string };
      if (ended) open.delete(incident);
      else open.add(incident);
      if (!ended && isOfCluster(text)) told.add(incident);
      return 200;
    },
    outcome: () => ({ told: [...told].sort(), open: [...open].sort() }),
  };
}

/** A chat's alerts have no ids, and a late one has other words. So it is judged by the ends that follow an alert. */
function chat(): StandIn {
  const texts: string[] = [];
  const isEnd = (text: string): boolean =>
    /^prod: (?:Over|Accepted|No longer listed|Lanekeeper reads)/.test(text);
  return {
    take(_, body) {
      texts.push((JSON.parse(body) as { text: string }).text);
      return 200;
    },
    outcome: () => ({ told: [...new Set(texts.filter(isEnd))].sort(), open: [] }),
  };
}

function pagerDuty(): StandIn {
  const service = new PagerDuty();
  return {
    take: (path, body) => service.answer(path, body, trueMs()),
    outcome() {
      invalid.push(...service.invalid);
      const keys = service.notified.flatMap(({ key, summary }) => (isOfCluster(summary) ? key : []));
      return { told: [...new Set(keys)].sort(), open: [...service.open].sort() };
    },
  };
}

/** Its twin is a script, since two Alertmanagers would be replicas. */
function alertmanager(): StandIn {
  const alerts: { labels: string; incident: string; text: string; toMs: number }[] = [];
  type Posted = {
    labels: object;
    annotations: Record<"incident" | "summary", string>;
    startsAt: string;
    endsAt: string;
  };
  const idsOf = (some: typeof alerts): string[] => [...new Set(some.map(({ incident }) => incident))].sort();
  return {
    take(_, body) {
      for (const { annotations, startsAt, endsAt, ...posted } of JSON.parse(body) as Posted[]) {
        const [labels, toMs] = [JSON.stringify(posted.labels), Date.parse(endsAt)];
        if (toMs < Date.parse(startsAt)) invalid.push(`an end before its start: ${labels}`);

        const firing = alerts.filter((each) => each.labels === labels && each.toMs > trueMs());
        for (const each of firing) each.toMs = Math.max(toMs, trueMs());
        const { incident, summary: text } = annotations;
        if (toMs > trueMs() && !firing.some((each) => each.incident === incident))
          alerts.push({ labels, incident, text, toMs });
      }
      return 200;
    },
    outcome: () => ({
      told: idsOf(alerts.filter(({ text }) => isOfCluster(text))),
      open: idsOf(alerts.filter(({ toMs }) => toMs > trueMs())),
    }),
  };
}

/** Draws what a receiver does in each stretch of up to three minutes. Undefined stands for a receiver that works. */
function drawFaults(refusal: number): () => Reply | undefined {
  const replies = [undefined, REFUSED, HANGS, json("", refusal), json("", 404), json("", 429), json("", 503)];
  const stretches: { untilS: number; reply: Reply | undefined }[] = [];
  for (let atS = 0; atS < drawn.lengthS;) {
    atS = Math.min(atS + 20 + random.below(160), drawn.lengthS);
    // A hang at the very end would need a longer calm.
    const reply = replies[random.below(replies.length)];
    stretches.push({ untilS: atS, reply: reply === HANGS && atS > drawn.lengthS - 600 ? REFUSED : reply });
  }
  return () => stretches.find(({ untilS }) => secondsSoFar() < untilS)?.reply;
}

const twins = {
  json: { steady: script(), shaky: script(), fault: drawFaults(400) },
  slack: { steady: chat(), shaky: chat(), fault: drawFaults(400) },
  // PagerDuty answers 400 only to what it will never take.
  pagerduty: { steady: pagerDuty(), shaky: pagerDuty(), fault: drawFaults(500) },
};
const lone = { shaky: alertmanager(), fault: drawFaults(400) };

type Route = readonly [origin: string, format: string, standIn: StandIn, fault?: () => Reply | undefined];
const routes: Route[] = Object.entries(twins).flatMap(([format, { steady, shaky, fault }], at) => [
  [`http://127.77.98.${at + 1}`, format, steady],
  [`http://127.77.97.${at + 1}`, format, shaky, fault],
]);
const options = routes.flatMap(([origin, format]) => [`--webhook=${origin}`, `--webhook-format=${format}`]);
routes.push([WEBHOOK, "alertmanager", lone.shaky, lone.fault]);

// Only ahead and back again, as with a machine that gets its time late.
const aheadAtS = random.below(drawn.lengthS);
const jumps = [
  { atS: aheadAtS, ms: 3 * HOUR_MS },
  { atS: Math.min(aheadAtS + 30 + random.below(300), drawn.lengthS), ms: -3 * HOUR_MS },
];
let failedCalls = 0;

function answer({ url, body }: Request): Reply | undefined {
  const date = new Date(trueMs()).toUTCString();
  if (secondsSoFar() >= (jumps[0]?.atS ?? Infinity)) shiftDate(jumps.shift()?.ms ?? 0);

  const [, , standIn, fault] = routes.find(([origin]) => origin === url.origin) ?? [];
  if (standIn === undefined) return undefined;
  const failure = fault?.();
  failedCalls += Number(failure !== undefined);
  const status = failure === undefined && body !== undefined ? standIn.take(url.pathname, body) : 200;
  return failure ?? { ...json([], status), headers: { date } };
}

const outcomes = (): Delivery["receivers"] => ({
  ...Object.fromEntries(
    Object.entries(twins).map(([format, { steady, shaky }]) => [
      format,
      { steady: steady.outcome(), shaky: shaky.outcome() },
    ]),
  ),
  alertmanager: { steady: twins.json.steady.outcome(), shaky: lone.shaky.outcome() },
});

await play(history, false, options, answer);
console.log(JSON.stringify({ receivers: outcomes(), failedCalls, invalid } satisfies Delivery));
