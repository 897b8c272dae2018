/** Plays one operation or trouble, and writes its row. Every alert is counted in exactly one row. */
import { setTimeout as pause } from "node:timers/promises";
import type { Federation } from "./federation.ts";
import {
  END_WITHIN_MS,
  GREEN_WITHIN_MS,
  lastEndMs,
  missesOfOperation,
  missesOfTrouble,
  PAGE_WITHIN_MS,
  thoseThatHold,
  type Expected,
} from "./misses.ts";
import { isFromWebhook, isPage, type Alert, type Pager } from "./pager.ts";
import type { Row, Table } from "./table.ts";
import type { Watcher } from "./watcher.ts";
import type { Writer } from "./writer.ts";

export const MONITORING = ["watcher", "prometheus", "alertmanager"];

/** The wait beyond a limit, which tells "late" from "never". */
const GRACE_MS = 40_000;

interface Trouble extends Expected {
  /** The clock starts when this has returned. */
  readonly cause: () => unknown;
  /** Runs after the first page. */
  readonly meanwhile?: () => Promise<unknown>;
  readonly lastsMs?: number;
  /** Runs before the clock of the repair starts. */
  readonly beforeRepair?: () => Promise<unknown>;
  /** By default `Federation.repair`. */
  readonly repair?: () => unknown;
}

export class Referee {
  private readonly counted = new Set<Alert>();

  constructor(
    private readonly consul: Federation,
    private readonly watcher: Watcher,
    private readonly pager: Pager,
    private readonly writer: Writer,
    private readonly table: Table,
  ) {}

  async operation(title: string, act: () => Promise<unknown>): Promise<void> {
    const startMs = Date.now();
    await act();
    await this.consul.untilWhole();

    const repairMs = Date.now();
    let greenMs = Infinity;
    await until(repairMs + GREEN_WITHIN_MS, async () => {
      greenMs = (await this.pager.isGreen()) ? Math.min(greenMs, Date.now()) : Infinity;
      return greenMs < Infinity && Date.now() > repairMs + PAGE_WITHIN_MS;
    });

    const alerts = this.alertsSince(startMs);
    const misses = [...missesOfOperation(alerts), ...thoseThatHold({ "not green": greenMs === Infinity })];
    this.record({ title, startMs, repairMs, greenMs, alerts, misses, ...this.readings(startMs) });
  }

  async trouble(title: string, trouble: Trouble): Promise<void> {
    const { consul } = this;
    const { place, lastsMs = PAGE_WITHIN_MS + 5_000, repair = () => consul.repair() } = trouble;
    const beforeMs = Date.now();
    const pages = (): Alert[] => this.alertsSince(beforeMs).filter(isPage);

    await trouble.cause();
    const startMs = Date.now();
    await until(startMs + PAGE_WITHIN_MS + GRACE_MS, () => pages().some(isFromWebhook));
    await trouble.meanwhile?.();
    await pause(Math.max(0, startMs + lastsMs - Date.now()));
    const readings = this.readings(startMs);
    const wasReal = readings.writes.some(({ hasFailed }) => hasFailed) || (await consul.flaw()) !== undefined;

    await trouble.beforeRepair?.();
    const repairMs = Date.now();
    await repair();
    await consul.untilWhole();
    const wholeMs = Date.now();
    await until(wholeMs + END_WITHIN_MS + GRACE_MS, () => lastEndMs(pages()) < Infinity);

    const course = { startMs, repairMs, wholeMs, alerts: this.alertsSince(beforeMs) };
    const misses = [
      ...missesOfTrouble(trouble, course, consul.retired),
      ...thoseThatHold({ "Consul felt nothing": !wasReal && !trouble.isOurOwn }),
    ];
    this.record({ title, place, misses, ...course, ...readings });
  }

  /** Writes a row if a scene broke off, or if an alert came while it was being set up. */
  closeScene(name: string, startMs: number, failures: readonly string[]): void {
    const alerts = this.alertsSince(0);
    if (alerts.length + failures.length === 0) return;

    const misses = [...failures, ...missesOfOperation(alerts)];
    this.record({
      title: `around ${name}`,
      startMs,
      repairMs: startMs,
      alerts,
      misses,
      ...this.readings(startMs),
    });
  }

  private alertsSince(startMs: number): Alert[] {
    return this.pager.alerts.filter((alert) => alert.startMs >= startMs && !this.counted.has(alert));
  }

  private readings(startMs: number): Pick<Row, "writes" | "metrics" | "usage"> {
    const { metrics, usage } = this.watcher;
    return { writes: this.writer.since(startMs), metrics, usage: usage.at(-1) };
  }

  private record(row: Row): void {
    const ended = MONITORING.filter((name) => !this.consul.lab.runs(name));
    for (const alert of row.alerts) this.counted.add(alert);
    this.table.add({ ...row, misses: [...row.misses, ...ended.map((name) => `${name} has ended`)] });
  }
}

/** Unlike `eventually`, it just returns at the deadline. */
async function until(deadlineMs: number, isDone: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await isDone()) && Date.now() < deadlineMs) await pause(1_000);
}
