/** Reads the pages of Loki, Tempo or Mimir, or Alertmanager's status: the pool's members, and a ring's instances. */
import { asList, asRecord, asText, field, parseJson, type JsonRecord } from "../../../base/foreignJson.ts";
import { msg } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { isoMs } from "../../../base/time.ts";
import { isPresent, type Member } from "../../../diagnose/evidence/member.ts";
import { isOutOfRing } from "../../../diagnose/evidence/pods.ts";
import { NO_COMMAND, type FoundRecords } from "../../../diagnose/input/text/block.ts";
import { readPaste } from "../../../diagnose/input/paste.ts";
import { findRecords } from "../../../diagnose/input/lists/records.ts";
import { hostOf, ringBit, ringsOfKeys, takesWrites } from "../../../view/members/ringRoles.ts";
import { HEARTBEAT_TIMEOUT_MS, type CopiedRing, type RingEntry } from "../../../view/pool/ringCopy.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import type { AgentReading } from "../members/answer.ts";
import { problem } from "../connection/problems.ts";

export function readMembersPage(reporter: string, body: string): Result<AgentReading, PoolProblem> {
  const json = parseJson(body);
  const cluster = json.ok ? asRecord(field(asRecord(json.value), "cluster")) : undefined;
  const isAlertmanager = cluster !== undefined;
  const { lists, stores } = json.ok ? findRecords(cluster ?? json.value, NO_COMMAND) : readHtml(body);
  const list = lists.find(({ ring }) => ring === "members" || isAlertmanager);
  if (list === undefined) return fail(noMembers(reporter, isAlertmanager || /use memberlist/.test(body)));

  const running = list.members.filter(isPresent);
  const rings = isAlertmanager ? ringBit("sil") : 0;
  return ok({
    reporter,
    self: asText(field(cluster, "name")),
    // Neither page shows who is suspected or has failed: such a member is alive until it is missing.
    members: running.map(({ name, ip, port }) => ({
      name,
      ip,
      port,
      status: "alive",
      tags: [],
      versions: [],
    })),
    partial: list.unread.length > 0 || list.command.isPartial ? notAllRead(reporter) : undefined,
    isEncrypted: undefined,
    problems: [],
    raft: undefined,
    coordinates: [],
    rings: {
      isAlertmanager,
      members: new Map(running.map(({ name, ip }) => [name, { ip, rings, ageMs: 0 }])),
      keys: [],
      strays: [],
      partitions: [],
      instances: new Map(),
      queried: new Map(),
    },
    stores: stores.map((store) => ({ ...store, from: reporter })),
  });
}

/** Undefined unless the whole page of a ring was understood. */
export function readInstances(body: string): readonly Member[] | undefined {
  const json = parseJson(body);
  const { lists } = json.ok ? findRecords(json.value, NO_COMMAND) : readHtml(body);
  const list = lists.find(({ ring }) => ring === "instances");
  if (list === undefined) return EMPTY_RING.test(body) ? [] : undefined;
  const isWhole = list.unread.length === 0 && !list.command.isPartial;
  return isWhole ? list.members.filter(({ state }) => state !== "left") : undefined;
}

/** A ring's page, as a member has served it. */
export interface RingPageRead {
  readonly ring: CopiedRing;
  /** By instance: how long it had been registered at its last heartbeat, ms. Only JSON has that. */
  readonly ages: ReadonlyMap<string, number>;
}

export function readRingPage(
  url: string,
  role: string,
  keys: readonly string[],
  body: string,
): RingPageRead | undefined {
  const listed = readInstances(body);
  if (listed === undefined) return undefined;

  const json = parseJson(body);
  const page = json.ok ? asRecord(json.value) : undefined;
  const ages = new Map<string, number>();
  const late = new Set<string>();
  for (const shard of (asList(field(page, "shards")) ?? []).map(asRecord)) {
    const id = asText(field(shard, "id")) ?? "";
    const heartbeatMs = timeIn(shard, "timestamp");
    // An instance that doesn't say has the year 1.
    const registeredMs = timeIn(shard, "registered_timestamp");
    ages.set(id, registeredMs > 0 ? Math.max(0, heartbeatMs - registeredMs) : 0);
    if (heartbeatMs > 0 && timeIn(page, "now") - heartbeatMs > HEARTBEAT_TIMEOUT_MS) late.add(id);
  }

  const instances = listed.map((each) => ({
    ...asEntry(each),
    ...(late.has(each.name) && { isLate: true as const }),
  }));
  return { ring: { from: url, url, role, instances, takesWrites: takesWrites(role, keys) }, ages };
}

function timeIn(record: JsonRecord | undefined, name: string): number {
  return isoMs(asText(field(record, name)) ?? "") ?? 0;
}

function asEntry({ agent: _agent, known: _known, state, ...place }: Member): RingEntry {
  return { ...place, state: state === "alive" || state === "failed" ? state : "leaving" };
}

/** Adds the same facts to a member list that gossip has in its store. */
export function withRings(
  reading: AgentReading,
  pages: readonly RingPageRead[],
  replicas: number | undefined,
): AgentReading {
  const { reporter: from, rings: summary, stores = [] } = reading;
  if (summary === undefined || pages.length === 0) return reading;

  const members = [...summary.members].map(([name, { ip }]) => ({ name, ip }));
  const aged = [...summary.members].map(([name, member]) => {
    const ageMs = Math.max(...pages.map(({ ages }) => ages.get(hostOf(name)) ?? 0));
    return [name, { ...member, ageMs }] as const;
  });

  const hosts = new Set(members.map(({ name }) => hostOf(name)));
  const rings = pages.map(({ ring }) => ring);
  const strays = rings
    .flatMap(({ instances }) => instances.filter(({ name }) => !hosts.has(name)))
    .map(({ name, ip, state }) => ({ key: "", id: name, ip, isUnhealthy: state === "failed" }));
  const lacksPartitions = ringsOfKeys(stores.flatMap(({ keys }) => keys)).some(
    ({ role, partitions }) => partitions && !rings.some((ring) => ring.role === role && ring.partitions),
  );
  return {
    ...reading,
    rings: { ...summary, members: new Map(aged), strays },
    ringCopy: {
      from,
      members,
      rings,
      replicas,
      isOfDistributor: replicas !== undefined,
      ...(lacksPartitions && { lacksPartitions }),
    },
  };
}

