/** `lanekeeper rules`: lists all rules, or prints one rule's page. Exit codes: 0, or 2 for an unknown rule. */
import type { Writable } from "node:stream";
import type { Command } from "commander";
import { table } from "../../base/document.ts";
import { toTerminal } from "../../base/terminal.ts";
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
    const rules = ALL_RULES.map(({ code, id, severity, summary }) => [code, id, severity, summary]);
    stdout.write(toTerminal([table([], rules)]));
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
