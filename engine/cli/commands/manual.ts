/** `lanekeeper manual`: the help of all commands as one page for `man`. */
import type { Command } from "commander";
import { VERSION } from "../../base/version.ts";

export function addCommand(program: Command): void {
  program
    .command("manual")
    .description("print the help of all commands as a manual page; to read it: lanekeeper manual | man -l -")
    .action(() => void process.stdout.write(manualPage(program)));
}

function manualPage(program: Command): string {
  return `.TH LANEKEEPER 1 "" "lanekeeper ${VERSION}"
.SH NAME
lanekeeper \\- ${roff(program.description())}
.SH SYNOPSIS
${program.commands.map((command) => `.B lanekeeper ${roff(command.name())}\n${roff(command.usage())}\n.br`).join("\n")}
${sections(program, "lanekeeper")}`;
}

/** One section for each command that does something, in the order of `--help`. */
function sections(above: Command, words: string): string {
  return above.commands
    .map((command) => {
      const name = `${words} ${command.name()}`;
      if (command.commands.length > 0) return sections(command, name);
      let help = "";
      // Added text, such as examples, appears only in the printed help, not in `helpInformation()`.
      command.configureOutput({ writeOut: (text) => (help += text) }).outputHelp();
      return `.SH ${roff(name.toUpperCase())}\n.nf\n${roff(help.trimEnd())}\n.fi\n`;
    })
    .join("");
}

/** Escapes text for roff, where a dot or an apostrophe at the start of a line is a command. */
function roff(text: string): string {
  return text
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replace(/^(?=[.'])/gm, "\\&");
}
