/** Asks the peers that a ring or an Alertmanager lists for their own lists, and Alertmanagers for the hash of their config. */
import { setTimeout as sleep } from "node:timers/promises";
import { looksLikeIp } from "../../base/hostPort.ts";
import type { Result } from "../../base/result.ts";
import type { Member } from "../../diagnose/evidence/member.ts";
import { membersPath } from "../../diagnose/evidence/pods.ts";
import {
  askableServers,
  listedIpOfApi,
  listedIpOfGuest,
} from "../../observe/client/connection/listedServers.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import { readMembersPage } from "../../observe/client/rings/membersPage.ts";
import { runningPeers } from "../../view/members/namedPeers.ts";
import { ALERTMANAGER, productIn } from "../../view/members/ringRoles.ts";
import type { AskedPeer } from "../../view/pool/askedPeers.ts";
import type { PoolProblem, PoolView } from "../../view/pool/poolView.ts";
import type { ApiAccess, AttachRequest } from "../../view/requests/poolProtocol.ts";
import { namedRoute } from "./namedRoute.ts";
import { openTunnel } from "./transport/openTunnel.ts";
import { HTTP_LIMITS, HttpClient } from "./http/agentClient.ts";
import type { Tunnel } from "./transport/tunnel.ts";

const TIMEOUT_MS = 2_500;
/** A ring may have hundreds of members, and a few of them show a split. */
const ASKED_MAX = { alertmanagers: 16, ring: 4 };

type AttachGuest = (request: AttachRequest) => Promise<Result<PoolSource, PoolProblem>>;

/** `view` is the pool's first, which shows the product. The result lacks the peers that don't answer. */
export async function askListedPeers(
  running: readonly Member[],
  request: AttachRequest,
  view: PoolView,
  attachGuest: AttachGuest,
): Promise<AskedPeer[]> {
  const { api, seed, confirmedCidrs } = request;
  const ips = running.map(({ ip }) => ip);
  const listedIp = api === undefined ? listedIpOfGuest(view) : listedIpOfApi(await namedRoute(request), ips);
  const tunnel = await openTunnel(request);
  if (!tunnel.ok) return [];

  // The named Alertmanager is asked too, for the hash of its config.
  const isAlertmanager = productIn(view) === ALERTMANAGER;
  const peers = running
    .filter(({ ip }) => ip !== listedIp || (isAlertmanager && api !== undefined))
    .filter(askableServers(seed.host, confirmedCidrs, listedIp))
    .sort((a, b) => Number(b.ip === listedIp) - Number(a.ip === listedIp))
    .slice(0, isAlertmanager ? ASKED_MAX.alertmanagers : ASKED_MAX.ring);

  const answers = await Promise.all(
    peers.map((peer) =>
      api !== undefined && "url" in api
        ? askByUrl(peer, api, isAlertmanager, tunnel.value)
        : askByGossip(peer, request, attachGuest),
    ),
  );
  return answers.filter((answer) => answer !== undefined);
}

async function askByGossip(
  { name, ip, port }: Member,
  request: AttachRequest,
  attachGuest: AttachGuest,
): Promise<AskedPeer | undefined> {
  const alone = { confirmedCidrs: [], asksServers: false, memory: undefined, isSeedFound: true };
  const attaching = attachGuest({ ...request, ...alone, seed: { host: ip, port } }).then(async (attached) => {
    if (!attached.ok) return undefined;
    const view = attached.value.snapshot();
    await attached.value.detach();
    return view;
  });
  const view = await Promise.race([attaching, sleep(TIMEOUT_MS, undefined, { ref: false })]);

  const running = view === undefined ? [] : runningPeers(view);
  const isThatPeer = running.some((each) => each.name === name && each.id === view?.reporters[0]?.member);
  return isThatPeer ? { name, ip, lists: running.map((each) => each.name) } : undefined;
}

/** The peer gets no login. Undefined if it doesn't answer on the port of `api`, or another peer does. */
async function askByUrl(
  { name, ip }: Member,
  { url, tls }: Pick<Extract<ApiAccess, { url: string }>, "url" | "tls">,
  isAlertmanager: boolean,
  tunnel: Tunnel | undefined,
): Promise<AskedPeer | undefined> {
  const peerUrl = new URL(url);
  // Peers share the certificate for the name that the user gave.
  const serverName = tls.serverName ?? (looksLikeIp(peerUrl.hostname) ? undefined : peerUrl.hostname);
  peerUrl.hostname = ip.includes(":") ? `[${ip}]` : ip;
  const client = new HttpClient(peerUrl, { ...tls, ...(serverName && { serverName }) }, HTTP_LIMITS, tunnel);
  const read = async (path: string): Promise<string> => {
    const answer = await client.get(path, {}, TIMEOUT_MS);
    return answer.ok && answer.value.status === 200 ? answer.value.body.toString("utf8") : "";
  };

  try {
    const body = await read(membersPath(isAlertmanager ? ALERTMANAGER : "loki"));
    const page = readMembersPage(url, body);
    if (!page.ok) return undefined;

    // A ring's page doesn't say whose it is, so there it is enough that it has the peer at its address.
    const { self, members = [] } = page.value;
    if (isAlertmanager ? self !== name : !members.some((each) => each.name === name && each.ip === ip))
      return undefined;

    const lists = members.map((each) => each.name);
    return isAlertmanager ? { name, ip, lists, ...inMetrics(await read("/metrics")) } : { name, ip, lists };
  } finally {
    client.end();
  }
}

/** Source: alertmanager config/coordinator.go, cluster/cluster.go. */
function inMetrics(metrics: string): Pick<AskedPeer, "configHash" | "failedPeers" | "departures"> {
  const valueOf = (name: string): string | undefined =>
    new RegExp(`^alertmanager_${name} (\\S+)$`, "m").exec(metrics)?.[1];
  const countOf = (name: string): number | undefined => {
    const value = valueOf(name);
    return value === undefined ? undefined : Number(value);
  };
  return {
    configHash: valueOf("config_hash"),
    failedPeers: countOf("cluster_failed_peers"),
    departures: countOf("cluster_peers_left_total"),
  };
}
