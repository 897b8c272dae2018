/** Tells whose an address is, from where it is, and from the ID and the Raft peers that it names without a secret. */
import { formatAddress } from "../../../base/address.ts";
import { msg, type Message } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { rpcAddressOf } from "../../../diagnose/evidence/raft.ts";
import { isClient, type Member } from "../../../diagnose/evidence/member.ts";
import type {
  ApiAccess,
  AskFirst,
  HomeApi,
  HttpLogin,
  SecretOwner,
  SecretOwners,
} from "../../../view/requests/poolProtocol.ts";
import type { PoolKind, PoolProblem } from "../../../view/pool/poolView.ts";
import { problem } from "./problems.ts";

/** What is known of an address before it gets a secret. */
export interface SecretDestination {
  /** As users see it. */
  readonly address: string;
  /** What its host resolves to. None if only a tunnel or a proxy knows. */
  readonly ips: readonly string[];
  /** `ip:port` of each Raft peer. None for Serf, and for an agent that doesn't say. */
  readonly peers: readonly string[];
}

/** The addresses by which an owner's agents are recognized. */
export function addressesOfOwner(members: readonly Member[]): Pick<SecretOwner, "ips" | "servers"> {
  const placed = members.filter(({ ip }) => ip !== "");
  return {
    ips: placed.map(({ ip }) => ip),
    servers: placed
      .filter((member) => !isClient(member))
      .map(({ ip, agent }) => rpcAddressOf({ ip: agent.rpcIp ?? ip, agent })),
  };
}

/** The same access, but its token or auth key goes only to an agent of `cluster`. */
export function onlyFor(
  api: ApiAccess,
  cluster: Pick<SecretOwner, "name" | "ips" | "servers"> & { readonly kind: PoolKind },
  ifUnknown: Message,
): ApiAccess {
  const askFirst = (login: HttpLogin): AskFirst => ({
    owners: { all: [{ ...cluster, login, ifMissing: "" }], ifUnknown },
  });
  if (api.kind === "serfRpc") {
    const token = api.authKey ?? api.logins?.[0]?.login.token;
    return token === undefined ? api : { kind: api.kind, askFirst: askFirst({ token }) };
  }
  if (api.kind !== "consulHttp") return api;

  const { token, tokenFile, logins, ...rest } = api;
  const login =
    token === undefined
      ? (logins?.find(({ product }) => (product ?? cluster.kind) === cluster.kind)?.login ?? {})
      : { token, ...(tokenFile && { tokenFile }) };
  return hasSecret(login) ? { ...rest, askFirst: askFirst(login) } : rest;
}

/** The secret of the destination's owner, or why it gets none. Where several may own it, all must have the same one. */
export function loginOfOwner(
  { all, ifUnknown }: SecretOwners,
  { address, ips, peers }: SecretDestination,
): Result<HttpLogin, PoolProblem> {
  const withheld = (why: Message, advice: Message): Result<never, PoolProblem> =>
    fail({
      ...problem("forbidden", msg`${address} was sent no secret, because ${why}.`, advice),
      cause: "withheld",
    });

  // Each connection may go to another address of a name.
  const byIp = (ips.length > 0 ? ips : [""]).map((ip) => possibleOwners(all, ip, peers));
  const owners = all.filter((owner) => byIp.flat().includes(owner));
  const [owner, ...others] = owners;
  if (owner === undefined || byIp.some(({ length }) => length === 0))
    return withheld(msg`nothing shows whose it is`, ifUnknown);

  const assigned = all.find(({ isAssigned }) => isAssigned);
  const other = others.find(({ login }) => !isSameToken(login, owner.login));
  if (other !== undefined)
    return withheld(
      msg`it may belong to ${owner.name} or ${other.name}`,
      assigned === undefined
        ? ifUnknown
        : msg`You have assigned it to ${assigned.name}, but its address or its Raft peers say otherwise.`,
    );

  return hasSecret(owner.login)
    ? ok(owner.login)
    : withheld(msg`it belongs to ${owner.name}`, owner.ifMissing);
}

export function hasSecret({ token, basicAuth }: HttpLogin): boolean {
  return (token ?? basicAuth) !== undefined;
}

function possibleOwners(all: readonly SecretOwner[], ip: string, peers: readonly string[]): SecretOwner[] {
  const assigned = all.filter(({ isAssigned }) => isAssigned);
  const atIp = all.filter(({ ips }) => ips.includes(ip));
  // The user's word chooses among the owners at that IP address, but doesn't overrule it.
  const isAgreed = assigned.some((owner) => atIp.includes(owner));
  const byPlace = isAgreed ? assigned : [...assigned, ...atIp];
  if (peers.length === 0) return byPlace;

  // It has only strangers as peers. A member's host may also run a tunnel, or an agent of another cluster.
  const byPeers = all.filter(({ servers }) => peers.some((peer) => servers.includes(peer)));
  if (byPeers.length === 0) return assigned;

  // In a Raft that fra and ams share, the place decides. If it says fra, and all peers are of ams, it may be either's.
  const byBoth = byPlace.filter((owner) => byPeers.includes(owner));
  return byBoth.length > 0 ? byBoth : [...byPlace, ...byPeers];
}

function isSameToken({ token: a }: HttpLogin, { token: b }: HttpLogin): boolean {
  return String(a) === String(b);
}

/** A Serf agent's RPC port, as the home of an auth key. */
export function rpcApiAt(seed: HomeApi["seed"]): HomeApi {
  return { url: `rpc://${formatAddress({ ip: seed.host, port: seed.port })}`, seed, tls: {} };
}

/** Names aren't resolved for this, because one gateway may serve several clusters under different names. */
export function isSameApi(a: Pick<HomeApi, "url" | "isOutsideTunnel">, b: Pick<HomeApi, "url">): boolean {
  const spelled = (url: string): string => url.replace(/^(\w+:\/\/)localhost(?=:)/, "$1127.0.0.1");
  return a.isOutsideTunnel !== true && spelled(a.url) === spelled(b.url);
}

/** Why an address doesn't get the secret of `home`. A problem means that `home` couldn't be read. */
export type WhyUnproved = "otherCluster" | "noProof" | "noTls" | PoolProblem;

export function unprovedProblem(url: string, home: HomeApi, login: HttpLogin, why: WhyUnproved): PoolProblem {
  const reasons = {
    otherCluster: msg`That is another cluster.`,
    noProof: msg`Nothing shows that both are of one cluster.`,
    noTls: msg`It is never sent without TLS. For an agent of that cluster, use its HTTPS address.`,
  };
  const reason = typeof why === "string" ? reasons[why] : why.message;
  const secret = url.startsWith("rpc:") ? msg`auth key` : msg`token`;
  const what = login.token === undefined ? msg`login` : secret;
  const message = msg`${url} was sent no ${what}, because yours belongs to ${home.url}. ${reason}`;

  return login.token === undefined
    ? { ...problem("forbidden", message, msg`Put \`name:password@\` into its URL.`), cause: "withheld" }
    : {
        ...problem("forbidden", message, ""),
        cause: "withheld",
        unprovedApi: { url, isHomeUnread: typeof why !== "string" },
      };
}
