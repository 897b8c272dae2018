/**
 * Compares one flat pool with LAN pools bridged by a WAN pool of servers. Both have the same members, and datacenters
 * are spread over the regions in turn. LAN pools never speak with each other, so it is enough to run one of them.
 */
import { plainLink, type Network, type NetworkLink } from "../../world/network.ts";
import { rounded, type Table } from "../paper/table.ts";
import { memberAddress, SwimPool } from "../../world/swimPool.ts";
import { lan, pushPullScaleMs, wan, type SwimConfig } from "../../../protocol/swim/config.ts";

export interface WanCase {
  readonly datacenters: number;
  /** All members, servers included. */
  readonly members: number;
}

export interface WanAnswer extends WanCase {
  readonly flat: PoolCost;
  readonly lanPool: PoolCost;
  readonly wanPool: PoolCost;
}

export const SERVERS_A_DATACENTER = 3;

export function compareLayouts({ datacenters, members }: WanCase, seed: number): WanAnswer {
  const here = Math.ceil(members / datacenters);
  return {
    datacenters,
    members,
    flat: measureCost(lan(), members, (member) => member % datacenters, seed),
    lanPool: measureCost(lan(), here, () => 0, seed),
    wanPool: measureCost(wan(), SERVERS_A_DATACENTER * datacenters, (server) => server % datacenters, seed),
  };
}

/** kB are 1,000 bytes. */
export function tableOf(answers: readonly WanAnswer[]): Table {
  return {
    columns: [
      "datacenters",
      "members",
      "layout",
      "kB/s a client",
      "kB/s a server",
      "kB/s between regions",
      "first knows s",
      "last knows s",
      "suspected at rest",
    ],
    rows: answers.flatMap(({ datacenters, members, flat, lanPool, wanPool }) => {
      const clients = kilo(lanPool.bytes);
      const servers = kilo(lanPool.bytes + wanPool.bytes);
      return [
        [
          datacenters,
          members,
          "flat",
          kilo(flat.bytes),
          kilo(flat.bytes),
          kilo(flat.farBytes),
          ...times(flat),
        ],
        [datacenters, members, "bridged, LAN", clients, servers, kilo(wanPool.farBytes), ...times(lanPool)],
        [datacenters, members, "bridged, WAN", "", servers, kilo(wanPool.farBytes), ...times(wanPool)],
      ];
    }),
  };
}

function times({ firstS, lastS, suspected }: PoolCost): (string | number)[] {
  return [rounded(firstS, 1), rounded(lastS, 1), suspected];
}

function kilo(bytes: number): number {
  return rounded(bytes / 1_000, 2);
}

/** One pool spread over regions: its traffic at rest, and how soon its members know that one is gone. */
export interface PoolCost {
  readonly members: number;
  /** Packets and bytes that one member sends per second. The bytes include its share of push/pulls. */
  readonly packets: number;
  readonly bytes: number;
  /** Bytes between regions in a second, sent by all members. */
  readonly farBytes: number;
  /** Seconds from a member's death until it is first declared dead, and until the last member knows. */
  readonly firstS: number;
  readonly lastS: number;
  /** Living members that somebody suspected while nothing was wrong. */
  readonly suspected: number;
}

const SETTLE_MS = 10_000;
const LOOK_MS = 20_000;
const DETECT_MS_MAX = 180_000;

/** `regionOf` gives the number of a member's region, modulo the number of regions. */
function measureCost(
  config: SwimConfig,
  n: number,
  regionOf: (member: number) => number,
  seed: number,
): PoolCost {
  const pool = new SwimPool(config, seed);
  connectRegions(pool.world.network);
  const zoneOf = (member: number): string => REGIONS[regionOf(member) % REGIONS.length] ?? "";
  pool.addConverged(
    Array.from({ length: n }, (_, member) => `member-${String(member).padStart(5, "0")}`),
    config.probeIntervalMs,
    zoneOf,
  );

  const seen = { farBytes: 0, suspects: new Set<string>(), declaredAt: new Map<string, number[]>() };
  pool.world.watch({
    onPacket(_now, from, to, bytes): void {
      if (to !== undefined && from.zone !== to.zone) seen.farBytes += bytes.length;
    },
    onEvent(now, _node, event): void {
      if (event.kind === "memberSuspected") seen.suspects.add(event.name);
      else if (event.kind === "memberDead") seen.declaredAt.get(event.member.name)?.push(now);
    },
  });

  pool.run(SETTLE_MS);
  const before = { ...pool.world.traffic };
  seen.farBytes = 0;
  pool.run(LOOK_MS);
  const seconds = LOOK_MS / 1_000;
  const { packets, packetBytes } = pool.world.traffic;
  const atRest = {
    packets: (packets - before.packets) / n / seconds,
    bytes: (packetBytes - before.packetBytes) / n / seconds,
    farBytes: seen.farBytes / seconds,
    suspected: seen.suspects.size,
  };

  const exchange = pushPullOf(pool, config, n);
  const { firstS, lastS } = measureDeaths(pool, seen.declaredAt);

  return {
    members: n,
    packets: atRest.packets,
    bytes: atRest.bytes + exchange / n,
    farBytes: atRest.farBytes + exchange * farPart(n, zoneOf),
    firstS,
    lastS,
    suspected: atRest.suspected,
  };
}

