/** What a check has learned so far. It decides the next requests, and in the end becomes the report. */
import type { Address } from "../../base/address.ts";
import { addTo } from "../../base/collections.ts";
import { hasWanPool } from "../../base/products.ts";
import type { LinkTrial } from "../../diagnose/evidence/linkTrial.ts";
import { isPresent, isServer } from "../../diagnose/evidence/member.ts";
import type { Probe } from "../../diagnose/evidence/signals.ts";
import { planeOf } from "../../diagnose/model/pools.ts";
import type { ExpectedServers } from "../../view/pool/serverList.ts";
import type { RaftAnswer } from "../../view/pool/raft.ts";
import { timingsOf } from "../../view/members/timings.ts";
import type { PoolKind, Plane } from "../../view/pool/poolView.ts";
import { Endpoint, type GuestTransport } from "../client/guest/guestTransport.ts";
import {
  combineLists,
  doListsDiffer,
  latestLists,
  withoutObservers,
  listsAsActive,
  type KnownMember,
  type LiveMemberList,
} from "../client/members/memberList.ts";
import type { SentRequest, Peer, Request } from "./sentRequest.ts";
import { isOtherSide, withForgotten } from "./ringSides.ts";

export interface Seed extends Address {
  /** The host name that has this address among others. */
  readonly oneOf?: string;
}

export interface CheckTarget {
  /** The addresses that the user gave, all meant to be of one pool. */
  readonly seeds: readonly Seed[];
  readonly plane: Plane;
  /** The user has said that all members are meant to share one pool. */
  readonly isOnePool?: boolean | undefined;
  /** Only the links between datacenters are tried, in the time that the check of a LAN pool has left. */
  readonly onlyLinks?: { readonly spentMs: number } | undefined;
  /** Members that aren't suspected are pinged as fast as they answer, which is too short to meet their pauses. */
  readonly isQuick?: boolean | undefined;
  /** The names of the members that a watcher has lately seen suspected. A check adds those that it doubts itself. */
  readonly suspects?: ReadonlySet<string> | undefined;
  /** Addresses by member name from earlier observing, for failed members that the lists have forgotten. */
  readonly lastSeen?: ReadonlyMap<string, Address>;
  /** The names of the observers that a watch has seen in the pool. */
  readonly observers?: readonly string[] | undefined;
  /** The servers that an API misses. They are asked even if gossip lists them as left, since they may run. */
  readonly missingServers?: readonly (Address & { readonly name: string })[] | undefined;
  /** Which servers should run, as a watcher remembers it. */
  readonly expectedServers?: readonly ExpectedServers[] | undefined;
}

/** Yields the requests of each step, and gets the results so far. */
export type Steps<Result> = Generator<readonly Request[], Result, Results>;

export interface CheckedPair {
  readonly from: string;
  readonly to: string;
  /** `listedAsFailed` and `notListed`: `from` doesn't gossip with `to`, so it wasn't asked to ping it. */
  readonly result: "reached" | "notReached" | "listedAsFailed" | "notListed" | "unknown";
  /** The pings that `from` reported on, and how many of them `to` answered. */
  readonly pings: number;
  readonly answered: number;
}

/** Another agent may have taken over a member's address. Its list isn't of this pool. */
function listsIn(exchanges: readonly SentRequest[]): LiveMemberList[] {
  return exchanges.flatMap(({ request, list }) => {
    if (list === undefined) return [];
    const { name } = request.to;
    const isExpected =
      "isOfInstance" in request ? isOtherSide(list, name, exchanges) : name === "" || name === list.reporter;
    return isExpected ? [list] : [];
  });
}

function combine(exchanges: readonly SentRequest[], { observers = [], lastSeen = new Map() }: CheckTarget) {
  const isRepeated = ({ request }: SentRequest): boolean => "againAt" in request;
  const { lists: latest, newcomers } = latestLists(
    listsIn(exchanges.filter((exchange) => !isRepeated(exchange))),
    listsIn(exchanges.filter(isRepeated)),
  );
  const lists = withForgotten(withoutObservers(latest, observers));
  return {
    count: exchanges.length,
    lists,
    newcomers,
    listed: [...combineLists(lists, lastSeen), ...newcomers],
  };
}

export class Results {
  readonly lists: readonly LiveMemberList[];
  /** They joined during the check, so no list counts as lacking them. */
  readonly newcomers: readonly KnownMember[];
  /** Without those that left. */
  readonly members: readonly KnownMember[];
  readonly left: readonly KnownMember[];
  readonly kind: PoolKind;
  /** The lists show a WAN pool even if the user hasn't said that it is one. */
  readonly plane: Plane;
  private readonly probeTimeoutMs: number;
  private readonly byAddress = new Map<string, SentRequest[]>();
  private readonly combined: ReturnType<typeof combine>;

