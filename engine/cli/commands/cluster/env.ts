/** `lanekeeper cluster env`: prints the lines that point a POSIX shell at a test cluster of real agents. */
import { CONSUL, NOMAD } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { statusOfCluster } from "../../../io/clusterControl.ts";
import { entryAgent } from "../../../view/pool/testClusterInfo.ts";
import { streams } from "../../../io/log.ts";
import { exitWith } from "../../terminal.ts";
import { runningAgents } from "../../../view/testCluster/testCluster.ts";

/** Stands in for `--name`, so that `consul` and `lanekeeper cluster` mean the same cluster in one shell. */
export const CLUSTER_VARIABLE = "LANEKEEPER_CLUSTER";

/** `place` is a member or a datacenter. */
export async function printEnv(name: string, place: string | undefined): Promise<number> {
  const url = await urlOf(name, place);
  // `eval` of nothing succeeds, so `eval … && consul …` would go on to the user's own cluster.
  const lines = url.ok ? shellLines(name, url.value, Object.keys(process.env)) : ["false"];
  streams().stdout.write(`${lines.join("\n")}\n`);
  return url.ok ? 0 : exitWith(1, url.error);
}

async function urlOf(name: string, place: string | undefined): Promise<Result<string, string>> {
  const status = await statusOfCluster(name);
  if (!status.ok) return status;
  const { real } = status.value;
  if (real === undefined)
    return fail(`the built-in members of ${name} have no API for \`consul\`; start a cluster with --real`);

  const named = real.agents.find((agent) => agent.name === place);
  if (named !== undefined) return ok(named.url);

  const running = runningAgents(status.value);
  const datacenter = place ?? real.agents[0]?.datacenter;
  return running?.agents.some((agent) => agent.datacenter === datacenter)
    ? ok(entryAgent(running, datacenter).url)
    : fail(`no running member or datacenter is named ${datacenter}`);
}

/** Nomad's address is unset too, or `lanekeeper check-pool` would also check that cluster. */
function shellLines(cluster: string, url: string, inherited: readonly string[]): string[] {
  const { addressVariable } = CONSUL.api;
  const unset = inherited
    .filter((name) => /^CONSUL_\w+$/.test(name) || name === NOMAD.api.addressVariable)
    .filter((name) => name !== addressVariable);
  return [
    ...unset.sort().map((name) => `unset ${name};`),
    `export ${addressVariable}=${url} ${CLUSTER_VARIABLE}=${cluster};`,
  ];
}
