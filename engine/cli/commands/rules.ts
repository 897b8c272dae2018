/** `lanekeeper rules`: lists all rules, or prints one rule's page. Exit codes: 0, or 2 for an unknown rule. */
import type { Writable } from "node:stream";
import type { Command } from "commander";
import { textOf } from "../../base/message.ts";
import { ALL_RULES, RULE_NAMES, withPage } from "../../io/files/rulePages.ts";

export function addCommand(program: Command): void {
  program
    .command("rules")
    .argument("[rule]", "id or code of a rule, such as lan-join-wan-port or GM102")
    .description("list the lint rules, or explain one")
    .action((rule: string | undefined) => {
      process.exitCode = runRules(rule);
    });
}

export function runRules(
  name: string | undefined,
  { stdout, stderr }: { readonly stdout: Writable; readonly stderr: Writable } = process,
): number {
  if (name === undefined) {
    stdout.write(table());
    return 0;
  }
  const id = RULE_NAMES.find(name);
  const rule = ALL_RULES.find((candidate) => candidate.id === id);
  if (rule === undefined) {
    stderr.write(`lanekeeper rules: ${RULE_NAMES.unknown(name)}\n`);
    return 2;
  }
  stdout.write(withPage(rule).page ?? `# ${rule.id} (${rule.code})\n\n${textOf(rule.summary)}.\n`);
  return 0;
}

function table(): string {
  const width = Math.max(...ALL_RULES.map(({ id }) => id.length));
  const lines = ALL_RULES.map(
    ({ code, id, severity, summary }) =>
      `${code.padEnd(6)}  ${id.padEnd(width)}  ${severity.padEnd(11)}  ${textOf(summary)}`,
  );
  return `${lines.join("\n")}\n`;
}
