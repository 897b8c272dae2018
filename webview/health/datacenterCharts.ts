/** The charts of each datacenter: members by state, suspicions, and round trips. */
import { compareNames } from "../../engine/view/text/nameOrder.ts";
import { ownDatacenter, shownDatacenter } from "../../engine/view/members/datacenters.ts";
import type { EventLog, PoolEvent } from "../../engine/view/pool/event.ts";
import type { RoundTripSample } from "../../engine/view/pool/roundTrips.ts";
import {
  isReadFromMemory,
  memberName,
  stateOf,
  type MemberId,
  type MemberState,
  type PoolView,
} from "../../engine/view/pool/poolView.ts";
import { t } from "../l10n.ts";
import { spanAt, swimlanesOf } from "../../engine/incidents/past/swimlanes.ts";
import { flapsOf } from "../timeline/swimlanes.ts";
import { datacenterText, STATE_WORDS } from "../words.ts";
import type { HealthChart, Series } from "./series.ts";

export interface ChartedPool {
  readonly view: PoolView;
  readonly isStale: boolean;
  readonly nowMs: number;
  readonly log: EventLog;
  readonly samples: readonly RoundTripSample[];
}

/** A datacenter's members in one pool. */
export interface ChartedDatacenter extends ChartedPool {
  readonly name: string;
  readonly title: string;
  readonly ids: readonly MemberId[];
}

/** Each datacenter from the pool that knows it best. If that is silent, also from the WAN pool, which has its servers. */
export function datacentersIn(pools: readonly ChartedPool[]): ChartedDatacenter[] {
  const all = pools.flatMap((pool) => {
    const { view } = pool;
    const homes = Array.from({ length: view.count }, (_, id) => shownDatacenter(view, id));
    const names = new Set(homes);

    return [...names].map((name): ChartedDatacenter => {
      const ids = [...homes.keys()].filter((id) => homes[id] === name);
      const place = name === "" && names.size === 1 ? view.info.name : datacenterText(name);
      return { ...pool, name, ids, title: view.info.plane === "wan" ? t`${place}, servers only` : place };
    });
  });

  const best = new Map<string, ChartedDatacenter>();
  for (const each of all) if (bestFirst(each, best.get(each.name) ?? each) <= 0) best.set(each.name, each);

  const inWan = all.filter(({ view, isStale }) => view.info.plane === "wan" && !isStale);
  // The observed one first, then the others by name: their pools answer in any order.
  const chosen = [...best.values()];
  const others = chosen.splice(1).sort((a, b) => compareNames(a.name, b.name));
  return [...chosen, ...others].flatMap((each) => [
    each,
    ...inWan.filter(({ name }) => each.isStale && name === each.name).slice(0, 1),
  ]);
}

function bestFirst(a: ChartedDatacenter, b: ChartedDatacenter): number {
  const isOwnLan = ({ view, name }: ChartedDatacenter): boolean =>
    view.info.plane === "lan" && ownDatacenter(view) === name;
  return (
    Number(isOwnLan(b)) - Number(isOwnLan(a)) ||
    Number(a.isStale) - Number(b.isStale) ||
    Number(isApi(a)) - Number(isApi(b))
  );
}

function isApi({ view }: ChartedPool): boolean {
  return view.info.attach === "api";
}

/** The time between two points, ms. */
const STEP_MS = 15_000;

/** Charts of the last `spanMs`. A silent pool's view stands still, but its charts go on. */
export function datacenterCharts(datacenter: ChartedDatacenter, spanMs: number): HealthChart[] {
  const { view, log, isStale, nowMs } = datacenter;
  const toMs = isStale ? Math.max(nowMs, view.atMs) : view.atMs;
  const fromMs = Math.max(log.fromMs, toMs - spanMs);
  const length = Math.max(1, Math.ceil((toMs - fromMs) / STEP_MS));
  const times = Array.from({ length }, (_, i) => toMs - (length - 1 - i) * STEP_MS);

  return [
    statesChart(datacenter, times),
    eventsChart(datacenter, times),
    roundTripChart(datacenter, toMs - spanMs, toMs),
  ];
}

/** Leaves a gap wherever the pool didn't answer. A flat line there would look healthy. */
function whileHeard(
  { log, view, isStale }: ChartedPool,
  times: readonly number[],
  valueAt: (atMs: number) => number,
): Series["values"] {
  const turns = log.events.filter(({ kind }) => kind === "poolSilent" || kind === "poolAnswers");
  return times.map((atMs) => {
    const isSilent = turns.findLast((turn) => turn.atMs <= atMs)?.kind === "poolSilent";
    return isSilent || (isStale && atMs >= view.atMs) ? undefined : valueAt(atMs);
  });
}

