/** Draws a history from a seed. A change here gives every seed another history, which is why `kept.ts` keeps acts. */
import { SeededRandom } from "../../engine/base/random.ts";
import {
  clients,
  DATACENTERS,
  HOME,
  identify,
  servers,
  STRAY,
  TWIN,
  within,
  type Act,
  type Cut,
} from "./acts.ts";

export interface History {
  readonly seed: number;
  readonly agents: readonly string[];
  /** The `bootstrap_expect` of fra, if it has more servers than that. */
  readonly expected?: number | undefined;
  /** Whose Autopilot runs in fra, if not Consul's. */
  readonly autopilot?: "nomad2" | undefined;
  /** Those of them that crashed long before the watch begins. */
  readonly longDead: readonly string[];
  readonly source: Source;
  readonly episodes: readonly Episode[];
  readonly checksAtS: readonly number[];
  /** When the watcher is stopped, and for how long. */
  readonly restarts?: readonly { readonly atS: number; readonly downS: number }[];
  readonly lengthS: number;
}

/** What the user has given the watcher. Single checks get the URL, and what is accepted. */
export interface Source {
  readonly asked: string;
  /** `--federation` reads the other datacenters too. `--cidr` lets the watcher ask the other servers. */
  readonly reach: "url" | "federation" | "cidr";
  readonly acceptedLeftovers: number;
  readonly acceptedDatacenter: string | undefined;
}

/** A fault with its repair, or one operation, such as `[{ atS: 60, kind: "freeze", … }, { atS: 200, kind: "thaw", … }]`. */
export type Episode = readonly (Act & { readonly atS: number })[];

/**
 * The planned work of a history. `shrink` takes two of five servers away, `grow` adds two, `replace` exchanges two of three,
 * and `retire` ends a datacenter. `merge` is an accident with `TWIN`.
 */
type Plan = "none" | "shrink" | "grow" | "replace" | "retire" | "merge";

const LENGTH_S = 900;
/** Long enough for an acceptance to lapse, and for servers to count as retired. */
const LONG_S = 1_500;
/** The last minutes have no acts, so that every incident can end. */
const CALM_S = 240;
const RESTARTS_SEED = 1_000_000_000;
const SERVERS_SEED = 2_000_000_000;
const CLIENTS = 12;
const SPARE_SERVERS = servers(HOME, 5).slice(3);

export function isDownAt(restarts: NonNullable<History["restarts"]>, atS: number): boolean {
  return restarts.some((each) => atS >= each.atS && atS <= each.atS + each.downS);
}

export function drawHistory(seed: number): History {
  const history = new Drawing(seed).history();
  return { ...history, restarts: drawRestarts(seed, history.lengthS) };
}

/** Up to three, with numbers of their own, so that a seed has the same acts with and without them. */
function drawRestarts(seed: number, lengthS: number): NonNullable<History["restarts"]> {
  const random = new SeededRandom(seed + RESTARTS_SEED);
  const count = random.below(4);
  const shareS = Math.floor((lengthS - CALM_S) / 3);
  return Array.from({ length: count }, () => random.below(3))
    .filter((share, at, all) => all.indexOf(share) === at)
    .sort()
    .map((share) => ({
      atS: share * shareS + 10 + random.below(shareS - 80),
      downS: [1, 10, 60][random.below(3)] ?? 1,
    }));
}

class Drawing {
  private readonly random: SeededRandom;
  /** For what was added to the drawing later, so that most seeds keep their acts. */
  private readonly later: SeededRandom;
  /** Those that run when the watch begins. */
  private readonly running: readonly string[];
  private readonly leftovers: readonly string[];
  /** The servers of a datacenter that is switched off. */
  private readonly retired: readonly string[];
  private readonly plan: Plan;
  /** Those that the plan stops for good. No fault touches them, since its repair would start them. */
  private readonly doomed: readonly string[];
  private readonly asked: string;
  private readonly lengthS: number;

