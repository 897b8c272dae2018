/**
 * The simulated network, which delays, loses, duplicates, reorders and blocks packets. Links connect zones
 * such as datacenters. Partitions are between any members, and each blocks one direction.
 */
import type { Random } from "../../base/random.ts";

/** How long a packet is under way, in ms. */
export type Latency =
  | { readonly kind: "constant"; readonly ms: number }
  | { readonly kind: "uniform"; readonly minMs: number; readonly maxMs: number }
  /** The usual shape of real round trips: half below `medianMs`, with a long tail; sigma 0.1 to 0.5. */
  | { readonly kind: "lognormal"; readonly medianMs: number; readonly sigma: number };

export interface NetworkLink {
  readonly latency: Latency;
  /** Probabilities, 0 to 1. */
  readonly loss: number;
  readonly duplicate: number;
  /** Probability that a packet is held back by `reorderMs`, so that later ones overtake it. */
  readonly reorder: number;
  readonly reorderMs: number;
}

/** A link that neither doubles packets nor holds them back. */
export function plainLink(latency: Latency, loss = 0): NetworkLink {
  return { latency, loss, duplicate: 0, reorder: 0, reorderMs: 0 };
}

export const PERFECT_LINK = plainLink({ kind: "constant", ms: 0 });

/** A host on the network. */
export interface NetworkEnd {
  readonly name: string;
  readonly zone: string;
}

/** When the copies of a packet arrive, or why it is lost. */
export type Delivery =
  | { readonly kind: "arrives"; readonly afterMs: number; readonly copyAfterMs: number | undefined }
  | { readonly kind: "lost"; readonly why: "partition" | "loss" };

interface Partition {
  readonly from: ReadonlySet<string>;
  readonly to: ReadonlySet<string>;
}

/** What a fault does to packets on top of their link. */
export interface Disturbance {
  /** Probabilities, 0 to 1. */
  readonly loss?: number;
  readonly duplicate?: number;
  readonly reorder?: number;
  readonly reorderMs?: number;
  /** Delay added to every packet, plus a random part up to `jitterMs`. */
  readonly delayMs?: number;
  readonly jitterMs?: number;
}

interface Disturbed extends Partition {
  readonly by: Disturbance;
}

/** What a host's own firewall or interface drops, whoever is at the other end. */
export type HostFilter =
  | { readonly drops: "incomingUdp" | "incomingTcp" }
  /** In both directions, as with an MTU that is too small. */
  | { readonly drops: "largePackets"; readonly bytesMax: number };

/** TCP's first retransmission timeout, which doubles with each attempt. */
const RETRANSMIT_MS = 200;
const RETRANSMITS_MAX = 8;
const AT_ONCE: Delivery = { kind: "arrives", afterMs: 0, copyAfterMs: undefined };

export class Network {
  private readonly links = new Map<string, NetworkLink>();
  private readonly partitions = new Set<Partition>();
  private readonly disturbances = new Set<Disturbed>();
  private readonly filters = new Set<HostFilter & { readonly hosts: ReadonlySet<string> }>();

  constructor(
    readonly random: Random,
    private readonly usual: NetworkLink = PERFECT_LINK,
  ) {}

  /** Sets the link between two zones, both ways. */
  connect(zone: string, other: string, link: NetworkLink): void {
    this.links.set(`${zone}\0${other}`, link);
    this.links.set(`${other}\0${zone}`, link);
  }

  /** Blocks packets and streams in one direction. Returns a function that undoes it. */
  partition(from: Iterable<string>, to: Iterable<string>): () => void {
    const partition = { from: new Set(from), to: new Set(to) };
    this.partitions.add(partition);
    return () => this.partitions.delete(partition);
  }

  /** Disturbs packets and streams from some members to others, not back. Returns a function that undoes it. */
  disturb(from: Iterable<string>, to: Iterable<string>, by: Disturbance): () => void {
    const disturbed = { from: new Set(from), to: new Set(to), by };
    this.disturbances.add(disturbed);
    return () => this.disturbances.delete(disturbed);
  }

  /** Puts a filter on some hosts. Returns a function that removes it. */
  filter(hosts: Iterable<string>, filter: HostFilter): () => void {
    const placed = { ...filter, hosts: new Set(hosts) };
    this.filters.add(placed);
    return () => this.filters.delete(placed);
  }

  dropsIncomingTcp({ name }: NetworkEnd): boolean {
    for (const { drops, hosts } of this.filters) if (drops === "incomingTcp" && hosts.has(name)) return true;
    return false;
  }

  /** True while there are no partitions, disturbances or filters. */
  get isUndisturbed(): boolean {
    return this.partitions.size === 0 && this.disturbances.size === 0 && this.filters.size === 0;
  }

  /** Removes all partitions. */
  heal(): void {
    this.partitions.clear();
  }

  isPartitioned(from: NetworkEnd, to: NetworkEnd): boolean {
    for (const partition of this.partitions)
      if (partition.from.has(from.name) && partition.to.has(to.name)) return true;
    return false;
  }

