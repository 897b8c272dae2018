/** `lanekeeper cluster start --real`: runs real agents until it is told to stop, and observes them like any cluster. */
import { startControlled } from "../../../simulate/testCluster/controlledRun.ts";
import { RealRun } from "../../../simulate/testCluster/real/realRun.ts";
import type { ClusterSpec } from "../../../view/testCluster/testCluster.ts";
import { clusterCommand, entryAddresses, entryAgent, SHARED_IP } from "../../../view/pool/testClusterInfo.ts";
import { warn } from "../../../io/log.ts";
import { exitWith } from "../../terminal.ts";

export async function startRealCluster(
  spec: ClusterSpec,
  format: "text" | "json",
  stopped: Promise<void>,
): Promise<number> {
  const begunAt = performance.now();
  const started = await startControlled(spec.name, (signal) => RealRun.start(spec, { signal }), stopped);
  if (!started.ok) return exitWith(1, started.error);

  const { run, ended } = started.value;
  printIntroduction(run, performance.now() - begunAt);

  const { runObserve } = await import("../observe/observe.ts");
  const options = {
    plane: "lan",
    attach: "shadow",
    federation: true,
    cidr: [`${SHARED_IP}/32`],
    format,
  } as const;
  await runObserve(entryAddresses(run.launched.real), options, ended);
  await ended;
  return 0;
}

function printIntroduction({ status, launched }: RealRun, tookMs: number): void {
  const { name, agents, notes } = status;
  const { url, datacenter } = entryAgent(launched.real);
  const servers = agents.filter((agent) => agent.datacenter === datacenter && agent.role === "server");
  const seconds = (tookMs / 1_000).toFixed(1);

  warn(
    `test cluster "${name}" is running on loopback: ${agents.length} real agents, ready after ${seconds} s`,
  );
  warn(`use it in another terminal: eval "$(${clusterCommand(status, "env")})"`);
  warn(`in a browser: lanekeeper dashboard --cluster ${name}`);
  warn(`Consul's UI: ${url}/ui/`);
  if (servers.length > 1)
    warn(`practice an outage: ${clusterCommand(status, "fault", "loseQuorum", datacenter)}`);
  for (const note of notes) warn(note);
  warn("Press Ctrl-C to stop.");
}
