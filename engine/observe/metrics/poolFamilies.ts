/**
 * Builds the metric families of observed pools. Label values come from the network, so their number and
 * length are bounded: small datacenters are counted together, and members get their own series only on
 * request.
 */
import { escapeControlChars } from "../../base/controlChars.ts";
import { MARKS } from "../../base/document.ts";
import { severityOf } from "../../incidents/severity.ts";
import { EVENT_KINDS } from "../../view/pool/event.ts";
import { isAnswering, isSeenWhole } from "../../view/members/poolFacts.ts";
import { countedKind } from "../../view/kinds/findingKinds.ts";
import { toPublicKind } from "../../view/kinds/publicNames.ts";
import { liveAmong } from "../../view/report/places.ts";
import { outcomeOf, OUTCOMES } from "../../view/report/verdicts.ts";
import { hasProblem, mergesIn, shareOf, type Problem, type Report } from "../../view/report/report.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { MEMBER_STATES, memberRow, stateOf, type PoolView } from "../../view/pool/poolView.ts";
import { datedCertificates } from "../../view/pool/raft.ts";
import type { Labels, MetricFamily, Sample } from "./exposition.ts";
import type { PoolCounters } from "./poolMeter.ts";

/** One pool at one moment. */
export interface PoolReading {
  /** The `pool` label. */
  readonly name: string;
  /** Distinguishes pools with the same name. */
  readonly id: string;
  /** Undefined before the first view. */
  readonly view: PoolView | undefined;
  readonly counters: PoolCounters;
  /** The report of its cluster. */
  readonly report: Report;
}

/** At most this many datacenters get their own series. The members of all smaller ones count as `(other)`. */
export const DATACENTERS_MAX = 50;
/** Maximum number of series for a pool's findings. */
const FINDINGS_MAX = 100;
const LABEL_LENGTH_MAX = 128;
/** Reaped members are not counted. */
const SHOWN_STATES = MEMBER_STATES.filter((state) => state !== "reaped");

/** A pool that has a view, with its label. */
interface ShownReading {
  readonly labels: Labels;
  readonly view: PoolView;
  /** Its share of the cluster's report. */
  readonly report: Report;
}

/** Families of all pools together, in a fixed order. */
export function poolFamilies(readings: readonly PoolReading[], withMembers = false): MetricFamily[] {
  const labelled = readings.map((reading) => ({
    reading,
    labels: { pool: poolLabel(reading, readings) },
    report: reading.view === undefined ? reading.report : shareOf(reading.report, reading.view),
  }));
  const seen = labelled.flatMap(({ reading: { view }, ...rest }) =>
    view === undefined ? [] : [{ ...rest, view }],
  );
  // While no member answers, the last known states are outdated, so these series pause.
  const current = seen.filter(({ view }) => isAnswering(view));
  const up = labelled.map(({ reading: { view }, labels }) =>
    gauge(labels, view !== undefined && isAnswering(view) ? 1 : 0),
  );

  return [
    family(
      "lanekeeper_up",
      "gauge",
      "1 while at least one member answers. While it is 0, no members are exported, and findings only if the servers report that they have no leader.",
      up,
    ),
    family(
      "lanekeeper_verdict",
      "gauge",
      "1 for the verdict on the pool: merged, trouble, unknown (can't tell), or well.",
      labelled.flatMap(({ labels, report }) =>
        OUTCOMES.map((verdict) => gauge({ ...labels, verdict }, Number(verdict === outcomeOf(report)))),
      ),
    ),
    checkFamily(labelled),
    problemFamily(labelled),
    errorFamily(labelled),
    infoFamily(seen),
    ...stateFamilies(current),
    // An API that gives no list may still say that nobody leads.
    findingFamily(seen.filter(({ report }) => !hasProblem(report, "silent"))),
    ...answerFamilies(seen),
    raftFamily(current),
    certificateFamily(current),
    ...trafficFamilies(seen),
    ...eventFamilies(labelled.map(({ reading: { counters }, labels }) => ({ counters, labels }))),
    ...(withMembers ? memberFamilies(current) : []),
  ];
}

function checkFamily(pools: readonly Omit<ShownReading, "view">[]): MetricFamily {
  return family(
    "lanekeeper_check",
    "gauge",
    "1 for the status of each row of the report: error, warning, unchecked, or ok.",
    pools.flatMap(({ labels, report }) =>
      report.rows.flatMap((row) =>
        MARKS.map((status) => gauge({ ...labels, check: row.check, status }, Number(status === row.status))),
      ),
    ),
  );
}