  constructor(private readonly seed: number) {
    this.random = new SeededRandom(seed);
    this.later = new SeededRandom(seed + SERVERS_SEED);
    const others = DATACENTERS.slice(1, this.pick([1, 2, 2, 3, 3]));
    const retired = this.chance(0.4) ? others.pop() : undefined;
    this.plan = this.pick([
      "none",
      "none",
      "none",
      "merge",
      "shrink",
      "grow",
      others.length > 0 ? "retire" : "none",
    ]);

    this.running = [
      ...servers(
        HOME,
        this.plan === "shrink" ? 5 : ["grow", "merge"].includes(this.plan) ? 3 : this.pick([3, 3, 3, 5]),
      ),
      ...clients(HOME, CLIENTS),
      ...others.flatMap((name) => [...servers(name, this.pick([1, 3])), ...clients(name, 2)]),
    ];
    const hasThree = within(this.running, HOME, "server").length === 3;
    if (this.plan === "none" && hasThree && this.later.float() < 0.4) this.plan = "replace";

    this.leftovers = clients(HOME, this.pick([0, 0, 2, 4]), CLIENTS + 1);
    this.retired = retired === undefined ? [] : servers(retired, 1);
    this.doomed = {
      none: [],
      grow: [],
      merge: [],
      shrink: SPARE_SERVERS,
      replace: servers(HOME, 3).slice(1),
      retire: within(this.running, others.at(-1) ?? ""),
    }[this.plan];
    this.asked = this.pick(["fra-srv-1", "fra-srv-2", "fra-web-1"]);
    this.lengthS = this.chance(retired === undefined && this.plan !== "shrink" ? 0.05 : 0.4)
      ? LONG_S
      : LENGTH_S;
  }

  history(): History {
    const { seed, asked, leftovers, retired, lengthS } = this;
    const churn = this.chance(0.3) ? this.churn() : [];
    const episodes = [...churn, ...this.comeback(), ...this.plannedWork(), ...this.troubles()];

    const forClient = seed % 2 === 0 ? "url" : "federation";
    const source: Source = {
      asked,
      reach: identify(asked).role === "server" ? this.pick(["url", "federation", "cidr"]) : forClient,
      acceptedLeftovers: this.chance(0.7) ? leftovers.length + churn.length : 0,
      acceptedDatacenter: retired.map(identify)[0]?.datacenter,
    };
    const checksAtS = Array.from(
      { length: lengthS / 60 - 1 },
      (_, minute) => 60 * minute + this.between(0, 59),
    );
    const longDead = [...leftovers, ...retired];
    const expected = this.plan === "shrink" ? 3 : undefined;
    return {
      seed,
      agents: [...this.running, ...longDead],
      expected,
      autopilot: this.later.float() < 0.25 ? "nomad2" : undefined,
      longDead,
      source,
      episodes,
      checksAtS,
      lengthS,
    };
  }

  /** Spread evenly, few acts would meet. So each begins while the first fault is likely to last. */
  private troubles(): Episode[] {
    const firstS = this.between(40, 200);
    const faults = Array.from({ length: this.pick([0, 1, 1, 2, 2, 3]) }, (_, index) => {
      const atS = firstS + (index === 0 ? 0 : this.between(0, 200));
      const lastsS = this.chance(0.15) ? this.between(2, 40) : this.between(150, 420);
      return this.fault(atS, Math.min(atS + lastsS, this.lengthS - CALM_S));
    });

    const count = faults.length === 0 ? 2 : this.pick([0, 1, 1, 2]);
    const operations = Array.from({ length: count }, () => this.operation(firstS + this.between(20, 230)));
    return [...faults, ...this.farLosses(firstS), ...operations.flat()];
  }

  /** A datacenter is lost. Then so is the other one, or a server of fra restarts and forgets the first. */
  private farLosses(atS: number): Episode[] {
    const [first, second] = this.some(this.far, 2).map((name) => within(this.running, name));
    if (first === undefined || !this.chance(second === undefined ? 0.15 : 0.4)) return [];

    const nextS = atS + this.between(0, 150);
    const next =
      second === undefined
        ? pair("crash", "start", this.some(this.own, 1), nextS + 60, nextS + 60 + this.between(1, 15))
        : pair("crash", "start", second, nextS, nextS + this.between(150, 300));
    return [pair("crash", "start", first, atS, atS + this.between(300, 420)), next];
  }

