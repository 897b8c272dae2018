/** Lays out a command's help: examples first, then its own options, and last the ways to connect that many commands share. */
import { Help, Option, type Command, type HelpConfiguration } from "commander";
import { EXAMPLES, EXIT_CODES, RIGHTS } from "./examples.ts";

export const HELP: HelpConfiguration = { formatHelp, optionDescription };

const CONNECTING =
  `--http --token-file --ca-file --client-cert-file --client-key-file --tls-server-name --rpc --auth-file
  --kube --kube-context --key-file --label --plane --ring --no-ring --cidr --no-ask-servers --via --clusters-file`.split(
    /\s+/,
  );

/** The program's help with only these commands. */
export function firstScreen(names: readonly string[]): HelpConfiguration {
  return {
    ...HELP,
    formatHelp(program, help) {
      const commands = names.flatMap((name) => program.commands.filter((each) => each.name() === name));
      const sections = [
        `Usage: ${help.commandUsage(program)}`,
        help.boxWrap(help.commandDescription(program), help.helpWidth ?? 80),
        table(
          "Commands:",
          commands.map((each) => [each.name(), help.subcommandDescription(each)]),
          help,
        ),
        table(
          "Options:",
          help.visibleOptions(program).map((each) => [each.flags, each.description]),
          help,
        ),
        "`lanekeeper help COMMAND` explains one, and `lanekeeper help --all` lists the rest.",
      ];
      return `${sections.join("\n\n")}\n`;
    },
  };
}

function formatHelp(command: Command, help: Help): string {
  if (command.commands.length > 0) return Help.prototype.formatHelp.call(help, command, help);

  const words = wordsOf(command);
  const wrap = (text = ""): string => help.boxWrap(text, help.helpWidth ?? 80);
  const rowOf = (option: Option): Row => [option.flags, optionDescription(option)];

  const options = help.visibleOptions(command);
  // Only a command that connects has --via. Another may have --key-file, to read a capture.
  const connecting = options.some(({ long }) => long === "--via")
    ? CONNECTING.flatMap((name) => options.filter(({ long }) => long === name))
    : [];
  const own = Map.groupBy(
    options.filter((option) => !connecting.includes(option)),
    ({ helpGroupHeading }) => helpGroupHeading ?? "Options:",
  );

  const sections = [
    `Usage: ${help.commandUsage(command)}`,
    wrap(help.commandDescription(command)),
    EXAMPLES[words] && ["Examples:", ...EXAMPLES[words]].join("\n  "),
    table(
      "Arguments:",
      help.visibleArguments(command).map((each) => [each.name(), help.argumentDescription(each)]),
      help,
    ),
    ...[...own].map(([heading, some]) => table(heading, some.map(rowOf), help)),
    wrap(EXIT_CODES[words] && `Exit codes: ${EXIT_CODES[words]}.`),
    table("Options: connecting", connecting.map(rowOf), help),
    wrap(RIGHTS[words] && `Rights: ${RIGHTS[words]}.`),
  ];
  return `${sections.filter(Boolean).join("\n\n")}\n`;
}

/** `unmix next` */
function wordsOf(command: Command): string {
  return command.parent?.parent ? `${wordsOf(command.parent)} ${command.name()}` : command.name();
}

type Row = readonly [term: string, description: string];

/** Each table has its own column width, so that one long option doesn't squeeze all the others. */
function table(heading: string, rows: readonly Row[], help: Help): string {
  if (rows.length === 0) return "";

  const width = Math.max(...rows.map(([term]) => term.length));
  return [heading, ...rows.map(([term, text]) => help.formatItem(term, width, text, help))].join("\n");
}

/** Commander's description, without "(default: false)" and "(default: [])" on every flag and list. */
function optionDescription(option: Option): string {
  const { defaultValue } = option as { defaultValue: unknown };
  const isEmpty = defaultValue === false || (Array.isArray(defaultValue) && defaultValue.length === 0);
  const shown = isEmpty ? new Option(option.flags, option.description) : option;
  return new Help().optionDescription(shown);
}
