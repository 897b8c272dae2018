/**
 * What a join would do, from the member lists of both sides: two clusters become one, nothing, or what was
 * meant. Where the lists don't show it, the answer is "unknown", never "fine".
 */
import { joinMessages, listed, msg, term, type Message } from "../../base/message.ts";
import { hasRaft, hasWanPool, PRODUCTS, raftProductOf } from "../../base/products.ts";
import { CLI } from "../../view/text/commandWords.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { MemberList } from "../evidence/evidence.ts";
import { couldBootstrap } from "../census/census.ts";
import { wereTwoSets } from "../census/serverCount.ts";
import { isClient, isPresent, isServer, type Member } from "../evidence/member.ts";
import { byCluster, byDatacenter, toPool, type Pool } from "../model/pools.ts";
import { namesOf } from "../model/words.ts";
import { joinIfReplaced } from "../steps/identitySteps.ts";
import { inFull } from "../steps/stepParts.ts";
import { copyAdvice } from "../steps/steps.ts";

/** One side of a join, as the member that was asked sees its pool. */
export interface JoinSide {
  /** As the user wrote it. */
  readonly place: string;
  readonly list: MemberList;
  /** The member that answered; undefined if its address isn't in its list, as behind a forwarded port. */
  readonly self: Member | undefined;
  readonly isRing: boolean;
  readonly isEncrypted: boolean | undefined;
  /** memberlist's label, "" for none. */
  readonly label: string;
  /** Name of the leader; undefined if there is none, or it isn't known. */
  readonly leader: string | undefined;
  /** Whether the server that answered has ever been led: its Raft log has entries. Gossip doesn't tell. */
  readonly hasRaftData: boolean | undefined;
}

export interface JoinAnswer {
  readonly verdict: "oneCluster" | "meant" | "twoClusters" | "unknown";
  /** What the join would do. `refused` holds only while the agents keep their settings. */
  readonly effect: "nothing" | "adds" | "federates" | "merges" | "refused" | "unknown";
  /** The whole answer in one or two sentences. */
  readonly sentence: Message;
  /** What to do; "" if nothing is left to do. */
  readonly advice: Message;
}

type Side = JoinSide & { readonly pool: Pool };

export function checkJoin(from: JoinSide, to: JoinSide): JoinAnswer {
  const a = withPool(from);
  const b = withPool(to);
  return (
    together(a, b) ??
    overlapping(a, b) ??
    hidden(a, b) ??
    otherKinds(a, b) ??
    returning(a, b) ??
    returning(b, a) ??
    federation(a, b) ??
    clusters(a, b)
  );
}

function withPool(side: JoinSide): Side {
  const pool = toPool(side.list);
  const [only] = pool.present;
  return { ...side, pool, self: side.self ?? (pool.present.length === 1 ? only : undefined) };
}

/** Whether both lists name one machine. Node IDs decide, since sites may reuse names and addresses. */
function isSame(a: Member, b: Member): boolean {
  const nodeIds = new Set([a.agent.nodeId, b.agent.nodeId]);
  return a.name === b.name && a.ip === b.ip && a.port === b.port && (nodeIds.has("") || nodeIds.size === 1);
}

function lists({ pool }: Side, member: Member | undefined): boolean {
  return member !== undefined && pool.present.some((each) => isSame(each, member));
}

/** Each lists the other as present, or, where one of them can't be found, the lists are the same. */
function together(a: Side, b: Side): JoinAnswer | undefined {
  const already = (why: Message): JoinAnswer => ({
    verdict: "oneCluster",
    effect: "nothing",
    sentence: msg`One cluster already: ${why}.`,
    advice: "",
  });
  if (a.self !== undefined && b.self !== undefined && isSame(a.self, b.self))
    return already(msg`both addresses belong to ${a.self.name}`);
  if (lists(a, b.self) && lists(b, a.self)) return already(msg`${a.place} and ${b.place} list each other`);

  const isOneFound = lists(a, b.self) || lists(b, a.self);
  const isSelfUnknown = a.self === undefined || b.self === undefined;
  const shared = sharedBy(a, b);
  const isEqual = shared.length === a.pool.present.length && shared.length === b.pool.present.length;
  const haveIds = shared.some(({ agent }) => agent.nodeId !== "");
  if (!isSelfUnknown || !isEqual || shared.length === 0) return undefined;

  if (isOneFound || haveIds) return already(msg`both list the same ${shared.length}{one member|# members}`);
  return unknown(
    msg`Can't tell, because both list the same names and addresses, but neither ${a.place} nor ${b.place} is among them.`,
    msg`Ask each side at an address that its members know, not at a forwarded port.`,
  );
}

