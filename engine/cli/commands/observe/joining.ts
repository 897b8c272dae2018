/** `observe --attach member`. */
import { hostname } from "node:os";
import { parseHostPort } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { attachMember, planMember } from "../../../io/network/attach.ts";
import type { PoolSource } from "../../../observe/client/poolSource.ts";
import type { AttachRequest } from "../../../view/requests/poolProtocol.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { warn } from "../../../io/log.ts";
import { problemText } from "../../../service/advice/problemText.ts";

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

  const { consequences, ifLeaveFails } = plan.value.shown;
  for (const line of consequences.split("\n")) warn(line);

  const onLeft = (isConfirmed: boolean): void => {
    if (!isConfirmed) warn(`${ifLeaveFails.message} ${ifLeaveFails.command}`);
  };
  if (yesJoin === undefined)
    return fail(notJoining("Nothing was joined.", `To join, run the same command with --yes-join ${name}.`));

  const joined = await attachMember(request, plan.value, onLeft);
  if (joined.ok) void joined.value.withdrawal.then((problem) => warn(problemText(problem)));
  return joined;
}

function notJoining(message: string, advice: string): PoolProblem {
  return { kind: "refused", message, advice };
}
