/** The two slower ways in which `observe` attaches: waiting for a pool that is down, and joining it. */
import { hostname } from "node:os";
import { parseHostPort } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { attachMember, attachPool, planMember } from "../../../io/network/attach.ts";
import type { PoolSource } from "../../../observe/client/poolSource.ts";
import { isTransient } from "../../../observe/client/problems.ts";
import type { AttachRequest } from "../../../view/poolProtocol.ts";
import type { PoolProblem } from "../../../view/view.ts";
import { problemText, warn } from "../../terminal.ts";

/** Time between two attempts to reach a pool that is down, ms. */
const RETRY_MS = 30_000;

/** Retries until the pool answers or the command is stopped: metrics and alarms have to outlast an outage. */
export async function attachWithRetry(
  request: AttachRequest,
  stopped: Promise<void>,
): Promise<Result<PoolSource, PoolProblem> | undefined> {
  let isStopped = false;
  let wake = (): void => undefined;
  void stopped.then(() => {
    isStopped = true;
    wake();
  });
  for (let tries = 0; !isStopped; tries += 1) {
    const attached = await attachPool(request);
    if (attached.ok || !isTransient(attached.error)) return attached;
    if (tries === 0)
      warn(`${problemText(attached.error)} Lanekeeper asks it again every ${RETRY_MS / 1_000} s.`);
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, RETRY_MS);
      wake = () => {
        clearTimeout(timer);
        resolve();
      };
      if (isStopped) wake();
    });
  }
  return undefined;
}

/** Joins if the user has agreed; if not, says what joining would mean, and joins nothing. */
export async function joinPool(
  request: AttachRequest,
  { yesJoin, bind }: { readonly yesJoin?: string; readonly bind?: string },
): Promise<Result<PoolSource, PoolProblem>> {
  if (request.api !== undefined)
    return fail(
      notJoining(
        "Joining as a member needs a gossip port, not an API.",
        "Give a member's HOST:PORT: without --attach, this command lists them.",
      ),
    );
  const name = yesJoin ?? `observer-${hostname().replace(/[^A-Za-z0-9-]/g, "-")}`;
  const address = bind === undefined ? ok(undefined) : parseHostPort(bind, 0);
  if (!address.ok) return fail(notJoining(`--bind: ${address.error}.`, "Write it like 10.0.0.9:7946."));
  const access =
    address.value === undefined ? { name } : { name, ip: address.value.host, port: address.value.port };
  const plan = await planMember(request, access);
  if (!plan.ok) return plan;
  for (const line of plan.value.consequences.split("\n")) warn(line);
  if (yesJoin !== undefined) return attachMember(request, plan.value);
  return fail(notJoining("Nothing was joined.", `To join, run the same command with --yes-join ${name}.`));
}

function notJoining(message: string, advice: string): PoolProblem {
  return { kind: "refused", message, advice };
}
