/**
 * Lays out one finding for printing: its title, and the rows "Evidence", "Do first" and "Confirm".
 * `lanekeeper diagnose`, `check-pool` and `observe` all print findings this way.
 */
import { rows, title, type Block, type Text } from "../../base/document.ts";
import { msg, t, textOf, type Message } from "../../base/message.ts";
import { CLI } from "../../view/text/commandWords.ts";
import { capital, findingTitle } from "../../view/text/formatting.ts";
import { mayBeOnePool } from "../../view/separation/declaredPools.ts";
import type { PlainFinding } from "../../view/report/inputs.ts";
import type { FindingRow } from "../../view/pool/poolView.ts";

type PrintedFinding = Pick<FindingRow, "kind" | "certainty" | "sentence" | "evidence" | "firstStep">;

/** `confirmations` fill the row "Confirm": what the user can do to make the finding certain. */
export function findingBlocks(finding: PrintedFinding, confirmations: readonly Text[]): Block[] {
  return [
    title(findingTitle(finding)),
    rows([
      [t`Evidence`, ...finding.evidence],
      [t`Do first`, finding.firstStep],
      [t`Confirm`, ...confirmations],
    ]),
  ];
}

/** The blocks of each finding of a live pool, for `check-pool` and `observe`. */
export function findingParts(findings: readonly Omit<PlainFinding, "members">[]): Block[][] {
  return findings.map((finding) => findingBlocks(finding, [asSentence(howToConfirm(finding))]));
}

/**
 * How to settle a finding of a live pool that isn't certain. If a merge may be intended, the advice names `--one-pool`,
 * in place of the general advice to name each pool with `diagnose --lane`.
 */
export function howToConfirm(finding: Omit<PlainFinding, "members">): Message {
  return mayBeOnePool(finding)
    ? msg`If they are meant to share one pool, say so${CLI.onePool}.`
    : finding.toBeCertain;
}

/** Capitalizes the first letter, and adds a period if there is none. */
export function asSentence(words: Message): string {
  return capital(textOf(words)).replace(/[^.]$/, "$&.");
}
