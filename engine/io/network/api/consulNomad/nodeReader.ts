/**
 * Compares the members of gossip with their nodes in Consul's catalog. Two things show only there:
 * - web-7 is rebuilt before it is noticed as failed. Gossip takes its new ID, but the catalog keeps the old one, and
 *   refuses the agent and its services from then on. Source: consul state/catalog.go, ensureNoNodeWithSimilarNameTxn.
 * - web-7 comes back at a new address while the pool still holds the old one. It loses the vote on its name, and shuts
 *   its gossip down. Its own list stays as it was, and it still registers. Source: serf serf.go, resolveNodeConflict.
 *
 * The catalog follows gossip a moment later, so a difference counts only in the second reading in a row.
 */
import type { Instant } from "../../../../base/time.ts";
import type { NodeDifference } from "../../../../diagnose/evidence/evidence.ts";
import type { CatalogNodes } from "../../../../protocol/products/agentJson.ts";
import { tagValue, type ListedMember } from "../../../../protocol/serf/tags.ts";
import type { ConsulHttp } from "./consulHttp.ts";

/** The server goes through all nodes for each answer. */
const EVERY_MS = 60_000;
/** Once it is encoded, that stays below the 8 kB at which proxies refuse a URL. */
const FILTER_LENGTH_MAX = 2_000;

/** What one poll has read besides the nodes. */
interface Round {
  readonly members: readonly ListedMember[];
  /** The asked agent's name. */
  readonly self: string | undefined;
  /** The nodes that the catalog has as failed. */
  readonly failed: readonly string[];
}

export class NodeReader {
  /** The differences that two readings have shown. They are kept while the catalog can't be read. */
  confirmed: readonly NodeDifference[] = [];
  private differences: readonly NodeDifference[] = [];
  private readings = 0;
  private dueAt: Instant = -Infinity;

  constructor(private readonly http: Pick<ConsulHttp, "nodes">) {}

  /** The very first reading has a difference. The second then doesn't wait, so that the first report has it. */
  get isUndecided(): boolean {
    return this.readings === 1 && this.differences.length > 0;
  }

  /** Undefined if no reading is due, or if it fails. Call it only while there is a leader, whom the catalog needs. */
  async read(now: Instant, members: readonly ListedMember[]): Promise<CatalogNodes | undefined> {
    if (now < this.dueAt && !this.isUndecided) return undefined;
    this.dueAt = now + EVERY_MS;

    // A follower's copy may be behind, so only the leader confirms a difference.
    const mode = this.differences.length > 0 ? "consistent" : "stale";
    const nodes = await this.http.nodes(mode + filterFor(members.filter(isCompared)));
    this.readings += 1;
    return nodes.ok ? nodes.value : undefined;
  }

  /** Takes each poll, with what `read` has returned in it. */
  compare(nodes: CatalogNodes | undefined, round: Round): void {
    const failed = new Set(round.failed);
    if (nodes !== undefined) {
      const before = new Set(this.differences.map(keyOf));
      this.differences = [...otherIds(round.members, nodes), ...outOfGossip(round, nodes, failed)];
      this.confirmed = this.differences.filter((each) => before.has(keyOf(each)));
    }

    // The failed nodes are read in every poll, so a client's return needn't wait for the next reading.
    const lasts = ({ kind, name }: NodeDifference): boolean => kind !== "outOfGossip" || failed.has(name);
    this.differences = this.differences.filter(lasts);
    this.confirmed = this.confirmed.filter(lasts);
  }
}

function keyOf({ kind, name, id }: NodeDifference): string {
  return `${kind} ${id} ${name}`;
}

/** A server holds no vote on its name, and is taken at its new address within a minute. */
function isClient({ tags }: ListedMember): boolean {
  return tagValue(tags, "role") === "node";
}

function isCompared(member: ListedMember): boolean {
  return member.status === "alive" || (member.status === "failed" && isClient(member));
}

/** A small pool can have a large catalog of external nodes. "" if the names are too many or too odd for a filter. */
function filterFor(members: readonly ListedMember[]): string {
  const names = members.map(({ name }) => name).sort();
  const choices = names.join("|");
  // Stays English, since it is the language of Consul's filters.
  return choices.length <= FILTER_LENGTH_MAX && names.every((name) => /^[\w.-]+$/.test(name))
    ? `&filter=${encodeURIComponent(`Node matches "(?i)^(${choices})$"`)}`
    : "";
}

function otherIds(members: readonly ListedMember[], nodes: CatalogNodes): NodeDifference[] {
  return members.flatMap(({ name, status, tags }) => {
    const id = tagValue(tags, "id");
    const node = nodes.get(name.toLowerCase());
    const differs = status === "alive" && id && node?.id && id.toLowerCase() !== node.id;
    return differs ? { kind: "otherId", name, id, node } : [];
  });
}

/** The clients that the servers take for failed, although they answer us, or have registered from another address. */
function outOfGossip(
  { members, self }: Round,
  nodes: CatalogNodes,
  failed: ReadonlySet<string>,
): NodeDifference[] {
  return members
    .filter((member) => failed.has(member.name) && isClient(member))
    .flatMap(({ name, ip, status, tags }) => {
      const node = nodes.get(name.toLowerCase());
      // A node without an ID was registered by hand.
      if (!node?.id) return [];
      const hasMoved = status === "failed" && ip !== "" && node.ip !== "" && node.ip !== ip;
      const isOut = name === self ? status === "alive" : hasMoved;
      return isOut ? { kind: "outOfGossip", name, id: tagValue(tags, "id") ?? "", node } : [];
    });
}
