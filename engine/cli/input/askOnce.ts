/** Reads one address once, without joining its pool. */
import { ok, type Result } from "../../base/result.ts";
import type { PoolProblem, PoolView } from "../../view/pool/poolView.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import { attachOnce } from "../../service/watch/localSession.ts";

/** What one address has answered, or why it hasn't. */
export interface AddressAnswer {
  readonly request: AttachRequest;
  readonly view?: PoolView | undefined;
  readonly problem?: PoolProblem | undefined;
}

export async function askOnce(request: AttachRequest): Promise<Result<PoolView, PoolProblem>> {
  const attached = await attachOnce(request);
  if (!attached.ok) return attached;

  const view = attached.value.snapshot();
  await attached.value.detach();
  return ok(view);
}

export async function askAddress(request: AttachRequest): Promise<AddressAnswer> {
  const answer = await askOnce(request);
  return answer.ok ? { request, view: answer.value } : { request, problem: answer.error };
}
