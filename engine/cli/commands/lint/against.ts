/** `lint --against HOST:PORT`: reads live pools once, as a guest, and compares the files with them. */
import { keyFingerprint } from "../../../base/secret.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { LintFinding } from "../../../lint/finding.ts";
import { liveFindings, livePool, type LivePool } from "../../../lint/live/comparison.ts";
import { createSession, type SessionOptions } from "../../../lint/session.ts";
import { attachGuest } from "../../../io/network/attach.ts";
import { attachRequest } from "../../../io/network/access/clusterAccess.ts";
import { problemText } from "../../../service/advice/problemText.ts";
import { oneCluster } from "../../../service/watch/namedClusters.ts";
import { refusalOfApi } from "../../input/poolArguments.ts";
import { attachOnce } from "../../../service/watch/localSession.ts";
import { apiOf } from "../../../io/network/access/apiAccess.ts";
import type { AttachRequest } from "../../../view/requests/poolProtocol.ts";

export interface AgainstOptions {
  /** For each pool, its name, or the gossip address of one member. */
  readonly addresses: readonly string[];
  readonly plane: "lan" | "wan";
  readonly keyFile?: string | undefined;
  readonly label?: string | undefined;
  readonly via?: string | undefined;
  readonly clustersFile?: string | undefined;
}

/** Compares seeds and keys with the pool's; the error says why the pool could not be seen. */
export async function findAgainst(
  { addresses, ...typed }: AgainstOptions,
  texts: ReadonlyMap<string, string>,
  options: SessionOptions,
): Promise<Result<LintFinding[], string>> {
  const refusal = refusalOfApi(addresses);
  if (refusal !== undefined) return fail(refusal);

  const pools: LivePool[] = [];
  let atMs = 0;
  for (const address of new Set(addresses)) {
    const request = await requestAt(address, typed);
    if (!request.ok) return request;
    const attached = await (request.value.fallbacks ? attachOnce : attachGuest)(request.value);
    if (!attached.ok) return fail(problemText(attached.error));

    const view = attached.value.snapshot();
    await attached.value.detach();
    pools.push(livePool(view, request.value.keys.map(keyFingerprint)));
    ({ atMs } = view);
  }

  const { fleet, sourceOf } = createSession(texts, { ...options, rules: [] });
  return ok(liveFindings(fleet, pools, sourceOf, atMs));
}

async function requestAt(
  word: string,
  typed: Omit<AgainstOptions, "addresses">,
): Promise<Result<AttachRequest, string>> {
  const given = Object.entries(typed).filter(([, value]) => value !== undefined);
  const cluster = await oneCluster([word], { ...Object.fromEntries(given), plane: typed.plane });
  if (!cluster.ok) return cluster;

  const address = cluster.value.addresses.find((each) => apiOf(each) === undefined);
  return address === undefined
    ? fail(`${word} has no gossip address. To add one, run \`lanekeeper connect ${word} --key-file FILE\``)
    : attachRequest(address, { ...cluster.value.options, cidr: [] });
}
