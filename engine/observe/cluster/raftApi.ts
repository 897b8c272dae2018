/** When a guest may take the leader from an API that the user didn't name for this pool. */
import { productOfRole, PRODUCTS, type RaftKind } from "../../base/products.ts";
import { agentFacts } from "../../protocol/products/agentFacts.ts";
import { serversOf } from "../../view/cluster/linkedPools.ts";
import { isByGossip, leadershipIn } from "../../view/members/poolFacts.ts";
import { isApiOf } from "../../view/cluster/sameCluster.ts";
import { isLeaderRead } from "../../view/pool/raft.ts";
import type { PoolView } from "../../view/pool/poolView.ts";

/** The product whose servers haven't said who leads, and may need TLS for it. Nomad's tags don't say whether they do. */
export function productThatMayNeedTls(view: PoolView): RaftKind | undefined {
  if (!isByGossip(view) || leadershipIn(view).some(isLeaderRead)) return undefined;

  for (const { tags } of serversOf(view)) {
    const product = productOfRole(tags["role"]);
    if (product && (agentFacts(tags).usesTls === true || PRODUCTS[product].onlyServersGossip)) return product;
  }
  return undefined;
}

/**
 * Node IDs prove that an API is of this cluster. Without its member list, it could be a tunnel to a copy with the same
 * addresses, so it must be at a server's own address before it can give an all-clear.
 */
export function isProvenApiOf(view: PoolView, api: PoolView): boolean {
  if (!isApiOf(view, api)) return false;
  if (api.count > 0) return true;

  return (api.raftAnswers ?? []).every(
    ({ leader, apiHost = "" }) => leader === "" || isServerHost(view, apiHost),
  );
}

export function isServerHost(view: PoolView, host: string): boolean {
  return serversOf(view).some(({ ip }) => ip === host);
}
