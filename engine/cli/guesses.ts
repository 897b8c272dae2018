/** Maps the commands and options that a user of `consul` or `kubectl` would type to Lanekeeper's. */
import type { Command } from "commander";
import { warn } from "../io/log.ts";

const COMMANDS = new Map([
  ["members", "observe --once"],
  ["watch", "observe"],
  ["status", "check-pool"],
  ["check", "check-pool"],
  ["health", "check-pool"],
  ["validate", "lint"],
  ["version", "--version"],
]);

/** Unknown options (without dashes) and their replacements. A hint appears only if the command has the replacement. */
const OPTIONS: readonly (readonly [typed: RegExp, meant: string])[] = [
  [/^(?:http-addr|addr|address|server|url)$/, "--http URL"],
  [/^rpc-addr$/, "--rpc HOST:PORT"],
  [/^token$/, "--token-file FILE"],
  [/^(?:key|encrypt)$/, "--key-file FILE"],
  [/^wan$/, "--plane wan"],
  [/^(?:n|namespace)$/, "--kube NAMESPACE"],
  [/^context$/, "--kube-context NAME"],
  [/^(?:o|o?json|detailed)$/, "--format json"],
  [/^format$/, "--firewall FORMAT"],
];

export function withMeantCommand(words: readonly string[]): readonly string[] {
  const [typed = "", ...rest] = words;
  const meant = COMMANDS.get(typed);
  if (meant === undefined) return words;
  warn(`running \`lanekeeper ${meant}\``);
  return [...meant.split(" "), ...rest];
}

export function hintAtOptions(command: Command): void {
  command.configureOutput({ outputError: (text, write) => write(errorText(command, text)) });
  command.commands.forEach(hintAtOptions);
}

function errorText({ options }: Command, error: string): string {
  // The value of a mistyped option may be a secret.
  const text = error.replace(/(unknown option '[^=\s]*)=.*'/s, "$1'");
  const [unknown, name] = /^.*unknown option '-+([\w-]+)'/.exec(text) ?? [];
  if (unknown === undefined || name === undefined) return text;
  const flags = options.flatMap(({ short, long }) => [short, long]);
  const hints = [`--${name}`, ...OPTIONS.flatMap(([typed, meant]) => (typed.test(name) ? meant : []))];
  const hint = hints.find((each) => flags.includes(each.split(" ")[0]));
  return hint === undefined ? text : `${unknown}\n(Did you mean ${hint}?)\n`;
}
