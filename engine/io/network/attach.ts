/**
 * Starts observing a live pool ("attaches" to it). The commands and the extension's pool worker pass in an
 * `AttachRequest`. They get back a `PoolSource` that keeps a view of the pool up to date, or a problem to show the
 * user.
 *
 * There are three ways to attach:
 * - As a guest (`GuestPool`), for a gossip address such as 10.1.0.4:8301. A guest reads member lists and sends pings,
 *   but never joins.
 * - Through an API (`ApiPool`), for an address such as http://10.1.0.4:8500 or a Kubernetes namespace.
 * - As a member (`MemberPool`), which really joins the pool. See `planMember` and `attachMember`.
 *
 * The seed is the address that the user gave. A ring is a pool of Loki, Tempo, Mimir or Alertmanager. The gossip code
 * is imported on demand, so that reading an API doesn't load the SWIM engine.
 */
import { formatAddress, type Address } from "../../base/address.ts";
import { unreachable } from "../../base/assert.ts";
import { withPort } from "../../base/hostPort.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { Secret } from "../../base/secret.ts";
import { msg, t } from "../../base/message.ts";
import { CONSUL, productOfRole, RAFT_KINDS } from "../../base/products.ts";
import { raftProductsAt } from "../../observe/client/connection/usualPorts.ts";
import { readKeysAgain } from "../files/secretFiles.ts";
import { addressesToDial, addressTowards, freePort, resolveHost } from "./transport/addresses.ts";
import { NodeAead } from "./gossip/aead.ts";
import { ApiPool, type ApiAgent } from "./api/apiPool.ts";
import { chooseSecret, type SecretChoice, type HttpAccess } from "./chooseSecret.ts";
import { AddressProof } from "./api/consulNomad/addressProof.ts";
import { ConsulAgent } from "./api/consulNomad/consulAgent.ts";
import { ConsulHttp } from "./api/consulNomad/consulHttp.ts";
import { strangerByList, usableAddresses } from "./fallbackAddresses.ts";
import type { FedPool } from "./poolFeed.ts";
import type { GuestPool } from "./gossip/guestPool.ts";
import { tlsProblem } from "./http/agentClient.ts";
import type { MemberPool } from "./gossip/memberPool.ts";
import { NomadAgent } from "./api/consulNomad/nomadAgent.ts";
import { openTunnel } from "./transport/openTunnel.ts";
import { OtherServers } from "./api/consulNomad/otherServers.ts";
import { ServerPermit } from "./api/consulNomad/serverPermit.ts";
import { readTlsAgain, withCurrentToken } from "./rotatedSecrets.ts";
import { isResolvedHere, namedRoute } from "./namedRoute.ts";
import type { NameAccess } from "./nameWatch.ts";
import { isRingView } from "../../view/members/ringRoles.ts";
import { askableServers } from "../../observe/client/connection/listedServers.ts";
import type { Tunnel } from "./transport/tunnel.ts";
import {
  consequencesOfJoining,
  joinedPoolName,
  refusalOfPool,
  unconfirmedLeave,
  refusalToJoin,
  type JoinIdentity,
} from "../../observe/client/connection/admission.ts";
import { isRefusal, tokenWithheld, withChangedId } from "../../observe/client/connection/apiProblems.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import {
  isAboutKey,
  isMisfit,
  isTransient,
  withTriedKeys,
} from "../../observe/client/connection/problems.ts";
import { isRemembered } from "../../observe/client/connection/poolMemory.ts";
import {
  contactable,
  coveringRanges,
  missingRanges,
  validCidrs,
} from "../../observe/client/connection/ranges.ts";
import { needsUdp, notThatMember } from "../../observe/client/connection/tunnels.ts";
import type {
  ApiAccess,
  AttachRequest,
  HttpLogin,
  PreflightReport,
  JoinPlan,
} from "../../view/requests/poolProtocol.ts";
import {
  memberRow,
  type MemberRow,
  type PoolInfo,
  type PoolKind,
  type PoolProblem,
  type PoolView,
} from "../../view/pool/poolView.ts";
import { idsIn } from "../../view/pool/clusterIds.ts";
import { Keyring } from "../../protocol/wire/encryption.ts";
import type { PacketSecurity } from "../../protocol/wire/packet.ts";

