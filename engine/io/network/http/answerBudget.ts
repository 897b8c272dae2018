/**
 * Limits the memory that answers may take. All clusters of a process share one heap, so a limit for each answer isn't
 * enough: eight endless answers add up, and 20 MB of `[{},{},…]` take 400 MB once they are parsed.
 */
import { HEAP_BYTES_MAX } from "../../memory.ts";

/** An answer that is still arriving. */
export interface Download {
  readonly bytes: number;
  /** Ends it as too large. */
  refuse(): void;
}

/** What parsing takes at most for an object or list, and for a further value in one, in bytes. */
const PARSED_BYTES = { container: 96, value: 32 };
const [BRACE, BRACKET, COMMA] = Buffer.from("{[,");

export class AnswerBudget {
  /** For one answer, also after it is unpacked. */
  readonly bytesMax: number;
  private readonly downloads = new Set<Download>();

  constructor(private readonly heapBytes: number) {
    this.bytesMax = Math.floor(heapBytes / 10);
  }

  /** Call it whenever a download has grown. If all together are too large, the largest ends, so that small ones get through. */
  count(download: Download): void {
    const all = [...this.downloads.add(download)];
    if (all.reduce((sum, { bytes }) => sum + bytes, 0) <= this.heapBytes / 4) return;

    const largest = all.reduce((a, b) => (b.bytes > a.bytes ? b : a));
    this.release(largest);
    largest.refuse();
  }

  release(download: Download): void {
    this.downloads.delete(download);
  }

  /** Whether the body can be parsed as JSON within a third of the heap. Bodies are parsed one at a time. */
  mayParse(body: Buffer): boolean {
    // The text is in memory twice: as a whole, and in the values.
    let left = this.heapBytes / 3 - 2 * body.length;
    if (body.length * PARSED_BYTES.container <= left) return true;

    for (let at = 0; at < body.length && left >= 0; at += 1) {
      const byte = body[at];
      if (byte === COMMA) left -= PARSED_BYTES.value;
      else if (byte === BRACE || byte === BRACKET) left -= PARSED_BYTES.container;
    }
    return left >= 0;
  }
}

export const PROCESS_BUDGET = new AnswerBudget(HEAP_BYTES_MAX);
