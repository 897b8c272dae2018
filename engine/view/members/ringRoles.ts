/**
 * Works out the product and the roles of a member of Loki, Tempo, Mimir or Alertmanager, which have no tags to say so.
 *
 * The first three gossip a key-value store in which each key holds a hash ring: the instances of one role, with their
 * heartbeats. A member with a heartbeat under the key `collectors/index-gateway` has the role `index-gateway`, and its
 * product ("system") must be Loki, since no other has that key. Members' names give further hints, as in
 * `mimir-compactor-0`.
 *
 * The member table's column `rings` has, for each member, a bit set of the rings that it is in.
 */
import { PRODUCTS, RING_PRODUCTS, type ProductId } from "../../base/products.ts";
import { isRandomName } from "../pool/peerName.ts";
import type { MemberId, PoolView } from "../pool/poolView.ts";

/** Programs that keep their rings in memberlist pools, as they are written in members' names. */
export const RING_SYSTEMS: readonly string[] = [...RING_PRODUCTS, "cortex", "pyroscope"];
export const ALERTMANAGER = "alertmanager";

const INGESTER_PAGES = RING_PRODUCTS.flatMap((product) => PRODUCTS[product].ingestersPage ?? []);

interface Ring {
  /** The end of its key; users choose the prefix. The first ring that matches counts. */
  readonly key: string;
  readonly role: string;
  /** The only product that has this key. */
  readonly system?: string;
  /** The products that can't do without an instance of this ring, if they have it. */
  readonly neededBy?: readonly string[];
  /** The HTTP pages on which the products show it. */
  readonly pages: readonly string[];
  /** The component that serves these pages, if its own instances don't. */
  readonly shownBy?: string;
  /** Set if its instances own Kafka's partitions, and each query needs an owner of each. */
  readonly partitions?: PartitionRing;
}

export interface PartitionRing {
  /** The end of its key. */
  readonly key: string;
  readonly system: string;
  readonly page: string;
}

export type KnownRing = Pick<Ring, "role" | "system" | "pages" | "shownBy" | "partitions">;

/**
 * A ring's position is its bit in the column `rings`, which recordings keep: add new ones at the end.
 * Source: the ring keys and routes of Loki 2.9 and 3.7, Tempo 2.8 and 3.0; mimir pkg/api/api.go.
 */
const RINGS: readonly Ring[] = [
  // Alertmanager has no ring, but every peer gossips its silences under this key, which identifies the product.
  { key: "sil", role: "", system: ALERTMANAGER, pages: [] },
  { key: "rulers/ring", role: "ruler", pages: ["/ruler/ring"] },
  {
    key: "ring",
    role: "ingester",
    pages: [...new Set(INGESTER_PAGES)],
    shownBy: "distributor",
    partitions: { key: "ingester-partitions", system: "mimir", page: "/ingester/partition-ring" },
  },
  { key: "distributor", role: "distributor", neededBy: ["loki", "mimir"], pages: ["/distributor/ring"] },
  { key: "compactor", role: "compactor", neededBy: ["loki", "mimir"], pages: ["/compactor/ring"] },
  { key: "rulers", role: "ruler", system: "loki", pages: ["/ruler/ring"] },
  { key: "scheduler", role: "scheduler", system: "loki", neededBy: ["loki"], pages: ["/scheduler/ring"] },
  {
    key: "index-gateway",
    role: "index-gateway",
    system: "loki",
    neededBy: ["loki"],
    pages: ["/indexgateway/ring"],
  },
  { key: "pattern-ring", role: "pattern-ingester", system: "loki", pages: ["/pattern/ring"] },
  { key: "ingest-limits", role: "ingest-limits", system: "loki", pages: ["/ingest-limits/ring"] },
  {
    key: "live-store",
    role: "live-store",
    system: "tempo",
    pages: ["/live-store/ring"],
    partitions: { key: "livestore-partitions", system: "tempo", page: "/partition-ring" },
  },
  {
    key: "metrics-generator",
    role: "metrics-generator",
    system: "tempo",
    pages: ["/metrics-generator/ring"],
  },
  { key: "backend-worker", role: "backend-worker", system: "tempo", pages: ["/backend-worker/ring"] },
  {
    key: "store-gateway",
    role: "store-gateway",
    system: "mimir",
    neededBy: ["mimir"],
    pages: ["/store-gateway/ring"],
  },
  { key: "query-scheduler", role: "scheduler", neededBy: ["mimir"], pages: ["/query-scheduler/ring"] },
  { key: "alertmanager", role: "alertmanager", system: "mimir", pages: ["/multitenant_alertmanager/ring"] },
  { key: "overrides-exporter", role: "overrides-exporter", pages: ["/overrides-exporter/ring"] },
  {
    key: "querier",
    role: "querier",
    system: "mimir",
    neededBy: ["mimir"],
    pages: ["/querier/ring"],
    shownBy: "query-frontend",
  },
  {
    key: "usage-tracker-instances",
    role: "usage-tracker",
    system: "mimir",
    pages: ["/usage-tracker/instance-ring"],
  },
  { key: "dataobj-consumer", role: "dataobj-consumer", system: "loki", pages: ["/dataobj-consumer/ring"] },
  {
    key: "ingest-limits-frontend",
    role: "ingest-limits-frontend",
    system: "loki",
    pages: ["/ingest-limits-frontend/ring"],
  },
];