  private plannedWork(): Episode[] {
    const atS = this.between(30, 150);
    const secondS = atS + this.between(20, 90);
    const removal = (kind: Simple, agents: readonly string[]) => ({
      atS: secondS + this.between(50, 150),
      kind,
      agents,
    });

    switch (this.plan) {
      case "none":
        return [];
      case "grow":
        return [
          ...SPARE_SERVERS.map((name, index): Episode => [
            { atS: index === 0 ? atS : secondS, kind: "start", agents: [name] },
          ]),
          ...(this.later.float() < 0.5
            ? [pair("crash", "start", SPARE_SERVERS, secondS + 120, secondS + 400)]
            : []),
        ];
      case "replace":
        return this.doomed.map((name, index) =>
          this.replacement(name, SPARE_SERVERS.slice(index, index + 1), atS + 200 * index),
        );
      case "merge":
        return [this.merge(atS)];
      case "shrink": {
        const kind = this.pick(["crash", "leave", "leave"]);
        const stops = SPARE_SERVERS.map((name, index) => ({
          atS: index === 0 ? atS : secondS,
          kind,
          agents: [name],
        }));
        return [[...stops, removal(this.pick(["prune", "forceLeave"]), SPARE_SERVERS)]];
      }
      case "retire": {
        const ofWan = this.doomed.filter((name) => identify(name).role === "server");
        return [
          [{ atS, kind: "crash", agents: this.doomed }, removal(this.pick(["prune", "forceLeave"]), ofWan)],
        ];
      }
    }
  }

  /** The new server comes before the old one leaves, or after it. */
  private replacement(old: string, agents: readonly string[], atS: number): Episode {
    const afterS = 30 + this.later.below(90);
    const isNewFirst = this.later.float() < 0.5;
    return [
      { atS: isNewFirst ? atS : atS + afterS, kind: "start", agents },
      { atS: isNewFirst ? atS + afterS : atS, kind: "leave", agents: [old] },
    ];
  }

  /** One of the other cluster's servers may die meanwhile. Its clients leave first, and then one server after the other. */
  private merge(atS: number): Episode {
    const dead = this.some(within(TWIN, HOME, "server"), this.pick([0, 1]));
    const untilS = atS + this.between(240, 400);
    const leaving = TWIN.toReversed().filter((name) => !dead.includes(name));
    return [
      { atS, kind: "merge", agents: TWIN },
      ...dead.flatMap((name) => pair("crash", "prune", [name], atS + this.between(20, 150), untilS)),
      ...leaving.map((name, index) => ({ atS: untilS + 15 * index, kind: "leave", agents: [name] }) as const),
    ];
  }

  private fault(atS: number, untilS: number): Episode {
    const lasting = (fault: Simple, repair: Simple, agents: readonly string[]) =>
      pair(fault, repair, agents, atS, untilS);
    const cut = (agents: readonly string[], all = this.everybody): Episode => {
      const others = all.filter((name) => !agents.includes(name));
      const where: Cut = { agents, others, isOneWay: this.chance(0.4) };
      return [
        { atS, kind: "cut", ...where },
        { atS: untilS, kind: "heal", ...where },
      ];
    };
    const lose = (agents: readonly string[]) =>
      this.weigh([
        [3, () => lasting("crash", "start", agents)],
        [1, () => lasting("freeze", "thaw", agents)],
        [1, () => cut(agents)],
      ]);

    // Somebody tidies up a server that is still needed.
    const tidied = (agents: readonly string[]): Episode => [
      ...lasting("crash", "start", agents),
      { atS: Math.min(atS + 70, untilS - 1), kind: this.pick(["prune", "forceLeave"]), agents },
    ];

    const { own, far } = this;
    // The first client may be the asked one, and the last is the autoscaler's.
    const fleet = clients(HOME, CLIENTS - 2, 2);

    return this.weigh([
      [4, () => lose(this.some(own, 1))],
      [2, () => lose(this.some(own, (own.length + 1) / 2))],
      [1, () => tidied(this.some(own, 1))],
      [1, () => lasting("leave", "start", this.some(own, 1))],
      [2, () => lasting("closeRpc", "openRpc", this.some(own, 1))],
      // The first server leads, unless an earlier act has changed that.
      [3, () => lasting("closeRpc", "openRpc", ["fra-srv-1"])],
      [1, () => lose([this.asked])],
      [1, () => lose(this.some(fleet, 1))],
      [3, () => lose(this.some(fleet, this.between(6, 8)))],
      [3, () => lasting("start", "leave", [STRAY])],
      [far.length > 0 ? 4 : 0, () => lose(within(this.running, this.pick(far)))],
      [
        far.length > 0 ? 2 : 0,
        () => lose(this.some(within(this.running, this.pick(far), "server"), this.between(1, 2))),
      ],
      [
        far.length > 1 ? 2 : 0,
        () => cut(within(this.running, "lon"), within(this.running, this.pick([HOME, "ams"]))),
      ],
    ]);
  }

