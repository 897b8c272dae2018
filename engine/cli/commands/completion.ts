/** `lanekeeper completion SHELL`: prints a script made from the commands that exist. */
import { Option, type Command } from "commander";
import { clusterNames } from "../../service/watch/namedClusters.ts";
import { exitWith } from "../terminal.ts";
import { verbatim } from "../secretGuard.ts";

/** One command, and the words that can follow it. */
export interface ShellCompletion {
  /** Such as `unmix plan`; `""` is the program itself. */
  readonly command: string;
  readonly words: readonly string[];
}

/** Prints the names of clusters when Tab is pressed, since they change more often than the script is written. */
const NAMES = "lanekeeper completion bash --names 2>/dev/null";

export function addCommand(program: Command): void {
  program
    .command("completion")
    .argument("<shell>", "bash, zsh or fish")
    .description("print a shell completion script")
    .addOption(new Option("--names").hideHelp())
    .action(async (shell: string, { names = false }: { readonly names?: boolean }) => {
      if (names) for (const name of await clusterNames({})) process.stdout.write(`${name}\n`);
      else process.exitCode = printCompletion(program, shell);
    });
}

function printCompletion(program: Command, shell: string): number {
  const write = SHELLS.get(shell);
  if (write === undefined)
    return exitWith(2, `there is no completion for ${shell}; choose bash, zsh or fish`);
  process.stdout.write(verbatim(write(completions(program))));
  return 0;
}

export function completions(command: Command, above = ""): ShellCompletion[] {
  const commands = command.commands.map((each) => each.name());
  const options = command.options.flatMap(({ flags, hidden }) =>
    hidden ? [] : (/--[\w-]+/.exec(flags)?.[0] ?? []),
  );
  return [
    { command: above, words: [...commands, ...options, "--help"] },
    ...command.commands.flatMap((each) => completions(each, `${above} ${each.name()}`.trim())),
  ];
}

const SHELLS = new Map(Object.entries({ bash, zsh, fish }));

function zsh(all: readonly ShellCompletion[]): string {
  return `#compdef lanekeeper\nautoload -U +X bashcompinit && bashcompinit\n${bash(all)}`;
}

/** Finds the command by the beginning of the line. Where no word fits, the shell offers files. zsh runs it too. */
function bash(all: readonly ShellCompletion[]): string {
  const cases = all
    .filter(({ command }) => command !== "")
    // Longer commands first: `unmix plan` must match before `unmix`.
    .sort((a, b) => b.command.length - a.command.length)
    .map(
      ({ command, words }) =>
        `    "${command} "*) words="${words.join(" ")}${takesNames(words) ? ` $(${NAMES})` : ""}" ;;`,
    );
  return `_lanekeeper() {
  local words at line=""
  for ((at = 1; at < COMP_CWORD; at++)); do line+="\${COMP_WORDS[at]} "; done
  case "$line" in
${cases.join("\n")}
    *) words="${all[0]?.words.join(" ") ?? ""}" ;;
  esac
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _lanekeeper lanekeeper
`;
}

function fish(all: readonly ShellCompletion[]): string {
  return all
    .map(({ command, words }) => {
      // One test per word: given several words, this fish function matches any one of them.
      const seen = command.split(" ").map((word) => `__fish_seen_subcommand_from ${word}`);
      const when = command === "" ? "__fish_use_subcommand" : seen.join("; and ");
      const names = takesNames(words) ? ` (${NAMES})` : "";
      return `complete -c lanekeeper -n "${when}" -a "${words.join(" ")}${names}"\n`;
    })
    .join("");
}

function takesNames(words: readonly string[]): boolean {
  return words.includes("--clusters-file");
}