  packet(from: NetworkEnd, to: NetworkEnd, bytes = 0): Delivery {
    if (this.filters.size > 0 && this.isFiltered(from, to, bytes)) return { kind: "lost", why: "partition" };
    if (this.partitions.size > 0 && this.isPartitioned(from, to)) return { kind: "lost", why: "partition" };
    let fate = this.linkDelivery(from, to);
    if (this.disturbances.size === 0) return fate;
    for (const by of this.disturbing(from, to))
      if (fate.kind === "arrives") fate = this.disturbedDelivery(fate, by);
    return fate;
  }

  private isFiltered(from: NetworkEnd, to: NetworkEnd, bytes: number): boolean {
    return [...this.filters].some((filter) =>
      filter.drops === "largePackets"
        ? bytes > filter.bytesMax && (filter.hosts.has(from.name) || filter.hosts.has(to.name))
        : filter.drops === "incomingUdp" && filter.hosts.has(to.name),
    );
  }

  private linkDelivery(from: NetworkEnd, to: NetworkEnd): Delivery {
    const link = this.linkOf(from, to);
    if (link === PERFECT_LINK) return AT_ONCE;
    if (link.loss > 0 && this.random.float() < link.loss) return { kind: "lost", why: "loss" };
    let afterMs = draw(link.latency, this.random);
    if (link.reorder > 0 && this.random.float() < link.reorder) afterMs += link.reorderMs;
    const isDoubled = link.duplicate > 0 && this.random.float() < link.duplicate;
    return { kind: "arrives", afterMs, copyAfterMs: isDoubled ? draw(link.latency, this.random) : undefined };
  }

  /** The delay before a failed connection attempt (counted from 0) is repeated; undefined for no retry. */
  readonly retryDialMs: (attempt: number) => number | undefined = () => undefined;

  /** A stateful firewall: whether `from` may write to a stream. `isReply` means that `to` dialed it. */
  readonly admitsStream: (from: NetworkEnd, to: NetworkEnd, isReply: boolean) => boolean = () => true;

  /** ms until a piece of a stream arrives, retransmissions included; undefined if it never does. */
  streamDelayMs(from: NetworkEnd, to: NetworkEnd, isReply = false): number | undefined {
    if (!this.admitsStream(from, to, isReply)) return undefined;
    if (!isReply && this.dropsIncomingTcp(to)) return undefined;
    if (this.partitions.size > 0 && this.isPartitioned(from, to)) return undefined;
    const link = this.linkOf(from, to);
    const disturbances = this.disturbances.size === 0 ? [] : this.disturbing(from, to);
    const loss = disturbances.reduce((kept, by) => 1 - (1 - kept) * (1 - (by.loss ?? 0)), link.loss);
    let waitedMs = 0;
    for (const by of disturbances) waitedMs += this.extraMs(by);
    for (let attempt = 0; attempt < RETRANSMITS_MAX; attempt += 1) {
      if (loss === 0 || this.random.float() >= loss) {
        return waitedMs + draw(link.latency, this.random);
      }
      waitedMs += RETRANSMIT_MS * 2 ** attempt;
    }
    return undefined;
  }

  private disturbing(from: NetworkEnd, to: NetworkEnd): Disturbance[] {
    return [...this.disturbances].flatMap((each) =>
      each.from.has(from.name) && each.to.has(to.name) ? [each.by] : [],
    );
  }

  private disturbedDelivery(fate: Extract<Delivery, { kind: "arrives" }>, by: Disturbance): Delivery {
    const { loss = 0, duplicate = 0, reorder = 0, reorderMs = 0 } = by;
    if (loss > 0 && this.random.float() < loss) return { kind: "lost", why: "loss" };
    let afterMs = fate.afterMs + this.extraMs(by);
    if (reorder > 0 && this.random.float() < reorder) afterMs += reorderMs;
    const isDoubled = duplicate > 0 && this.random.float() < duplicate;
    return { kind: "arrives", afterMs, copyAfterMs: isDoubled ? afterMs : fate.copyAfterMs };
  }

  private extraMs({ delayMs = 0, jitterMs = 0 }: Disturbance): number {
    return delayMs + (jitterMs > 0 ? jitterMs * this.random.float() : 0);
  }

  private linkOf(from: NetworkEnd, to: NetworkEnd): NetworkLink {
    if (this.links.size === 0) return this.usual;
    return this.links.get(`${from.zone}\0${to.zone}`) ?? this.usual;
  }
}

/** Draws a latency from the distribution, in ms. */
function draw(latency: Latency, random: Random): number {
  switch (latency.kind) {
    case "constant":
      return latency.ms;
    case "uniform":
      return latency.minMs + random.float() * (latency.maxMs - latency.minMs);
    case "lognormal": {
      // Box and Muller. Rounded, because the last digits differ between JavaScript engines.
      const normal = Math.sqrt(-2 * Math.log(1 - random.float())) * Math.cos(2 * Math.PI * random.float());
      return Math.round(latency.medianMs * Math.exp(latency.sigma * normal) * 1_000) / 1_000;
    }
  }
}
