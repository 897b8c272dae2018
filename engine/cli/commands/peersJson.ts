/** `lanekeeper peers-json`: prints the recovery from a lost quorum. Exit codes: 0 printed, 1 refused, 2 wrong use. */
import type { Command } from "commander";
import { listed, t, textOf } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { toTerminal } from "../../base/terminal.ts";
import { parseClusterAccess, requestsOf, type ClusterAccess } from "../../io/network/access/clusterAccess.ts";
import {
  recoverySteps,
  serversToRecover,
  withLeadersOf,
} from "../../remediate/runbook/lostQuorum/lostQuorum.ts";
import { shownName, type PoolView } from "../../view/pool/poolView.ts";
import { readRoster, withNamedSource, withSources, type RosterOptions } from "../input/rosterSource.ts";
import { ClusterFolder } from "../../service/state/clusterFolder.ts";
import { WatchedCluster } from "../../service/watch/watchedCluster.ts";
import {
  apiOptions,
  cidrOption,
  clustersFileOption,
  keyFileOption,
  kubeOptions,
  viaOption,
} from "../options.ts";
import { streams, warn } from "../../io/log.ts";
import { problemText } from "../../service/advice/problemText.ts";
import { exitWith, terminalOf } from "../terminal.ts";
import { statusOfCluster } from "../../io/clusterControl.ts";
import { runningAgents } from "../../view/testCluster/testCluster.ts";

export function addCommand(program: Command): void {
  kubeOptions(apiOptions(program.command("peers-json")))
    .argument(
      "[source...]",
      "a named cluster; the URL of a server, a gossip address, or both; or files with the member list and each server's Raft peers",
    )
    .description(
      "print peers.json for the servers that are left after a lost quorum, and the steps to recover with it",
    )
    .addOption(cidrOption("IP ranges of the servers, which are then asked too"))
    .addOption(viaOption())
    .addOption(keyFileOption())
    .addOption(clustersFileOption())
    .action(async (sources: string[], options: RosterOptions) => {
      process.exitCode = await withNamedSource(await withSources(sources, options), (given) =>
        printRecovery({ ...given, askServers: true }),
      );
    });
}

async function printRecovery(options: RosterOptions): Promise<number> {
  const source = await readRoster(options, readTogether);
  if (!source.ok) return exitWith(2, source.error);

  const { roster, view } = source.value;
  // A pool of Nomad has the servers of all regions.
  const region =
    view?.info.attach === "api" && roster.kind === "nomad" && !options.named
      ? process.env["NOMAD_REGION"]
      : undefined;
  const found = serversToRecover(source.value, region);
  if (!found.ok) return exitWith(2, textOf(found.error));

  const recovery = recoverySteps(found.value);
  if (!recovery.ok) return exitWith(1, t`no peers.json. ${recovery.error}`);
  const { stdout } = streams();
  stdout.write(toTerminal(recovery.value, terminalOf(stdout)));
  return 0;
}

/** In an outage of a secured cluster, only gossip may have the members, and only an API the peers. */
async function readTogether(access: ClusterAccess): Promise<Result<PoolView[], string>> {
  const { named } = access;
  // The survivor may have come after `connect`, so that only a watcher knows it.
  const state = named && ClusterFolder.open(requestsOf(access), "check", { named });
  const cluster = await WatchedCluster.open(await withTestServers(access), { state });
  const parts = cluster.given.flatMap((session) => cluster.partsOf(session));
  const apis = [...parts, ...cluster.raftApis].flatMap(({ view }) => view ?? []);
  await cluster.end();
  for (const note of cluster.notes) warn(note);

  const views: PoolView[] = [];
  for (const session of cluster.given) {
    const { view, problem = view?.reporters[0]?.problem } = session;
    // Its guest has its answers.
    if (parts.includes(session) && view?.count === 0) continue;
    if (problem !== undefined) return fail(problemText(problem));
    if (view !== undefined) views.push(withLeadersOf(apis, view));
  }
  if (named !== undefined) warn(t`${named.name} was read through ${listed(views.map(askedIn))}`);
  return ok(views);
}

/** Such as `srv-2 at 10.1.0.5:8301`. */
function askedIn(view: PoolView): string {
  const { address = view.info.name, member } = view.reporters[0] ?? {};
  return member === undefined ? address : t`${shownName(view, member)} at ${address}`;
}

/** Every running server must be read. In a test cluster they are known, so any agent stands for those of its datacenter. */
async function withTestServers(access: ClusterAccess): Promise<ClusterAccess> {
  const { testCluster, seed } = access.targets[0] ?? {};
  const named = testCluster?.real?.agents.find(
    ({ ports }) => ports.http === seed?.port || ports.lan === seed?.port,
  );
  if (testCluster === undefined || named === undefined) return access;

  const status = await statusOfCluster(testCluster.name);
  const running = (status.ok && runningAgents(status.value)?.agents) || [];
  const urls = running
    .filter(({ role, datacenter }) => role === "server" && datacenter === named.datacenter)
    .map(({ url }) => url);

  const ofServers = await parseClusterAccess(urls, { plane: "lan", cidr: [] });
  return ofServers.ok ? ofServers.value : access;
}