export const RING_PAGES: readonly string[] = [...new Set(RINGS.flatMap(({ pages }) => pages))];

/** The bit of a key in the column `rings`; 0 for a key that isn't known. */
export function ringBit(key: string): number {
  const at = RINGS.findIndex((ring) => endsIn(key, ring.key));
  return at < 0 ? 0 : 1 << at;
}

function endsIn(key: string, end: string): boolean {
  return `/${key}`.endsWith(`/${end}`);
}

function ringsIn(bits: number): Ring[] {
  return RINGS.filter((_, at) => (bits & (1 << at)) !== 0);
}

/** The known rings that a store with these keys has, one for each role. Each has `partitions` only if the store does. */
export function ringsOfKeys(keys: readonly string[]): KnownRing[] {
  const rings = ringsIn(keys.reduce((bits, key) => bits | ringBit(key), 0));
  const owning = keys.flatMap((key) => ownersOfKey(key) ?? []);
  const plain = rings.map(({ role, pages }) => ({ role, pages }));
  return [...new Map<string, KnownRing>([...plain, ...owning].map((ring) => [ring.role, ring])).values()];
}

/** The ring whose instances own the partitions under this key. */
export function ownersOfKey(key: string): KnownRing | undefined {
  return RINGS.find(({ partitions }) => partitions !== undefined && endsIn(key, partitions.key));
}

/** The products that fail if no instance of the ring under this key runs. */
export function systemsThatNeed(key: string): readonly string[] {
  return ringsIn(ringBit(key)).flatMap(({ neededBy = [] }) => neededBy);
}

export function ringOfRole(role: string): KnownRing | undefined {
  return RINGS.find((ring) => ring.role === role);
}

/** Whether each write goes to several instances of this ring. With Kafka, writes go to partitions instead. */
export function takesWrites(role: string, keys: readonly string[]): boolean {
  return role === "ingester" && !keys.some((key) => /(?:ingester|livestore)-partitions/.test(key));
}

/** The ring that an instance's name suggests, as in `mimir-compactor-0`; by default the ingesters'. */
export function ringOfInstance(name: string): KnownRing | undefined {
  const named = RINGS.filter(({ role }) => role !== "" && name.includes(role));
  return named.sort((a, b) => b.role.length - a.role.length)[0] ?? ringOfRole("ingester");
}

/**
 * The HTTP page of the ring that a log message mentions, such as `/compactor/ring`; undefined if it mentions none. Only
 * the message counts, not who logged it, because components such as rulers also use the ingesters' ring.
 */
