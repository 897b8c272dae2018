/**
 * The "background" is what is already known about a cluster. `makeReport`, which rates the cluster's health, takes it
 * as an input to tell new trouble from old. It comes from the user's `--accept` options and from the open incidents:
 * troubles that were reported earlier and haven't ended (`incidents/track.ts`).
 *
 * - To "accept" a condition is to say that it is known and needs no alarm, as in `--accept web-7`.
 * - A "leftover" is a client that failed over ten minutes ago, or at an unknown time, and is still listed. Autoscaling
 *   leaves many of them, so they aren't treated as new trouble.
 * - A "wave" is a mass failure of clients (see `isWave`). Its clients don't become leftovers while its incident is
 *   open.
 */
import { looksLikeIp, withoutPort } from "../../base/hostPort.ts";
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { KnownMerge } from "../separation/knownMerge.ts";

export interface Background {
  readonly accepted: readonly Condition[];
  /**
   * The clients of waves whose incident is open, as `name.datacenter`. They aren't leftovers, even if this process
   * didn't see them fail.
   */
  readonly inWaves: readonly string[];
  /**
   * Those of `inWaves` whose wave has more clients than we can name. That happens if the incident was restored from an
   * alert, which keeps only the first few names.
   */
  readonly samples?: readonly string[];
  /** The known cases of two pools having joined by mistake: those reported earlier, and those being separated now. */
  readonly merges?: readonly KnownMerge[];
}

export const NO_BACKGROUND: Background = { accepted: [], inWaves: [] };

/** What the user can accept. */
export type Condition =
  /** `leftovers=20` */
  | { readonly kind: "leftovers"; readonly max: number }
  /** `web-7`, `srv-1.ams`, or `ams`: a member or another datacenter is absent. */
  | { readonly kind: "name"; readonly name: string }
  /** `ams:nyc`: two datacenters don't reach each other. */
  | { readonly kind: "link"; readonly between: readonly [string, string] };

/** A failure counts as new for this long. Also, `--accept web-7` expires once web-7 has been back for this long. */
export const NEWS_MS = 600_000;

const WAVE_CLIENTS_MIN = 5;

/**
 * Whether so many clients have failed that it is an error: at least a third of them, and at least five, which is more
 * than autoscaling leaves behind by chance.
 */
export function isWave(failed: number, running: number): boolean {
  return failed >= WAVE_CLIENTS_MIN && 2 * failed >= running;
}

export function parseCondition(text: string): Result<Condition, string> {
  if (/^leftovers?($|[=:])/.test(text)) {
    const [, max] = /^leftovers=(\d{1,7})$/.exec(text) ?? [];
    return max === undefined
      ? fail(t`Say how many leftovers to accept, as in leftovers=20.`)
      : ok({ kind: "leftovers", max: Number(max) });
  }

  // An Alertmanager peer is named by its address, such as am-1:9094. Don't take that for a link between datacenters.
  if (looksLikeIp(withoutPort(text)) || /^[\w.-]+:\d{4,5}$/.test(text))
    return ok({ kind: "name", name: text });

  const [name = "", other, ...rest] = text.split(":");
  if (name === "" || other === "" || other === name || rest.length > 0 || /[=*]/.test(text))
    return fail(t`Give leftovers=N, the name of one member or datacenter, or a link such as fra:ams.`);
  return ok(other === undefined ? { kind: "name", name } : { kind: "link", between: [name, other] });
}

/** The reverse of `parseCondition`. */
export function conditionText(condition: Condition): string {
  if (condition.kind === "leftovers") return `leftovers=${condition.max}`;
  return condition.kind === "link" ? condition.between.join(":") : condition.name;
}
