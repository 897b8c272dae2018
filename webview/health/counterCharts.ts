/** Charts of what Lanekeeper itself sends and receives. */
import { timingsOf } from "../../engine/view/members/timings.ts";
import { isReadFromMemory, type PoolView } from "../../engine/view/pool/poolView.ts";
import {
  MESSAGE_KINDS,
  stepBetween,
  type MessageKind,
  type VitalsSample,
  type VitalsStep,
} from "../../engine/view/pool/vitals.ts";
import { wholeText } from "../../engine/view/text/formatting.ts";
import { t } from "../l10n.ts";
import { SPANS_MS, type HealthChart, type Threshold } from "./series.ts";

/** Charts of the last `spanMs` before the view's moment. */
export function counterCharts(
  view: PoolView,
  samples: readonly VitalsSample[],
  spanMs: number = SPANS_MS[2],
): readonly HealthChart[] {
  const steps = stepsWithin(samples, view.atMs, spanMs);
  const whose = sourceOf(view);
  const waiting = steps.length === 0 ? t`Collecting data. The first values appear after 10 seconds.` : "";
  const missing = view.vitals === undefined ? notCounted(view) : waiting;
  const times = steps.map(({ atMs }) => atMs);

  const rates = (way: "received" | "sent", kind: MessageKind): readonly number[] => {
    const index = MESSAGE_KINDS.indexOf(kind);
    return steps.map((step) => (step[way][index] ?? 0) / step.seconds);
  };
  const common = { times, source: whose, unknown: missing };

  return [
    { ...messagesChart(rates), ...common },
    { ...probesChart(rates), ...common },
    { ...rttChart(steps), ...common, source: rttSourceOf(view), threshold: probeTimeout(view) },
    healthChart(view, steps, common),
    bytesChart(view, steps, common),
  ];
}

type Common = Pick<HealthChart, "times" | "source" | "unknown">;
type Drawn = Omit<HealthChart, keyof Common>;
type Rates = (way: "received" | "sent", kind: MessageKind) => readonly number[];

function messagesChart(rates: Rates): Drawn {
  return {
    id: "messages",
    title: t`Gossip messages received, by type`,
    meaning: t`Every member forwards each suspicion, refutation, and death a few times. Suspect and alive together mean that a member refutes. Dead without alive means that a member is gone.`,
    unit: t`messages per second`,
    metrics: "memberlist.msg.suspect, .alive, .dead; memberlist.pushPullNode",
    series: [
      { label: t`suspect`, state: "suspect", values: rates("received", "suspect") },
      { label: t`alive`, state: "alive", values: rates("received", "alive") },
      { label: t`dead`, state: "failed", values: rates("received", "dead") },
      { label: t`Serf`, values: rates("received", "user") },
      { label: t`push/pull`, values: rates("received", "pushPull") },
    ],
  };
}

function probesChart(rates: Rates): Drawn {
  return {
    id: "probes",
    title: t`Probes and answers`,
    meaning: t`Members are probed in turn. Fewer answers than pings means packet loss, or a slow or failed member. Other members are then asked to ping it, and reply with a nack if they get no answer either.`,
    unit: t`messages per second`,
    metrics: "memberlist.probeNode, memberlist.degraded.probe",
    series: [
      { label: t`pings sent`, values: rates("sent", "ping") },
      { label: t`answers received`, values: rates("received", "ack") },
      { label: t`indirect pings sent`, values: rates("sent", "indirectPing") },
      { label: t`nacks received`, values: rates("received", "nack") },
    ],
  };
}

function rttChart(steps: readonly VitalsStep[]): Drawn {
  return {
    id: "rtt",
    title: t`Round-trip times of answered pings`,
    meaning: t`Half of the pings are answered within p50, and 99 of 100 within p99. If only p99 rises, a single member or connection is slow.`,
    unit: t`ms, up to 25 % too high`,
    metrics: "memberlist.probeNode",
    isLog: true,
    series: [
      { label: "p50", values: steps.map(({ rtt }) => rtt?.p50) },
      { label: "p99", values: steps.map(({ rtt }) => rtt?.p99) },
    ],
  };
}

function healthChart(view: PoolView, steps: readonly VitalsStep[], common: Common): HealthChart {
  const isKnown = view.vitals?.health !== undefined;
  const unknown = isKnown
    ? common.unknown
    : t`Members don't publish their health score. It is known only for Lanekeeper's own members, or from an agent's metrics.`;

  return {
    id: "health",
    title: t`Lifeguard health score`,
    meaning: t`A member that misses expected answers assumes that it is slow itself: it probes less often and gives suspected members more time. One high score points to a busy machine, many to a busy network.`,
    unit: t`0 is healthy, 7 is worst`,
    metrics: "memberlist.health.score",
    threshold: PATIENCE,
    ...common,
    unknown,
    series: [
      { label: t`worst`, values: steps.map(({ health }) => health?.worst) },
      {
        label: t`mean`,
        values: steps.map(({ health }) =>
          health === undefined || health.members === 0 ? undefined : health.sum / health.members,
        ),
      },
    ],
  };
}