/** JSON without shards, or an HTML table that has a header but no cells. */
const EMPTY_RING = /^\s*\{\s*"shards":\s*(?:null|\[\s*\])|<th>Instance ID<(?:(?!<td)[^]){1,2000}<\/table>/;

/** The replication factor, from the metrics of a distributor. */
export function readReplicas(metrics: string): number | undefined {
  const [, count] = /^\w+_distributor_replication_factor(?:\{.*\})? ([1-9]\d?)$/m.exec(metrics) ?? [];
  return count === undefined ? undefined : Number(count);
}

/** Restarts alone can explain fewer reconnections than this. */
const RECONNECTIONS_MIN = 3;

/** A peer that has just joined is announced a few times before its first ping. */
const ANNOUNCEMENTS_MIN = 20;

/**
 * Looks for a wrong advertised address in Alertmanager's metrics. Reconnections alone don't show one, because a
 * harmless alias in the peer list causes them too. A peer that never answered a ping, or that rejoined, does.
 * Source: alertmanager cluster/cluster.go, reconnect; cluster/delegate.go.
 */
export function problemsInMetrics(
  { reporter, self, members = [] }: AgentReading,
  metrics: string,
): PoolProblem[] {
  const byPeer = (name: string): Map<string, number> => {
    const lines = metrics.matchAll(
      new RegExp(`^alertmanager_cluster_${name}(?:\\{peer="(.*)"\\})? (\\S+)$`, "gm"),
    );
    return new Map(Array.from(lines, ([, peer = "", value]) => [peer, Number(value)]));
  };
  const total = (name: string): number => byPeer(name).get("") ?? 0;

  const announced = byPeer("alive_messages_total");
  const pinged = byPeer("pings_seconds_count");
  const silent = [...announced].filter(([peer]) => peer !== self && !pinged.has(peer));
  const isReconnecting = total("failed_peers") > 0 && total("reconnections_total") >= RECONNECTIONS_MIN;
  const isInDoubt = isReconnecting
    ? silent.length > 0 || total("peers_joined_total") > announced.size
    : silent.some(([peer, times]) => times >= ANNOUNCEMENTS_MIN && members.some(({ name }) => name === peer));
  if (!isInDoubt) return [];

  return [
    problem(
      "partial",
      msg`A peer hasn't answered the pings of ${reporter}. One of the two may advertise a wrong address.`,
      msg`Check \`--cluster.advertise-address\` of each peer, and that UDP reaches it.`,
    ),
  ];
}

/** Whether the replication factor matters. Metrics are long, and three instances are a majority of up to five replicas. */
export function needsReplicas(
  instances: readonly Pick<Member, "ip" | "state" | "isJoining" | "isReadOnly">[],
  isRunning: (instance: Pick<Member, "ip">) => boolean,
): boolean {
  return (
    instances.length < 3 ||
    instances.some((each) => isOutOfRing(each) || each.isReadOnly === true || !isRunning(each))
  );
}

export function ringFailed(url: string): PoolProblem {
  return problem(
    "partial",
    msg`${url} didn't show its ring, so the health of its instances is unknown.`,
    msg`Open that page, or give the URL of another distributor.`,
  );
}

export function partitionsFailed(where: string): PoolProblem {
  return problem(
    "partial",
    msg`${where} didn't show Kafka's partitions, so it is unknown whether each has an owner.`,
    msg`Open that page, or give a gossip address.`,
  );
}

export function ringNotRead(): PoolProblem {
  return problem(
    "partial",
    msg`No pod shows the ring of the ingesters, so their health is unknown.`,
    msg`Check that an ingester or a distributor serves /ring or /ingester/ring.`,
  );
}

/** For a version or a gateway that answers with HTML although JSON was asked for. */
function readHtml(body: string): Pick<FoundRecords, "lists" | "stores"> {
  const { lists, stores } = readPaste(body, "").evidence;
  return {
    stores,
    lists: lists.map((list) => ({
      ...list,
      unread: list.coverage.unread.map(({ text }) => text),
      command: { ...NO_COMMAND, isPartial: list.isPartial },
      isCatalog: false,
    })),
  };
}

function noMembers(reporter: string, runsAlone: boolean): PoolProblem {
  return runsAlone
    ? problem("notAgent", msg`${reporter} doesn't gossip, so it is in no pool.`, "")
    : problem("notAgent", msg`${reporter} doesn't list the members of a ring.`, CHECK_PAGE);
}

export function noRingPage(reporter: string, status: number): PoolProblem {
  return status === 404
    ? problem("notAgent", msg`${reporter} has no page that lists the members of a ring (404).`, CHECK_PAGE)
    : problem("refused", msg`${reporter} refuses to list its members (${status}).`, CHECK_PAGE);
}

function notAllRead(reporter: string): PoolProblem {
  return problem("partial", msg`A part of the page of ${reporter} was not understood.`, CHECK_PAGE);
}

const CHECK_PAGE = msg`Check that a member's own HTTP port serves /memberlist (Alertmanager: /api/v2/status), without a gateway or a login page in between.`;
