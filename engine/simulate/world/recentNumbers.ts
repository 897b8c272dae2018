/**
 * The duplicate filter of a simulated member. In a pool of thousands, each death reaches a member some
 * seventy times. Only the latest 8,192 numbers are kept, so an older rumour is handled once more.
 */
import type { DuplicateFilter } from "../../protocol/swim/codec.ts";

const WORDS = 256;

export class RecentNumbers implements DuplicateFilter {
  /** One bit per number, as in a replay window. */
  private bits: Uint32Array | undefined;
  /** Index of the word that has the highest number so far. */
  private newest = 0;

  has(number: number): boolean {
    const word = number >>> 5;
    if (this.bits === undefined || word > this.newest || word <= this.newest - WORDS) return false;
    return ((this.bits[word % WORDS] ?? 0) & (1 << (number & 31))) !== 0;
  }

  add(number: number): void {
    if (number === 0) return;
    const word = number >>> 5;
    const bits = (this.bits ??= new Uint32Array(WORDS));
    if (word <= this.newest - WORDS) return;
    for (let next = Math.max(this.newest, word - WORDS) + 1; next <= word; next += 1) bits[next % WORDS] = 0;
    this.newest = Math.max(this.newest, word);
    bits[word % WORDS] = (bits[word % WORDS] ?? 0) | (1 << (number & 31));
  }

  clear(): void {
    this.bits = undefined;
  }
}