export function ringPageIn(message: string): string | undefined {
  if (/\bpartition \d+: /.test(message))
    return ringOfRole(message.includes("live-store") ? "live-store" : "ingester")?.partitions?.page;

  const [named] =
    /compactor|(?<!query-)scheduler|(?:store|index)[- ]gateway|(?:metrics-|finding )generator|live-store/.exec(
      message,
    ) ?? [];
  const role = named === "finding generator" ? "metrics-generator" : named?.replace(" ", "-");
  return RINGS.find((ring) => ring.role === role)?.pages[0];
}

/** The roles for a value of the column `rings`, such as `ingester,distributor`. */
export function ringRoles(bits: number): string {
  return [...new Set(ringsIn(bits).map(({ role }) => role))].join();
}

/** The product that these rings identify; "" if none is unique to a product, or if they point to several. */
export function systemOfRings(bits: number, name = ""): string {
  const [system = "", ...others] = new Set(ringsIn(bits).flatMap((ring) => ring.system ?? []));
  if (others.length > 0) return "";
  // Cortex and Pyroscope use the same keys as Mimir.
  const named = systemOfName(name);
  return system === "mimir" && (named === "cortex" || named === "pyroscope") ? named : system;
}

/** The product that is a word of the name; "" if there is none, or two as in `loki-to-tempo`. */
export function systemOfName(name: string): string {
  const words = name.toLowerCase().split(/[^a-z]+/);
  const [system = "", ...others] = RING_SYSTEMS.filter((each) => words.includes(each));
  return others.length === 0 ? system : "";
}

/** The product of a member, "" where no key shows it. */
export function systemOf({ columns, strings }: Pick<PoolView, "columns" | "strings">, id: MemberId): string {
  const bits = columns.rings[id] ?? 0;
  return bits === 0 ? "" : systemOfRings(bits, strings[columns.name[id] ?? 0]);
}

export function isAlertmanager(members: readonly { readonly system?: string }[]): boolean {
  return members.some(({ system }) => system === ALERTMANAGER);
}

/**
 * Whether this is a pool of Loki, Tempo, Mimir or Alertmanager. These have no force-leave, and merged pools are
 * separated by giving them different memberlist labels.
 */
export function isRingView({ info, columns }: Pick<PoolView, "info" | "columns">): boolean {
  if (info.kind === "ring") return true;
  // On a typed array, `some` is several times as slow.
  for (let id = 0; id < columns.rings.length; id += 1) if (columns.rings[id] !== 0) return true;
  return false;
}

/** The product whose terms and default ports the advice should use. Loki, Tempo and Mimir are all `ring`. */
export function productIn(view: PoolView): ProductId {
  if (!isRingView(view)) return view.info.kind;
  return view.columns.rings.includes(ringBit("sil")) ? ALERTMANAGER : "ring";
}

/**
 * Removes the random suffix that a member gets at each start: `ingester-0-5f3a9c1e` becomes `ingester-0`, its default
 * id in rings.
 */
export function hostOf(name: string): string {
  return name.replace(/-[0-9a-f]{8}$/, "");
}

const ULID_DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/**
 * When an Alertmanager started, ms since 1970: its name is a ULID of that moment. Undefined for other names.
 */
export function startOfPeer(name: string): number | undefined {
  if (!isRandomName(name)) return undefined;
  return Array.from(name.slice(0, 10)).reduce((ms, digit) => ms * 32 + ULID_DIGITS.indexOf(digit), 0);
}

/** Whether the member gets another name when it restarts. */
export function isNamedAtStart(name: string): boolean {
  return hostOf(name) !== name || startOfPeer(name) !== undefined;
}

/**
 * How long members still send to the address of one that they no longer list, ms.
 * Source: Alertmanager's `--cluster.reconnect-timeout`; dskit's `gossip_to_dead_nodes_time` of 30 s.
 */
export function retriesMs(isAlertmanagerPool: boolean): number {
  return isAlertmanagerPool ? 6 * 3_600_000 : 30_000;
}