export type AttachedPool = PoolSource & Pick<FedPool, "addStrangers" | "watchStrangers">;

/**
 * Attaches through an API if the request has one, and otherwise as a guest. Resolves once the pool has answered. On
 * failure, the pool is detached again. `trace` gets a line for each packet and stream of a guest.
 */
export async function attachPool(
  request: AttachRequest,
  trace?: (line: string) => void,
): Promise<Result<AttachedPool, PoolProblem>> {
  const { api, seed } = request;
  const attached = await (api === undefined
    ? attachAtAnyMember(request, (each) => attachGuest(each, trace))
    : attachApi(request, api));
  if (attached.ok && api?.kind !== "kubernetes")
    await attached.value.watchName({
      ...seed,
      resolve: async () => (isResolvedHere(request) ? resolveHost(seed.host) : ok([])),
      readAt: (ip) => readOnceAt(ip, request),
      askPeers: peerAsker(request, attached.value.snapshot()),
    });
  return attached;
}

/** Undefined unless a ring or an Alertmanager is judged, and its peers may be asked. */
function peerAsker(request: AttachRequest, view: PoolView): NameAccess["askPeers"] {
  const { asksServers, watch } = request;
  if (asksServers === false || watch === undefined || watch === "listOnly" || !isRingView(view))
    return undefined;

  return async (running) => {
    const { askListedPeers } = await import("./listedPeers.ts");
    return askListedPeers(running, request, view, attachGuest);
  };
}

/**
 * Reads the member list once at `ip`, one of the addresses that the seed's host name resolves to. An HTTP request
 * connects to `ip` but keeps the host name in its URL, because the certificate and the login are for that name.
 */
async function readOnceAt(ip: string, given: AttachRequest): Promise<Result<PoolView, PoolProblem>> {
  const { api, seed } = given;
  const request = {
    ...given,
    seed: { ...seed, host: ip },
    confirmedCidrs: [],
    memory: undefined,
    asksServers: false,
  };
  const attached =
    api !== undefined && "url" in api
      ? await startPolling(
          { ...request, kind: "ring" },
          await ringAgentAt({ ...api, kind: "ringPage" }, undefined, ip),
        )
      : await attachPool(request);
  if (!attached.ok) return attached;

  const view = attached.value.snapshot();
  await attached.value.detach();
  return ok(view);
}

/**
 * Attaches as a guest at the seed. If the seed is down or a stranger, tries the members that are remembered from the last session,
 * and accepts the first whose list still shows the same pool. If none does and one of them refused the gossip key, that
 * problem is returned, since it helps the user more than the seed's silence.
 */
async function attachAtAnyMember(
  request: AttachRequest,
  attach: (request: AttachRequest) => Promise<Result<GuestPool, PoolProblem>>,
): Promise<Result<GuestPool, PoolProblem>> {
  const { memory, seed, confirmedCidrs } = request;
  const atSeed = await attach(request);
  if (atSeed.ok || memory === undefined) return atSeed;
  const strangers = atSeed.error.kind === "stranger" ? [atSeed.error] : [];
  if (strangers.length === 0 && !isTransient(atSeed.error)) return atSeed;

  const listedIp = request.asksServers !== false && memory.listedIp === seed.host ? seed.host : undefined;
  // The ranges may have been narrowed since the members were remembered.
  const mayAskServer = askableServers(seed.host, confirmedCidrs, listedIp);
  const mayContact = contactable(seed.host, confirmedCidrs);
  const members = memory.members.filter((each) => (each.isServer ? mayAskServer : mayContact)(each));

  let keyProblem: PoolProblem | undefined;
  for (const { ip, port } of members) {
    if (ip === seed.host && port === seed.port) continue;
    const attached = await attach({ ...request, seed: { host: ip, port }, isSeedFound: true });
    if (!attached.ok && isAboutKey(attached.error)) keyProblem ??= attached.error;
    if (!attached.ok) continue;
    attached.value.addStrangers(strangers);
    if (isRemembered(memory, attached.value.snapshot())) return attached;
    await attached.value.detach();
  }
  return fail(keyProblem ?? atSeed.error);
}

