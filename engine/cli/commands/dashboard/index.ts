/** `lanekeeper dashboard HOST:PORT`: shows the dashboard of VS Code in a plain browser. Adds nobody to the pool. */
import { PRODUCTS } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { attachPool, preflightReport } from "../../../io/network/attach.ts";
import { sendToCluster } from "../cluster/control.ts";
import { PoolPages } from "./poolPages.ts";
import type { PoolInfo, PoolView } from "../../../view/view.ts";
import { attachRequest, type PoolAccess } from "../../../io/network/clusterAccess.ts";
import { PoolWords } from "../../input/accessArguments.ts";
import { problemText, exitWith, warn, untilStopped } from "../../terminal.ts";
import type { Command } from "commander";
import { POOL_FORMS, poolOptions } from "../../options.ts";
import { withDefaultPool } from "../../input/poolArguments.ts";

export interface DashboardOptions extends PoolAccess {
  readonly port: string;
  /** Name of a test cluster that runs here; the dashboard shows its first pool. */
  readonly cluster?: string | true;
}

export function addCommand(program: Command): void {
  poolOptions(program.command("dashboard"))
    .argument("[pool]", POOL_FORMS)
    .description("show a pool in a browser, on the same dashboard as in VS Code, without joining it")
    .option("--cluster [name]", "show the running test cluster of this name instead")
    .option("--port <number>", "port on 127.0.0.1; 0 takes a free one", "0")
    .action(async (address: string | undefined, options: DashboardOptions) => {
      process.exitCode = await untilStopped((stopped) => runDashboard(address, options, stopped));
    });
}

/** Exit code: 0 after it was stopped, 1 if the pool did not answer, 2 for wrong use. */
export async function runDashboard(
  given: string | undefined,
  options: DashboardOptions,
  stopped: Promise<void>,
): Promise<number> {
  const port = Number(options.port);
  if (!/^\d{1,5}$/.test(options.port) || port > 65_535)
    return exitWith(2, `--port: ${options.port} isn't a port number; 0 lets the system choose`);

  const { cluster } = options;
  const found =
    cluster === undefined ? ok(given) : await firstMemberAddress(cluster === true ? "test" : cluster);
  if (!found.ok) return exitWith(1, found.error);
  const address = found.value;

  // In a test cluster of ours, all members may be asked.
  const cidr = cluster === undefined ? options.cidr : ["127.0.0.0/8"];
  const access = address === undefined ? await withDefaultPool([], options) : options;
  const request = await attachRequest(address, { ...access, cidr });
  if (!request.ok) return exitWith(2, request.error);

  const attached = await attachPool({ ...request.value, watch: "alone" });
  if (!attached.ok) return exitWith(1, problemText(attached.error));

  const pool = attached.value;
  const pages = new PoolPages(pool, shownInfo(pool.snapshot()), new PoolWords(address, access));
  try {
    const url = await pages.serve(port);
    if (!url.ok) return exitWith(2, url.error);

    process.stdout.write(`${url.value}\n`);
    warn(
      "open this address in a browser on this machine. Keep it private: anyone who has it can see the pool. Press Ctrl-C to stop.",
    );
    await stopped;
    return 0;
  } finally {
    await pages.end();
    await pool.detach();
  }
}

async function firstMemberAddress(name: string): Promise<Result<string | undefined, string>> {
  const answer = await sendToCluster(name, { kind: "status" });
  if (!answer.ok) return answer;
  const status = answer.value.isDone ? answer.value.status : undefined;
  const address = status?.runs === "sockets" ? status.agents[0]?.address : undefined;
  return address === undefined ? fail(`${name} has no member on loopback that could be asked`) : ok(address);
}

/** Names the pool after the datacenter of the agent that answered: `dc1 LAN`. */
function shownInfo(view: PoolView): Pick<PoolInfo, "name" | "kind"> {
  const { datacenters, kind, poolType } = preflightReport(view);
  const own = datacenters[0]?.name ?? "";
  const name = own === "" ? `${PRODUCTS[kind].name} at ${view.info.name}` : `${own} LAN`;
  return { name: poolType === "wan" ? "WAN" : name, kind };
}
