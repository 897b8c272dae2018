/** Test clusters with one fault each, read from every datacenter at several moments. */
import { SeededRandom } from "../../engine/base/random.ts";
import { READ_EVERY_MS } from "./agentApi.ts";
import type { Case, Readings, Situation, Truth } from "./case.ts";
import { FAULTS, STRANGER, type Fault } from "./faults.ts";
import { readersIn, type Reader } from "./readers.ts";
import { startCluster } from "./testCluster.ts";

const DATACENTERS = ["fra", "ams", "nyc", "sfo", "syd"];
const BEFORE_FAULT_S = 10;
/** By then the suspicions in a WAN pool have run out. */
const SETTLED_S = 200;
const MOMENTS_S = [10, 40, 70, SETTLED_S];

interface Plan {
  readonly fault: Fault;
  readonly seed: number;
  readonly names: readonly string[];
  readonly victim: string;
}

export const SIMULATED: Situation[] = FAULTS.flatMap((fault, at) =>
  fault.sizes.map((size) => {
    const seed = 10 * at + size;
    const names = DATACENTERS.slice(0, size);
    const victim = names[new SeededRandom(seed).below(size)] ?? "";
    return { name: `${fault.name} (${victim} of ${size})`, read: () => play({ fault, seed, names, victim }) };
  }),
);

export interface PlacedFault {
  readonly fault: Fault;
  readonly victim: string;
}

function play(plan: Plan): Case[] {
  const { readers, watchFor } = startWith([plan], plan.names, plan.names, plan.seed);

  return MOMENTS_S.flatMap((seconds) => {
    watchFor(seconds);
    const isSettled = seconds === SETTLED_S;
    return readers.map((reader) => ({
      name: `from ${reader.datacenter} by ${reader.way} at ${seconds} s`,
      readings: reader.readings(),
      truth: truthOf(plan, reader, isSettled),
      isSettled,
    }));
  });
}

/** What each way of reading shows from `home`, once the cluster has stopped changing. */
export function settledReadings(
  faults: readonly PlacedFault[],
  names: readonly string[],
  home: string,
): Map<string, Readings> {
  const { readers, watchFor } = startWith(faults, names, [home], 1);
  watchFor(2 * SETTLED_S);
  return new Map(readers.map(({ way, readings }) => [way, readings()]));
}

/** Starts a cluster with readers in `homes`, and injects the faults. `watchFor` counts its seconds from then. */
function startWith(
  faults: readonly PlacedFault[],
  names: readonly string[],
  homes: readonly string[],
  seed: number,
) {
  const stranger = { name: STRANGER, servers: 0, clients: 3, product: "serf" } as const;
  const datacenters = [
    ...names.map((name) => ({ name, servers: 3, clients: 2 })),
    ...(faults.some(({ fault }) => fault.inside === "merge") ? [stranger] : []),
  ];
  const { cluster, runtime } = startCluster({ product: "consul", datacenters, seed });
  const readers = homes.flatMap((name) => readersIn(cluster, name));
  const watchUntil = (endMs: number, cutOff?: string): void => {
    while (runtime.now < endMs) {
      runtime.run(Math.min(endMs, runtime.now + READ_EVERY_MS));
      for (const reader of readers) reader.poll?.(cutOff);
    }
  };

  const faultAtMs = BEFORE_FAULT_S * 1_000;
  watchUntil(faultAtMs);
  for (const { fault, victim } of faults) fault.inject(cluster, victim);

  const cutOff = faults.find(({ fault }) => fault.wan === "cut")?.victim;
  return { readers, watchFor: (seconds: number) => watchUntil(faultAtMs + seconds * 1_000, cutOff) };
}

function truthOf({ fault, names, victim }: Plan, { datacenter, way }: Reader, isSettled: boolean): Truth {
  const shows = way === "all pools" || datacenter === victim ? fault.inside : fault.outside;
  if (shows === "nothing wrong") return { victims: [], bystanders: names, shows };

  // A cut between two has no side. And a server that is cut off lists the others as failed one by one.
  const isLosingOthers = datacenter === victim && way !== "all pools" && !isSettled;
  const isEitherEnd = fault.wan === "cut" && (names.length === 2 || isLosingOthers);
  const victims = isEitherEnd ? names : [victim];
  return {
    victims: fault.inside === "merge" ? [...victims, STRANGER] : victims,
    bystanders: names.filter((name) => !victims.includes(name)),
    // Without Raft, servers that fail one by one look like the start of a cut.
    nearEnd: fault.wan || (way === "lists" && !isSettled) ? datacenter : undefined,
    isCut: fault.wan === "cut" && isSettled,
    isOneClient: shows === "failed client",
    shows: isSettled ? shows : undefined,
  };
}