function problemFamily(pools: readonly Omit<ShownReading, "view">[]): MetricFamily {
  const samplesOf = ({ check, status, subject }: Problem, labels: Labels): Sample[] => {
    const places = subject.kind === "link" ? subject.between.slice(1) : datacentersIn(subject);
    return (places.length === 0 ? [""] : places).map((dc) =>
      gauge({ ...labels, check, status, subject: subject.kind, dc: labelText(dc) }, 1),
    );
  };

  return family(
    "lanekeeper_problem",
    "gauge",
    "1 for each row of the report and datacenter with a problem. For a link, dc is the end that isn't reached.",
    pools.flatMap(({ labels, report }) =>
      distinct(report.problems.flatMap((problem) => samplesOf(problem, labels))).slice(0, FINDINGS_MAX),
    ),
  );
}

function errorFamily(pools: readonly Omit<ShownReading, "view">[]): MetricFamily {
  const sampleOf = (problem: Problem, labels: Labels): Sample => {
    const kind = toPublicKind(countedKind(problem.finding ?? problem));
    return gauge({ ...labels, check: problem.check, kind, severity: severityOf(problem) }, 1);
  };

  return family(
    "lanekeeper_error",
    "gauge",
    "1 for each kind of error in a row of the report, by its severity: warning for single clients, else critical.",
    pools.flatMap(({ labels, report }) =>
      distinct(report.problems.flatMap((each) => (each.status === "error" ? sampleOf(each, labels) : []))),
    ),
  );
}

function infoFamily(seen: readonly ShownReading[]): MetricFamily {
  return family(
    "lanekeeper_pool",
    "info",
    "Name and kind of the pool, and how it is observed.",
    seen.map(({ labels, view: { info } }) => ({
      suffix: "_info",
      labels: infoLabels(labels, info),
      value: 1,
    })),
  );
}

/** Who is in the pool, and what is wrong with it. */
function stateFamilies(seen: readonly ShownReading[]): MetricFamily[] {
  return [
    family(
      "lanekeeper_members",
      "gauge",
      "Members by datacenter and state, as reported by the members that were asked.",
      seen.flatMap(memberCounts),
    ),
    family(
      "lanekeeper_cross_dc_members",
      "gauge",
      "Members of other datacenters in a LAN pool, or those that a merge brought in. Can be 0 during a merge.",
      seen.map(({ labels, view }) => gauge(labels, crossing(view))),
    ),
    family(
      "lanekeeper_mixed",
      "gauge",
      "1 while the pool has merged, or may have, until that is undone. A federation that may be intended doesn't count.",
      seen.map(({ labels, report }) => gauge(labels, mergesIn(report).length > 0 ? 1 : 0)),
    ),
    family(
      "lanekeeper_accusations",
      "gauge",
      "Open suspicions whose accuser Lanekeeper heard in gossip. 0 with an API.",
      seen.map(({ labels, view }) => gauge(labels, view.accusations.length)),
    ),
  ];
}

function findingFamily(seen: readonly ShownReading[]): MetricFamily {
  return family(
    "lanekeeper_findings",
    "gauge",
    "Findings by kind and certainty. Kinds P, R, W, M, H and B are merged pools; others, such as udpBlocked, name a problem.",
    seen.flatMap(findingCounts),
  );
}

/** Who was asked, and when somebody last answered. */
function answerFamilies(seen: readonly ShownReading[]): MetricFamily[] {
  return [
    family(
      "lanekeeper_seen_whole",
      "gauge",
      "0 while members may be missing, as under ACLs, or a permission in Kubernetes is. Then a merge, or the warning before it, may be missed.",
      seen.map(({ labels, view }) => gauge(labels, Number(isSeenWhole(view)))),
    ),
    family(
      "lanekeeper_vantages",
      "gauge",
      "Members that Lanekeeper asks, by whether the last request was answered.",
      seen.flatMap(({ labels, view: { reporters } }) => {
        const answering = reporters.filter(({ problem }) => problem === undefined).length;
        return [
          gauge({ ...labels, answers: "yes" }, answering),
          gauge({ ...labels, answers: "no" }, reporters.length - answering),
        ];
      }),
    ),
    family(
      "lanekeeper_last_answer_timestamp_seconds",
      "gauge",
      "When a member last sent its list. time() minus this is the age of the data.",
      seen.map(({ labels, view }) => gauge(labels, answeredAtMs(view) / 1_000)),
      "seconds",
    ),
  ];
}

