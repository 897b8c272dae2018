/**
 * Builds the arguments with which a printed command reaches a pool: the addresses and file names that the
 * user gave, never the files' content.
 */
import { withoutLogin } from "../../protocol/products/apiUrl.ts";
import { sideArguments } from "../../diagnose/census/sidePairs.ts";
import { likelySides } from "../../remediate/firewall/sideChoices.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { hasLeft } from "../../view/members/memberStates.ts";
import { apiOf, type ApiFlags } from "../../io/network/access/apiAccess.ts";
import type { PoolAccess } from "../../io/network/access/clusterAccess.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { formatAddress } from "../../base/address.ts";
import { t } from "../../base/message.ts";
import { missingRanges, rangesToType } from "../../observe/client/connection/ranges.ts";
import { rosterOfView } from "../../remediate/firewall/roster.ts";
import { isAlertmanager, isRingView } from "../../view/members/ringRoles.ts";
import { ipOf, looksLikeIp } from "../../base/hostPort.ts";
import { serversOf } from "../../view/cluster/linkedPools.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import type { Hints } from "../../view/report/inputs.ts";
import { addressText, usableAddresses } from "../../io/network/fallbackAddresses.ts";
import { isAnswering } from "../../view/members/poolFacts.ts";
import type { LocalSession } from "../watch/localSession.ts";

interface Access extends Omit<ApiFlags, "commandApis"> {
  readonly keyFile?: string;
  readonly label?: string;
  readonly onePool?: boolean;
}

const GOSSIP = { via: "--via", keyFile: "--key-file", label: "--label" } as const;
const API_FILES = {
  tokenFile: "--token-file",
  authFile: "--auth-file",
  caFile: "--ca-file",
  clientCertFile: "--client-cert-file",
  clientKeyFile: "--client-key-file",
  tlsServerName: "--tls-server-name",
} as const;
const API = {
  http: "--http",
  rpc: "--rpc",
  kube: "--kube",
  kubeContext: "--kube-context",
  ring: "--ring",
  ...API_FILES,
  via: "--via",
} as const;

/** The options with which other commands reach a pool that is watched. */
export class PoolWords {
  /** HOST:PORT, or undefined if an API is asked. */
  private readonly place: string | undefined;
  private readonly access: PoolAccess;

  /** `others`: the further addresses that the user gave for the same cluster. */
  constructor(
    pool: string | undefined,
    access: PoolAccess,
    private readonly others: readonly string[] = [],
  ) {
    const api = apiOf(pool);
    this.place = api === undefined ? pool : undefined;
    this.access = { ...access, ...api };
  }

  /** For commands that read the pool. */
  reading(view?: PoolView): string {
    return this.name === undefined ? this.readingAtAddress(view) : `--from ${this.name}`;
  }

  private readingAtAddress(view?: PoolView): string {
    return this.place === undefined ? joined(wordsOf(API, this.access), this.plane) : this.gossip(view);
  }

  /** For `unmix plan`, which asks the servers only in the ranges that it is given. A runbook keeps addresses. */
  planning(view?: PoolView): string {
    const { cidr, askServers } = this.access;
    if (askServers === false) return joined(this.readingAtAddress(view), "--no-ask-servers");
    const wereAsked =
      this.place !== undefined && cidr.length > 0 && (view === undefined || view.raftAnswers !== undefined);
    return joined(this.readingAtAddress(view), wereAsked ? `--cidr ${cidr.join(",")}` : "");
  }

  /** For `check-pool`, which takes the address as an argument. `moreIps` are to be in its ranges too. */
  checking(view: PoolView, moreIps: readonly string[] = []): string {
    const { place, access } = this;
    const { members } = rosterOfView(view);
    const running = members.find(({ state, ip }) => state === "alive" && ip !== "");
    // A member that has left is never asked, so its range would add nothing.
    const ips = members.flatMap(({ state, ip }) => (hasLeft(state) ? [] : ip));
    const missing = rangesToType([...ips, ...moreIps], access.cidr);
    if (this.name !== undefined && this.hasGossipEntry)
      return joined(this.name, missing.length > 0 ? `--cidr ${missing.join(",")}` : "");

    const ranges = [...access.cidr, ...missing];
    const address =
      place === undefined ? running && formatAddress(running) : bestInformedAddress(view, place);

    return joined(
      quoteIfNeeded(address ?? "HOST:PORT"),
      wordsOf(GOSSIP, access),
      this.plane,
      isRingView(view) && !isAlertmanager(members) ? "--ring" : "",
      `--cidr ${ranges.join(",") || "RANGES"}`,
      access.askServers === false ? "--no-ask-servers" : "",
    );
  }