function sourceOf(pool: ChartedPool): string {
  return isApi(pool) ? t`the agent's member list, which has no suspicions` : t`events that Lanekeeper saw`;
}

function statesChart(datacenter: ChartedDatacenter, times: readonly number[]): HealthChart {
  const { view, log, ids } = datacenter;

  // Most members have no event, and have been in their present state all along.
  const lanes = new Map(swimlanesOf(log, view.atMs).map((lane) => [lane.member, lane]));
  const changed = ids.flatMap((id) => lanes.get(memberName(view, id)) ?? []);
  const unchanged = ids.filter((id) => !lanes.has(memberName(view, id)));
  const steady = new Map<MemberState, number>();
  for (const state of unchanged.map((id) => stateOf(view.columns.state[id])))
    steady.set(state, (steady.get(state) ?? 0) + 1);

  const line = (state: MemberState): Series => ({
    label: STATE_WORDS[state],
    state,
    values: whileHeard(
      datacenter,
      times,
      (atMs) =>
        (steady.get(state) ?? 0) + changed.filter((lane) => spanAt(lane, atMs)?.state === state).length,
    ),
  });

  return {
    id: "states",
    title: t`Members by state`,
    unit: t`members`,
    meaning: t`A member that fails or leaves stays in the list until it is reaped. A gap means that the pool didn't answer.`,
    source: sourceOf(datacenter),
    isCount: true,
    times,
    series: [line("alive"), ...(isApi(datacenter) ? [] : [line("suspect")]), line("failed"), line("left")],
    unknown: "",
  };
}

function eventsChart(datacenter: ChartedDatacenter, times: readonly number[]): HealthChart {
  const { view, log, ids } = datacenter;
  const names = new Set(ids.map((id) => memberName(view, id)));
  const events = log.events.filter(({ member, sequel }) => names.has(member) && sequel === undefined);

  const count = (some: readonly PoolEvent[]): Series["values"] =>
    whileHeard(
      datacenter,
      times,
      (toMs) => some.filter(({ atMs }) => atMs > toMs - STEP_MS && atMs <= toMs).length,
    );
  const countKind = (wanted: PoolEvent["kind"]): Series["values"] =>
    count(events.filter(({ kind }) => kind === wanted));

  const suspicions: readonly Series[] = [
    { label: t`suspected`, state: "suspect", values: countKind("memberSuspected") },
    { label: t`refuted`, state: "alive", values: countKind("memberRefuted") },
  ];
  return {
    id: "events",
    title: isApi(datacenter) ? t`Failures` : t`Suspicions and failures`,
    unit: t`per ${STEP_MS / 1_000} seconds`,
    meaning: t`As many refutations as suspicions mean that the suspicions were wrong, so look for slow members. A flap is a member that came back within a minute of being marked failed.`,
    metrics: "serf.member.failed, .flap",
    source: sourceOf(datacenter),
    isCount: true,
    times,
    series: [
      ...(isApi(datacenter) ? [] : suspicions),
      { label: t`failed`, state: "failed", values: countKind("memberFailed") },
      { label: t`flapped`, values: count(flapsOf(events)) },
    ],
    unknown: "",
  };
}

function roundTripChart(datacenter: ChartedDatacenter, fromMs: number, toMs: number): HealthChart {
  const { view, name, isStale } = datacenter;
  const samples = datacenter.samples.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
  if (isStale && samples.at(-1)?.atMs !== toMs)
    samples.push({ atMs: toMs, answeredPings: 0, datacenters: [] });
  const measured = samples.map(({ datacenters }) => datacenters.find((each) => each.datacenter === name));

  return {
    id: "roundTrips",
    title: t`Round trips`,
    unit: isReadFromMemory(view) ? t`ms, from the first member` : t`ms, from this machine`,
    meaning: t`If only the slowest rises, one member or its connection is slow. If the median rises, the whole way there is.`,
    source: t`the latest answered ping of each alive member`,
    times: samples.map(({ atMs }) => atMs),
    series: [
      { label: t`median`, values: measured.map((each) => each?.medianMs) },
      { label: t`slowest`, values: measured.map((each) => each?.slowestMs) },
    ],
    unknown: measured.some((each) => each !== undefined) ? "" : whyUnmeasured(datacenter),
  };
}

function whyUnmeasured(pool: ChartedPool): string {
  if (isApi(pool)) return t`Round trips and suspicions need gossip. Observe a member's gossip address too.`;
  return pool.view.info.attach === "recording"
    ? t`Not charted for recordings.`
    : t`No ping was answered in this time.`;
}
