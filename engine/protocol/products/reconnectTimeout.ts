/**
 * How long a pool should remember a member that failed or left. Newer Consul agents can set this in a tag,
 * for short-lived machines. Source: consul agent/consul/config.go, advertise_reconnect_timeout; lib/serf,
 * ReconnectOverride.
 */
import { parseGoDurationMs } from "../../base/time.ts";
import { tagValue, type Tags } from "../serf/tags.ts";

/** A Go duration, such as `15m` or `1h30m0s`. */
export const RECONNECT_TIMEOUT_TAG = "rc_tm";
/** The first release of Consul that reads it. */
export const RECONNECT_TAG_SINCE = [1, 9, 0] as const;

/**
 * The timeout in the member's tag, ms. `timeoutMs` if there is no valid one, or a zero, which stands for the
 * default.
 */
export function reconnectTimeoutMs(tags: Tags, timeoutMs: number): number {
  return durationMs(tagValue(tags, RECONNECT_TIMEOUT_TAG) ?? "") || timeoutMs;
}

/** Reads a Go duration in ms; undefined if the text is none, or negative. */
export function durationMs(text: string): number | undefined {
  return /[-\s]/.test(text) ? undefined : parseGoDurationMs(text);
}
