/** The options of `lanekeeper lint`. */
import { Option, type Command } from "commander";
import { clustersFileOption, planeOption, repeatable, LINT_FORMATS } from "../../options.ts";
import type { LintArguments } from "./prepareRun.ts";

type GivenOptions = Omit<LintArguments, "places" | "show" | "format"> & {
  readonly show?: LintArguments["show"];
  readonly format: LintArguments["format"] | "text";
};

export function addCommand(program: Command): void {
  const lint = program
    .command("lint")
    .argument(
      "[places...]",
      "folders and files with agent configs, - for standard input, or ENVIRONMENT=PIPE",
      ["."],
    )
    .description("check agent configs: will each agent start, and will it join the right pool?")
    .addOption(
      new Option("--format <format>", "output format; text is stylish")
        .choices([...LINT_FORMATS, "text"])
        .default("stylish"),
    )
    .addOption(
      new Option("--fail-on <severity>", "exit with 1 if a printed finding has this severity or higher")
        .choices(["error", "warning"])
        .default("warning"),
    )
    .addOption(
      new Option(
        "--show <severity>",
        "lowest severity to print (default: warning; for json: information)",
      ).choices(["error", "warning", "information", "hint"]),
    )
    .option("--since <ref>", "check the values that changed since this Git commit (default: HEAD)")
    .option("--baseline <file>", "file with accepted findings, which aren't reported again")
    .option("--write-baseline <file>", "accept all current findings: save them to this file and report none")
    .option("--fix", "apply the fixes that are safe without a choice; findings in the baseline stay", false)
    .option("--dry-run", "with --fix: print the changes as a diff and write nothing")
    .option("--config <file>", "lanekeeper.yaml to use (default: the nearest one)")
    .option(
      "--resolve",
      "look up the names in join lists in DNS; without it, nothing leaves this machine",
      false,
    )
    .option(
      "--against <host:port>",
      "compare join addresses and keys with a named cluster or a live pool, which is read once, as a guest",
    )
    .addOption(planeOption("with --against: which gossip pool uses that address"))
    .option("--key-file <file>", "with --against: file with gossip keys in base64, one per line")
    .option("--label <label>", "with --against: memberlist label of the pool")
    .option("--via <url>", "with --against: connect through ssh://HOST or socks5://HOST:PORT")
    .addOption(clustersFileOption())
    .option("--stdin-filename <path>", "file name to use for standard input (default: by its content)")
    .action(async (places: string[], options: GivenOptions) => {
      const show = options.show ?? (options.format === "json" ? "information" : "warning");
      const format = options.format === "text" ? "stylish" : options.format;
      const { runLint } = await import("./lint.ts");
      process.exitCode = await runLint({ places, ...options, show, format });
    });
  repeatable(lint, "--against");
}
