/** Announces new findings to screen readers, at most one sentence in ten seconds. */
import type { FindingRow } from "../../engine/view/pool/poolView.ts";
import { t } from "../l10n.ts";
import { CERTAINTY_LABELS } from "../words.ts";

const PAUSE_MS = 10_000;

export class Announcer {
  /** The text of the live region. */
  sentence = $state("");
  private announced: readonly string[] = [];
  private waiting: string[] = [];
  private announcedAtMs = -Infinity;

  /** Findings of the first view are not announced: they are on screen already. */
  handle(findings: readonly FindingRow[], nowMs: number, isFirst: boolean): void {
    for (const { id, sentence, certainty } of findings)
      if (!isFirst && !this.announced.includes(id))
        this.waiting.push(t`New finding, ${CERTAINTY_LABELS[certainty]}: ${sentence}`);
    this.announced = findings.map(({ id }) => id);
    this.tick(nowMs);
  }

  /** Announces the waiting findings once the pause is over: the first, and how many more there are. */
  tick(nowMs: number): void {
    if (nowMs - this.announcedAtMs < PAUSE_MS) return;
    // A screen reader can browse to the old sentence, which may no longer be true.
    this.sentence = "";
    const [first] = this.waiting;
    if (first === undefined) return;
    const more = this.waiting.length - 1;
    if (more === 0) this.sentence = first;
    else
      this.sentence = more === 1 ? t`${first} And 1 more finding.` : t`${first} And ${more} more findings.`;
    this.waiting = [];
    this.announcedAtMs = nowMs;
  }
}
