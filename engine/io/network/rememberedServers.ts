/**
 * Goes on although the address that the user gave is down or leads to a stranger: with another address of a named cluster,
 * or with another of the servers that a watcher remembers. Each gets the token only after it has proved the cluster.
 */
import { formatAddress } from "../../base/address.ts";
import { ipOf } from "../../base/hostPort.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { isMisfit, isTransient } from "../../observe/client/connection/problems.ts";
import { differentPools, noAddressProves } from "../../observe/client/connection/identityProblems.ts";
import { askableServers } from "../../observe/client/connection/listedServers.ts";
import { isSameApi } from "../../observe/client/connection/secretOwners.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import { isSameId } from "../../view/pool/clusterIds.ts";
import { isTokenRefused } from "../../view/members/poolFacts.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { AttachRequest, ReachableAgent } from "../../view/requests/poolProtocol.ts";
import { ASIDE_TIMEOUT_MS, ConsulHttp } from "./api/consulNomad/consulHttp.ts";
import { AddressProof } from "./api/consulNomad/addressProof.ts";
import { attachPool, type AttachedPool } from "./attach.ts";
import { readTlsAgain } from "./rotatedSecrets.ts";
import { addressText, doubtAbout, isSaved, usableAddresses } from "./fallbackAddresses.ts";
import { strangersAmong, watchStrangers, whyUnread } from "./strangers.ts";
import { openTunnel } from "./transport/openTunnel.ts";

interface Found {
  readonly address: ReachableAgent;
  readonly reader: AttachedPool;
}

/** What was wrong with the address that is no longer read. */
export type MoveReason = "silent" | "unproved";

interface Moved extends Found {
  readonly why: MoveReason;
}

export async function attachAtAnyServer(
  request: AttachRequest,
  onMove?: (address: ReachableAgent, why: MoveReason) => void,
  trace?: (line: string) => void,
): Promise<Result<PoolSource, PoolProblem>> {
  const attached = await attachPool(request, trace);
  const view = attached.ok ? attached.value.snapshot() : undefined;
  const problem = attached.ok ? view && doubtAbout(request, view) : attached.error;
  const search = new Search(request, problem);
  const moved = problem && mayPassOver(problem, request) ? await search.find(!attached.ok) : undefined;
  const undecided = search.undecided();
  if (undecided !== undefined) {
    await Promise.all([moved?.reader.detach(), attached.ok && attached.value.detach()]);
    return fail(undecided);
  }
  if (moved !== undefined) {
    if (attached.ok) await attached.value.detach();
    onMove?.(moved.address, moved.why);
    return ok(moved.reader);
  }
  if (!attached.ok) return fail(search.failure(attached.error));

  // A guest goes on with a remembered member by itself, and that may be a fallback.
  const asked = view?.reporters[0]?.address;
  const found = request.fallbacks?.addresses.find((each) => !each.api && addressText(each) === asked);
  const hasStranger = view?.problems.some(({ kind }) => kind === "stranger") === true;
  if (found !== undefined && asked !== addressText(request))
    onMove?.(found, hasStranger ? "unproved" : "silent");
  if (problem?.kind === "stranger" && view?.reporters[0]?.problem) attached.value.addStrangers([problem]);
  watchStrangers(attached.value, request);
  return attached;
}

/** Undefined if no other address proves to be of the cluster, and gives its members. */
export function attachElsewhere(request: AttachRequest): Promise<Moved | undefined> {
  return new Search(request, undefined).find(false);
}

/** Where a command that asks gossip ports by itself must begin. For a named cluster, that is a member that has just proved it. */
export async function provedSeed(
  request: AttachRequest,
): Promise<Result<AttachRequest["seed"], PoolProblem>> {
  let { seed } = request;
  if (request.identity === undefined) return ok(seed);

  const listOnly = { ...request, confirmedCidrs: [], asksServers: false };
  const attached = await attachAtAnyServer(listOnly, (address) => ({ seed } = address));
  if (!attached.ok) return attached;
  await attached.value.detach();
  return ok(seed);
}

function mayPassOver(problem: PoolProblem, { identity }: AttachRequest): boolean {
  return (
    isTransient(problem) || (identity !== undefined && (isMisfit(problem) || problem.kind === "unproved"))
  );
}

/** One search for an address that can be read in place of that of `request`. */
class Search {
  /** By address: why it wasn't taken. */
  private readonly problems = new Map<string, PoolProblem>();
  private isProved = false;

  constructor(
    private readonly request: AttachRequest,
    ownProblem: PoolProblem | undefined,
  ) {
    if (ownProblem !== undefined) this.problems.set(addressText(request), ownProblem);
  }

  /** With `takesOutage`, an address that only shows an outage will do, if none gives the members. */
  async find(takesOutage: boolean): Promise<Moved | undefined> {
    let secondBest: Found | undefined;
    for await (const address of this.candidates()) {
      const request = askingAt(this.request, address);
      const attached = await attachPool(request);
      const view = attached.ok ? attached.value.snapshot() : undefined;
      const problem = attached.ok ? view && doubtAbout(request, view) : attached.error;
      if (problem !== undefined) this.problems.set(addressText(address), problem);
      if (!attached.ok) continue;

      const moved = { address, reader: attached.value };
      if (problem === undefined) {
        this.isProved = true;
        await secondBest?.reader.detach();
        return this.withStrangers(moved);
      }
      if (takesOutage && request.identity && !secondBest && (problem.kind !== "stranger" || problem.cause))
        secondBest = moved;
      else await moved.reader.detach();
    }
    return secondBest && this.withStrangers(secondBest);
  }

