/** Starts a test cluster on loopback, over real UDP and TCP. Each member gets an address of its own. */
import { randomBytes } from "node:crypto";
import { createServer } from "node:net";
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { Secret } from "../../base/secret.ts";
import type { ClusterSpec } from "../../view/cluster.ts";
import { Cluster } from "./cluster.ts";
import { SocketRuntime } from "./socketRuntime.ts";
import { type Addressing, planTopology, type Topology } from "./topology.ts";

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
  /** Overrides the detection of which loopback addresses this machine has. */
  readonly addressing?: Addressing;
}

/** Starts all members and resolves when every pool has come together. The error names an address that is taken. */
export async function startLocalCluster(
  spec: ClusterSpec,
  options: LocalOptions = {},
): Promise<Result<LocalCluster, string>> {
  const standard = planTopology(spec, "addresses");
  if (!standard.ok) return standard;
  const addressing = options.addressing ?? (await detectAddressing(standard.value));
  const topology = addressing === "addresses" ? standard : planTopology(spec, addressing);
  if (!topology.ok) return topology;
  const runtime = new SocketRuntime();
  const key = spec.isEncrypted ? (options.key ?? new Secret(randomBytes(32))) : undefined;
  const cluster = new Cluster({ spec, topology: topology.value, addressing, runtime, key });
  const end = (): void => {
    cluster.stop();
    runtime.end();
  };
  cluster.startAll();
  const problem = await runtime.allListening;
  if (problem !== undefined) {
    end();
    return fail(
      t`${problem}: another cluster or agent may be running there; stop it, or choose another range`,
    );
  }
  const isComplete = await new Promise<boolean>((resolve) => cluster.gather(resolve));
  return ok({ cluster, addressing, isComplete, key, end });
}

/** Linux has all of 127.0.0.0/8. Other systems have only 127.0.0.1, unless somebody configured more. */
async function detectAddressing({ agents: [first] }: Topology): Promise<Addressing> {
  if (first === undefined) return "addresses";
  const code = await new Promise<string>((resolve) => {
    const server = createServer();
    server.once("error", (error: NodeJS.ErrnoException) => resolve(error.code ?? ""));
    server.listen(0, first.lan.ip, () => server.close(() => resolve("")));
  });
  return code === "EADDRNOTAVAIL" ? "ports" : "addresses";
}
