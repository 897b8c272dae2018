/**
 * Lays out one finding (a problem that was detected in a cluster) for printing: its title, and the rows "Evidence", "Do
 * first" and "Confirm". `lanekeeper diagnose`, `check-pool` and `observe` all print findings this way.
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

/** The printable blocks of each finding in a running cluster, for `check-pool` and `observe`. */
export function findingParts(findings: readonly Omit<PlainFinding, "members">[]): Block[][] {
  return findings.map((finding) => findingBlocks(finding, [asSentence(howToConfirm(finding))]));
}

/**
 * Tells the user how to confirm or dismiss a finding that isn't certain. If the finding is that two clusters seem to share a
 * gossip pool, and that may be intended, the advice is to say so with `--one-pool`. Otherwise it is the finding's own advice
 * (`toBeCertain`).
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
