/** Runs a check of a pool's health on sockets. */
import { formatAddress, type Address } from "../../base/address.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { PoolCheck } from "../../observe/check/poolCheck.ts";
import type { CheckReport } from "../../observe/check/report.ts";
import type { AttachRequest } from "../../view/poolProtocol.ts";
import type { PoolProblem } from "../../view/view.ts";
import { systemRandom } from "../clock.ts";
import { resolveHost } from "./addresses.ts";
import { guestSecurity, notBound } from "./attach.ts";
import { Driver } from "./driver.ts";
import { parseCidrs } from "./guestPool.ts";

export interface CheckRequest extends Pick<
  AttachRequest,
  "kind" | "poolType" | "keys" | "label" | "confirmedCidrs" | "bindIp"
> {
  /** One or more members of one pool. A host name stands for its first address. */
  readonly seeds: readonly AttachRequest["seed"][];
  readonly lastSeen?: ReadonlyMap<string, Address>;
}

/** When `stopped` resolves, the check ends early and reports what it has. */
export async function checkPool(
  request: CheckRequest,
  stopped?: Promise<void>,
): Promise<Result<CheckReport, PoolProblem>> {
  const resolved = new Map<string, Address>();
  for (const { host, port } of request.seeds) {
    const ips = await resolveHost(host);
    if (!ips.ok) return ips;
    const address = { ip: ips.value[0] ?? "", port };
    resolved.set(formatAddress(address), address);
  }
  const seeds = [...resolved.values()];
  const check = new PoolCheck(
    {
      seeds,
      poolType: request.poolType,
      lastSeen: request.lastSeen ?? new Map(),
      security: guestSecurity(request),
      confirmed: parseCidrs(request.confirmedCidrs).cidrs,
      isRing: request.kind === "ring",
    },
    systemRandom,
  );
  return new Promise((resolve) => {
    const finish = (result: Result<CheckReport, PoolProblem>): void => {
      driver.end();
      resolve(result);
    };
    const driver = new Driver(check, (report) => finish(ok(report)));
    driver.start(seeds[0] ?? { ip: "", port: 0 }, request.bindIp).then(
      () => stopped?.then(() => driver.command("stop")),
      (error: unknown) => finish(fail(notBound(error))),
    );
  });
}
