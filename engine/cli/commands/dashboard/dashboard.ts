/** `lanekeeper dashboard`: starts the service, and prints its address and its incidents. */
import { hostname } from "node:os";
import path from "node:path";
import { withPort } from "../../../base/hostPort.ts";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { statusOfCluster } from "../../../io/clusterControl.ts";
import { usualStateFolder } from "../../../io/files/stateFolder.ts";
import { streams, warn } from "../../../io/log.ts";
import { NameComparison } from "../../../observe/cluster/nameComparison.ts";
import { openOutputs, wrongOutputs } from "../../../service/alerts/outputs.ts";
import { whereAlertsGo } from "../../../service/alerts/receivers.ts";
import { Login } from "../../../service/http/login.ts";
import {
  parsePageAddress,
  type AddressOptions,
  type PageAddress,
} from "../../../service/http/pageAddress.ts";
import { ServedCluster, type ServiceContext } from "../../../service/servedCluster.ts";
import { ServedEntries, type EntryOptions } from "../../../service/servedEntries.ts";
import { runService, servedAlone, type Served } from "../../../service/service.ts";
import { entryAddresses } from "../../../view/pool/testClusterInfo.ts";
import { runningAgents } from "../../../view/testCluster/testCluster.ts";
import { withDefaultPool } from "../../input/poolArguments.ts";
import { exitWith, type CommandProblem } from "../../terminal.ts";
import { IncidentPrinter } from "../observe/incidentPrinter.ts";
import { sendTestAlert } from "../observe/webhookTest.ts";

export interface DashboardOptions extends EntryOptions, AddressOptions {
  /** Name of a test cluster that runs here; the dashboard shows its first pool. */
  readonly cluster?: string | true;
}

/** Exit code: 0 after it was stopped, 1 if the given addresses did not answer, 2 for wrong use. */
export async function runDashboard(
  words: readonly string[],
  options: DashboardOptions,
  stopped: Promise<void>,
): Promise<number> {
  const parsed = parsePageAddress(options);
  if (!parsed.ok) return exitWith(2, parsed.error);
  const misuse = wrongOutputs(options);
  if (misuse !== undefined) return exitWith(2, misuse);
  if (options.webhookTest === true) return sendTestAlert(options);
  if (options.alarmOn !== undefined && options.webhook === undefined)
    return exitWith(2, "--alarm-on needs --webhook");

  const outputs = await openOutputs(options, words);
  if (!outputs.ok) return exitWith(2, outputs.error);

  const address = parsed.value;
  const context: ServiceContext = {
    outputs: outputs.value,
    publicUrl: address.publicUrl,
    names: new NameComparison(),
    onRun: (run) => {
      const isNamed = run.options.clusterName !== undefined;
      new IncidentPrinter(run, { ...run.options, format: "text" }, isNamed).listen();
    },
  };
  let login: Login | undefined;
  try {
    const clusters = await clustersOf(words, options, context);
    if (!clusters.ok) return exitWith(clusters.error.code, clusters.error.text);

    warn(whereAlertsGo(outputs.value.webhooks));
    const own = (login = new Login(path.resolve(options.stateDir ?? usualStateFolder())));
    const pages = { address, login, onListening: (port: number) => announce(address, port, own) };
    const served = await runService(clusters.value, pages, context, stopped);
    return served.ok ? 0 : exitWith(2, served.error);
  } finally {
    login?.end();
    await outputs.value.end();
  }
}

async function clustersOf(
  words: readonly string[],
  options: DashboardOptions,
  context: ServiceContext,
): Promise<Result<Served, CommandProblem>> {
  const atAddresses = async (addresses: readonly string[], given: DashboardOptions) => {
    const cluster = await ServedCluster.atAddresses(addresses, given, context);
    return cluster.ok ? ok(servedAlone(cluster.value)) : cluster;
  };

  if (options.cluster !== undefined) {
    const addresses = await addressesOfTestCluster(options.cluster === true ? "test" : options.cluster);
    if (!addresses.ok) return fail({ code: 1, text: addresses.error });
    // In a test cluster of ours, all members may be asked.
    return atAddresses(addresses.value, { ...options, cidr: ["127.0.0.0/8"], federation: true });
  }

  const entries = new ServedEntries(words, options, context);
  const named = await entries.read();
  if (!named.ok) return fail({ code: 2, text: named.error });
  if (named.value.length === 0) return atAddresses(words, await withDefaultPool(words, options));

  const isForOne = (options.clusterName ?? options.accept) !== undefined;
  if (isForOne && (named.value.length > 1 || options.all === true))
    return fail({
      code: 2,
      text: t`--cluster-name and --accept are for one cluster. With several, use \`lanekeeper accept NAME\``,
    });
  return ok({ clusters: entries.clusters, watch: (signal) => entries.follow(named.value, signal) });
}

/** What isn't a terminal may be a log that others read. */
function announce({ host, port: wanted, isOpen, publicUrl }: PageAddress, port: number, login: Login): void {
  const { stdout } = streams();
  const isAnyAddress = host === "0.0.0.0" || host === "::";
  const url = publicUrl?.href ?? `http://${withPort(isAnyAddress ? hostname() : host, port)}/`;
  stdout.write(stdout.isTTY === true ? `${url}#login=${login.newCode()}\n` : `${url}\n`);

  if (stdout.isTTY === true) {
    warn(
      t`open this address in a browser. It works once, and logs that browser in for good. Press Ctrl-C to stop.`,
    );
    if (login.file !== undefined) warn(t`other browsers log in with the secret in ${login.file}`);
  } else if (login.file !== undefined)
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
