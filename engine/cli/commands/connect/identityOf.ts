/** What `connect` saves so that each address can prove its cluster later, and what it keeps of an entry that it renews. */
import { hasRaft } from "../../../base/products.ts";
import { ViewReader } from "../../../diagnose/evidence/fromView.ts";
import { clusterName, isPresent, isServer } from "../../../diagnose/evidence/member.ts";
import type { ClusterEntry } from "../../../io/network/access/clusterEntry.ts";
import { readIdentity } from "../../../io/network/api/consulNomad/addressProof.ts";
import { ConsulHttp } from "../../../io/network/api/consulNomad/consulHttp.ts";
import { addressText, usableAddresses } from "../../../io/network/fallbackAddresses.ts";
import { openTunnel } from "../../../io/network/transport/openTunnel.ts";
import { isDnsName, memberKey } from "../../../observe/client/connection/identity.ts";
import type { LocalSession } from "../../../service/watch/localSession.ts";
import { ownDatacenter } from "../../../view/members/datacenters.ts";
import { hasLeft } from "../../../view/members/memberStates.ts";
import { idsIn, isSameId } from "../../../view/pool/clusterIds.ts";
import type { PoolView } from "../../../view/pool/poolView.ts";
import type { Draft } from "./draft.ts";

type Identity = Pick<ClusterEntry, "clusterId" | "datacenter" | "servers" | "members">;

/** One of them must still be listed, whenever the cluster is read. */
const MEMBERS_MAX = 7;

export async function identityOf({ answers, entry }: Draft): Promise<Identity> {
  const api = answers.find(({ request }) => request.api?.kind === "consulHttp");
  const { view } = api ?? answers[0] ?? {};
  if (view === undefined || entry.kube !== undefined) return {};

  const running = new ViewReader().list(view).members.filter(isPresent);
  const datacenter = running.some(({ agent }) => hasRaft(agent.product)) ? ownDatacenter(view) : "";
  const own = running.filter((member) => datacenter === "" || clusterName(member) === datacenter);
  const hosts = answers.map(({ request }) => request.seed.host);
  const longLived = [...own.filter(({ ip }) => hosts.includes(ip)), ...own.filter(isServer)];
  const members = new Set(
    (datacenter === "" ? [...longLived, ...own] : longLived).map(memberKey).filter(Boolean),
  );

  const clusterId = idsIn(view.raftAnswers)?.own;
  // Behind a DNS name, Consul's ID is enough, and addresses would only grow old.
  const isIdEnough = hosts.every(isDnsName) && clusterId !== undefined && view.info.kind === "consul";
  return {
    ...(clusterId && { clusterId }),
    ...(datacenter !== "" && { datacenter }),
    ...(api && !isIdEnough && { servers: await openPeers(api) }),
    ...(!hosts.every(isDnsName) && { members: [...members].slice(0, MEMBERS_MAX) }),
  };
}

/** The peers that the URL shows without a token. None behind a gateway that demands it. */
async function openPeers({ request, view }: Draft["answers"][number]): Promise<readonly string[]> {
  const { api } = request;
  const tunnel = await openTunnel(request);
  if (api?.kind !== "consulHttp" || !hasRaft(view.info.kind) || !tunnel.ok) return [];

  const http = new ConsulHttp(new URL(api.url), undefined, api.tls, { tunnel: tunnel.value });
  const { shown } = await readIdentity(http, false);
  http.end();
  return [...new Set(shown.peers)].sort();
}

/** Whether the two entries are known to name different clusters. Nomad's keys rotate, so there its servers count too. */
export function areOtherClusters(saved: Identity, found: Identity, isNomad: boolean): boolean {
  const share = (a: readonly string[] = [], b: readonly string[] = []): boolean | undefined =>
    a.length === 0 || b.length === 0 ? undefined : isSameId(a, b);
  if (saved.datacenter && found.datacenter && saved.datacenter !== found.datacenter) return true;

  const hasSameId = share(saved.clusterId, found.clusterId);
  if (hasSameId === true) return false;
  if (hasSameId === false && !isNomad) return true;
  return share(saved.members, found.members) === false;
}

/**
 * `found`, with what `saved` has of the parts that couldn't be read now. In an outage, the URL may show no ID, and the
 * servers that are down will return. An address goes only if a stranger has it, or if the cluster lists no member there.
 */
export function renewedEntry(
  saved: ClusterEntry,
  found: ClusterEntry,
  sessions: readonly LocalSession[],
  view: PoolView,
): ClusterEntry {
  const problems = sessions.flatMap(({ problem, view: own }) => [problem ?? [], own?.problems ?? []].flat());
  const strangers = problems.flatMap(({ kind, address }) => (kind === "stranger" ? (address ?? []) : []));
  const hosts = new ViewReader().list(view).members.flatMap(({ state, ip }) => (hasLeft(state) ? [] : ip));
  // Gossip forgets the address of a member that has failed.
  const mayBeListed = (host: string): boolean =>
    isDnsName(host) || hosts.includes(host) || hosts.includes("");

  const kept = sessions.flatMap(({ request, view: own }) =>
    usableAddresses(request).flatMap((address) =>
      !own?.count || mayBeListed(address.seed.host) ? addressText(address) : [],
    ),
  );
  const addresses = new Set([
    ...(found.addresses ?? []),
    ...kept.filter((each) => !strangers.includes(each)),
  ]);
  const { clusterId, datacenter, servers, members } = saved;
  const identity = Object.entries({ clusterId, datacenter, servers }).filter(
    ([field, value]) => value !== undefined && !found[field as keyof Identity]?.length,
  );
  const allMembers = [...new Set([...(found.members ?? []), ...(members ?? [])])];
  return {
    ...found,
    ...Object.fromEntries(identity),
    members: allMembers.slice(0, Math.max(found.members?.length ?? 0, members?.length ?? 0)),
    ...(addresses.size > 0 && { addresses: [...addresses] }),
  };
}
