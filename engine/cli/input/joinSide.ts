/** Asks one side of a join once, as a guest or through its API, for what `checkJoin` needs. Adds nobody. */
import { fail, ok, type Result } from "../../base/result.ts";
import { msg, type Message } from "../../base/message.ts";
import { leaderIn } from "../../protocol/products/agentFacts.ts";
import { ViewReader } from "../../diagnose/evidence/fromView.ts";
import { ApiPool } from "../../io/network/api/apiPool.ts";
import { GuestPool } from "../../io/network/gossip/guestPool.ts";
import type { JoinSide } from "../../diagnose/examine/joinCheck.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { Environment } from "../../io/network/access/logins.ts";
import { attachPool } from "../../io/network/attach.ts";
import { attachRequest, type PoolAccess } from "../../io/network/access/clusterAccess.ts";
import { describeProblem } from "../../service/advice/problemText.ts";

const TLS_HINT = msg`TLS is set by --ca-file, CONSUL_TLS_SERVER_NAME, CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY, or their NOMAD_ forms.`;

export type JoinAccess = Omit<PoolAccess, "http" | "rpc">;

export interface SideProblem {
  /** The problem is in the command's arguments, not in the pool. */
  readonly isMisuse: boolean;
  readonly message: Message;
  readonly advice: Message;
}

/** `place` is HOST:PORT of a gossip port, the URL of an HTTP API, or `rpc://HOST:PORT` of a Serf agent. */
export async function readJoinSide(
  place: string,
  access: JoinAccess,
  environment: Environment,
  tokenHint?: Message,
): Promise<Result<JoinSide, SideProblem>> {
  const request = await attachRequest(place, access, environment);
  if (!request.ok) return fail({ isMisuse: true, message: request.error, advice: "" });
  const attached = await attachWithFallback(request.value);
  if (!attached.ok) {
    const isMisuse = attached.error.unprovedApi !== undefined;
    return fail({
      isMisuse,
      ...describeProblem(attached.error, { tls: TLS_HINT, ...(tokenHint && { forbidden: tokenHint }) }),
    });
  }
  const { pool, label } = attached.value;
  try {
    return ok(await describeSide(place, pool, label));
  } finally {
    await pool.detach();
  }
}

/** Retries without the key or the label, which the user may have given for the other side only. */
async function attachWithFallback(
  request: AttachRequest,
): Promise<Result<{ readonly pool: PoolSource; readonly label: string }, PoolProblem>> {
  const attached = await attachPool(request);
  if (attached.ok) return ok({ pool: attached.value, label: request.label });
  const { kind } = attached.error;
  if (kind === "keyNotNeeded" && request.keys.length > 0) return attachWithFallback({ ...request, keys: [] });
  if (kind === "labelMismatch" && request.label !== "") return attachWithFallback({ ...request, label: "" });
  return attached;
}

async function describeSide(place: string, pool: PoolSource, label: string): Promise<JoinSide> {
  const view = pool.snapshot();
  const reader = new ViewReader();
  const [reporter] = view.reporters;
  const raft = view.raft?.flatMap(({ peers }) => peers) ?? [];
  return {
    place,
    list: { ...reader.list(view), isPartial: reporter?.partial !== undefined },
    self: reporter?.member === undefined ? undefined : reader.member(view, reporter.member),
    isRing: view.info.kind === "ring",
    isEncrypted: view.info.encrypted,
    label,
    leader: pool instanceof GuestPool ? leaderIn(pool.userState) : raft.find((peer) => peer.leader)?.node,
    hasRaftData: pool instanceof ApiPool ? await pool.hasRaftData() : undefined,
  };
}