  /** Set if several addresses answer for different pools, and none proves the cluster. */
  undecided(): PoolProblem | undefined {
    const { identity } = this.request;
    const answering = [...this.problems].flatMap(([address, { cause }]) =>
      cause === "unchallenged" ? address : [],
    );
    return identity && !this.isProved && answering.length > 1
      ? differentPools(identity, answering)
      : undefined;
  }

  /** Why no address is read. `own` is the problem of the first. */
  failure(own: PoolProblem): PoolProblem {
    const changed = this.problems.values().find(isTokenRefused);
    if (changed !== undefined) return changed;
    const { identity } = this.request;
    const others = [...this.problems.values()].filter((each) => each !== own);
    return identity && (isTransient(own) || own.kind === "stranger")
      ? noAddressProves(identity, own, others)
      : own;
  }

  private async *candidates(): AsyncGenerator<ReachableAgent> {
    const { request, problems } = this;
    const others = usableAddresses(request).filter((each) => addressText(each) !== addressText(request));
    // A URL that is silent takes long to pass over, so all are tried at the same time.
    const refusals = await Promise.all(others.map((address) => refusalOfUrl({ ...request, ...address })));
    for (const [at, address] of others.entries()) {
      const refusal = refusals[at];
      if (refusal === undefined) yield address;
      else problems.set(addressText(address), refusal);
    }
    yield* (await provedServers(request)).filter((address) => !problems.has(addressText(address)));
  }

  private async withStrangers({ address, reader }: Found): Promise<Moved> {
    const { request, problems } = this;
    const problemAt = async (each: ReachableAgent): Promise<PoolProblem | undefined> => {
      const text = addressText(each);
      if (text === addressText(address)) return undefined;
      const problem = problems.get(text) ?? (await whyUnread({ ...request, ...each }));
      if (problem !== undefined) problems.set(text, problem);
      return problem;
    };

    reader.addStrangers(await strangersAmong(request, problemAt, true));
    watchStrangers(reader, request, address);
    const own = problems.get(addressText(request));
    return { address, reader, why: own === undefined || isTransient(own) ? "silent" : "unproved" };
  }
}

/** A remembered gossip address must prove the cluster as a saved one does. */
function askingAt(request: AttachRequest, address: ReachableAgent): AttachRequest {
  const { identity } = request;
  if (identity === undefined || address.api !== undefined || isSaved(identity, address))
    return { ...request, ...address };
  const addresses = [...identity.addresses, { seed: address.seed }];
  return { ...request, ...address, identity: { ...identity, addresses } };
}

/** Why a URL of Consul or Nomad isn't worth reading: it is silent, or a stranger. It is sent no token. */
async function refusalOfUrl(request: AttachRequest): Promise<PoolProblem | undefined> {
  const { api, identity } = request;
  const tunnel = await openTunnel(request);
  if (api?.kind !== "consulHttp" || identity === undefined || !tunnel.ok) return undefined;

  const tls = await readTlsAgain(api.tls, api.tlsFiles);
  const proof = new AddressProof(request, identity, { ...api, tls }, tunnel.value);
  const problem = await proof.prove();
  proof.end();
  return problem && (isTransient(problem) || isMisfit(problem)) ? problem : undefined;
}

/** None unless the URL is a server's. The other servers list it as failed, whereas nothing would miss a proxy or a client. */
export async function provedServers(request: AttachRequest): Promise<ReachableAgent[]> {
  const { api, seed, memory, confirmedCidrs, asksServers } = request;
  const { peerIps = [], cluster, listedIp } = memory ?? {};
  if (api?.kind !== "consulHttp" || asksServers === false) return [];
  const tunnel = await openTunnel(request);
  if (!tunnel.ok || ![listedIp, ...peerIps].includes(seed.host)) return [];

  const { logins = [], askFirst: _ask, ...rest } = api;
  const own = logins.find(
    ({ product, homes: [home = api] }) => product === cluster?.product && isSameApi(home, api),
  );
  const { basicAuth: _proxys, ...access } = { ...own?.login, ...rest };

  // A cluster without an ID can only show its peers. That is enough if there is no token to give away.
  const hasToken = [api, ...logins.map(({ login }) => login)].some(({ token }) => token !== undefined);
  const isOurs = async (http: ConsulHttp): Promise<boolean> => {
    if (cluster !== undefined) {
      const shown = await http.clusterId(cluster.product);
      return shown.ok && isSameId(shown.value.id, cluster.id);
    }
    const status = hasToken ? undefined : await http.status(ASIDE_TIMEOUT_MS);
    const others = peerIps.filter((ip) => ip !== http.host);
    return status?.ok === true && status.value.peers.some((peer) => others.includes(ipOf(peer)));
  };

  const mayAsk = askableServers(seed.host, confirmedCidrs, seed.host);
  const ips = peerIps.filter((ip) => ip !== seed.host && mayAsk({ ip, port: seed.port }));
  const tls = await readTlsAgain(api.tls, api.tlsFiles);
  const proved = await Promise.all(
    ips.map(async (ip) => {
      const url = `${new URL(api.url).protocol}//${formatAddress({ ip, port: seed.port })}`;
      const http = new ConsulHttp(new URL(url), undefined, tls, { tunnel: tunnel.value });
      const isProved = await isOurs(http);
      http.end();
      return isProved ? [{ seed: { ...seed, host: ip }, api: { ...access, url } }] : [];
    }),
  );
  return proved.flat();
}
