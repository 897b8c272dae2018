/**
 * Compares the node IDs in gossip with those in Consul's catalog. If web-7 is rebuilt before it is noticed as failed,
 * gossip takes its new ID. The catalog keeps the old one, and refuses the agent and its services from then on.
 * Source: consul state/catalog.go, ensureNoNodeWithSimilarNameTxn.
 *
 * The catalog follows gossip a moment later, so a difference counts only in the second reading in a row.
 */
import type { Instant } from "../../../../base/time.ts";
import type { ReservedName } from "../../../../diagnose/evidence/evidence.ts";
import { tagValue, type ListedMember } from "../../../../protocol/serf/tags.ts";
import type { ConsulHttp } from "./consulHttp.ts";

/** The server goes through all nodes for each answer. */
const EVERY_MS = 60_000;
/** Once it is encoded, that stays below the 8 kB at which proxies refuse a URL. */
const FILTER_LENGTH_MAX = 2_000;

export class NodeIdReader {
  /** The differences that two readings have shown. They are kept while the catalog can't be read. */
  reserved: readonly ReservedName[] = [];
  private differences: readonly ReservedName[] = [];
  private readings = 0;
  private dueAt: Instant = -Infinity;

  constructor(private readonly http: Pick<ConsulHttp, "nodeIds">) {}

  /** The very first reading has a difference. The second then doesn't wait, so that the first report has it. */
  get isUndecided(): boolean {
    return this.readings === 1 && this.differences.length > 0;
  }

  /** Call it only while there is a leader. Without one, the catalog can't follow. */
  async read(now: Instant, members: readonly ListedMember[]): Promise<void> {
    if (now < this.dueAt && !this.isUndecided) return;
    this.dueAt = now + EVERY_MS;

    // A follower's copy may be behind, so only the leader confirms a difference.
    const mode = this.differences.length > 0 ? "consistent" : "stale";
    const alive = members.filter(({ status }) => status === "alive");
    const ids = await this.http.nodeIds(mode + filterFor(alive));
    this.readings += 1;
    if (!ids.ok) return;

    const before = new Map(this.differences.map(({ name, id }) => [name, id]));
    this.differences = differencesIn(alive, ids.value);
    this.reserved = this.differences.filter(({ name, id }) => before.get(name) === id);
  }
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

function differencesIn(members: readonly ListedMember[], ids: ReadonlyMap<string, string>): ReservedName[] {
  return members.flatMap(({ name, tags }) => {
    const id = tagValue(tags, "id");
    const catalogId = ids.get(name.toLowerCase());
    return id && catalogId && id.toLowerCase() !== catalogId ? { name, id, catalogId } : [];
  });
}
