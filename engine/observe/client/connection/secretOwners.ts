/** Tells whose an address is, from where it is and from the Raft peers that it names without a secret. */
import { msg, type Message } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { rpcAddressOf } from "../../../diagnose/evidence/raft.ts";
import { isClient, type Member } from "../../../diagnose/evidence/member.ts";
import type {
  ApiAccess,
  AskFirst,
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
  if (api.kind === "serfRpc")
    return api.authKey === undefined ? api : { kind: api.kind, askFirst: askFirst({ token: api.authKey }) };
  if (api.kind !== "consulHttp") return api;

  const { token, tokenFile, logins, ...rest } = api;
  const login =
    logins === undefined
      ? { ...(token && { token }), ...(tokenFile && { tokenFile }) }
      : logins[cluster.kind === "nomad" ? "nomad" : "consul"];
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
