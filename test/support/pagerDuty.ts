/**
 * Stands in for PagerDuty's Events API v2, and enforces the rules of its pages "Overview", "Send an Alert Event" and "Rate
 * Limits". It was not compared with PagerDuty itself.
 */
import * as v from "valibot";

export const ROUTING_KEY = "0123456789abcdef0123456789abcdef";

const BODY_BYTES_MAX = 512 * 1_024;
const CALLS_PER_MINUTE = 120;

const text = (max = Infinity) => v.pipe(v.string(), v.nonEmpty(), v.maxLength(max));
const known = { routing_key: v.literal(ROUTING_KEY), dedup_key: text(255) };
const event = v.pipe(
  v.string(),
  v.maxBytes(BODY_BYTES_MAX),
  v.parseJson(),
  v.variant("event_action", [
    v.object({ ...known, event_action: v.literal("resolve") }),
    v.object({
      ...known,
      event_action: v.literal("trigger"),
      links: v.optional(v.array(v.object({ href: v.pipe(v.string(), v.url()) }))),
      payload: v.object({
        summary: text(1_024),
        source: text(),
        severity: v.picklist(["critical", "error", "warning", "info"]),
        timestamp: v.optional(v.pipe(v.string(), v.isoTimestamp())),
      }),
    }),
  ]),
);

export class PagerDuty {
  /** Only a new alert notifies. A trigger for an open one, acknowledged or not, is a line in its log. */
  readonly notified: { readonly key: string; readonly summary: string; readonly severity: string }[] = [];
  /** By `dedup_key`. */
  readonly open = new Set<string>();
  /** Why it has answered 400. */
  readonly invalid: string[] = [];
  private callsAtMs: number[] = [];

  /** Returns the status. */
  answer(path: string, body: string, nowMs: number): number {
    if (path !== "/v2/enqueue") return 404;
    this.callsAtMs = [...this.callsAtMs.filter((atMs) => nowMs - atMs < 60_000), nowMs];
    if (this.callsAtMs.length > CALLS_PER_MINUTE) return 429;

    const parsed = v.safeParse(event, body);
    if (!parsed.success) {
      this.invalid.push(v.summarize(parsed.issues));
      return 400;
    }

    const { output } = parsed;
    const key = output.dedup_key;
    if (output.event_action === "resolve") this.open.delete(key);
    else if (!this.open.has(key)) {
      this.open.add(key);
      this.notified.push({ key, summary: output.payload.summary, severity: output.payload.severity });
    }
    return 202;
  }
}