/** Attaches as a guest; `trace` gets a line for each packet and stream. */
export async function attachGuest(
  given: AttachRequest,
  trace?: (line: string) => void,
): Promise<Result<GuestPool, PoolProblem>> {
  // Read the key file again: a long-running command may attach to another pool after the keys were rotated.
  const keys = (await readKeysAgain(given.keyFile)).map((key) => key.reveal());
  const request = keys.length === 0 ? given : { ...given, keys };

  const tunnel = await openTunnel(request);
  if (!tunnel.ok) return tunnel;
  return firstThatAnswers(request, async (ip) => {
    const pool = await createGuestPool(request, ip, tunnel.value, trace);
    const problem = (await firstAnswer(pool)) ?? (await wrongMember(pool, request, ip));
    if (problem === undefined && request.asksServers === true) await pool.askServers();
    return unlessFailed(pool, problem && withTriedKeys(problem, request.keys));
  });
}

/**
 * Returns a problem if the seed isn't the member that the user named, as srv-1 in `srv-1=127.0.0.1:18301`. A member
 * list doesn't say who sent it, so this sends a ping, which only the member with that name acknowledges.
 */
async function wrongMember(
  pool: GuestPool,
  { seed, seedMember: member }: AttachRequest,
  ip: string,
): Promise<PoolProblem | undefined> {
  if (member === undefined) return undefined;
  const at = { ip, port: seed.port };
  const { kind } = await pool.probe({ kind: "ping", member, at });
  return kind === "reached" ? undefined : notThatMember(formatAddress(at), member);
}

async function attachApi(request: AttachRequest, api: ApiAccess): Promise<Result<ApiPool, PoolProblem>> {
  const opened = await openTunnel(request);
  if (!opened.ok) return opened;

  const tunnel = opened.value;
  switch (api.kind) {
    case "consulHttp": {
      const tls = await readTlsAgain(api.tls, api.tlsFiles);
      const wrong = api.url.startsWith("https:") ? tlsProblem(tls, Date.now()) : undefined;
      return wrong === undefined ? attachHttp(request, { ...api, tls }, tunnel) : fail(wrong);
    }
    case "ringPage": {
      const wrong = api.url.startsWith("https:") ? tlsProblem(api.tls, Date.now()) : undefined;
      return wrong === undefined ? startPolling(request, await ringAgentAt(api, tunnel)) : fail(wrong);
    }
    case "kubernetes": {
      const { KubeLogin } = await import("../kubernetes/kubeLogin.ts");
      KubeLogin.of(api.context).borrow(api.socket);
      const { KubeAgent } = await import("../kubernetes/kubeAgent.ts");
      const agent = await KubeAgent.open(api, request.plane);
      return agent.ok ? startPolling({ ...request, kind: agent.value.kind }, agent.value) : agent;
    }
    case "serfRpc": {
      const { SerfAgent } = await import("./api/serfAgent.ts");
      const { port } = request.seed;
      return firstThatAnswers(request, async (ip) => {
        const choice = await chooseSecret(api, {
          seed: request.seed,
          ips: () => Promise.resolve([ip]),
          tunnel,
        });
        if (!choice.ok) return choice;
        const agent = new SerfAgent({ ip, port }, secretOf(choice.value.login.token), tunnel);
        return withReasonOf(choice.value, await startPolling(request, agent));
      });
    }
    default:
      return unreachable(api);
  }
}

