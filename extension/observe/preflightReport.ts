/** The result of *Check Pool Before Observing*, as a page to read or to share. No VS Code here. */
import { escapeControlChars } from "../../engine/index.ts";
import { t, textOf, type Message } from "../../webview/l10n.ts";
import { seedText, type KnownPool } from "../pools/pool.ts";
import type { PreflightAnswer } from "../pools/sessions.ts";

/** Markdown; text from the network is escaped or shown as code. */
export function preflightMarkdown(pool: KnownPool, answer: PreflightAnswer): string {
  const title = `# ${t`${plain(pool.name)}: checked, not observed`}\n`;
  const asked = `${t`Lanekeeper sent one request to ${code(seedText(pool))}. It joined nothing, and the pool isn't being observed now.`}\n`;
  if (!answer.ok) {
    const { message, advice } = answer.problem;
    return [
      title,
      asked,
      `**${t`It can't be observed yet.`}** ${plain(message)}\n`,
      `${plain(advice)}\n`,
    ].join("\n");
  }
  const { report } = answer;
  const datacenters = report.datacenters.map(({ name, members }) => `${code(name)} ${members}`).join(", ");
  const rows = [
    [t`Answered by`, code(report.answeredBy)],
    [t`Members`, String(report.members)],
    [t`Datacenters`, datacenters === "" ? t`none reported` : datacenters],
    [t`Looks like`, `${report.kind}, ${report.poolType.toUpperCase()}`],
    [t`Encrypted`, report.encrypted ? t`yes` : t`no`],
    [t`IP ranges of the members`, report.cidrs.map(code).join(", ")],
    [
      t`Observing would send at most`,
      t`${report.budgetPacketsPerSecond} packets and ${report.budgetBytesPerSecond} bytes per second`,
    ],
  ];
  const table = ["| | |", "| - | - |", ...rows.map(([name, value]) => `| ${name} | ${value} |`)].join("\n");
  const warnings = report.warnings.map(({ message, advice }) => `- ${plain(message)} ${plain(advice)}`);
  const wrong = kindProblem(pool, answer.report.kind, answer.report.poolType);
  return [title, asked, table, "", ...wrong, ...warnings, ""].join("\n");
}

/** A warning if the pool's answer does not fit the kind that we remember. */
function kindProblem(pool: KnownPool, kind: string, poolType: string): string[] {
  if (pool.kind === kind && pool.poolType === poolType) return [];
  return [
    `- ${t`This pool is saved as ${pool.kind} ${pool.poolType}, but its answer looks like ${kind} ${poolType}.`}`,
  ];
}

function plain(text: Message): string {
  return escapeControlChars(textOf(text)).replace(/[\\`*_[\]<>|#]/g, "\\$&");
}

function code(text: string): string {
  return `\`${escapeControlChars(text).replaceAll("`", "'").replaceAll("|", "¦")}\``;
}
