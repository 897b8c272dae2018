/** Warns while all is well that the service's memory is nearly full. An outage needs more, and would then end the service. */
import { msg } from "../../base/message.ts";
import type { Instant } from "../../base/time.ts";
import type { ServiceAlerts } from "./serviceAlerts.ts";

/** Garbage is collected within a minute. */
const FULL_MS = 60_000;
const CALM_MS = 600_000;

export class MemoryWarning {
  private fullSince: Instant | undefined;
  private raisedAt: Instant | undefined;

  constructor(
    private readonly alerts: Pick<ServiceAlerts, "raise" | "end">,
    private readonly host: string,
  ) {}

  update(isShort: boolean, now: Instant): void {
    const { alerts, host } = this;
    const id = `memoryFull/${host}`;
    this.fullSince = isShort ? (this.fullSince ?? now) : undefined;

    if (now - (this.fullSince ?? now) >= FULL_MS) {
      this.raisedAt = now;
      alerts.raise({
        id,
        kind: "memoryFull",
        severity: "warning",
        sentence: msg`Lanekeeper on ${host} is short of memory. An outage needs more, and may end Lanekeeper before it alerts.`,
        step: msg`Double its memory, or give some clusters to a second service.`,
      });
    } else if (now - (this.raisedAt ?? now) >= CALM_MS) {
      this.raisedAt = undefined;
      alerts.end(id, msg`Over: Lanekeeper on ${host} has enough memory again.`);
    }
  }
}