async function ringAgentAt(
  api: Extract<ApiAccess, { kind: "ringPage" }>,
  tunnel: Tunnel | undefined,
  ip?: string,
): Promise<ApiAgent> {
  const { RingAgent } = await import("./api/ringAgent.ts");
  return RingAgent.at(api, tunnel, ip);
}

/** Attaches to the URL as a Consul or Nomad agent, and falls back to Alertmanager, Loki, Tempo or Mimir. */
async function attachHttp(
  request: AttachRequest,
  api: HttpAccess,
  tunnel: Tunnel | undefined,
): Promise<Result<ApiPool, PoolProblem>> {
  const { host, port } = request.seed;
  const ips = async (): Promise<readonly string[]> => (await namedRoute(request)).ips;
  const choice = await chooseSecret(api, { seed: request.seed, ips, tunnel });
  const agent = choice.ok
    ? withReasonOf(
        choice.value,
        await attachAgent(request, api, await withCurrentToken(choice.value.login), tunnel),
      )
    : choice;
  if (agent.ok || agent.error.kind !== "notAgent") return agent;

  const page = await ringAgentAt({ ...api, kind: "ringPage" }, tunnel);
  const ring = await startPolling({ ...request, kind: "ring" }, page);
  // If both attempts failed, report the ring's error only at a port that is typical of a ring, such as Loki's 3100.
  if (ring.ok || raftProductsAt(withPort(host, port)).length === 0) return ring;
  return choice.ok ? agent : fail(tokenWithheld(api.url, agent.error));
}

/**
 * Passes on why `chooseSecret` gave this address no secret, if it withheld one. If the agent refused us, that reason
 * replaces the refusal. If attaching worked, the reason is stored on the pool.
 */
function withReasonOf(
  { withheld }: SecretChoice,
  attached: Result<ApiPool, PoolProblem>,
): Result<ApiPool, PoolProblem> {
  if (!attached.ok) return withheld !== undefined && isRefusal(attached.error) ? fail(withheld) : attached;
  attached.value.withheld = withheld;
  return attached;
}

/** Attaches to a Consul or Nomad agent. It is asked as Consul first, and again as Nomad if its answers show that. */
async function attachAgent(
  request: AttachRequest,
  api: HttpAccess,
  login: HttpLogin,
  tunnel: Tunnel | undefined,
): Promise<Result<ApiPool, PoolProblem>> {
  const { partition, tlsFiles } = api;
  const open = ({ token, tokenFile, basicAuth, product }: HttpLogin, region?: string) => {
    const more = { basicAuth: secretOf(basicAuth), tokenOf: product, tokenFile, tlsFiles, partition, tunnel };
    const proof = request.identity && new AddressProof(request, request.identity, api, tunnel);
    return new ConsulHttp(new URL(api.url), secretOf(token), api.tls, { ...more, region, proof });
  };
  const http = open(login);
  if (request.watch === "listOnly")
    return startPolling(request, new ConsulAgent(http, request.plane, "listOnly"));

  const permit = request.watch && new ServerPermit(request, await namedRoute(request));
  const serversBeside = (named: ConsulHttp) =>
    permit && request.watch !== "ownRaft" ? new OtherServers(named, permit) : undefined;

  const agent = new ConsulAgent(http, request.plane, serversBeside(http) ?? permit, request.otherClients);
  const consul = await startPolling(request, agent);
  // If the member list was refused, its format can't identify Nomad. Try /v1/regions, which only Nomad has.
  const isNomad =
    http.isNomad || (consul.ok && consul.value.snapshot().count === 0 && (await http.hasRegions()));
  if (!isNomad) return consul;

  // Attach again, so that the view has Nomad's commands and timings.
  if (consul.ok) await consul.value.detach();
  const { token: _token, tokenFile: _file, ...withoutToken } = login;
  const nomad = open(login.product === "consul" ? withoutToken : login, request.watch && api.region);
  return startPolling(
    { ...request, kind: "nomad", plane: "wan" },
    new NomadAgent(nomad, serversBeside(nomad), permit),
  );
}

