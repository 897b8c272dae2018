/** The growing columns behind a view. Each string and each tag set is stored once. */
import { hideIn } from "../../../base/hideSecrets.ts";
import { NOMAD } from "../../../base/products.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import { agentFacts } from "../../../protocol/products/agentFacts.ts";
import type { Tags } from "../../../protocol/serf/tags.ts";
import {
  allocateColumns,
  copyColumns,
  putRows,
  textColumns,
  type MemberColumns,
} from "../../../view/pool/columns.ts";
import { compareSortKeys } from "../../../view/text/nameOrder.ts";
import {
  tagRecord,
  type MemberId,
  type PoolInfo,
  type StringId,
  type TagSet,
} from "../../../view/pool/poolView.ts";

const CAPACITY_FIRST = 64;
const EMPTY_ROW = allocateColumns(1);
/** With less text and fewer tag sets than this, it is not worth removing the unused ones. */
const TEXT_LENGTH_MIN = 400_000;
const TAG_SETS_MIN = 1_000;
/** More than the name, address and ID of an ordinary member take. */
const ROW_LENGTH_MAX = 200;

/** Interned strings; "" has the id 0. */
class StringTable {
  readonly strings: string[] = [""];
  /** Characters of all texts. */
  length = 0;
  private readonly ids = new Map<string, StringId>([["", 0]]);

  id(text: string): StringId {
    const known = this.ids.get(text);
    if (known !== undefined) return known;
    const id = this.strings.length;
    this.strings.push(text);
    this.length += text.length;
    this.ids.set(text, id);
    return id;
  }
}

/** Members of one pool, by name. */
export class ViewTable {
  strings = new StringTable();
  tagSets: TagSet[] = [[]];
  columns: MemberColumns = allocateColumns(CAPACITY_FIRST);
  count = 0;
  private readonly ids = new Map<string, MemberId>();
  private tagSetIds = new Map<string, number>([["", 0]]);
  /** The length of the texts that were in use after the last `forgetUnused`. */
  private usedLength = 0;

  find(name: string): MemberId | undefined {
    return this.ids.get(name);
  }

  /** The row of a name; a new name gets a new row. */
  idOf(name: string, nowMs: number): MemberId {
    const known = this.ids.get(name);
    if (known !== undefined) return known;
    const id = this.count;
    if (id === this.columns.name.length) this.grow();
    this.count += 1;
    this.beginRow(id, name, nowMs);
    return id;
  }

  /** Empties a row, and gives it to a new name. */
  reuse(id: MemberId, name: string, nowMs: number): void {
    this.ids.delete(this.name(id));
    putRows(EMPTY_ROW, Uint32Array.of(id), this.columns);
    this.beginRow(id, name, nowMs);
  }

  name(id: MemberId): string {
    return this.strings.strings[this.columns.name[id] ?? 0] ?? "";
  }

  /**
   * The id of a tag set. Senders list tags in random order, so they are sorted first. A tag may contain a
   * token, so secrets are hidden here: everything that is shown, recorded or written comes from this table.
   */
  tagSetId(tags: Tags): number {
    const sorted = tags.toSorted(([a], [b]) => compareSortKeys(a, b));
    const ids = sorted.flatMap(([key, value]) => [this.strings.id(key), this.strings.id(hideIn(key, value))]);
    const text = ids.join();
    const known = this.tagSetIds.get(text);
    if (known !== undefined) return known;
    this.tagSets.push(ids);
    this.tagSetIds.set(text, this.tagSets.length - 1);
    return this.tagSets.length - 1;
  }

  isServer(id: MemberId): boolean {
    const { columns, tagSets, strings } = this;
    return isServer({ agent: agentFacts(tagRecord({ columns, tagSets, strings: strings.strings }, id)) });
  }

  tagCount(id: MemberId): number {
    return (this.tagSets[this.columns.tags[id] ?? 0]?.length ?? 0) / 2;
  }

  /** Whether the member has exactly these tags. May be false for the same tags in another order. */
  hasTags(id: MemberId, tags: Tags): boolean {
    const set = this.tagSets[this.columns.tags[id] ?? 0] ?? [];
    if (set.length !== 2 * tags.length) return false;
    const { strings } = this.strings;
    return tags.every(([key, value], i) => {
      const held = strings[set[2 * i + 1] ?? 0];
      return strings[set[2 * i] ?? 0] === key && (held === value || held === hideIn(key, value));
    });
  }

  /** Whether most texts or tag sets may be left over from earlier members, addresses and tags. */
  get isWasteful(): boolean {
    return (
      this.strings.length > Math.max(TEXT_LENGTH_MIN, 3 * this.usedLength, ROW_LENGTH_MAX * this.count) ||
      this.tagSets.length > Math.max(TAG_SETS_MIN, 2 * this.count)
    );
  }

  /** Removes texts and tag sets that no member has. The others get new numbers; member ids stay the same. */
  forgetUnused(): void {
    const { columns, count, tagSets } = this;
    const old = this.strings.strings;
    const textOf = (id = 0): string => old[id] ?? "";
    const tagsOf = (set: TagSet): Tags =>
      Array.from({ length: set.length / 2 }, (_, i) => [textOf(set[2 * i]), textOf(set[2 * i + 1])]);
    const newSetIds = new Map<number, number>();
    const texts = textColumns(columns);

    this.strings = new StringTable();
    this.tagSets = [[]];
    this.tagSetIds = new Map([["", 0]]);

    for (let id = 0; id < count; id += 1) {
      for (const column of texts) column[id] = this.strings.id(textOf(column[id]));
      const oldSetId = columns.tags[id] ?? 0;
      const newSetId = newSetIds.get(oldSetId) ?? this.tagSetId(tagsOf(tagSets[oldSetId] ?? []));
      newSetIds.set(oldSetId, newSetId);
      columns.tags[id] = newSetId;
    }

    this.usedLength = this.strings.length;
  }

  private beginRow(id: MemberId, name: string, nowMs: number): void {
    this.ids.set(name, id);
    this.columns.name[id] = this.strings.id(name);
    this.columns.firstSeenMs[id] = nowMs;
    this.columns.lastSeenMs[id] = nowMs;
    this.columns.stateSinceMs[id] = nowMs;
  }

  private grow(): void {
    this.columns = copyColumns(this.columns, this.count, 2 * this.columns.name.length);
  }
}

/**
 * A member's datacenter, from its tags or, in a Consul WAN pool, from its name `node.datacenter`. For a Nomad
 * server it is the region, which is the unit that shares a Raft.
 */
export function datacenterOf(name: string, tags: Tags, { plane }: PoolInfo): string {
  const isNomad = tags.some(([key, value]) => key === "role" && value === NOMAD.roles.server);
  const region = isNomad ? tags.find(([key]) => key === "region") : undefined;
  if (region !== undefined) return region[1];
  const tag = tags.find(([key]) => key === "dc") ?? tags.find(([key]) => key === "datacenter");
  if (tag !== undefined) return tag[1];
  return plane === "wan" && name.includes(".") ? name.slice(name.lastIndexOf(".") + 1) : "";
}