function sharedBy(a: Side, b: Side): Member[] {
  return a.pool.present.filter((member) => lists(b, member));
}

/** More in common than one outdated entry: a merge that is under way, or an agent that is in both pools. */
function overlapping(a: Side, b: Side): JoinAnswer | undefined {
  const shared = sharedBy(a, b);
  const others = shared.filter(
    (member) => ![a.self, b.self].some((self) => self !== undefined && isSame(self, member)),
  );
  if (others.length === 0) return undefined;

  const without = ({ pool }: Side): Member[] =>
    pool.present.filter((member) => !shared.some((each) => isSame(each, member)));
  return unknown(
    msg`Can't tell, because both sides list ${listed(others.map(({ name }) => name))}, but not each other. They may be merging right now, or an agent is in both.`,
    joinMessages([
      copyAdvice(a.pool, without(a), without(b)),
      msg`Ask again in a minute. If the answer stays the same, save \`members\` of both sides and run lanekeeper diagnose.`,
    ]),
  );
}

/** Answers "unknown" if a list is filtered, since members missing from it may still be in the pool. */
function hidden(a: Side, b: Side): JoinAnswer | undefined {
  const partial = [a, b].find(({ list }) => list.isPartial);
  if (partial === undefined) return undefined;
  return unknown(
    msg`Can't tell, because ${partial.place} doesn't show all members to this token.`,
    msg`Use a token that can read every node, or ask the gossip port.`,
  );
}

/** Pools that never belong together, whatever their members are. */
function otherKinds(a: Side, b: Side): JoinAnswer | undefined {
  if (kindOf(a) === kindOf(b)) return undefined;
  const isLanWanMerge = hasWanPool(a.pool.product) && hasWanPool(b.pool.product);
  return {
    verdict: "twoClusters",
    effect: "merges",
    sentence: msg`Two clusters of different kinds: ${a.place} is ${KINDS[kindOf(a)]}, ${b.place} is ${KINDS[kindOf(b)]}. The join would merge them.`,
    advice: isLanWanMerge
      ? msg`Don't join them. For \`consul join -wan\`, check both sides ${CLI.inWan}.`
      : msg`Don't join them.`,
  };
}

const KINDS = {
  ring: msg`a ring of Loki, Tempo or Mimir`,
  nomad: term("Nomad"),
  serf: term("Serf"),
  lan: msg`Consul's LAN pool`,
  wan: msg`Consul's WAN pool`,
};

function kindOf({ pool: { product, plane }, isRing }: Side): keyof typeof KINDS {
  if (isRing) return "ring";
  return product === "consul" ? plane : product;
}

/**
 * `part` was cut off from `rest`: it lists members as failed that run there. The sides of a separated merge do too, so
 * `part` must be no cluster of its own, and bring along no server that `rest` doesn't know.
 */
function returning(part: Side, rest: Side): JoinAnswer | undefined {
  if (part.isRing || refusalOf(part, rest) !== undefined) return undefined;

  const hasServers = hasRaft(part.pool.product);
  const core = part.pool.members.filter(
    (member) => member.state !== "left" && (!hasServers || !isClient(member)),
  );
  const isAmong = (members: readonly Member[], member: Member): boolean =>
    members.some((each) => mayBeSame(each, member));
  const lost = core.filter((member) => !isPresent(member) && isAmong(rest.pool.present, member));
  if (lost.length === 0 || !core.every((member) => isAmong(rest.pool.members, member))) return undefined;

  // One of three servers can't have gone on alone, unless it was recovered and leads. Serf has no such majority.
  const running = core.filter(isPresent);
  const isCluster = hasServers
    ? 2 * running.length >= core.length ||
      wereTwoSets(core.filter(isServer)) ||
      running.some(({ name }) => part.list.isFromApi === true && name === part.leader)
    : running.length > 1;
  if (isCluster) return undefined;

  const name = part.self?.name ?? part.place;
  const isProven = hasServers
    ? lost.some(({ agent }) => agent.nodeId !== "") &&
      core.every(isServer) &&
      (running.length === 0 || part.list.isFromApi === true)
    : lost.some(({ ip }) => ip !== "");
  if (!isProven)
    return unknown(
      msg`Can't tell, because gossip doesn't show whether ${name} was only cut off from ${describe(rest)}.`,
      msg`Give the API of ${name} instead of its gossip address.`,
    );
  return {
    verdict: "oneCluster",
    effect: "adds",
    sentence: msg`No merge: ${name} was cut off from its own cluster, in which ${namesOf(lost)} still ${lost.length}{runs|run}. The join returns it to ${describe(rest)}.`,
    advice: "",
  };
}

