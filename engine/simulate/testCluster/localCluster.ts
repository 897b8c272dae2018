/** Starts a test cluster on loopback, over real UDP and TCP. */
import { randomBytes } from "node:crypto";
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { Secret } from "../../base/secret.ts";
import { occupy } from "../../io/network/transport/listen.ts";
import type { ClusterSpec } from "../../view/testCluster/testCluster.ts";
import { Cluster } from "./cluster.ts";
import { SocketRuntime } from "./socketRuntime.ts";
import { type Addressing, planTopology, type Topology } from "./topology.ts";
import { SHARED_IP } from "../../view/pool/testClusterInfo.ts";

export interface LocalCluster {
  readonly cluster: Cluster;
  readonly addressing: Addressing;
  /** Whether every member knew everybody when `start` resolved. */
  readonly isComplete: boolean;
  /** The gossip key of an encrypted cluster. */
  readonly key: Secret | undefined;
  end(): void;
}

export interface LocalOptions {
  /** Used instead of a new key. */
  readonly key?: Secret;
  /** Behaves as on a machine that has only 127.0.0.1. */
  readonly hasOneAddress?: boolean;
}

/** With only one loopback address, each cluster gets a block of ports, all below the ephemeral range. */
const FIRST_PORTS = [21_000, 23_500, 26_000, 28_500];

/** Starts all members and resolves when every pool has come together. The error names an address that is taken. */
export async function startLocalCluster(
  spec: ClusterSpec,
  options: LocalOptions = {},
): Promise<Result<LocalCluster, string>> {
  const standard = planTopology(spec);
  if (!standard.ok) return standard;
  const key = spec.isEncrypted ? (options.key ?? new Secret(randomBytes(32))) : undefined;

  if (options.hasOneAddress !== true && (await hasAddress(standard.value))) {
    const started = await start(spec, "addresses", key);
    return started.ok ? started : fail(failureText(started.error));
  }

  for (const firstPort of FIRST_PORTS) {
    // Claim the block first: a member that binds a free port in another cluster's block would join that cluster.
    const claim = await occupy(SHARED_IP, firstPort - 1);
    if (!claim.ok) continue;
    const started = await start(spec, { firstPort }, key, () => claim.value.close());
    if (started.ok) return started;
    if (started.error.code !== "EADDRINUSE") return fail(failureText(started.error));
  }

  return fail(
    t`this machine has 127.0.0.1 only, with room for ${FIRST_PORTS.length} test clusters, and their ports are in use; stop a cluster, or use simulated time`,
  );
}

type StartFailure = Pick<NodeJS.ErrnoException, "code" | "message">;

function failureText({ code, message }: StartFailure): string {
  if (code === "EADDRINUSE")
    return t`${message}: another cluster or agent may be running there; stop it, or choose another range`;
  if (code === "EMFILE")
    return t`too many open files: raise the limit (\`ulimit -n\`), start fewer members, or use simulated time`;
  return message;
}

async function start(
  spec: ClusterSpec,
  addressing: Addressing,
  key: Secret | undefined,
  onEnd?: () => void,
): Promise<Result<LocalCluster, StartFailure>> {
  const topology = planTopology(spec, addressing);
  if (!topology.ok) {
    onEnd?.();
    return fail({ message: topology.error });
  }

  const runtime = new SocketRuntime();
  const cluster = new Cluster({ spec, topology: topology.value, addressing, runtime, key });
  const end = (): void => {
    cluster.stop();
    runtime.end();
    onEnd?.();
  };

  cluster.startAll();
  const problem = await runtime.allListening;
  if (problem !== undefined) {
    end();
    return fail(problem);
  }

  const isComplete = await new Promise<boolean>((resolve) => cluster.gather(resolve));
  reportSlowness(cluster, runtime);
  return ok({ cluster, addressing, isComplete, key, end });
}

const SLOWNESS_CHECK_MS = 1_000;

/** Tells the pools while this machine is too slow. With a fault in effect, that is the likelier cause of any trouble. */
function reportSlowness(cluster: Cluster, runtime: SocketRuntime): void {
  const isToBlame = runtime.isTooSlow && cluster.faults.active.length === 0;
  for (const pool of cluster.pools.values()) pool.setMachineTooSlow(isToBlame);
  runtime.after(SLOWNESS_CHECK_MS, () => reportSlowness(cluster, runtime));
}

/** Whether the first agent's IP exists here. Linux has all of 127.0.0.0/8, macOS by default only 127.0.0.1. */
async function hasAddress({ agents: [first] }: Topology): Promise<boolean> {
  const probe = await occupy(first?.lan.ip ?? SHARED_IP, 0);
  if (probe.ok) probe.value.close();
  return probe.ok || probe.error !== "EADDRNOTAVAIL";
}