  private operation(atS: number): Episode[] {
    const { own } = this;
    const restart = (stop: Simple, agents: readonly string[], fromS = atS) =>
      pair(stop, "start", agents, fromS, fromS + this.between(1, 6));
    const rolling = (stop: Simple) => own.map((name, index) => restart(stop, [name], atS + 50 * index));

    return this.weigh([
      [4, () => [restart("crash", [this.asked])]],
      [1, () => [pair("freeze", "thaw", [this.asked], atS, atS + this.between(2, 6))]],
      [1, () => rolling("crash")],
      [1, () => rolling("leave")],
      [1, () => [restart("crash", own)]],
    ]);
  }

  /** An autoscaler replaces its newest client every two minutes. */
  private churn(): Episode[] {
    const names = [...clients(HOME, 1, CLIENTS), ...clients(HOME, 5, 31)];
    return names.slice(1).map((name, index) => {
      const atS = 120 * index + this.between(30, 90);
      return [
        { atS, kind: "start", agents: [name] },
        { atS: atS + 5, kind: this.pick(["crash", "leave"] as const), agents: names.slice(index, index + 1) },
      ];
    });
  }

  /** The accepted datacenter runs again for a while. In a long history, that outlasts its acceptance. */
  private comeback(): Episode[] {
    const isLong = this.lengthS === LONG_S;
    if (this.retired.length === 0 || !(isLong || this.chance(0.3))) return [];

    const atS = this.between(20, 60);
    return [
      pair(
        "start",
        "crash",
        this.retired,
        atS,
        atS + (isLong ? this.between(690, 900) : this.between(60, 500)),
      ),
    ];
  }

  /** The servers of fra that stay. */
  private get own(): readonly string[] {
    return within(this.running, HOME, "server").filter((name) => !this.doomed.includes(name));
  }

  /** The other datacenters that stay. */
  private get far(): readonly string[] {
    return DATACENTERS.slice(1).filter(
      (name) => within(this.running, name).length > within(this.doomed, name).length,
    );
  }

  private get everybody(): readonly string[] {
    const added = ["grow", "replace"].includes(this.plan) ? SPARE_SERVERS : this.plan === "merge" ? TWIN : [];
    return [...this.running, ...added, ...this.retired, ...clients(HOME, 5, 31), STRAY];
  }

  private weigh<Result>(choices: readonly (readonly [weight: number, make: () => Result])[]): Result {
    return this.pick(choices.flatMap(([weight, make]) => Array.from({ length: weight }, () => make)))();
  }

  private some(names: readonly string[], count: number): string[] {
    const chosen = [...names];
    while (chosen.length > count) chosen.splice(this.random.below(chosen.length), 1);
    return chosen;
  }

  private pick<const Item>(items: readonly Item[]): Item {
    return items[this.random.below(items.length)] as Item;
  }

  private between(least: number, most: number): number {
    return least + this.random.below(most - least + 1);
  }

  private chance(share: number): boolean {
    return this.random.float() < share;
  }
}

type Simple = Exclude<Act["kind"], "cut" | "heal">;

function pair(
  first: Simple,
  second: Simple,
  agents: readonly string[],
  atS: number,
  untilS: number,
): Episode {
  return [
    { atS, kind: first, agents },
    { atS: untilS, kind: second, agents },
  ];
}