async function startPolling(request: AttachRequest, agent: ApiAgent): Promise<Result<ApiPool, PoolProblem>> {
  const { intervalMs, membersMax, memory, watch } = request;
  const pool = new ApiPool(agent, {
    info: poolInfo(request, undefined),
    intervalMs,
    membersMax,
    memory,
    isJudged: watch !== undefined && watch !== "ownRaft",
    strangerWith: (lists) => strangerByList(request, request, lists),
  });
  const problem = await pool.start();
  if (problem === undefined) return ok(pool);

  // There is no member list. Stay attached anyway if the Raft answers show an outage (no leader, or an unreachable
  // one), or if a guest supplies the members. Otherwise the user has something to fix, such as the token, so fail.
  const { raftAnswers = [] } = pool.snapshot();
  const isUseful = raftAnswers.some(
    ({ leader, proof }) => leader === "" || proof?.outcome === "broken" || watch === "besideGossip",
  );
  // Nomad's IDs change by themselves, as its keys are rotated. For a named cluster, the proof reports another ID.
  const shownId = request.kind === "nomad" || agent.proof ? undefined : idsIn(raftAnswers)?.own;
  return unlessFailed(pool, isUseful ? undefined : withChangedId(problem, request.knownId, shownId));
}

async function unlessFailed<Pool extends PoolSource>(
  pool: Pool,
  problem: PoolProblem | undefined,
): Promise<Result<Pool, PoolProblem>> {
  if (problem === undefined) return ok(pool);
  await pool.detach();
  return fail(problem);
}

/** Calls `attach` with each IP address of the seed in turn. Returns the first success, or else the last failure. */
async function firstThatAnswers<Pool extends PoolSource>(
  { seed, via }: AttachRequest,
  attach: (ip: string) => Promise<Result<Pool, PoolProblem>>,
): Promise<Result<Pool, PoolProblem>> {
  const ips = await addressesToDial(seed.host, via);
  if (!ips.ok) return ips;

  let last: Result<Pool, PoolProblem> | undefined;
  for (const ip of ips.value) {
    last = await attach(ip);
    if (last.ok) break;
  }
  return last ?? fail({ kind: "internal", message: t`No address was tried.`, advice: t`Report this.` });
}

/** The label and the gossip keys with which packets are sent and opened. */
export function guestSecurity({ keys, label }: Pick<AttachRequest, "keys" | "label">): PacketSecurity {
  if (keys.length === 0) return { label };
  const secrets = keys.map((key) => new Secret(key));
  // While a pool is moving to encryption, a member may have the key and still answer in plain text.
  return { label, keyring: new Keyring(new NodeAead(), secrets), verifyIncoming: false };
}

async function createGuestPool(
  request: AttachRequest,
  ip: string,
  tunnel: Tunnel | undefined,
  trace?: (line: string) => void,
): Promise<GuestPool> {
  const { GuestPool } = await import("./gossip/guestPool.ts");
  const isFound = request.isSeedFound === true || request.watch === "listOnly";
  return new GuestPool({
    keyFile: request.keyFile,
    info: poolInfo(request, request.keys.length > 0),
    seed: { ip, port: request.seed.port },
    seedName: request.seed.host,
    security: guestSecurity(request),
    confirmed: validCidrs(request.confirmedCidrs),
    asksServers: request.asksServers,
    readsOnly: isFound && missingRanges([ip], request.confirmedCidrs).length > 0,
    intervalMs: request.intervalMs,
    membersMax: request.membersMax,
    tunnel,
    memory: request.memory,
    isSeedTunnel: request.seedMember !== undefined,
    strangerAt: (from, lists) => {
      const isSeed = from.ip === ip && from.port === request.seed.port;
      return strangerByList(
        request,
        { seed: isSeed ? request.seed : { host: from.ip, port: from.port } },
        lists,
      );
    },
    ...(request.bindIp === undefined ? {} : { bindIp: request.bindIp }),
    ...(trace === undefined ? {} : { trace }),
  });
}

