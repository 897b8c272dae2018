/** Writes the results as they fall. The README explains the files and the columns. */
import { appendFileSync, mkdirSync } from "node:fs";
import { loadavg } from "node:os";
import path from "node:path";
import {
  countIncidents,
  isPlaced,
  lastEndMs,
  mediansOfFifths,
  missesOfUsage,
  type Course,
} from "./misses.ts";
import { isFromWebhook, type Alert } from "./pager.ts";
import type { Usage } from "./watcher.ts";
import type { Write } from "./writer.ts";

export interface Row extends Omit<Course, "wholeMs"> {
  readonly title: string;
  readonly place?: RegExp;
  readonly wholeMs?: number;
  readonly greenMs?: number;
  readonly writes: readonly Write[];
  readonly metrics: string;
  readonly usage: Usage | undefined;
  readonly misses: readonly string[];
}

const COLUMNS: Readonly<Record<string, (row: Row, pages: readonly Alert[]) => string | number | undefined>> =
  {
    at: ({ startMs }) => clock(startMs),
    scene: ({ title }) => title,
    "failed writes": ({ writes }) => ["fra", "ams"].map((name) => failedIn(name, writes)).join(", "),
    incidents: (_, pages) => countIncidents(pages),
    pages: (_, pages) => pages.length,
    first: ({ startMs }, [first]) => seconds(startMs, first?.startMs),
    place: ({ place }, [first]) => place && first && (isPlaced(first, place) ? "right" : "wrong"),
    whole: ({ repairMs, wholeMs }) => seconds(repairMs, wholeMs),
    ended: ({ repairMs }, pages) => (pages.length === 0 ? "" : seconds(repairMs, lastEndMs(pages))),
    green: ({ repairMs, greenMs }) => seconds(repairMs, greenMs),
    rules: ({ alerts }) => rulesAmong(alerts).join(", "),
    MB: ({ usage }) => usage?.megabytes,
    descriptors: ({ usage }) => usage?.descriptors,
    load: () => loadavg()[0]?.toFixed(1),
    misses: ({ misses }) => misses.join("; "),
  };

export class Table {
  misses = 0;

  constructor(readonly folder: string) {
    mkdirSync(folder, { recursive: true });
    const names = Object.keys(COLUMNS);
    this.print(`| ${names.join(" | ")} |\n|${" --- |".repeat(names.length)}`);
  }

  add(row: Row): void {
    const pages = row.alerts.filter(isFromWebhook);
    const cells = Object.values(COLUMNS).map((cell) => cell(row, pages));
    this.misses += row.misses.length;
    this.print(`| ${cells.join(" | ")} |`);

    const heading = `\n## ${row.title}, ${clock(row.startMs)} to ${clock(row.repairMs)}\n`;
    this.append("alerts.md", [heading, ...row.alerts.flatMap(linesOf)]);
    this.append("metrics.txt", [heading, row.metrics]);
  }

  close(usage: readonly Usage[], leaks: readonly string[]): void {
    const growth = missesOfUsage(usage);
    this.misses += growth.length + leaks.length;

    this.print("");
    for (const what of ["megabytes", "descriptors"] as const) {
      const peak = Math.max(...usage.map((each) => each[what]));
      this.print(
        `- ${what}, in fifths of the watcher's life: ${mediansOfFifths(usage, what).join(", ")}; peak ${peak}`,
      );
    }
    for (const miss of growth) this.print(`- ${miss}`);
    this.print(`- outputs with a secret: ${leaks.join(", ") || "none"}\n- misses: ${this.misses}`);
  }

  private print(line: string): void {
    console.log(line);
    this.append("table.md", [line]);
  }

  private append(file: string, lines: readonly string[]): void {
    appendFileSync(path.join(this.folder, file), `${lines.join("\n")}\n`);
  }
}

function linesOf({ startMs, endMs, labels, annotations, texts }: Alert): string[] {
  const time = `${clock(startMs)} to ${endMs === undefined ? "(open)" : clock(endMs)}`;
  return [
    `- ${time} ${JSON.stringify({ ...labels, incident: annotations["incident"] })}`,
    ...[...texts].map((text) => `  - ${text}`),
  ];
}

function rulesAmong(alerts: readonly Alert[]): string[] {
  const fired = alerts.filter((alert) => !isFromWebhook(alert));
  return [...new Set(fired.flatMap(({ labels }) => labels["alertname"] ?? []))];
}

function failedIn(datacenter: string, writes: readonly Write[]): string {
  const own = writes.filter((write) => write.datacenter === datacenter);
  return `${datacenter} ${own.filter(({ hasFailed }) => hasFailed).length}/${own.length}`;
}

function seconds(fromMs: number, toMs: number | undefined): string {
  if (toMs === undefined) return "";
  return toMs === Infinity ? "no" : `${Math.round((toMs - fromMs) / 1_000)} s`;
}

function clock(atMs: number): string {
  return new Date(atMs).toTimeString().slice(0, 8);
}