  /** For `observe`, which takes the address as an argument. */
  observing(): string {
    const { place, access } = this;
    if (this.name !== undefined) return this.name;
    if (place === undefined) return joined(wordsOf(API, access), this.plane);
    return joined(
      quoteIfNeeded(place),
      wordsOf(GOSSIP, access),
      this.plane,
      access.ring === true ? "--ring" : "",
      access.cidr.length > 0 ? `--cidr ${access.cidr.join(",")}` : "",
      access.askServers === false ? "--no-ask-servers" : "",
    );
  }

  /** What a report needs to print commands with the user's own arguments. */
  hints(whole?: WholeCluster): Hints {
    const { place, access } = this;
    const isInKubernetes = access.kube !== undefined;
    const toEntry = access.named === undefined ? "" : t` to the addresses of ${access.named.name}`;
    const mendable = whole?.own.problems.find(({ kind, advice }) => kind === "partial" && advice !== "");
    const hasAllServers = whole === undefined || missingRanges(serverIpsIn(whole), access.cidr).length === 0;
    return {
      ...(!hasAllServers && !isInKubernetes && { links: this.howToPing(whole) }),
      ...(mendable && { toSettle: [{ text: mendable.advice }] }),
      leader: place === undefined ? undefined : t`add the URL of an agent${toEntry}`,
      wan: t`add the URL of a server${toEntry}`,
      network: isInKubernetes
        ? t`in a pod, run \`lanekeeper check-pool POD-IP:PORT --cidr POD-RANGE\``
        : whole && this.howToPing(whole),
      leaveAll: isInKubernetes ? undefined : `lanekeeper force-leave --failed ${this.wholeCluster()}`,
      openPorts: isInKubernetes ? undefined : `lanekeeper firewall --allow ${this.wholeCluster()}`,
    };
  }

  /**
   * For `peers-json`: the cluster's name if its entry leads to a survivor, and else a gossip address and an API that answer
   * now. In an outage of a secured cluster, only gossip may have the members, and only an API the peers.
   */
  answering(sessions: readonly LocalSession[]): string {
    const { access } = this;
    if (access.kube !== undefined) return access.named?.words ?? wordsOf(API, access);

    const answering = sessions.filter(({ view }) => view !== undefined && isAnswering(view));
    const read = answering.length > 0 ? answering : sessions;
    if (access.named !== undefined && read.every(isAtSavedAddress)) return access.named.words;

    const addresses = read.map(answeringAddress);
    const gossip = addresses.find((each) => apiOf(each) === undefined);
    const api = addresses.find((each) => apiOf(each) !== undefined);
    if (gossip === undefined) return wordsOf(API, { ...access, ...apiOf(api) });

    return joined(
      ...[api ?? [], gossip].flat().map(quoteIfNeeded),
      api === undefined ? "" : wordsOf(API_FILES, access),
      wordsOf(GOSSIP, access),
      access.ring === true ? "--ring" : "",
      access.cidr.length > 0 ? `--cidr ${access.cidr.join(",")}` : "",
    );
  }

  /** The command that starts the runbook. `more` are further options. */
  separating([a = "", b = ""]: readonly string[], view?: PoolView, more: readonly string[] = []): string {
    const sides = `--a ${quoteIfNeeded(a)} --b ${quoteIfNeeded(b)}`;
    return joined("lanekeeper unmix plan", this.planning(view), sides, ...more, "-o unmix");
  }

  /** For commands that read the cluster in every way that the user gave. */
  private wholeCluster(): string {
    const { place, others, access } = this;
    if (this.name !== undefined) return this.name;

    const addresses = [place ?? [], others]
      .flat()
      .map((address) => quoteIfNeeded(apiOf(address) ? withoutLogin(address) : address));
    return joined(
      ...addresses,
      wordsOf({ ...API, ...GOSSIP, onePool: "--one-pool" }, access),
      this.plane,
      access.cidr.length > 0 ? `--cidr ${access.cidr.join(",")}` : "",
      access.askServers === false ? "--no-ask-servers" : "",
    );
  }

