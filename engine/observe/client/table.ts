/**
 * The growing columns behind a view, and the limit on their rows. Each string and each tag set is stored
 * once; rows are never reused.
 */
import { hideIn } from "../../base/hideSecrets.ts";
import { msg, type Message } from "../../base/message.ts";
import type { Tags } from "../../protocol/serf/tags.ts";
import { allocateColumns, copyColumns, textColumns, type MemberColumns } from "../../view/columns.ts";
import {
  stateCode,
  type MemberId,
  type PoolInfo,
  type PoolProblem,
  type StringId,
  type TagSet,
} from "../../view/view.ts";
import { wholeText } from "../../view/words.ts";
import type { PushPullColumns } from "../../protocol/wire/pushPullColumns.ts";

const CAPACITY_FIRST = 64;
/** With less text and fewer tag sets than this, it is not worth removing the unused ones. */
const TEXT_LENGTH_MIN = 4_000_000;
const TAG_SETS_MIN = 50_000;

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
  /** What was in use after the last `forgetUnused`. */
  private used = { textLength: 0, tagSets: 0 };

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
    this.ids.set(name, id);
    this.columns.name[id] = this.strings.id(name);
    this.columns.firstSeenMs[id] = nowMs;
    this.columns.lastSeenMs[id] = nowMs;
    this.columns.stateSinceMs[id] = nowMs;
    return id;
  }

  name(id: MemberId): string {
    return this.strings.strings[this.columns.name[id] ?? 0] ?? "";
  }

  /**
   * The id of a tag set. Senders list tags in random order, so they are sorted first. A tag may contain a
   * token, so secrets are hidden here: everything that is shown, recorded or written comes from this table.
   */
  tagSetId(tags: Tags): number {
    const sorted = [...tags].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
    const ids = sorted.flatMap(([key, value]) => [this.strings.id(key), this.strings.id(hideIn(key, value))]);
    const text = ids.join();
    const known = this.tagSetIds.get(text);
    if (known !== undefined) return known;
    this.tagSets.push(ids);
    this.tagSetIds.set(text, this.tagSets.length - 1);
    return this.tagSets.length - 1;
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

  /** Whether most texts or tag sets may be left over from addresses and tags that members no longer have. */
  get isWasteful(): boolean {
    const { textLength, tagSets } = this.used;
    return (
      this.strings.length > Math.max(TEXT_LENGTH_MIN, 3 * textLength) ||
      this.tagSets.length > Math.max(TAG_SETS_MIN, 3 * tagSets)
    );
  }

  /** Removes texts and tag sets that no member has. The others get new numbers; member ids stay the same. */
  forgetUnused(): void {
    const { columns, count, tagSets } = this;
    const old = this.strings.strings;
    const textOf = (id = 0): string => old[id] ?? "";
    const sets = new Map<number, number>();
    const texts = textColumns(columns);
    [this.strings, this.tagSets, this.tagSetIds] = [new StringTable(), [[]], new Map([["", 0]])];
    for (let id = 0; id < count; id += 1) {
      for (const column of texts) column[id] = this.strings.id(textOf(column[id]));
      const set = columns.tags[id] ?? 0;
      const tags = tagSets[set] ?? [];
      const kept =
        sets.get(set) ??
        this.tagSetId(
          Array.from({ length: tags.length / 2 }, (_, i) => [textOf(tags[2 * i]), textOf(tags[2 * i + 1])]),
        );
      sets.set(set, kept);
      columns.tags[id] = kept;
    }
    this.used = { textLength: this.strings.length, tagSets: this.tagSets.length };
  }

  private grow(): void {
    this.columns = copyColumns(this.columns, this.count, 2 * this.columns.name.length);
  }
}

/**
 * A member's datacenter, from its tags or, in a Consul WAN pool, from its name `node.datacenter`. For a Nomad
 * server it is the region, which is the unit that shares a Raft.
 */
export function datacenterOf(name: string, tags: Tags, { poolType }: PoolInfo): string {
  const isNomad = tags.some(([key, value]) => key === "role" && value === "nomad");
  const region = isNomad ? tags.find(([key]) => key === "region") : undefined;
  if (region !== undefined) return region[1];
  const tag = tags.find(([key]) => key === "dc") ?? tags.find(([key]) => key === "datacenter");
  if (tag !== undefined) return tag[1];
  return poolType === "wan" && name.includes(".") ? name.slice(name.lastIndexOf(".") + 1) : "";
}

/** The default limit on members. One is needed because names come from the network. */
const MEMBERS_MAX = 20_000;
/**
 * Longer names fit in no gossip packet, so no agent can have them. Source: memberlist config.go,
 * UDPBufferSize.
 */
const NAME_LENGTH_MAX = 1_400;

export class MemberLimit {
  private leftOut = 0;
  private isMisnamed = false;

  constructor(
    private readonly table: ViewTable,
    private readonly membersMax = MEMBERS_MAX,
  ) {}

  /** Resets the counts before a new list. */
  begin(): void {
    this.leftOut = 0;
    this.isMisnamed = false;
  }

