/** What somebody on call may expect of the watcher. Each function lists where it fell short. */
import { isFromWebhook, isPage, type Alert } from "./pager.ts";
import type { Usage } from "./watcher.ts";

export const PAGE_WITHIN_MS = 45_000;
export const END_WITHIN_MS = 120_000;
/** For when Consul itself takes longer than that to recover. Until it has, the page is right to stay. */
const END_AFTER_WHOLE_MS = 60_000;
export const GREEN_WITHIN_MS = 60_000;
const GROWTH_MAX: Usage = { megabytes: 30, descriptors: 5 };

export interface Expected {
  /** What the first page must say. */
  readonly place: RegExp;
  /** What a page must come to say, although the first may know only a part. */
  readonly later?: RegExp;
  /** What no page may ever say. */
  readonly never?: RegExp;
  /** Labels that the first page must have. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Only the watcher has this trouble. */
  readonly isOurOwn?: true;
  /** No page is owed, but one that comes must be right. */
  readonly mayBeQuiet?: true;
  /** A rule of `alerts.yml` that must fire. */
  readonly rule?: string;
}

export interface Course {
  readonly startMs: number;
  readonly repairMs: number;
  readonly wholeMs: number;
  readonly alerts: readonly Alert[];
}

export function missesOfOperation(alerts: readonly Alert[]): string[] {
  return thoseThatHold({ "somebody was paged": alerts.some(isPage) });
}

export function missesOfTrouble(
  expected: Expected,
  { startMs, repairMs, wholeMs, alerts }: Course,
  retired: readonly string[],
): string[] {
  const { place, later, never, labels = {}, mayBeQuiet = false, rule } = expected;
  const pages = alerts.filter(isFromWebhook);
  const [first] = pages;
  if (first === undefined) return thoseThatHold({ "no page": !mayBeQuiet });

  const texts = pages.flatMap((page) => [...page.texts]);
  return thoseThatHold({
    "paged late": !mayBeQuiet && first.startMs - startMs > PAGE_WITHIN_MS,
    "paged after the repair": first.startMs > repairMs,
    "several incidents": countIncidents(pages) > 1,
    "the same page twice": new Set(pages.map(({ fingerprint }) => fingerprint)).size < pages.length,
    "wrong place": !isPlaced(first, place),
    "never told in full": later !== undefined && !texts.some((text) => later.test(text)),
    "wrong labels": Object.entries(labels).some(([name, value]) => first.labels[name] !== value),
    "false or risky words": texts.some((text) => never?.test(text)),
    "names a retired server": texts.some((text) => text.split(/\W/).some((word) => retired.includes(word))),
    "ended before the repair": lastEndMs(pages) < repairMs,
    "ended late":
      lastEndMs(alerts.filter(isPage)) > Math.max(repairMs + END_WITHIN_MS, wholeMs + END_AFTER_WHOLE_MS),
    "its rule didn't fire": rule !== undefined && !alerts.some((each) => each.labels["alertname"] === rule),
  });
}

/** Compares the last fifth of the samples with the second. In the first, the heap still finds its size. */
export function missesOfUsage(usage: readonly Usage[]): string[] {
  const hasGrown = (what: keyof Usage): boolean => {
    const [, early = 0, , , late = 0] = mediansOfFifths(usage, what);
    return late - early > GROWTH_MAX[what];
  };
  return thoseThatHold({
    "memory grows": hasGrown("megabytes"),
    "descriptors grow": hasGrown("descriptors"),
  });
}

export function mediansOfFifths(usage: readonly Usage[], what: keyof Usage): number[] {
  return [0, 1, 2, 3, 4].map((fifth) => {
    const part = usage.filter((_, at) => Math.floor((5 * at) / usage.length) === fifth);
    return part.map((each) => each[what]).sort((a, b) => a - b)[Math.floor(part.length / 2)] ?? 0;
  });
}

export function isPlaced({ annotations }: Alert, place: RegExp): boolean {
  return place.test(annotations["summary"] ?? "");
}

export function countIncidents(pages: readonly Alert[]): number {
  return new Set(pages.map((page) => page.annotations["incident"] ?? page)).size;
}

/** Infinity while one is open. */
export function lastEndMs(alerts: readonly Alert[]): number {
  return Math.max(...alerts.map(({ endMs = Infinity }) => endMs));
}

export function thoseThatHold(claims: Readonly<Record<string, boolean>>): string[] {
  return Object.keys(claims).filter((claim) => claims[claim]);
}