/** Like `isSame`, but a machine may have moved, and gossip soon keeps only the name of a failed one. */
function mayBeSame(a: Member, b: Member): boolean {
  if (a.agent.nodeId !== "" && b.agent.nodeId !== "") return a.agent.nodeId === b.agent.nodeId;
  return a.ip === "" || b.ip === "" ? a.name === b.name : isSame(a, b);
}

/** Datacenters or regions that share a pool on purpose. Each name must belong to one side only. */
function federation(a: Side, b: Side): JoinAnswer | undefined {
  const { plane, product } = a.pool;
  if (plane !== "wan" || !hasRaft(product)) return undefined;

  const hasRegions = PRODUCTS[product].clusterNoun === "region";
  const own = [...byCluster(a.pool).keys()];
  const others = [...byCluster(b.pool).keys()];
  if (own.length === 0 || others.length === 0)
    return unknown(
      hasRegions
        ? msg`Can't tell, because no region names were seen on one side.`
        : msg`Can't tell, because no datacenter names were seen on one side.`,
      msg`Ask a server of each side.`,
    );

  const both = own.filter((name) => others.includes(name));
  if (both.length > 0) return undefined;
  const refusal = refusalOf(a, b);
  if (refusal !== undefined) return refused(twoClusters(a, b), refusal);

  return {
    verdict: "meant",
    effect: "federates",
    sentence: hasRegions
      ? msg`A federation: the join connects region ${listed(own)} with ${listed(others)}, and leaves their clusters apart.`
      : msg`A federation: the join connects datacenter ${listed(own)} with ${listed(others)}, and leaves their clusters apart.`,
    advice: msg`If ${listed(own)} and ${listed(others)} shouldn't reach each other, don't join them.`,
  };
}

/** Both sides are of one kind, and know nothing of each other. */
function clusters(a: Side, b: Side): JoinAnswer {
  const refusal = refusalOf(a, b);

  const alone = [a, b].find((side) => newcomer(side) === "new");
  if (alone !== undefined) {
    const pool = alone === a ? b : a;
    const name = alone.self?.name ?? alone.place;
    if (refusal !== undefined)
      return refused(msg`${name} is alone, and doesn't fit the pool of ${describe(pool)}.`, refusal);

    return {
      verdict: "meant",
      effect: "adds",
      sentence:
        alone.self?.agent.role === "server"
          ? msg`No merge: ${name} is alone and has never had a leader. The join adds it to ${describe(pool)}.`
          : msg`No merge: ${name} is alone. The join adds it to ${describe(pool)}.`,
      // A pool keeps failed members for days, and merges with any agent that answers at such an address.
      advice: msg`If ${alone.self?.ip ?? alone.place} was recently in another cluster, force-leave its old name there first: that cluster still tries to reach this address.`,
    };
  }

  const unled = [a, b].find(haveNeverBeenLed);
  if (unled !== undefined && refusal === undefined)
    return {
      verdict: "meant",
      effect: "adds",
      sentence: msg`No merge: ${namesOf(unled.pool.present.filter(isServer))} can't elect a leader by themselves, and ${unled.self?.name ?? unled.place} has never had one. The join adds them to ${describe(unled === a ? b : a)}.`,
      advice: "",
    };

  const unsure = [a, b].find((side) => newcomer(side) === "unknown");
  if (unsure !== undefined) return mayBeNew(unsure);

  const both = twoClusters(a, b);
  if (refusal !== undefined) return refused(both, refusal);

  const stranded =
    joinIfReplaced(a.pool.members, b.pool.members, b.leader) ??
    joinIfReplaced(b.pool.members, a.pool.members, a.leader);
  if (stranded !== undefined)
    return unknown(msg`Can't tell, because ${stranded.sentence}`, inFull(stranded.step));

  const areBothEncrypted = a.isEncrypted === true && b.isEncrypted === true;
  const haveLeaders = a.leader !== undefined && b.leader !== undefined;
  const merge = haveLeaders
    ? msg`The join would make them one with two leaders.`
    : msg`The join would make them one.`;
  const mergeIfSameKey = haveLeaders
    ? msg`The join would make them one with two leaders if they share a gossip key.`
    : msg`The join would make them one if they share a gossip key.`;
  return {
    verdict: "twoClusters",
    effect: "merges",
    sentence: joinMessages([both, areBothEncrypted ? mergeIfSameKey : merge]),
    advice: msg`Don't join them. Find out which of the two this agent belongs to, and join a member of that one.`,
  };
}