  /** The whole command that leaves nothing unchecked: it keeps the URLs, and pings the other datacenters' servers too. */
  private howToPing(whole: WholeCluster): string {
    const { place, others, access } = this;
    const { own: view } = whole;
    const hasKey = (access.keyFile ?? view.info.testCluster?.real?.keyFile) !== undefined;
    const needsKey =
      view.info.attach === "api" && !hasKey && view.info.encrypted !== false && !isRingView(view);
    if (this.name !== undefined && access.via === undefined) {
      if (needsKey) return t`run \`lanekeeper connect ${this.name} --key-file FILE\``;
      if (this.hasGossipEntry)
        return t`run \`lanekeeper check-pool ${this.checking(view, serverIpsIn(whole))}\``;
    }

    // A tunnel carries no UDP.
    const { named: _named, ...direct } = { ...access, via: undefined };

    const gossip = place ?? others.find((each) => apiOf(each) === undefined);
    // A bare `--http` would look like a lost argument.
    const url =
      access.http === true
        ? whole.pools.find((pool) => pool.view.info.attach === "api")?.view.info.name
        : access.http;
    const more = [url ?? [], others.filter((each) => each !== gossip)].flat();
    const keepsApis = !isRingView(view) && access.rpc === undefined;
    const words = joined(
      ...(keepsApis ? more.map((each) => quoteIfNeeded(apiOf(each) ? withoutLogin(each) : each)) : []),
      new PoolWords(gossip, direct).checking(view, serverIpsIn(whole)),
      needsKey ? "--key-file FILE" : "",
      keepsApis ? wordsOf(API_FILES, access) : "",
    );
    const command = `\`lanekeeper check-pool ${words}\``;
    return access.via === undefined
      ? t`run ${command}`
      : t`on a host that reaches the members, run ${command}`;
  }

  /** For commands that need a gossip address. */
  gossip(view?: PoolView): string {
    const { place, access } = this;
    const from =
      place === undefined ? "HOST:PORT" : quoteIfNeeded(view ? bestInformedAddress(view, place) : place);
    return joined("--from", from, wordsOf(GOSSIP, access), this.plane, access.ring === true ? "--ring" : "");
  }

  /** The name of the cluster, with its options. Undefined for another pool that was found along with it. */
  private get name(): string | undefined {
    const { place, access } = this;
    if (access.named === undefined) return undefined;

    const { words, fallbacks, plane } = access.named;
    if (place === undefined) return plane === access.plane ? words : joined(words, this.plane);
    return [...fallbacks].flat(2).includes(place) ? words : undefined;
  }

  private get hasGossipEntry(): boolean {
    const { named, plane } = this.access;
    return named?.plane === plane && named.fallbacks.keys().some((address) => apiOf(address) === undefined);
  }

  private get plane(): string {
    return this.access.plane === "wan" ? "--plane wan" : "";
  }
}

/**
 * The address of the reporter that lists the most members: for half a minute after a merge, a member may not know the
 * newcomers. Prefers `place`, which the user named and which is the first reporter.
 */
function bestInformedAddress({ reporters }: PoolView, place: string): string {
  const known = reporters.map(({ address, problem, states }) => ({
    address,
    count: problem === undefined ? states.filter((state) => state !== 0).length : 0,
  }));
  const most = Math.max(...known.map(({ count }) => count));
  const best = known.find(({ count }) => count === most);
  return best === known[0] ? place : (best?.address ?? place);
}

/** A guest goes on with other members by itself when its own address is silent. */
function answeringAddress({ movedTo, request, view }: LocalSession): string {
  const [own, ...others] = request.api === undefined ? (view?.reporters ?? []) : [];
  const standIn = own?.problem && others.find(({ problem }) => problem === undefined);
  // The reporter of a host name is that name's IP address.
  const asked = looksLikeIp(request.seed.host) ? own : undefined;
  return (standIn ?? asked)?.address ?? addressText(movedTo ?? request);
}

/** Whether a new command would find the agent that this session reads, without any memory. */
function isAtSavedAddress(session: LocalSession): boolean {
  const saved = usableAddresses(session.request).map(addressText);
  const { reporters = [] } = session.view ?? {};
  const answering = reporters.flatMap(({ address, problem }) => (problem === undefined ? address : []));
  return [answeringAddress(session), ...answering].some((address) => saved.includes(address));
}

/** The servers of all datacenters, as the lists and Raft have them. */
function serverIpsIn({ pools }: WholeCluster): string[] {
  return pools
    .flatMap(({ view }) => [
      ...serversOf(view).flatMap(({ state, ip }) => (hasLeft(state) ? [] : ip)),
      ...(view.raftAnswers ?? []).flatMap(({ peers }) => peers.map(({ address }) => ipOf(address))),
    ])
    .filter(looksLikeIp);
}

function joined(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join(" ");
}

function wordsOf<Name extends keyof Access>(options: Readonly<Record<Name, string>>, access: Access): string {
  const names = Object.keys(options) as Name[];
  return names
    .flatMap((name) => {
      const value = access[name];
      if (value === undefined || value === false) return [];
      if (value === true) return [options[name]];
      return [options[name], quoteIfNeeded(name === "http" ? withoutLogin(value) : value)];
    })
    .join(" ");
}

/** `--a 10.1.0.0/24 --b 10.2.0.0/24` for the pool's likely sides; undefined if its members show none. */
export function likelySideArguments(view: PoolView): string | undefined {
  const choice = likelySides(view);
  return choice && sideArguments(choice);
}
