/** `lint --against HOST:PORT`: reads live pools once, as a guest, and compares the files with them. */
import { keyFingerprint } from "../../../base/secret.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { LintFinding } from "../../../lint/finding.ts";
import { liveFindings, livePool, type LivePool } from "../../../lint/live/comparison.ts";
import { createSession, type SessionOptions } from "../../../lint/session.ts";
import { attachGuest } from "../../../io/network/attach.ts";
import { attachRequest } from "../../../io/network/access/clusterAccess.ts";
import { problemText } from "../../terminal.ts";
import { refusalOfApi } from "../../input/poolArguments.ts";

export interface AgainstOptions {
  /** For each pool, the gossip address of one member. */
  readonly addresses: readonly string[];
  readonly plane: "lan" | "wan";
  readonly keyFile?: string | undefined;
  readonly label?: string | undefined;
  readonly via?: string | undefined;
}

/** Compares seeds and keys with the pool's; the error says why the pool could not be seen. */
export async function findAgainst(
  { addresses, plane, keyFile, label, via }: AgainstOptions,
  texts: ReadonlyMap<string, string>,
  options: SessionOptions,
): Promise<Result<LintFinding[], string>> {
  const refusal = refusalOfApi(addresses);
  if (refusal !== undefined) return fail(refusal);

  const pools: LivePool[] = [];
  let atMs = 0;
  for (const address of new Set(addresses)) {
    const request = await attachRequest(address, {
      plane,
      cidr: [],
      via,
      ...(keyFile === undefined ? {} : { keyFile }),
      ...(label === undefined ? {} : { label }),
    });
    if (!request.ok) return request;
    const attached = await attachGuest(request.value);
    if (!attached.ok) return fail(problemText(attached.error));

    const view = attached.value.snapshot();
    await attached.value.detach();
    pools.push(livePool(view, request.value.keys.map(keyFingerprint)));
    ({ atMs } = view);
  }

  const { fleet, sourceOf } = createSession(texts, { ...options, rules: [] });
  return ok(liveFindings(fleet, pools, sourceOf, atMs));
}
