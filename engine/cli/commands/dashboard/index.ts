/** `lanekeeper dashboard HOST:PORT`: shows the dashboard of VS Code in a plain browser. Adds nobody to the pool. */
import { formatAddress } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { Condition } from "../../../view/report/background.ts";
import { statusOfCluster } from "../../../io/clusterControl.ts";
import { PoolPages } from "./poolPages.ts";
import { parseClusterAccess, requestsOf, type PoolAccess } from "../../../io/network/access/clusterAccess.ts";
import { apiOf } from "../../../io/network/access/apiAccess.ts";
import { isNamed } from "../../../observe/cluster/session.ts";
import { PoolWords } from "../../input/accessArguments.ts";
import type { LocalSession } from "../../input/localSession.ts";
import { WatchedCluster } from "../../input/watchedCluster.ts";
import { outlastOutput } from "../../outputStreams.ts";
import { problemText, exitWith, warn, untilStopped } from "../../terminal.ts";
import type { Command } from "commander";
import { acceptOption, stateDirOption, federationOption, POOL_FORMS, poolOptions } from "../../options.ts";
import { ClusterFolder, type StateOptions } from "../../input/clusterFolder.ts";
import { otherDatacenters } from "../../input/otherDatacenters.ts";
import { withDefaultPool } from "../../input/poolArguments.ts";
import { entryAddresses } from "../../../view/pool/testClusterInfo.ts";
import { runningAgents } from "../../../view/testCluster/testCluster.ts";

export interface DashboardOptions extends PoolAccess, StateOptions {
  readonly port: string;
  readonly federation?: boolean;
  readonly accept?: readonly Condition[];
  /** Name of a test cluster that runs here; the dashboard shows its first pool. */
  readonly cluster?: string | true;
}

export function addCommand(program: Command): void {
  poolOptions(program.command("dashboard"))
    .argument("[pool...]", `${POOL_FORMS}; several of one cluster are read together`)
    .description("show a pool in a browser, on the same dashboard as in VS Code, without joining it")
    .addOption(federationOption())
    .addOption(acceptOption())
    .addOption(stateDirOption())
    .option("--cluster [name]", "show the running test cluster of this name instead")
    .option("--port <number>", "port on 127.0.0.1; 0 takes a free one", "0")
    .action(async (addresses: string[], options: DashboardOptions) => {
      outlastOutput();
      process.exitCode = await untilStopped((stopped) => runDashboard(addresses, options, stopped), {
        isService: true,
      });
    });
}

/** Exit code: 0 after it was stopped, 1 if the pool did not answer, 2 for wrong use. */
export async function runDashboard(
  given: readonly string[],
  options: DashboardOptions,
  stopped: Promise<void>,
): Promise<number> {
  const port = Number(options.port);
  if (!/^\d{1,5}$/.test(options.port) || port > 65_535)
    return exitWith(2, `--port: ${options.port} isn't a port number; 0 lets the system choose`);

  const { cluster } = options;
  const found =
    cluster === undefined ? ok(given) : await addressesOfCluster(cluster === true ? "test" : cluster);
  if (!found.ok) return exitWith(1, found.error);
  const addresses = found.value;

  // In a test cluster of ours, all members may be asked.
  const cidr = cluster === undefined ? options.cidr : ["127.0.0.0/8"];
  const flags = { ...(await withDefaultPool(addresses, options)), cidr };
  const access = await parseClusterAccess(addresses, flags);
  if (!access.ok) return exitWith(2, access.error);

  const watched = await WatchedCluster.open(access.value, {
    isOneCluster: true,
    state: ClusterFolder.open(requestsOf(access.value), "watcher", options),
    accepted: options.accept,
    ...otherDatacenters(access.value, options.federation === true || cluster !== undefined),
    requiresWan: options.federation === true,
    keepsTrying: true,
  });
  try {
    const [shown, another] = watched.watch.clusters();
    for (const { problem } of watched.named) if (problem !== undefined) warn(problemText(problem));
    for (const note of watched.notes) warn(note);
    if (shown?.whole === undefined) return 1;
    if (another !== undefined)
      return exitWith(2, "these addresses are of different clusters; start a dashboard for each");

    const pages = new PoolPages(watched, shown.main, (session) => wordsFor(session, addresses, flags));
    return await serve(pages, port, stopped);
  } finally {
    await watched.end();
  }
}

async function serve(pages: PoolPages, port: number, stopped: Promise<void>): Promise<number> {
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
  }
}

async function addressesOfCluster(name: string): Promise<Result<string[], string>> {
  const status = await statusOfCluster(name);
  if (!status.ok) return status;

  const real = runningAgents(status.value);
  if (real !== undefined) return ok(entryAddresses(real));

  const { runs, agents } = status.value;
  const address = runs === "sockets" ? agents.find(({ state }) => state === "running")?.address : undefined;
  return address === undefined
    ? fail(`${name} has no member on loopback that could be asked`)
    : ok([address]);
}

/** A pool that the user didn't name has an address of its own, but the same keys and files. */
function wordsFor({ pool }: LocalSession, addresses: readonly string[], flags: PoolAccess): PoolWords {
  const access = { ...flags, plane: pool.plane };
  if (pool.api !== undefined)
    return new PoolWords(
      addresses.find((each) => apiOf(each) !== undefined),
      access,
    );
  return new PoolWords(isNamed(pool) ? pool.id : formatAddress({ ip: pool.host, port: pool.port }), access);
}
