/** `lanekeeper dashboard`: one process that watches clusters, pages for them, and serves their pages to browsers. */
import { hostname } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { withPort } from "../../../base/hostPort.ts";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { statusOfCluster } from "../../../io/clusterControl.ts";
import { usualStateFolder } from "../../../io/files/stateFolder.ts";
import { NameComparison } from "../../../observe/cluster/nameComparison.ts";
import { entryAddresses } from "../../../view/pool/testClusterInfo.ts";
import { runningAgents } from "../../../view/testCluster/testCluster.ts";
import { RETRY_MS } from "../../../service/watch/localSession.ts";
import { namedClusters, type NamedCluster } from "../../../service/watch/namedClusters.ts";
import { withDefaultPool } from "../../input/poolArguments.ts";
import { streams, warn } from "../../../io/log.ts";
import { exitWith, type CommandProblem } from "../../terminal.ts";
import { sendTestAlert } from "../observe/webhookTest.ts";
import { openOutputs, wrongOutputs, type Outputs } from "../../../service/alerts/outputs.ts";
import { Login } from "../../../service/http/login.ts";
import { OpenPages } from "../../../service/http/openPages.ts";
import {
  parsePageAddress,
  type AddressOptions,
  type PageAddress,
} from "../../../service/http/pageAddress.ts";
import { servePages } from "../../../service/http/pageServer.ts";
import { ServedCluster, type ClusterOptions } from "./servedCluster.ts";

export interface DashboardOptions extends ClusterOptions, AddressOptions {
  readonly all?: boolean;
  readonly clustersFile?: string;
  /** Name of a test cluster that runs here; the dashboard shows its first pool. */
  readonly cluster?: string | true;
}

interface Clusters {
  readonly all: ServedCluster[];
  /** Those that the file has gained. Absent unless all of its clusters are wanted. */
  readonly findNew?: () => Promise<ServedCluster[]>;
}

/** Exit code: 0 after it was stopped, 1 if the given addresses did not answer, 2 for wrong use. */
export async function runDashboard(
  words: readonly string[],
  options: DashboardOptions,
  stopped: Promise<void>,
): Promise<number> {
  const address = parsePageAddress(options);
  if (!address.ok) return exitWith(2, address.error);
  const misuse = wrongOutputs(options);
  if (misuse !== undefined) return exitWith(2, misuse);
  if (options.webhookTest === true) return sendTestAlert(options);
  if (options.alarmOn !== undefined && options.webhook === undefined)
    return exitWith(2, "--alarm-on needs --webhook");

  const receivers = await openOutputs(options, words);
  if (!receivers.ok) return exitWith(2, receivers.error);
  try {
    const clusters = await clustersOf(words, options, {
      ...receivers.value,
      publicUrl: address.value.publicUrl,
    });
    if (!clusters.ok) return exitWith(clusters.error.code, clusters.error.text);
    return await serve(clusters.value, address.value, options, stopped);
  } finally {
    await receivers.value.end();
  }
}

async function clustersOf(
  words: readonly string[],
  options: DashboardOptions,
  receivers: Outputs & Pick<PageAddress, "publicUrl">,
): Promise<Result<Clusters, CommandProblem>> {
  if (options.cluster !== undefined) {
    const addresses = await addressesOfTestCluster(options.cluster === true ? "test" : options.cluster);
    if (!addresses.ok) return fail({ code: 1, text: addresses.error });
    // In a test cluster of ours, all members may be asked.
    const all = { ...options, cidr: ["127.0.0.0/8"], federation: true };
    return listOf(await ServedCluster.atAddresses(addresses.value, all, receivers));
  }

  const named = await namedClusters(words, options);
  if (!named.ok) return fail({ code: 2, text: named.error });
  if (named.value.length === 0)
    return listOf(await ServedCluster.atAddresses(words, await withDefaultPool(words, options), receivers));

  const isForOne = (options.clusterName ?? options.accept) !== undefined;
  if (isForOne && (named.value.length > 1 || options.all === true))
    return fail({
      code: 2,
      text: t`--cluster-name and --accept are for one cluster. With several, use \`lanekeeper accept NAME\``,
    });

  const names = new NameComparison();
  const clusterOf = (entry: NamedCluster<ClusterOptions>) =>
    ServedCluster.named(entry, options, receivers, names);
  const all = named.value.map(clusterOf);
  const findNew = async (): Promise<ServedCluster[]> => {
    const entries = await namedClusters(words, options);
    const isNew = ({ name }: NamedCluster<ClusterOptions>) => !all.some((known) => known.name === name);
    return entries.ok ? entries.value.filter(isNew).map(clusterOf) : [];
  };
  return ok({ all, ...(options.all === true && { findNew }) });
}

function listOf(cluster: Result<ServedCluster, CommandProblem>): Result<Clusters, CommandProblem> {
  return cluster.ok ? ok({ all: [cluster.value] }) : cluster;
}

/** Watches the clusters that are connected from now on, until `signal` aborts. */
async function addNew({ all, findNew }: Clusters, signal: AbortSignal): Promise<void> {
  while (findNew !== undefined && (await sleep(RETRY_MS, true, { signal }).catch(() => false)))
    for (const cluster of await findNew()) {
      warn(t`now also watching ${cluster.name}`);
      all.push(cluster);
      cluster.start();
    }
}

async function serve(
  clusters: Clusters,
  address: PageAddress,
  { stateDir = usualStateFolder() }: DashboardOptions,
  stopped: Promise<void>,
): Promise<number> {
  const login = new Login(path.resolve(stateDir));
  const server = await servePages(address, login, new OpenPages(clusters.all, stopped));
  const ended = new AbortController();
  const adding = addNew(clusters, ended.signal);
  try {
    if (!server.ok) return exitWith(2, server.error);
    for (const cluster of clusters.all) cluster.start();
    announce(address, server.value.port, login);
    await stopped;
    return 0;
  } finally {
    ended.abort();
    await adding;
    await Promise.all([server.ok && server.value.end(), ...clusters.all.map((cluster) => cluster.end())]);
    login.end();
  }
}

/** What isn't a terminal may be a log that others read. */
function announce({ host, port: wanted, isOpen, publicUrl }: PageAddress, port: number, login: Login): void {
  const { stdout } = streams();
  const isAnyAddress = host === "0.0.0.0" || host === "::";
  const url = publicUrl?.href ?? `http://${withPort(isAnyAddress ? hostname() : host, port)}/`;
  stdout.write(stdout.isTTY === true ? `${url}#login=${login.secret()}\n` : `${url}\n`);

  if (stdout.isTTY === true)
    warn(
      t`open this address in a browser. Keep it private: it logs that browser in for good. Press Ctrl-C to stop.`,
    );
  else if (login.file !== undefined)
    warn(t`open this address in a browser, and log in with the secret in ${login.file}`);
  else
    warn(
      t`no browser can log in, since no file can hold the secret. Give --state-dir a folder that can be written.`,
    );

  if (wanted !== 0 && port !== wanted)
    warn(t`port ${wanted} is taken, so this address lasts only for this run`);
  if (publicUrl !== undefined) warn(t`listening at ${withPort(host, port)}`);
  else if (isOpen)
    warn(t`the page travels without TLS. For that, put a proxy in front, and add --public-url.`);
}

async function addressesOfTestCluster(name: string): Promise<Result<string[], string>> {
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
