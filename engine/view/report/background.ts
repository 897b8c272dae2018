/**
 * The "background" is what is already known about a cluster. `makeReport`, which rates the cluster's health, takes it
 * as an input to tell new trouble from old. It comes from the user's `--accept` options and from the open incidents:
 * troubles that were reported earlier and haven't ended (`incidents/track.ts`).
 *
 * For example, 30 clients are listed as failed. If they failed over ten minutes ago, or at an unknown time, they are
 * normally just "leftovers", as autoscaling leaves them behind. But if an open incident says that they went down in one
 * mass failure (a "wave", see `isWave`), they are still trouble. `--accept web-7` says that web-7's absence is known,
 * and needs no alarm.
 */
import { looksLikeIp, withoutPort } from "../../base/hostPort.ts";
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { DeadClient } from "../cluster/deadClients.ts";
import type { KnownMerge } from "../separation/knownMerge.ts";

export interface Background {
  readonly accepted: readonly Condition[];
  /**
   * The clients of waves whose incident is open, as `name.datacenter`. They aren't leftovers, even if this process
   * didn't see them fail.
   */
  readonly inWaves: readonly string[];
  /**
   * An incident that was restored from an alert has only the first few names of a large wave. These are those names. If
   * most of them are still failed, the other failed clients are taken to be part of that wave too.
   */
  readonly samples?: readonly string[];
  /** The known cases of two pools having joined by mistake: those reported earlier, and those being separated now. */
  readonly merges?: readonly KnownMerge[];
  readonly deadClients?: readonly DeadClient[];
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
