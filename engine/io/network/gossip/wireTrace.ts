/**
 * Writes a log line for each packet and TCP stream that Lanekeeper exchanges with a gossip pool that it observes
 * without joining. `GuestPool` uses it if the user has turned tracing on. For example:
 *
 *     -> 10.1.0.4:8301 udp 95 B: ping
 *     <- 10.1.0.4:8301 tcp 70 B
 */
import { formatAddress } from "../../../base/address.ts";
import { t } from "../../../base/message.ts";
import { decodeToJson } from "../../../protocol/wire/describe.ts";
import type { PacketSecurity } from "../../../protocol/wire/packet.ts";
import type { WireNote } from "../../../protocol/wire/tracedMachine.ts";

/** Most lines per second; further ones are only counted. */
const LINES_PER_SECOND_MAX = 100;

/**
 * Logs a line for each packet and stream: types and sizes, never contents or keys. In a flood, it only counts
 * them.
 */
export class WireTrace {
  private second = 0;
  private lines = 0;
  private skipped = 0;

  constructor(
    private readonly security: PacketSecurity,
    private readonly notify: (line: string) => void,
    /** The current time, ms. */
    private readonly clock: () => number,
  ) {}

  handle(note: WireNote): void {
    const second = Math.floor(this.clock() / 1_000);
    if (second !== this.second) {
      if (this.skipped > 0) this.notify(t`… ${this.skipped} more are not shown`);
      this.second = second;
      this.lines = 0;
      this.skipped = 0;
    }
    if (this.lines >= LINES_PER_SECOND_MAX) {
      this.skipped += 1;
      return;
    }
    this.lines += 1;
    this.notify(this.lineOf(note));
  }

  /** A stream may hold the whole member list, so only its size is written. */
  private lineOf({ way, protocol, peer, sizeBytes, bytes }: WireNote): string {
    const what = protocol === "tcp" || bytes === undefined ? "" : `: ${this.messagesIn(bytes)}`;
    return `${way === "in" ? "<-" : "->"} ${formatAddress(peer)} ${protocol} ${sizeBytes} B${what}`;
  }

  private messagesIn(bytes: Uint8Array): string {
    const described = decodeToJson(bytes, { ...this.security, stream: false });
    return "error" in described
      ? t`not readable (${described.error.layer})`
      : described.messages.map(({ type }) => type).join(", ");
  }
}