function bytesChart(view: PoolView, steps: readonly VitalsStep[], common: Common): HealthChart {
  const threshold = byteBudget(view);
  const unknown =
    view.vitals !== undefined && view.vitals.bytes === undefined
      ? t`Test clusters don't report bytes per second.`
      : common.unknown;

  return {
    id: "bytes",
    title: t`Bytes over UDP and TCP`,
    meaning: t`UDP gossip is steady. A push/pull sends the whole member list over TCP, which causes the spikes.`,
    unit: t`bytes per second`,
    metrics: "memberlist.udp.sent, .received; memberlist.tcp.sent, .received",
    ...common,
    ...(threshold === undefined ? {} : { threshold }),
    unknown,
    series: [
      { label: t`in`, values: steps.map(({ bytes, seconds }) => perSecond(bytes?.in, seconds)) },
      { label: t`out`, values: steps.map(({ bytes, seconds }) => perSecond(bytes?.out, seconds)) },
    ],
  };
}

function perSecond(count: number | undefined, seconds: number): number | undefined {
  return count === undefined ? undefined : count / seconds;
}

/** Describes who counted a chart's values; "" if nobody did. */
function sourceOf({ info: { attach } }: PoolView): string {
  if (attach === "shadow") return t`Lanekeeper's guest, from its requests and the answers to them`;
  if (attach === "member") return t`Lanekeeper's observer in the pool`;
  return attach === "cluster" || attach === "simulation" ? t`all members of the test cluster together` : "";
}

/** In a test cluster, only the first member's pings are measured. */
function rttSourceOf(view: PoolView): string {
  return isReadFromMemory(view) ? t`the first member of the test cluster` : sourceOf(view);
}

function notCounted({ info: { attach } }: PoolView): string {
  if (attach === "api")
    return t`An agent's API doesn't report this per second. The agent's own metrics are above.`;
  return attach === "recording" ? t`Recordings don't contain message counts.` : t`No message counts yet.`;
}

/** A line with more points than this is not readable. */
const POINTS_MAX = 60;

/** The steps between the samples of a time span. If there are too many samples, a step covers several of them. */
function stepsWithin(samples: readonly VitalsSample[], atMs: number, spanMs: number): VitalsStep[] {
  const inside = samples.filter((sample) => sample.atMs <= atMs && sample.atMs >= atMs - spanMs);
  const every = Math.ceil(inside.length / POINTS_MAX);
  const steps: VitalsStep[] = [];
  // From the end, so that the newest sample is always drawn.
  for (let at = inside.length - 1; at - every >= 0; at -= every) {
    const before = inside[at - every];
    const after = inside[at];
    const step = before === undefined || after === undefined ? undefined : stepBetween(before, after);
    if (step !== undefined) steps.push({ ...step, ...worstOf(inside.slice(at - every + 1, at + 1)) });
  }
  return steps.reverse();
}

/** The worst health of the samples that one step covers, so that no bad moment is lost. */
function worstOf(samples: readonly VitalsSample[]): Pick<VitalsStep, "health"> {
  const scores = samples.flatMap(({ health }) => (health === undefined ? [] : [health]));
  const [first, ...others] = scores;
  if (first === undefined) return {};
  return { health: others.reduce((worst, score) => (score.worst > worst.worst ? score : worst), first) };
}

/** The threshold of the round-trip chart. */
function probeTimeout({ info, count }: PoolView): Threshold {
  const { profile, probeTimeoutMs } = timingsOf(info, count);
  return {
    value: probeTimeoutMs,
    text: t`${wholeText(probeTimeoutMs)} ms: other members are asked to ping`,
    origin: t`memberlist's default ProbeTimeout (${profile})`,
  };
}

/** Source: memberlist state.go, probeNode, and awareness.go, ScaleTimeout: a round takes (score + 1) times as long. */
const PATIENCE: Threshold = {
  value: 3,
  text: t`3: each probe takes four times as long`,
  origin: t`memberlist, ScaleTimeout (Lifeguard)`,
};

/** What a guest may send, bytes a second; undefined if there is no limit. */
function byteBudget({ info, traffic }: PoolView): Threshold | undefined {
  if (info.attach !== "shadow" || traffic.budgetBytesPerSecond === 0) return undefined;
  return {
    value: traffic.budgetBytesPerSecond,
    text: t`${wholeText(traffic.budgetBytesPerSecond)}: Lanekeeper's sending limit`,
    origin: t`Lanekeeper's limit for a guest`,
  };
}
