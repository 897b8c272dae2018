/** Finds further addresses of a cluster. One counts only if it answers, and shows the same pool as the given one. */
import { withPort } from "../../../base/hostPort.ts";
import { attachRequest, type PoolAccess } from "../../../io/network/access/clusterAccess.ts";
import type { ClusterEntry } from "../../../io/network/access/clusterEntry.ts";
import { addressText } from "../../../io/network/fallbackAddresses.ts";
import { CHECKED_MAX } from "../../../observe/check/plan.ts";
import { isDnsName } from "../../../observe/client/connection/identity.ts";
import { isAboutKey } from "../../../observe/client/connection/problems.ts";
import { contactable } from "../../../observe/client/connection/ranges.ts";
import { serversOf } from "../../../view/cluster/linkedPools.ts";
import { showSamePool } from "../../../view/cluster/sameCluster.ts";
import { ownDatacenter } from "../../../view/members/datacenters.ts";
import { ALERTMANAGER, isRingView, productIn } from "../../../view/members/ringRoles.ts";
import { isObserver } from "../../../view/members/role.ts";
import { allIds, memberRow, type MemberRow, type PoolView } from "../../../view/pool/poolView.ts";
import type { AttachRequest } from "../../../view/requests/poolProtocol.ts";
import { askAddress, type AddressAnswer } from "../../input/askOnce.ts";
import { warn } from "../../../io/log.ts";
import { problemText } from "../../../service/advice/problemText.ts";
import type { Draft } from "./draft.ts";

export interface FoundFallbacks {
  readonly entry: Pick<ClusterEntry, "addresses" | "spares">;
  /** The pool is encrypted, so no gossip address could be tried. */
  readonly needsKey: boolean;
}

/** Of each kind, URL or gossip address. Each that is down takes a timeout to pass over. */
const ADDRESSES_MAX = 5;

/** Alertmanagers are all saved, and all read: their pool forgets its dead, and has no ring that would list them. */
function mostFor(view: PoolView): number {
  return productIn(view) === ALERTMANAGER ? CHECKED_MAX : ADDRESSES_MAX;
}

export async function findFallbacks({ answers, login }: Draft, options: PoolAccess): Promise<FoundFallbacks> {
  const api = answers.find(({ request }) => request.api);
  const guest = answers.find(({ request }) => !request.api);
  const first = api ?? guest;
  if (first === undefined || options.kube !== undefined) return { entry: {}, needsKey: false };

  const { request, view } = first;
  const members = candidatesIn(view, request, options);
  const isOurs = (answer: AddressAnswer): boolean =>
    answer.view !== undefined && showSamePool(view, answer.view);
  const addressesOf = (given: AttachRequest | undefined, asked: readonly AddressAnswer[]): string[] => {
    const ways = [given ?? [], asked.filter(isOurs).map((each) => each.request)].flat();
    return [...new Set(ways.map(addressText))].slice(0, mostFor(view));
  };

  // A ring's page doesn't say which label its gossip needs.
  const lacksKey = view.info.encrypted === true && options.keyFile === undefined;
  const mayGossip = guest !== undefined || !(lacksKey || isRingView(view));
  const [byApi, byGossip] = await Promise.all([
    api ? askApis(api.request, members, login) : [],
    mayGossip ? askGossip((guest ?? first).request, members, options) : [],
  ]);

  const urls = addressesOf(api?.request, byApi);
  const gossip = addressesOf(guest?.request, byGossip);
  const problem = gossip.length > 0 ? undefined : byGossip.find((each) => each.problem)?.problem;
  const needsKey =
    options.keyFile === undefined && gossip.length === 0 && (lacksKey || problem?.kind === "keyNeeded");
  if (problem !== undefined && !needsKey && (options.keyFile !== undefined || isAboutKey(problem)))
    warn(`note: no gossip address was saved. ${problemText(problem)}`);

  const allRead = productIn(view) === ALERTMANAGER && { spares: false };
  return {
    entry: { addresses: [...urls, ...gossip], ...allRead },
    needsKey,
  };
}

/** The running servers of the agent's datacenter, or in a pool without servers, its members. */
function candidatesIn(
  view: PoolView,
  { seed }: AttachRequest,
  { cidr, askServers }: PoolAccess,
): MemberRow[] {
  const servers = serversOf(view).filter(({ datacenter }) => datacenter === ownDatacenter(view));
  const all =
    servers.length > 0
      ? servers
      : allIds(view).flatMap((id) => (isObserver(view, id) ? [] : memberRow(view, id)));
  const running = all.filter(({ state }) => state === "alive").filter(contactable(seed.host, cidr));
  return askServers === false ? [] : running.slice(0, mostFor(view));
}

/** Each is asked at the port of the given API, and gets the token only after the usual proof. Serf's RPC has none that outlasts its agent. */
async function askApis(
  given: AttachRequest,
  members: readonly MemberRow[],
  login: Draft["login"],
): Promise<AddressAnswer[]> {
  const { api, seed } = given;
  // A DNS name follows the cluster by itself, and IP addresses beside it would only grow old.
  if (api === undefined || !("url" in api) || !api.url.startsWith("http") || isDnsName(seed.host)) return [];

  const { kind, tls } = api;
  const homed = login.token && { logins: [{ login, homes: [{ url: api.url, seed, tls, isNamed: true }] }] };
  const others = members.filter(({ ip }) => ip !== seed.host);
  return Promise.all(
    others.map(({ ip }) => {
      const url = api.url.replace(withPort(seed.host, seed.port), withPort(ip, seed.port));
      const way = { seed: { ...seed, host: ip }, api: { kind, url, tls, ...homed } };
      return askAddress({
        ...given,
        ...way,
        fallbacks: undefined,
        identity: undefined,
        memory: undefined,
        watch: undefined,
      });
    }),
  );
}

async function askGossip(
  given: AttachRequest,
  members: readonly MemberRow[],
  options: PoolAccess,
): Promise<AddressAnswer[]> {
  const addresses = members.map(({ ip, port }) =>
    withPort(isDnsName(given.seed.host) ? given.seed.host : ip, port),
  );
  const { http: _http, rpc: _rpc, named: _named, ...flags } = options;
  const answers = await Promise.all(
    [...new Set(addresses)].map(async (address) => {
      const request = await attachRequest(address, { ...flags, cidr: [], askServers: false }, {});
      if (!request.ok) warn(request.error);
      return request.ok ? askAddress(request.value) : [];
    }),
  );
  return answers.flat();
}
