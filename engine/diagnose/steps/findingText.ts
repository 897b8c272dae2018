/** A finding with its evidence, as every command prints it. */
import { rows, title, type Block, type Text } from "../../base/document.ts";
import { msg, t, textOf, type Message } from "../../base/message.ts";
import { CLI } from "../../view/text/commandWords.ts";
import { capital, findingTitle } from "../../view/text/formatting.ts";
import { mayBeOnePool } from "../../view/separation/declaredPools.ts";
import type { PlainFinding } from "../../view/report/inputs.ts";
import type { FindingRow } from "../../view/pool/poolView.ts";

type PrintedFinding = Pick<FindingRow, "kind" | "certainty" | "sentence" | "evidence" | "firstStep">;

/** `confirmations` say what would make it certain. */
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

/** For a live pool, whose owners answer with `--one-pool`, and not with lanes. */
export function findingParts(findings: readonly Omit<PlainFinding, "members">[]): Block[][] {
  return findings.map((finding) => findingBlocks(finding, [asSentence(howToConfirm(finding))]));
}

export function howToConfirm(finding: Omit<PlainFinding, "members">): Message {
  return mayBeOnePool(finding)
    ? msg`If they are meant to share one pool, say so${CLI.onePool}.`
    : finding.toBeCertain;
}

export function asSentence(words: Message): string {
  return capital(textOf(words)).replace(/[^.]$/, "$&.");
}