function raftFamily(seen: readonly ShownReading[]): MetricFamily {
  return family(
    "lanekeeper_raft_peers",
    "gauge",
    "Raft peers in the longest list that a server reported. Not exported if Raft isn't read.",
    seen.flatMap(({ labels, view: { raft = [] } }) =>
      raft.length === 0 ? [] : [gauge(labels, Math.max(...raft.map(({ peers }) => peers.length)))],
    ),
  );
}

function certificateFamily(seen: readonly ShownReading[]): MetricFamily {
  return family(
    "lanekeeper_certificate_expiry_timestamp_seconds",
    "gauge",
    "When a server's certificate expires, by its state: valid, expiring, or expired. Lanekeeper's own has no server.",
    seen.flatMap(({ labels, view }) =>
      distinct(
        datedCertificates(view.raftAnswers).map(({ server = "", state, expiresAtMs }) =>
          gauge({ ...labels, server: labelText(server), state }, expiresAtMs / 1_000),
        ),
      ).slice(0, FINDINGS_MAX),
    ),
    "seconds",
  );
}

function trafficFamilies(seen: readonly ShownReading[]): MetricFamily[] {
  const directed = (of: (view: PoolView) => readonly [out: number, into: number]): Sample[] =>
    seen.flatMap(({ labels, view }) => {
      const [out, into] = of(view);
      return [total({ ...labels, direction: "out" }, out), total({ ...labels, direction: "in" }, into)];
    });

  return [
    family(
      "lanekeeper_traffic_packets",
      "counter",
      "Datagrams that the observer sent and received. With an API: requests, and rounds that were answered.",
      directed(({ traffic }) => [traffic.packetsOut, traffic.packetsIn]),
    ),
    family(
      "lanekeeper_traffic_bytes",
      "counter",
      "Bytes that the observer sent and received. With HTTP: only paths and the bodies of answers.",
      directed(({ traffic }) => [traffic.bytesOut, traffic.bytesIn]),
      "bytes",
    ),
    family(
      "lanekeeper_traffic_streams",
      "counter",
      "TCP connections that the observer tried to open to members. 0 with an API.",
      seen.map(({ labels, view }) => total(labels, view.traffic.streamsOut)),
    ),
    family(
      "lanekeeper_unasked_packets",
      "counter",
      "Datagrams that answered no open request, were unreadable, or were dropped in a flood.",
      seen.map(({ labels, view }) => total(labels, view.traffic.packetsUnasked)),
    ),
  ];
}

function eventFamilies(pools: readonly { labels: Labels; counters: PoolCounters }[]): MetricFamily[] {
  const counted = (of: (counters: PoolCounters) => number): Sample[] =>
    pools.map(({ labels, counters }) => total(labels, of(counters)));

  return [
    family(
      "lanekeeper_events",
      "counter",
      "Events in the pool since Lanekeeper began to observe it, by kind.",
      pools.flatMap(({ labels, counters }) =>
        EVENT_KINDS.map((kind) => total({ ...labels, kind }, counters.events.get(kind) ?? 0)),
      ),
    ),
    family(
      "lanekeeper_suspicions",
      "counter",
      "Times that a member was seen as suspect. Short suspicions can be missed.",
      counted(({ events }) => events.get("memberSuspected") ?? 0),
    ),
    family(
      "lanekeeper_refutes",
      "counter",
      "Suspicions that the suspect refuted.",
      counted(({ events }) => events.get("memberRefuted") ?? 0),
    ),
    family(
      "lanekeeper_flaps",
      "counter",
      "Members that came back within a minute after they failed.",
      counted(({ flaps }) => flaps),
    ),
    family(
      "lanekeeper_rtt_seconds",
      "histogram",
      "Round-trip times of the observer's pings.",
      pools.flatMap(({ labels, counters }) => counters.rtt.samples(labels)),
      "seconds",
    ),
  ];
}

