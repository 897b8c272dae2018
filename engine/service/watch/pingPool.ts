/** Pings one pool of a watched cluster, for `healthCheck.ts`. */
import { ok, type Result } from "../../base/result.ts";
import { checkPool } from "../../io/network/checkPool.ts";
import { provedSeed } from "../../io/network/rememberedServers.ts";
import { pingResult } from "../../observe/check/reportText.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { isFromRpcPort } from "../../view/pool/raft.ts";
import type { PingResult } from "../../view/requests/checkResult.ts";
import type { AttachRequest, WatchedFacts } from "../../view/requests/poolProtocol.ts";

export async function pingPool(
  request: AttachRequest,
  { lastSeen, isOnePool, watched, background }: WatchedFacts,
  stopped?: Promise<void>,
): Promise<Result<PingResult, PoolProblem>> {
  const readRaft = () => watched?.raftAnswers?.filter((answer) => !isFromRpcPort(answer));
  const observers = request.memory?.observers;

  const seed = await provedSeed(request);
  if (!seed.ok) return seed;

  const run = await checkPool(
    { ...request, seeds: [seed.value], lastSeen, isOnePool, readRaft, observers },
    stopped,
  );
  return run.ok ? ok(pingResult(run.value, Date.now(), background)) : run;
}
