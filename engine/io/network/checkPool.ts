/**
 * Runs a pool's active health check on real sockets, for `lanekeeper check-pool` and the extension. The check reads
 * member lists and pings members, without joining. Its logic is in the `PoolCheck` state machine. This file resolves
 * the seeds (the addresses that the user gave), opens the `--via` tunnel if there is one, and runs the machine to its
 * end.
 *
 * For example, the seed consul.example:8301 may resolve to three servers. The check starts from all three, and returns
 * a `PingRun` with the results and the findings.
 */
import { formatAddress, type Address } from "../../base/address.ts";
import { msg } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { sshCommand } from "../../base/via.ts";
import { CHECKED_MAX } from "../../observe/check/plan.ts";
import type { Seed } from "../../observe/check/results.ts";
import { validCidrs } from "../../observe/client/connection/ranges.ts";
import { needsUdp } from "../../observe/client/connection/tunnels.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { PoolCheck, type CheckOptions } from "../../observe/check/poolCheck.ts";
import type { PingRun } from "../../observe/check/checkRun.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { systemRandom } from "../clock.ts";
import { addressesToDial } from "./transport/addresses.ts";
import { guestSecurity, notBound } from "./attach.ts";
import { Driver } from "./gossip/driver.ts";
import { openTunnel } from "./transport/openTunnel.ts";
import { withTestSteps } from "../../view/testCluster/testClusterSteps.ts";

export interface CheckRequest extends Pick<
  AttachRequest,
  | "kind"
  | "plane"
  | "keys"
  | "label"
  | "confirmedCidrs"
  | "bindIp"
  | "via"
  | "sshSocket"
  | "asksServers"
  | "testCluster"
> {
  /** One or more members of one pool. A host name stands for all its addresses. */
  readonly seeds: readonly AttachRequest["seed"][];
  readonly isOnePool?: boolean | undefined;
  readonly isQuick?: CheckOptions["isQuick"];
  readonly suspects?: CheckOptions["suspects"];
  readonly onlyLinks?: CheckOptions["onlyLinks"];
  readonly readRaft?: CheckOptions["readRaft"];
  readonly refusingClusters?: CheckOptions["refusingClusters"];
  readonly missingServers?: CheckOptions["missingServers"];
  readonly expectedServers?: CheckOptions["expectedServers"];
  readonly observers?: CheckOptions["observers"];
  readonly onProgress?: CheckOptions["onProgress"];
  /** Addresses by member name from earlier observing, for failed members that the pool no longer lists. */
  readonly lastSeen?: ReadonlyMap<string, Address>;
}

/**
 * Refuses a check through a `--via` tunnel, which carries no UDP, and gives the command to run on the far host instead.
 * Pools of Loki, Tempo and Mimir gossip over TCP only, so they aren't refused.
 */
export function refusalToCheck(request: CheckRequest): PoolProblem | undefined {
  const { via, kind, seeds, confirmedCidrs } = request;
  if (via === undefined || PRODUCTS[kind].isTcpOnly) return undefined;
  const words = [
    ...seeds.map(({ host, port }) => formatAddress({ ip: host, port })),
    `--cidr ${confirmedCidrs.join(",") || "RANGES"}`,
    ...(request.plane === "wan" ? ["--plane wan"] : []),
    ...(request.label === "" ? [] : ["--label LABEL"]),
    ...(request.keys.length === 0 ? [] : ["--key-file - < KEY-FILE"]),
  ].join(" ");
  return needsUdp(
    via,
    msg`Run the check on a host that reaches the members: \`${sshCommand(via)} lanekeeper check-pool ${words}\``,
  );
}

/** When `stopped` resolves, the check ends early and reports what it has. */
export async function checkPool(
  request: CheckRequest,
  stopped?: Promise<void>,
  onListed?: CheckOptions["onListed"],
): Promise<Result<PingRun, PoolProblem>> {
  const { via } = request;
  const refusal = refusalToCheck(request);
  const tunnel = refusal === undefined ? await openTunnel(request) : fail(refusal);
  if (!tunnel.ok) return tunnel;

  const resolved = new Map<string, Seed>();
  for (const { host, port } of request.seeds) {
    const ips = await addressesToDial(host, via);
    if (!ips.ok) return ips;

    // Keep the addresses of one family only, so that a member with both IPv4 and IPv6 isn't counted twice.
    const alike = ips.value.filter((ip) => ip.includes(":") === ips.value[0]?.includes(":"));
    for (const ip of alike.slice(0, Math.max(1, CHECKED_MAX - resolved.size)))
      resolved.set(formatAddress({ ip, port }), { ip, port, ...(alike.length > 1 && { oneOf: host }) });
  }
  const seeds = [...resolved.values()];

  const check = new PoolCheck(
    {
      seeds,
      plane: request.plane,
      isOnePool: request.isOnePool,
      isQuick: request.isQuick,
      suspects: request.suspects,
      onlyLinks: request.onlyLinks,
      lastSeen: request.lastSeen ?? new Map(),
      missingServers: request.missingServers,
      expectedServers: request.expectedServers,
      observers: request.observers,
      security: guestSecurity(request),
      confirmed: validCidrs(request.confirmedCidrs),
      onListed,
      onProgress: request.onProgress,
      readRaft: request.readRaft,
      asksServers: request.asksServers,
      refusingClusters: request.refusingClusters,
      isRing: request.kind === "ring",
    },
    systemRandom,
  );

  return new Promise((resolve) => {
    const finish = (result: Result<PingRun, PoolProblem>): void => {
      driver.end();
      resolve(result);
    };
    // If the tunnel has failed, return that failure: the report would wrongly blame the members for not answering.
    const judge = (report: PingRun): void =>
      finish(
        tunnel.value?.failure === undefined ? ok(inTestCluster(report, request)) : fail(tunnel.value.failure),
      );

    const driver = new Driver(check, judge, tunnel.value);
    driver.start(seeds[0] ?? { ip: "", port: 0 }, request.bindIp).then(
      () => stopped?.then(() => driver.command("stop")),
      (error: unknown) => finish(fail(notBound(error))),
    );
  });
}

/** If the pool is one of Lanekeeper's test clusters, rewrites the findings' advice for that cluster. */
function inTestCluster(run: PingRun, { testCluster }: CheckRequest): PingRun {
  const findings = withTestSteps(run.examined.findings, testCluster);
  return testCluster === undefined ? run : { ...run, examined: { ...run.examined, findings, testCluster } };
}
