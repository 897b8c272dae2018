/**
 * `lanekeeper mcp [POOL…]`: answers an assistant's questions by the Model Context Protocol. Reaches only pools that the command
 * names. Exit codes: 0 the client has ended it, 2 wrong use.
 */
import type { Command } from "commander";
import type { McpAccess } from "./tools.ts";
import {
  askServersOption,
  cidrOption,
  clustersFileOption,
  keyFileOption,
  planeOption,
  viaOption,
} from "../../options.ts";
import { exitWith } from "../../terminal.ts";

export function addCommand(program: Command): void {
  program
    .command("mcp")
    .argument(
      "[pool...]",
      "pools that the assistant may ask about: named clusters, or HOST:PORT and URLs of HTTP APIs",
    )
    .description(
      "answer questions of an assistant over standard input and output (MCP); every tool only reads",
    )
    .addOption(cidrOption("IP ranges of members that may be contacted too, to find unhealthy ones"))
    .addOption(askServersOption())
    .addOption(viaOption())
    .addOption(keyFileOption())
    .option("--label <label>", "memberlist label of the pools")
    .option(
      "--token-file <file>",
      "file with the ACL token for the first URL, and for others of its cluster (default: as `consul` and `nomad` read it)",
    )
    .option("--ca-file <file>", "CA certificate for https addresses, PEM")
    .addOption(planeOption("which gossip pool uses these addresses"))
    .addOption(clustersFileOption())
    .action(async (addresses: string[], options: McpAccess) => {
      const { namedClusters } = await import("../../../service/watch/namedClusters.ts");
      const named = await namedClusters(addresses, options);
      const wrong = named.ok ? named.value.map(({ given }) => given).find((given) => !given.ok) : named;
      if (wrong !== undefined) {
        process.exitCode = exitWith(2, wrong.error);
        return;
      }

      const { serveMcp } = await import("./server.ts");
      await serveMcp(addresses, options);
    });
}