  /** Whether a name has a row or may get one. Counts those that may not. */
  takesIn(name: string): boolean {
    if (name.length > NAME_LENGTH_MAX) {
      this.isMisnamed = true;
      return false;
    }
    if (this.table.count < this.membersMax || this.table.find(name) !== undefined) return true;
    this.leftOut += 1;
    return false;
  }

  problems(): readonly PoolProblem[] {
    const problems: PoolProblem[] = [];
    const [shown, more] = [wholeText(this.membersMax), wholeText(this.leftOut)];
    if (this.leftOut > 0) {
      problems.push({
        kind: "tooLarge",
        message: msg`${shown} members are shown, and ${more} more are left out.`,
        advice: this.adviceWhenFull(),
      });
    }
    if (this.isMisnamed) {
      problems.push({
        kind: "garbage",
        message: msg`Names of more than ${wholeText(NAME_LENGTH_MAX)} characters are left out, because no gossip packet can carry them.`,
        advice: msg`Find out what answers at that address. It isn't an agent.`,
      });
    }
    return problems;
  }

  /** If machines come and go, members that are gone fill the table over time. */
  private adviceWhenFull(): Message {
    const { columns, count } = this.table;
    const gone = columns.state.subarray(0, count).filter((state) => state === stateCode("reaped")).length;
    if (gone === 0) return msg`Raise lanekeeper.observe.maxMembers.`;
    return msg`${wholeText(gone)} of those shown are gone. Stop observing and start again to make room.`;
  }
}

const BYTES_FIRST = 16_384;

export class SeenIdentities {
  /** Address, versions and meta of each member, back to back. */
  private bytes = new Uint8Array(BYTES_FIRST);
  private view = new DataView(this.bytes.buffer);
  private used = 0;
  /** Bytes that no member points to any more. */
  private wasted = 0;
  private readonly starts: number[] = [];
  private readonly lengths: number[] = [];
  private readonly ports: number[] = [];

  /** Whether the row has the bytes that were remembered for the member. */
  isSame(id: MemberId, rows: PushPullColumns, row: number): boolean {
    if (this.lengths[id] !== lengthOf(rows, row) || this.ports[id] !== rows.ports[row]) return false;
    const { view } = rows;
    const at = this.starts[id] ?? 0;
    const addressBytes = rows.addressBytes[row] ?? 0;
    const versionsBytes = rows.versionsBytes[row] ?? 0;
    return (
      this.matches(at, view, rows.addressAt[row] ?? 0, addressBytes) &&
      this.matches(at + addressBytes, view, rows.versionsAt[row] ?? 0, versionsBytes) &&
      this.matches(at + addressBytes + versionsBytes, view, rows.metaAt[row] ?? 0, rows.metaBytes[row] ?? 0)
    );
  }

  remember(id: MemberId, rows: PushPullColumns, row: number): void {
    this.forget(id);
    const length = lengthOf(rows, row);
    this.makeRoom(length);
    this.starts[id] = this.used;
    this.lengths[id] = length;
    this.ports[id] = rows.ports[row] ?? 0;
    this.append(rows.message, rows.addressAt[row] ?? 0, rows.addressBytes[row] ?? 0);
    this.append(rows.message, rows.versionsAt[row] ?? 0, rows.versionsBytes[row] ?? 0);
    this.append(rows.message, rows.metaAt[row] ?? 0, rows.metaBytes[row] ?? 0);
  }

  /** After this, the member's next row is decoded again. */
  forget(id: MemberId): void {
    this.wasted += Math.max(0, this.lengths[id] ?? 0);
    this.lengths[id] = -1;
  }

  /** Compares four bytes at a time: most of a push/pull is bytes that have not changed. */
  private matches(at: number, message: DataView, from: number, length: number): boolean {
    const { view } = this;
    let i = 0;
    for (; i + 4 <= length; i += 4) if (view.getUint32(at + i) !== message.getUint32(from + i)) return false;
    for (; i < length; i += 1) if (view.getUint8(at + i) !== message.getUint8(from + i)) return false;
    return true;
  }

  private append(message: Uint8Array, from: number, length: number): void {
    this.bytes.set(message.subarray(from, from + length), this.used);
    this.used += length;
  }

  /** If the array is full, copies the bytes still in use to a new one with room to grow. */
  private makeRoom(length: number): void {
    if (this.used + length <= this.bytes.length) return;
    const kept = this.used - this.wasted;
    const roomy = new Uint8Array(Math.max(2 * (kept + length), BYTES_FIRST));
    this.used = 0;
    this.wasted = 0;
    for (const [id, size] of this.lengths.entries()) {
      if (size === undefined || size < 0) continue;
      const start = this.starts[id] ?? 0;
      roomy.set(this.bytes.subarray(start, start + size), this.used);
      this.starts[id] = this.used;
      this.used += size;
    }
    this.bytes = roomy;
    this.view = new DataView(roomy.buffer);
  }
}

function lengthOf({ addressBytes, versionsBytes, metaBytes }: PushPullColumns, row: number): number {
  return (addressBytes[row] ?? 0) + (versionsBytes[row] ?? 0) + (metaBytes[row] ?? 0);
}
