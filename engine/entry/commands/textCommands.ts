/** The options of `decode`, `diagnose`, `collect` and `explain`. */
import type { Command } from "commander";
import { COLLECT_SCRIPT } from "./collect.ts";
import type { DecodeArguments } from "./decode.ts";
import type { DiagnoseOptions } from "./diagnose.ts";
import type { ExplainOptions } from "./explain.ts";
import { formatOption, keyFileOption, labelOption } from "./options.ts";

export function addTextCommands(program: Command): void {
  program
    .command("decode")
    .argument("<file>", "file with the captured payload, or - for standard input")
    .description("decode a captured gossip payload")
    .option("--stream", "the file has one direction of a TCP connection instead of a datagram", false)
    .addOption(keyFileOption())
    .addOption(labelOption())
    .addOption(formatOption(["json", "text"]))
    .action(async (file: string, options: Omit<DecodeArguments, "file">) => {
      const { runDecode } = await import("./decode.ts");
      process.exitCode = await runDecode({ file, ...options });
    });

  program
    .command("diagnose")
    .argument(
      "<file...>",
      "output of `members` or `raft list-peers`, logs, or what `consul debug` or `nomad operator debug` wrote, up to 8 GB each; - for standard input; an agent's data folder shows which members it rejoins when it starts",
    )
    .description("find out from pasted output whether pools have merged, and what to do first")
    .option(
      "--lane <what>",
      "IP ranges, datacenters or names that should form one pool, such as 10.1.0.0/16, dc1 or 'dev-*'; repeat it for each pool",
      (lane: string, lanes: readonly string[]) => [...lanes, lane],
      [],
    )
    .addOption(formatOption())
    .action(async (files: string[], options: DiagnoseOptions) => {
      const { runDiagnose } = await import("./diagnose.ts");
      process.exitCode = await runDiagnose(files, options);
    });

  program
    .command("collect")
    .description(
      "print a shell script that gathers on a server what `diagnose` can use, without keys and tokens",
    )
    .action(() => void process.stdout.write(COLLECT_SCRIPT));

  program
    .command("explain")
    .argument(
      "[text...]",
      "a log line, an error message, or a log file of up to 8 GB (default: standard input)",
    )
    .description("explain log lines of Consul, Serf, Nomad or memberlist, and what to do")
    .addOption(formatOption())
    .option(
      "--all",
      "also list routine lines, every unknown line, and the upstream source of each line",
      false,
    )
    .action(async (words: string[], options: ExplainOptions) => {
      const { runExplain } = await import("./explain.ts");
      process.exitCode = await runExplain(words, options);
    });
}