function poolInfo(request: AttachRequest, encrypted: boolean | undefined): PoolInfo {
  const { poolId: id, poolName: name, kind, plane, environment, testCluster, isOnlyListed, api } = request;
  const attach = api === undefined ? "shadow" : "api";
  const flags = { ...(testCluster && { testCluster }), ...(isOnlyListed && { isOnlyListed }) };
  return { id, name, kind, plane, environment, attach, encrypted, ...flags };
}

function secretOf(bytes: Uint8Array | undefined): Secret | undefined {
  return bytes === undefined ? undefined : new Secret(bytes);
}

/** Starts the guest. Resolves with undefined at the pool's first answer, or with the problem at the first failure. */
async function firstAnswer(pool: GuestPool): Promise<PoolProblem | undefined> {
  const answered = new Promise<PoolProblem | undefined>((resolve) => (pool.onAnswer = resolve));
  // The system refuses to bind to an address that this machine does not have.
  const bindProblem = await pool.start().then(
    () => undefined,
    (error: unknown) => notBound(error),
  );
  return bindProblem ?? answered;
}

export function notBound(error: unknown): PoolProblem {
  const message = t`No socket could be opened: ${error instanceof Error ? error.message : String(error)}.`;
  return { kind: "refused", message, advice: t`Bind to an address of this machine, or to none.` };
}

/** Resolves when `isSeen` returns true (checked after each change), or after `longestMs`. */
export function waitUntil(
  pools: readonly PoolSource[],
  isSeen: () => boolean,
  longestMs: number,
): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, Math.max(0, longestMs));
    const look = (): void => {
      if (!isSeen()) return;
      clearTimeout(timer);
      resolve();
    };
    for (const pool of pools) pool.onChange(look);
    look();
  });
}

/**
 * Summarizes a pool's first answer, which the user sees before observing begins: product, datacenters, address ranges.
 */
export function preflightReport(view: PoolView): PreflightReport {
  const members = Array.from({ length: view.count }, (_, id) => memberRow(view, id));
  const counts = new Map<string, number>();
  for (const { datacenter } of members) counts.set(datacenter, (counts.get(datacenter) ?? 0) + 1);

  const [first] = view.reporters;
  const asked = first?.member === undefined ? undefined : members[first.member]?.datacenter;
  const datacenters = [...counts].sort(
    ([one, ofOne], [other, ofOther]) => Number(other === asked) - Number(one === asked) || ofOther - ofOne,
  );

  return {
    answeredBy: first?.address ?? "",
    members: members.length,
    datacenters: datacenters.map(([name, count]) => ({ name, members: count })),
    kind: view.info.kind === "ring" ? "ring" : detectPoolKind(members),
    plane: members.length > 0 && members.every(isWanMember) ? "wan" : "lan",
    encrypted: view.info.encrypted === true,
    // Through an API, only this one agent is asked.
    cidrs: view.info.attach === "api" ? [] : coveringRanges(members.map(({ ip }) => ip)),
    budgetPacketsPerSecond: view.traffic.budgetPacketsPerSecond,
    budgetBytesPerSecond: view.traffic.budgetBytesPerSecond,
    warnings: view.problems,
  };
}

/** Servers of a WAN pool are called `node.datacenter`. Source: consul server_serf.go. */
function isWanMember({ name, tags }: MemberRow): boolean {
  return tags["role"] === CONSUL.roles.server && name.endsWith(`.${tags["dc"] ?? ""}`);
}

function detectPoolKind(members: readonly MemberRow[]): PoolKind {
  const product = RAFT_KINDS.find((kind) => members.some(({ tags }) => productOfRole(tags["role"]) === kind));
  if (product !== undefined) return product;
  // The sixth version number is the version of the protocol on top of memberlist. Serf sets it; plain memberlist has 0.
  return members.some(({ versions }) => (versions[5] ?? 0) > 0) ? "serf" : "memberlist";
}

