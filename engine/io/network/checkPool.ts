/** Runs a pool's health check over real sockets. */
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
  | "poolType"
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
  readonly onlyLinks?: CheckOptions["onlyLinks"];
  readonly readRaft?: CheckOptions["readRaft"];
  readonly onProgress?: CheckOptions["onProgress"];
  readonly lastSeen?: ReadonlyMap<string, Address>;
}

/** Why a pool can't be checked this way, and what to run instead. Only a ring is checked without UDP. */
export function refusalToCheck(request: CheckRequest): PoolProblem | undefined {
  const { via, kind, seeds, confirmedCidrs } = request;
  if (via === undefined || PRODUCTS[kind].isTcpOnly) return undefined;
  const words = [
    ...seeds.map(({ host, port }) => formatAddress({ ip: host, port })),
    `--cidr ${confirmedCidrs.join(",") || "RANGES"}`,
    ...(request.poolType === "wan" ? ["--plane wan"] : []),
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

    // A member with both IPv4 and IPv6 counts once.
    const alike = ips.value.filter((ip) => ip.includes(":") === ips.value[0]?.includes(":"));
    for (const ip of alike.slice(0, Math.max(1, CHECKED_MAX - resolved.size)))
      resolved.set(formatAddress({ ip, port }), { ip, port, ...(alike.length > 1 && { oneOf: host }) });
  }
  const seeds = [...resolved.values()];

  const check = new PoolCheck(
    {
      seeds,
      poolType: request.poolType,
      isOnePool: request.isOnePool,
      onlyLinks: request.onlyLinks,
      lastSeen: request.lastSeen ?? new Map(),
      security: guestSecurity(request),
      confirmed: validCidrs(request.confirmedCidrs),
      onListed,
      onProgress: request.onProgress,
      readRaft: request.readRaft,
      asksServers: request.asksServers,
      isRing: request.kind === "ring",
    },
    systemRandom,
  );

  return new Promise((resolve) => {
    const finish = (result: Result<PingRun, PoolProblem>): void => {
      driver.end();
      resolve(result);
    };
    // If the tunnel is down, the report would blame the members.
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

function inTestCluster(run: PingRun, { testCluster }: CheckRequest): PingRun {
  const findings = withTestSteps(run.examined.findings, testCluster);
  return testCluster === undefined ? run : { ...run, examined: { ...run.examined, findings, testCluster } };
}
