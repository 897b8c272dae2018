/** The options of `lanekeeper dashboard`. */
import { setFlagsFromString } from "node:v8";
import { Option, type Command } from "commander";
import {
  acceptOption,
  clustersFileOption,
  federationOption,
  POOL_FORMS,
  poolOptions,
  stateDirOption,
} from "../../options.ts";
import { outlastOutput } from "../../outputStreams.ts";
import { untilStopped } from "../../terminal.ts";
import { receiverOptions } from "../observe/receiverOptions.ts";
import type { DashboardOptions } from "./dashboard.ts";

export function addCommand(program: Command): void {
  const command = poolOptions(program.command("dashboard"))
    .argument("[pool...]", `names of clusters; or, for one cluster, ${POOL_FORMS}`)
    .description("show clusters in a browser, and send their alerts and metrics, without joining them")
    .option("--all", "show every named cluster")
    .addOption(clustersFileOption())
    .addOption(federationOption())
    .addOption(acceptOption())
    .addOption(stateDirOption())
    .addOption(
      new Option("--cluster [name]", "show the running test cluster of this name instead").conflicts("all"),
    )
    .option(
      "--listen <ip:port>",
      "serve the page there, such as 0.0.0.0:9460 for other machines (default: 127.0.0.1:9460)",
    )
    .option("--port <number>", "change only the port; 0 takes a free one")
    .option("--public-url <url>", "address of the page behind a proxy; alerts then link to their incident");

  receiverOptions(command, "merge: --webhook heeds only merges").action(
    async (words: string[], options: DashboardOptions) => {
      const { runDashboard } = await import("./dashboard.ts");
      outlastOutput();
      // By default, V8 lets the heap grow to four times what is in use before it collects.
      setFlagsFromString("--heap-growing-percent=50");
      process.exitCode = await untilStopped((stopped) => runDashboard(words, options, stopped), {
        isService: true,
      });
    },
  );
}