/** The name and address under which we would join. */
export interface MemberAccess {
  readonly name: string;
  /** An address of this machine; by default the one on the route to the seed. */
  readonly ip?: string;
  /** By default any free port. */
  readonly port?: number;
}

/** What a guest saw, how we would join, and the consequences that the user must accept. */
export interface MemberPlan {
  readonly identity: JoinIdentity;
  readonly seed: Address;
  readonly seen: PoolView;
  /** The pool's Lamport clock of queries. */
  readonly queryTime: number;
  readonly shown: JoinPlan;
}

/**
 * The first step of joining as a member: reads the pool as a guest, and detaches again. Returns a plan for the user to
 * accept, or the reason why Lanekeeper must not join this pool.
 */
export async function planMember(
  request: AttachRequest,
  access: MemberAccess,
): Promise<Result<MemberPlan, PoolProblem>> {
  if (request.via !== undefined)
    return fail(needsUdp(request.via, msg`Observe as a guest, or join from a host that the members reach.`));
  const poolRefusal = refusalOfPool(infoOf(request));
  if (poolRefusal !== undefined) return fail(poolRefusal);

  const guest = await attachAtLivingMember(request);
  if (!guest.ok) return guest;
  const { seed } = guest.value;
  const seen = guest.value.snapshot();
  await guest.value.detach();

  const ip = access.ip ?? (await addressTowards(seed));
  const identity = { name: access.name, address: { ip, port: access.port ?? (await freePort(ip)) } };

  const kind = preflightReport(seen).kind === "consul" ? ("consul" as const) : request.kind;
  const view = { ...seen, info: { ...seen.info, kind } };
  const refusal = refusalToJoin(identity, view);
  if (refusal !== undefined) return fail(refusal);
  const shown = {
    name: identity.name,
    address: formatAddress(identity.address),
    pool: joinedPoolName(view),
    consequences: consequencesOfJoining(identity, view),
    ifLeaveFails: unconfirmedLeave(identity.name, view),
  };
  return ok({ identity, seed, seen: view, queryTime: guest.value.lastQueryTime, shown });
}

/** Joins as planned. The caller must have the user's consent. */
export async function attachMember(
  request: AttachRequest,
  { identity, seed, seen, queryTime }: MemberPlan,
  onLeft?: (isConfirmed: boolean) => void,
): Promise<Result<MemberPool, PoolProblem>> {
  const { MemberPool } = await import("./gossip/memberPool.ts");
  const pool = new MemberPool({
    info: { ...infoOf(request), kind: seen.info.kind, encrypted: request.keys.length > 0 },
    identity,
    seed,
    seen,
    queryTime,
    onLeft,
    security: guestSecurity(request),
    confirmed: validCidrs(request.confirmedCidrs),
    intervalMs: request.intervalMs,
    membersMax: request.membersMax,
    memory: request.memory,
  });
  const started = await pool.join();
  if (started.ok && request.asksServers === true) await pool.askServers();
  return started.ok ? ok(pool) : started;
}

/** Reads only the list: at the seed, at a remembered member, or at a fallback address. Fails with the seed's problem. */
async function attachAtLivingMember(request: AttachRequest): Promise<Result<GuestPool, PoolProblem>> {
  const readList = (each: AttachRequest) => attachGuest({ ...each, confirmedCidrs: [], asksServers: false });
  const first = await attachAtAnyMember(request, readList);
  if (first.ok || !(isTransient(first.error) || isMisfit(first.error))) return first;

  for (const address of usableAddresses(request).slice(1)) {
    const attached = await readList({ ...request, ...address });
    if (attached.ok) return attached;
  }
  return first;
}

function infoOf(request: AttachRequest): PoolInfo {
  return { ...poolInfo(request, undefined), attach: "member" };
}
