/** The report of a rehearsed runbook: the verdict, a transcript with simulated times, and the assumptions. */
import { list, pageTitle, paragraph, script, section, stressed, title } from "../../../base/document.ts";
import { toMarkdown } from "../../../base/markdown.ts";
import { toTerminal } from "../../../base/terminal.ts";
import { t } from "../../../base/message.ts";
import { CLI, withValues } from "../../../view/text/commandWords.ts";
import { lineText } from "../../../remediate/firewall/plainText.ts";
import { waitText } from "../../../remediate/waitTimes.ts";
import type { UnmixRehearsal } from "./rehearseUnmix.ts";
import { toPublicKind } from "../../../view/kinds/publicNames.ts";

export function unmixRehearsalText(rehearsal: UnmixRehearsal): string {
  return toTerminal([
    paragraph(verdictText(rehearsal)),
    paragraph(...transcript(rehearsal)),
    [paragraph(t`Assumed:`), list(rehearsal.assumptions)],
    paragraph(footer(rehearsal)),
  ]);
}

export function unmixRehearsalMarkdown(rehearsal: UnmixRehearsal): string {
  const { assumptions, verdict, holds } = rehearsal;
  return toMarkdown([
    pageTitle(t`Separation rehearsed on a simulated copy`),
    paragraph(holds ? stressed(verdict) : stressed(t`It would not hold.`, verdict)),
    title(t`What would happen`),
    script(transcript(rehearsal), "text"),
    section(title(t`Assumed`), assumptions),
    paragraph(footer(rehearsal)),
  ]);
}

function transcript({ lines }: UnmixRehearsal): string[] {
  return lines.map(({ atMs, text }) => `${clock(atMs)}  ${lineText(text, 1_000)}`);
}

export function unmixRehearsalJson(rehearsal: UnmixRehearsal): unknown {
  const { kind, members, seed, holds, verdict, tookMs, lines, assumptions } = rehearsal;
  return {
    version: 1,
    kind: toPublicKind(kind),
    members,
    seed,
    holds,
    verdict,
    seconds: Math.round(tookMs / 1_000),
    transcript: lines.map(({ atMs, text }) => ({ seconds: Math.round(atMs) / 1_000, text })),
    assumptions,
  };
}

function footer({ members, seed, tookMs }: UnmixRehearsal): string {
  return t`Simulated with a copy of the pool (${members} members${withValues(CLI.seed, seed)}), ${waitText(tookMs)} in simulated time. Nothing was sent.`;
}

function verdictText({ holds, verdict }: UnmixRehearsal): string {
  return holds ? `✓ ${verdict}` : t`✗ It would not hold. ${lineText(verdict, 1_000)}`;
}

/** `  1:02.4`: minutes, seconds and a tenth. */
function clock(atMs: number): string {
  const tenths = Math.max(0, Math.round(atMs / 100));
  const seconds = `${Math.floor(tenths / 10) % 60}`.padStart(2, "0");
  return `${Math.floor(tenths / 600)}:${seconds}.${tenths % 10}`.padStart(8);
}