/** Bytes of all push/pulls in a second: the measured size of one, times how often they come. */
function pushPullOf(pool: SwimPool, config: SwimConfig, n: number): number {
  let bytes = 0;
  pool.world.watch({ onStreamData: ({ length }) => void (bytes += length) });
  pool.members[1]?.node.command({ kind: "join", join: 1, addresses: [memberAddress(0)] });
  pool.run(2_000);
  return (n * bytes * 1_000) / pushPullScaleMs(config.pushPullIntervalMs, n);
}

/** Mean times over a few members that die at once: too few to influence each other. */
function measureDeaths(pool: SwimPool, declaredAt: Map<string, number[]>): { firstS: number; lastS: number } {
  const n = pool.members.length;
  const victims = pool.choose(Math.max(1, Math.min(5, Math.floor(n / 20))));
  const killedAt = pool.world.now;
  const living = n - victims.length;
  declaredAt.clear();
  for (const { node } of victims) {
    declaredAt.set(node.name, []);
    node.kill();
  }
  const all = [...declaredAt.values()];
  pool.run(DETECT_MS_MAX, () => all.every(({ length }) => length >= living));
  const meanS = (which: (times: number[]) => number | undefined): number =>
    all.reduce((sum, times) => sum + (which(times) ?? Infinity) - killedAt, 0) / all.length / 1_000;
  return { firstS: meanS((times) => times[0]), lastS: meanS((times) => times[living - 1]) };
}

/** The share of all pairs of members that are in different regions. */
function farPart(n: number, zoneOf: (member: number) => string): number {
  const sizes = new Map<string, number>();
  for (let member = 0; member < n; member += 1)
    sizes.set(zoneOf(member), (sizes.get(zoneOf(member)) ?? 0) + 1);
  let near = 0;
  for (const size of sizes.values()) near += (size / n) ** 2;
  return 1 - near;
}

// Round trips between ten regions of one cloud, in ms. Source: "Latency Between AWS Global Regions", as tabulated in
// acomputerscientistlearnsaws.blogspot.com, April 2017; the mean of both directions, rounded.

const REGIONS = [
  "us-east-1",
  "us-west-1",
  "us-west-2",
  "eu-west-1",
  "eu-central-1",
  "ap-northeast-1",
  "ap-northeast-2",
  "ap-southeast-1",
  "ap-southeast-2",
  "sa-east-1",
] as const;

/** One row for each region, with the round trips to the regions before it. */
const ROUND_TRIPS_MS: readonly (readonly number[])[] = [
  [],
  [72],
  [88, 19],
  [81, 153, 137],
  [89, 167, 160, 20],
  [145, 103, 89, 212, 237],
  [178, 132, 118, 242, 266, 31],
  [217, 174, 161, 239, 326, 74, 72],
  [230, 158, 162, 310, 323, 104, 134, 175],
  [120, 193, 183, 191, 195, 257, 286, 328, 323],
];

/** Within a region: between two of its zones, measured by xkyle.com, Measuring AWS Region and AZ Latency. */
const NEAR_ROUND_TRIP_MS = 1;
/** Assumed, not measured: the variation of round trips, and the loss between regions. */
const SIGMA = 0.1;
const FAR_LOSS = 0.001;

/** Sets the links between all regions. */
function connectRegions(network: Network): void {
  for (const [row, name] of REGIONS.entries()) {
    network.connect(name, name, link(NEAR_ROUND_TRIP_MS, 0));
    for (const [column, ms] of (ROUND_TRIPS_MS[row] ?? []).entries()) {
      network.connect(name, REGIONS[column] ?? name, link(ms, FAR_LOSS));
    }
  }
}

function link(roundTripMs: number, loss: number): NetworkLink {
  return plainLink({ kind: "lognormal", medianMs: roundTripMs / 2, sigma: SIGMA }, loss);
}
