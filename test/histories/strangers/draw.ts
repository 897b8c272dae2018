/** Draws a history in which a stranger takes over an address of the named cluster prod. */
import { SeededRandom } from "../../../engine/base/random.ts";
import { clients, HOME, servers, type Act } from "../acts.ts";

/**
 * - `lone` is a cluster of one server, and `trio` one of three. Both are called fra too.
 * - `client` is a client of such a trio.
 * - `federated` is a server of another datacenter with prod's own ID.
 */
export type StrangerKind = "lone" | "trio" | "client" | "federated";

export interface StrangerHistory {
  readonly seed: number;
  readonly agents: readonly string[];
  /** `current` is what `connect` saves. An entry of 0.6.0 has neither the datacenter nor the peers. */
  readonly entry: "current" | "0.6.0";
  /** Without a service mesh, neither cluster has an ID. */
  readonly hasMesh: boolean;
  /** The agents whose URLs the entry has. The first crashes, and the stranger gets its address. */
  readonly saved: readonly string[];
  readonly stranger: { readonly kind: StrangerKind; readonly fromS: number; readonly untilS: number };
  readonly acts: readonly (Act & { readonly atS: number })[];
  /** While two of three servers are down. */
  readonly outage: { readonly fromS: number; readonly untilS: number } | undefined;
  readonly restartAtS: number | undefined;
  readonly checksAtS: readonly number[];
}

export const LENGTH_S = 480;

export function drawStrangerHistory(seed: number): StrangerHistory {
  const random = new SeededRandom(seed);
  const between = (least: number, most: number): number => least + random.below(most - least + 1);
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)] as Item;

  const all = servers(HOME, 3);
  const turn = random.below(3);
  const inOrder = [...all.slice(turn), ...all.slice(0, turn)];
  const saved = pick([inOrder, inOrder, inOrder, ["fra-web-1", ...inOrder]]);
  const [first = ""] = saved;
  const entry = pick(["current", "current", "0.6.0"] as const);
  const hasMesh = pick([true, true, false]);

  // A delay of 0 swaps the agents between two polls. The stranger may also be there before any watcher.
  const crashAtS = pick([0, between(20, 80), between(20, 80), between(20, 80)]);
  const fromS = crashAtS === 0 ? 0 : crashAtS + pick([0, 1, 3, 12, 40]);
  const untilS = pick([LENGTH_S, between(260, 320)]);
  // Without its datacenter, an entry that no watcher has used can only go by the ID.
  const kinds = ["lone", "trio", "client", "federated"] as const;
  const kind = pick(entry === "0.6.0" && fromS === 0 ? kinds.slice(0, 3) : kinds);

  const lost = first === inOrder[0] ? [pick(inOrder.slice(1))] : inOrder.toSpliced(random.below(3), 1);
  const outage = random.below(2) === 0 ? { fromS: crashAtS + pick([0, 30, 90]), untilS } : undefined;
  const returning = [first, ...(outage ? lost : [])];
  return {
    seed,
    agents: [...all, ...clients(HOME, 3), ...pick([[], servers("ams", 1)])],
    entry,
    hasMesh,
    saved,
    stranger: { kind, fromS, untilS },
    acts: [
      { atS: crashAtS, kind: "crash", agents: [first] },
      ...(outage ? [{ atS: outage.fromS, kind: "crash", agents: lost } as const] : []),
      { atS: untilS + 2, kind: "start", agents: returning },
    ],
    outage,
    restartAtS: pick([undefined, between(100, 240)]),
    checksAtS: Array.from({ length: LENGTH_S / 60 - 1 }, (_, minute) => 60 * minute + between(20, 59)),
  };
}