/** New servers that have found only each other. Any member that is gone may have led them. */
function haveNeverBeenLed({ pool, leader, hasRaftData }: Side): boolean {
  const doAllRun = pool.members.every(isPresent);
  return hasRaftData === false && leader === undefined && doAllRun && !couldBootstrap(pool.members);
}

function twoClusters(a: Side, b: Side): Message {
  return msg`Two clusters: ${describe(a)}, and ${describe(b)}.`;
}

function mayBeNew({ place, pool, self, isRing }: Side): JoinAnswer {
  const name = self?.name ?? place;
  if (isRing)
    return unknown(
      msg`Can't tell, because ${name} is alone: either it is new, or it is a whole system in one process.`,
      msg`If ${name} has never stored data of its own, join it.`,
    );
  return unknown(
    msg`Can't tell, because ${name} is alone, but gossip doesn't show whether it has Raft data of another cluster.`,
    msg`Give its HTTP API instead, such as http://${self?.ip ?? place}:${raftProductOf(pool.product).api.ports.http}.`,
  );
}

/** An agent that is in no cluster yet; `unknown` where only its own data could tell. */
function newcomer({ pool, self, isRing, leader, hasRaftData }: Side): "new" | "unknown" | "no" {
  // Failed and left members count: they are what remains of a pool, and the join would bring them along.
  if (pool.members.length !== 1 || self === undefined) return "no";
  if (isRing) return "unknown";
  // Tags that can't be read may be those of a server.
  if (!hasRaft(self.agent.product) || self.agent.role === "client") return "new";
  if (hasRaftData !== undefined) return hasRaftData ? "no" : "new";
  const leadsItself = self.agent.isBootstrap || self.agent.expect === 1;
  return leader !== undefined || leadsItself ? "no" : "unknown";
}

/** Why the agents themselves would not let the join happen, as they are set up. */
type Refusal = Pick<JoinAnswer, "sentence" | "advice">;

function refusalOf(a: Side, b: Side): Refusal | undefined {
  const labelOf = ({ label }: Side): Message => (label === "" ? msg`none` : `"${label}"`);
  if (a.label !== b.label)
    return {
      sentence: msg`The join would fail, because their labels differ: ${labelOf(a)} and ${labelOf(b)}.`,
      advice: msg`Don't join them. If they are two clusters, never make their labels equal.`,
    };

  const sealed = [a, b].find(({ isEncrypted }) => isEncrypted === true);
  if (sealed !== undefined && [a, b].some(({ isEncrypted }) => isEncrypted === false))
    return {
      sentence: msg`The join would fail, because only ${sealed.place} encrypts its gossip.`,
      advice: msg`Don't join them. If they are two clusters, never make their keys equal.`,
    };

  if (a.pool.product !== "consul" || a.pool.plane !== "lan") return undefined;
  const datacentersOf = ({ pool }: Side): string => [...byDatacenter(pool.present).keys()].sort().join(", ");
  const own = datacentersOf(a);
  const other = datacentersOf(b);
  if (own === other) return undefined;
  return {
    sentence: msg`The join would fail, because Consul doesn't accept members of ${other} in the LAN pool of ${own}.`,
    advice: msg`Don't join them. To federate the datacenters, join their WAN pools: \`consul join -wan\`.`,
  };
}

function refused(what: Message, { sentence, advice }: Refusal): JoinAnswer {
  return { verdict: "twoClusters", effect: "refused", sentence: joinMessages([what, sentence]), advice };
}

function unknown(sentence: Message, advice: Message): JoinAnswer {
  return { verdict: "unknown", effect: "unknown", sentence, advice };
}

/** `dc1 with 12 members (leader s1)`. */
function describe({ place, pool, leader }: Side): Message {
  const names = [...byCluster(pool).keys()];
  const present = pool.members.filter(isPresent).length;
  const name = names.length === 0 ? place : msg`${listed(names)} at ${place}`;
  return leader === undefined
    ? msg`${name} (${present}{one member|# members})`
    : msg`${name} (${present}{one member|# members}, leader ${leader})`;
}

/** The answer when a side could not be read, with the problem's own words. */
export function unreadSide(
  place: string,
  { message, advice }: Pick<PoolProblem, "message" | "advice">,
): JoinAnswer {
  return unknown(msg`Can't tell, because ${place} couldn't be read. ${message}`, advice);
}