  /** `earlier` is of the same check. In a large pool, combining the lists takes long, so it is done only for a new one. */
  constructor(
    readonly target: CheckTarget,
    private readonly transport: GuestTransport,
    readonly exchanges: readonly SentRequest[],
    readonly raft: readonly RaftAnswer[] = [],
    readonly trials: readonly LinkTrial[] = [],
    earlier?: Results,
  ) {
    for (const exchange of exchanges) addTo(this.byAddress, exchange.request.to.endpoint.text, exchange);
    const withList = exchanges.filter(({ list }) => list !== undefined);
    this.combined =
      earlier?.combined.count === withList.length ? earlier.combined : combine(withList, target);
    const { lists, newcomers, listed } = this.combined;
    this.lists = lists;
    this.newcomers = newcomers;
    this.members = listed.filter(({ state }) => state !== "left");
    this.left = listed.filter(({ state }) => state === "left");
    this.kind = transport.isRing ? "ring" : (this.lists[0]?.kind ?? "serf");
    const mayBeWan = target.plane === "lan" && hasWanPool(this.kind);
    this.plane = mayBeWan ? planeOf(target, listed.filter(isPresent)) : target.plane;
    this.probeTimeoutMs = timingsOf(this, 1).probeTimeoutMs;
  }

  /** Empty until a member has answered at its advertised address, because the seed may be the local end of a tunnel. */
  get reachableMembers(): readonly KnownMember[] {
    return this.lists.some(({ reporter }) => reporter !== "") ? this.members : [];
  }

  /** The lists that may differ from the others only because they were read at another time. */
  get unsettledLists(): readonly LiveMemberList[] {
    return doListsDiffer(this.lists) ? this.lists.filter(({ isSettled }) => !isSettled) : [];
  }

  /** Undefined if the member's address is unknown or may not be contacted. */
  peerOf({ name, ip, port }: Pick<KnownMember, "name" | "ip" | "port">): Peer | undefined {
    const endpoint = ip === "" ? undefined : this.transport.admit({ ip, port });
    return endpoint instanceof Endpoint ? { name, endpoint } : undefined;
  }

  /** The requests that went to the member's address. */
  sentTo({ endpoint }: Peer): readonly SentRequest[] {
    return this.byAddress.get(endpoint.text) ?? [];
  }

  isSuspect({ name }: Peer): boolean {
    return this.target.suspects?.has(name) === true;
  }

  answersUdp(peer: Peer): boolean {
    return this.sentTo(peer).some(({ request, result }) => request.kind === "udp" && result === "answered");
  }

  missedLastRequest(peer: Peer): boolean {
    const result = this.sentTo(peer).at(-1)?.result;
    return result === "silent" || result === "refused";
  }

  /** Whether it has left in order during the check. A server may only seem to: Autopilot marks a crashed one as left. */
  hasDeparted(peer: Peer): boolean {
    const member = this.left.find(({ name }) => name === peer.name);
    return member !== undefined && !isServer(member) && this.missedLastRequest(peer);
  }

  /** As if these members had never been asked or pinged. */
  without(peers: readonly Peer[]): Results {
    const isKept = ({ endpoint }: Peer): boolean =>
      !peers.some((peer) => peer.endpoint.text === endpoint.text);
    const exchanges = this.exchanges.filter(
      ({ request }) => isKept(request.to) && (request.kind !== "indirect" || isKept(request.target)),
    );
    return new Results(this.target, this.transport, exchanges, this.raft, this.trials, this);
  }

  pairOf(from: Peer, to: Peer): CheckedPair {
    const pings = this.sentTo(from).filter(
      ({ request, result }) =>
        request.kind === "indirect" && request.target.name === to.name && result !== "silent",
    );
    const answered = pings.filter(({ result }) => result === "answered").length;
    const outcome = answered > 0 ? "reached" : "notReached";
    const result = pings.length > 0 ? outcome : this.whyUntried(from, to);
    return { from: from.name, to: to.name, result, pings: pings.length, answered };
  }

  private whyUntried(from: Peer, to: Peer): CheckedPair["result"] {
    const list = this.listOf(from);
    if (list === undefined || this.mayPing(from, to)) return "unknown";
    return list.members.get(to.name)?.state === "failed" ? "listedAsFailed" : "notListed";
  }

  listOf({ name }: Peer): LiveMemberList | undefined {
    return this.lists.find(({ reporter }) => reporter === name);
  }

  /** Whether the answer at its address was an error or another agent's list. Pings would only fill a log. */
  isUnusable(peer: Peer): boolean {
    const answers = this.sentTo(peer).filter(
      ({ request, result }) => request.kind === "list" && result === "answered",
    );
    return answers.length > 0 && !answers.some(({ list }) => list?.reporter === peer.name);
  }

  /**
   * A member adds its gossip to every ping, so a ping to another pool could merge the two. A helper is only
   * asked to ping a member that it pings anyway.
   */
  mayPing(helper: Peer, target: Peer): boolean {
    const has = (list: LiveMemberList, { name, endpoint }: Peer): boolean =>
      listsAsActive(list, name, endpoint.text);
    const own = this.listOf(helper);
    const lists = own === undefined ? this.lists : [own];
    return helper !== target && lists.some((list) => has(list, helper) && has(list, target));
  }

  outcomeOf({ request, result, rttMs = 0 }: SentRequest): Probe["outcome"] {
    if (result === "notReached") return "silent";
    const isLate = result === "answered" && request.kind !== "indirect" && rttMs > this.probeTimeoutMs;
    return isLate ? "late" : result;
  }

  /** How many of this machine's own requests to the member got no answer, or a late one. */
  missesOf(peer: Peer): number {
    return this.sentTo(peer).filter(
      (exchange) => exchange.request.kind !== "indirect" && this.outcomeOf(exchange) !== "answered",
    ).length;
  }
}
