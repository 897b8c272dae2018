/** `lanekeeper connect NAME [ADDRESS]`: gives a cluster a name. Exit codes: 0 saved, 1 refused or no answer, 2 wrong use. */
import type { Command } from "commander";
import { clustersFileOption, onePoolOption, poolOptions, stateDirOption } from "../../options.ts";
import type { ConnectOptions } from "./connect.ts";

export function addCommand(program: Command): void {
  poolOptions(program.command("connect"))
    .argument("<name>", "what other commands will call the cluster, such as prod")
    .argument(
      "[address]",
      "the URL of an API, HOST:PORT of a gossip port, or rpc://HOST:PORT (default: what is saved under this name, or else CONSUL_HTTP_ADDR, NOMAD_ADDR, SERF_RPC_ADDR, or the local agent)",
    )
    .description(
      "give a cluster a name that other commands take. It saves the addresses, the IP ranges and the paths of the secrets in clusters.yaml, but no secret.",
    )
    .option("--yes", "save it without asking")
    .addOption(onePoolOption())
    .addOption(stateDirOption())
    .addOption(clustersFileOption())
    .action(async (name: string, address: string | undefined, options: ConnectOptions) => {
      const { runConnect } = await import("./connect.ts");
      process.exitCode = await runConnect(name, address, options);
    });
}
