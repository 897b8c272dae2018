/** Runs a test cluster of either kind so that other commands on this machine can find and control it. */
import { ok, type Result } from "../../base/result.ts";
import { announceCluster, listenForControl } from "../../io/clusterControl.ts";
import type { ClusterAnswer, ClusterCommand, ClusterStatus } from "../../view/testCluster/testCluster.ts";

/** What `ClusterRun` and `RealRun` have in common. */
interface Run {
  readonly status: ClusterStatus;
  /** The `ip:port` of each gossip port and API. */
  readonly addresses: readonly string[];
  execute(command: ClusterCommand): Promise<ClusterAnswer>;
}

export interface ControlledRun<Own extends Run> {
  readonly run: Own;
  /** Resolves when the cluster has stopped, and its name is free. */
  readonly ended: Promise<void>;
}

/** The cluster runs until `stopped` resolves, or until another command stops it. */
export async function startControlled<Own extends Run>(
  name: string,
  start: (signal: AbortSignal) => Promise<Result<Own, string>>,
  stopped: Promise<void>,
): Promise<Result<ControlledRun<Own>, string>> {
  const stopping = new AbortController();
  const stopRequested = new Promise((resolve) => stopping.signal.addEventListener("abort", resolve));
  void stopped.then(() => stopping.abort());

  let begin: (started: Result<Own, string>) => void = () => undefined;
  const begun = new Promise<Result<Own, string>>((resolve) => (begin = resolve));

  // This comes first. Otherwise a second cluster with this name would only complain that its addresses are taken.
  const control = await listenForControl(name, async (command) => {
    const started = await begun;
    if (!started.ok) return { isDone: false, text: started.error };

    const answer = await started.value.execute(command);
    if (command.kind === "stop") setImmediate(() => stopping.abort());
    return answer;
  });
  if (!control.ok) return control;

  const started = await start(stopping.signal);
  begin(started);
  if (!started.ok) {
    control.value.close();
    return started;
  }

  const run = started.value;
  const { real } = run.status;
  const withdraw = announceCluster({ name, ...(real && { real }) }, run.addresses);
  const ended = stopRequested.then(async () => {
    withdraw();
    control.value.close();
    await run.execute({ kind: "stop" });
  });
  return ok({ run, ended });
}
