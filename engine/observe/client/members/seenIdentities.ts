/**
 * Remembers the raw address, versions and tags of each member, so that unchanged rows aren't decoded again.
 */
import type { MemberId } from "../../../view/pool/poolView.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";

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

  /** Whether `meta` matches the encoded tags that were remembered for the member. */
  hasMeta(id: MemberId, meta: Uint8Array): boolean {
    const before = (this.lengths[id] ?? -1) - meta.length;
    const at = (this.starts[id] ?? 0) + before;
    return before >= 0 && meta.every((byte, i) => this.bytes[at + i] === byte);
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