function memberFamilies(seen: readonly ShownReading[]): MetricFamily[] {
  const rows = seen.flatMap(({ labels, view }) =>
    Array.from({ length: view.count }, (_, id) => memberRow(view, id))
      .filter(({ state }) => state !== "reaped")
      .map((row) => ({ row, labels: { ...labels, member: labelText(row.name) } })),
  );

  return [
    family(
      "lanekeeper_member_alive",
      "gauge",
      "1 while the member is seen alive, 0 in any other state.",
      distinct(rows.map(({ row, labels }) => gauge(labels, row.state === "alive" ? 1 : 0))),
    ),
    family(
      "lanekeeper_member_rtt_seconds",
      "gauge",
      "Last round-trip time to the member.",
      distinct(
        rows.flatMap(({ row: { rttMs }, labels }) =>
          rttMs === undefined ? [] : [gauge(labels, rttMs / 1_000)],
        ),
      ),
      "seconds",
    ),
  ];
}

/** Keeps each series once: names may differ only in invisible characters, or only after the length limit. */
function distinct(samples: readonly Sample[]): Sample[] {
  return [...new Map(samples.map((sample) => [Object.values(sample.labels).join("\n"), sample])).values()];
}

/**
 * Members by state, for each of the largest datacenters and for all others together. A state without members
 * is 0.
 */
function memberCounts({ labels, view }: ShownReading): Sample[] {
  const byDatacenter = new Map<string, number[]>();
  for (let id = 0; id < view.count; id += 1) {
    const code = view.columns.state[id] ?? 0;
    if (stateOf(code) === "reaped") continue;
    const datacenter = labelText(view.strings[view.columns.datacenter[id] ?? 0] ?? "");
    const counts = byDatacenter.get(datacenter) ?? new Array<number>(MEMBER_STATES.length).fill(0);
    counts[code] = (counts[code] ?? 0) + 1;
    byDatacenter.set(datacenter, counts);
  }
  const largest = [...byDatacenter].sort(([, a], [, b]) => sum(b) - sum(a));
  const shown = largest.slice(0, DATACENTERS_MAX);
  const others = largest.slice(DATACENTERS_MAX).map(([, counts]) => counts);
  if (others.length > 0)
    shown.push(["(other)", MEMBER_STATES.map((_, code) => sum(others.map((each) => each[code] ?? 0)))]);
  return shown.flatMap(([dc, counts]) =>
    SHOWN_STATES.map((state) => gauge({ ...labels, dc, state }, counts[MEMBER_STATES.indexOf(state)] ?? 0)),
  );
}

function findingCounts({ labels, view, report }: ShownReading): Sample[] {
  // What another pool of the cluster overrules isn't in the report, and must not fire an alert.
  const found = liveAmong(report.problems)
    .filter(
      ({ live }) =>
        live.view.info.id === view.info.id ||
        view.findings.some(({ kind }) => kind === countedKind(live.finding)),
    )
    .map(({ live: { finding } }) => ({ ...finding, kind: countedKind(finding) }));

  const counts = new Map<string, Sample>();
  for (const { kind, certainty } of found) {
    const key = `${kind} ${certainty}`;
    if (counts.size >= FINDINGS_MAX && !counts.has(key)) continue;
    counts.set(
      key,
      gauge({ ...labels, kind: toPublicKind(kind), certainty }, (counts.get(key)?.value ?? 0) + 1),
    );
  }
  return [...counts.values()];
}

function crossing({ edges }: PoolView): number {
  return new Set(edges.filter(({ expected }) => !expected).flatMap(({ members }) => members)).size;
}

function infoLabels(labels: Labels, { kind, plane, attach, environment }: PoolView["info"]): Labels {
  return { ...labels, kind, plane, attach, environment };
}

function answeredAtMs({ reporters, atMs }: PoolView): number {
  return reporters.length === 0 ? atMs : Math.max(...reporters.map((reporter) => reporter.answeredAtMs));
}

function poolLabel({ name, id }: PoolReading, all: readonly PoolReading[]): string {
  const isShared = all.some((other) => other.id !== id && labelText(other.name) === labelText(name));
  return isShared ? `${labelText(name)} (${labelText(id)})` : labelText(name);
}

function labelText(text: string): string {
  return escapeControlChars(text).slice(0, LABEL_LENGTH_MAX);
}

function family(
  name: string,
  type: MetricFamily["type"],
  help: string,
  samples: readonly Sample[],
  unit?: MetricFamily["unit"],
): MetricFamily {
  return unit === undefined ? { name, type, help, samples } : { name, type, help, samples, unit };
}

function gauge(labels: Labels, value: number): Sample {
  return { suffix: "", labels, value };
}

function total(labels: Labels, value: number): Sample {
  return { suffix: "_total", labels, value };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => a + b, 0);
}
