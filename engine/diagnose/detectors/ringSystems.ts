/**
 * Merged pools of Loki, Tempo, Mimir and Alertmanager. Without a label, only the join addresses keep their pools apart.
 * Heartbeats under the keys of two products are proof; names and keys alone are signs.
 */
import { parseHostPort, parseIp } from "../../base/address.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import { sidesByOrigin, type Evidence, type SeenMember, type SeenStore } from "../evidence/evidence.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import {
  ALERTMANAGER,
  hostOf,
  isAlertmanager,
  isNamedAtStart,
  ringBit,
  startOfPeer,
  systemOfName,
  systemOfRings,
} from "../../view/ring.ts";
import { firstSeen, type Finding } from "../verdict/finding.ts";
import { isInLane, type Lane } from "../verdict/lane.ts";
import { grouped, sureness, type Pool, type Pools } from "../verdict/pools.ts";
import { ASK, inWords, type FirstStep } from "../verdict/steps.ts";
import { capital, namedAll } from "../verdict/words.ts";
import { isOfEachHost } from "./sharedAddress.ts";

export function* ringSystems({ pools, evidence, lanes }: Pools): Generator<Finding> {
  for (const log of evidence.logs) yield* otherSystem(log);
  // The first finding of a kind is shown, and the page of one ring has only some of the members.
  for (const pool of [...pools].sort((a, b) => b.members.length - a.members.length)) {
    if (pool.product !== "serf" || pool.present.some(({ agent }) => agent.datacenter !== "")) continue;
    const products = twoProducts(pool);
    yield* products.length > 0 || pool.ring !== "members" ? products : twoClusters(pool);
  }
  if (lanes.length === 0) yield* morePeers(pools, evidence);
  yield* joinedInLogs(evidence, lanes);
  yield* namedInLogs(evidence);
  for (const log of evidence.logs) yield* amongAlertmanagers(log);
  for (const store of evidence.stores) yield* twoProductsKeys(store, pools);
  yield* strayInstances(evidence);
}

function systemOf({ system, name }: SeenMember): string {
  return system ?? systemOfName(name);
}

function mergeId(systems: readonly string[]): string {
  return `mix/P/${[...systems].sort().join("/")}`;
}

/** One finding for each product except the one with the most members. */
function twoProducts(pool: Pool): Finding[] {
  // A ring sends requests to its unhealthy instances too.
  const listedThere = pool.ring === "instances" ? pool.members : pool.present;
  const [first, ...others] = [...grouped(listedThere, systemOf)].sort(
    ([a, x], [b, y]) => y.length - x.length || (a < b ? -1 : 1),
  );
  if (first === undefined) return [];
  return others.map((second) => {
    const [[own], [other, members]] = [first, second];
    const proofs = [second, first].flatMap(([system, all]) => {
      const proven = all.filter((member) => member.system !== undefined);
      if (proven.length === 0) return [];
      return system === "mimir"
        ? msg`heartbeats in a ring that only Mimir, Cortex, and Pyroscope have: ${namedAll(proven)}`
        : msg`heartbeats in a ring that only ${capital(system)} has: ${namedAll(proven)}`;
    });
    const isProven = proofs.length === 2;
    const isAllKnown = pool.present.every((member) => systemOf(member) !== "");
    return {
      id: mergeId([own, other]),
      kind: "pools",
      ...sureness(pool, isProven ? "certain" : "likely", ["lanes"]),
      sentence: productsSentence(members.length, capital(other), capital(own), { isProven, isAllKnown }),
      evidence: [msg`${pool.from}: ${namedAll(members)}`, ...proofs],
      step: "labelRings",
      members,
      sinceMs: firstSeen(members),
    };
  });
}

function productsSentence(
  count: number,
  other: string,
  own: string,
  { isProven, isAllKnown }: Readonly<Record<"isProven" | "isAllKnown", boolean>>,
): Message {
  if (isProven)
    return isAllKnown
      ? msg`${count}{One member|# members} of ${other} ${count}{is|are} in the ring pool of ${own}.`
      : msg`At least ${count}{one member|# members} of ${other} ${count}{is|are} in the ring pool of ${own}.`;
  return isAllKnown
    ? msg`${count}{One member|# members} of ${other}, by name, ${count}{is|are} in the ring pool of ${own}.`
    : msg`At least ${count}{one member|# members} of ${other}, by name, ${count}{is|are} in the ring pool of ${own}.`;
}

/** Two clusters of one product have the same keys. */
function* twoClusters(pool: Pool): Generator<Finding> {
  const met = sidesByOrigin(pool.present);
  if (met !== undefined && met.own.length > 0) {
    yield {
      id: "mix/P/",
      kind: "pools",
      certainty: "likely",
      sentence: isAlertmanager(pool.members)
        ? msg`${met.came.length}{One member|# members} of another Alertmanager cluster joined this pool of ${met.own.length}: two pools merged.`
        : msg`${met.came.length}{One member|# members} of another cluster joined this pool of ${met.own.length}: two pools merged.`,
      evidence: [msg`${pool.from}: ${namedAll(met.came)} came together, and had been running long before`],
      checks: [msg`check whose members these are: two parts of one cluster that reconnect look the same`],
      step: labelStep(pool),
      members: met.came,
      sinceMs: firstSeen(met.came),
    };
    return;
  }
  // Two releases of one chart have pods of the same names. One pair may be a pod that crashed and started elsewhere.
  const alive = pool.present.filter(({ state }) => state === "alive");
  const twins = [...grouped(alive, ({ name }) => hostOf(name))].filter(
    ([, members]) => new Set(members.map(({ ip }) => ip)).size > 1,
  );
  if (twins.length < 2) return;
  const members = twins.flatMap(([, same]) => same);
  yield {
    id: "mix/P/",
    kind: "pools",
    certainty: "possible",
    sentence: msg`${listed(twins.map(([host]) => host))} each run at several addresses. Two clusters with the same host names may have merged.`,
    evidence: [msg`${pool.from}: ${namedAll(members)}`],
    checks: [msg`read the members again in two minutes: after a crash, the old address is gone by then`],
    step: "readRings",
    members,
    sinceMs: firstSeen(members),
  };
}

/** The names of Alertmanager's peers are random, but the text may show how many there should be. */
function* morePeers(pools: readonly Pool[], { counts }: Evidence): Generator<Finding> {
  const deployed = counts.filter(({ isDeployed }) => isDeployed);
  const [most] = [...deployed].sort((a, b) => b.members - a.members);
  const pool = pools.find(
    ({ present }) => isAlertmanager(present) && present.length > (most?.members ?? Infinity),
  );
  if (most === undefined || pool === undefined) return;
  yield {
    id: "mix/P/",
    kind: "pools",
    certainty: "possible",
    sentence: msg`This Alertmanager has ${pool.present.length} peers, more than the text shows to be running or configured.`,
    evidence: [
      msg`${most.from}: at most ${most.members} are expected`,
      msg`${pool.from}: ${namedAll(pool.present)}`,
    ],
    checks: ["lanes"],
    step: "askOwners",
    members: [],
    sinceMs: undefined,
  };
}

/** A member's latest start, at which it reached as many members as it has addresses to join. */
interface Start {
  readonly from: string;
  readonly member: string;
  readonly join: Extract<LogFact, { readonly kind: "ringJoin" }>;
}

function startsOf({ from, facts }: AgentLog): Start[] {
  const latest = new Map<string, Start>();
  let [starting, join]: [string[], Start["join"] | undefined] = [[], undefined];
  for (const fact of facts) {
    if (fact.kind === "ringJoin") join = fact;
    else if (fact.kind === "ringMember" && fact.isSelf === true) {
      latest.delete(hostOf(fact.member));
      starting.push(fact.member);
    } else if (fact.kind === "ringJoined") {
      // The lines of two members that start at once can't be told apart.
      const member = starting.at(-1) ?? "";
      const isOne = starting.every((each) => hostOf(each) === hostOf(member));
      if (isOne && member !== "" && join !== undefined && fact.reached >= join.addresses.length)
        latest.set(hostOf(member), { from, member, join });
      [starting, join] = [[], undefined];
    }
  }
  return [...latest.values()];
}

/** "" for a name, and for an address that each machine has. */
function seedIp(address: string): string {
  const place = parseHostPort(address, RING_PORT);
  const ip = parseIp(place.ok ? place.value.host : "");
  return ip.ok && !/^(?:127\.|::1$)/.test(ip.value) ? ip.value : "";
}

/** A member joined one of another product: by its name, or at an address that the other product has joined too. */
function* joinedInLogs({ logs }: Evidence, lanes: readonly Lane[]): Generator<Finding> {
  const starts = logs.flatMap(startsOf);
  const joiners = new Map<string, Start>();
  for (const start of starts) {
    const { member, join } = start;
    const own = systemOfName(member);
    const [one, other] = lanes.filter((lane) =>
      join.addresses.map(seedIp).some((ip) => ip !== "" && isInLane(lane, { ip })),
    );
    if (one !== undefined && other !== undefined)
      yield joinFinding(
        [one.name, other.name],
        msg`${member} joined members of the lanes ${one.name} and ${other.name}.`,
        [start],
      );
    for (const address of own === "" ? [] : join.addresses) {
      const before = joiners.get(address);
      const system = systemOfName(before?.member ?? address.split(".")[0] ?? "");
      if (system === "" || system === own) {
        if (seedIp(address) !== "") joiners.set(address, start);
      } else if (before === undefined)
        yield joinFinding(
          [own, system],
          msg`A member of ${capital(own)} joined ${address}, by name one of ${capital(system)}.`,
          [start],
        );
      else
        yield joinFinding(
          [own, system],
          msg`Members of ${listed([own, system].sort().map(capital))} both joined ${address}.`,
          [before, start],
        );
    }
  }
}

function joinFinding(sides: readonly string[], sentence: Message, starts: readonly Start[]): Finding {
  const hasNames = starts.some(({ join }) => join.addresses.some((address) => seedIp(address) === ""));
  return {
    id: mergeId(sides),
    kind: "pools",
    // A name may stand for many members, so the count doesn't show that each address was reached.
    certainty: hasNames ? "possible" : "likely",
    sentence,
    evidence: starts.map(
      ({ from, member, join }) => msg`${from}, line ${join.line}: ${member} joins ${join.addresses.join()}`,
    ),
    checks: ["ringLive"],
    step: hasNames ? "readRings" : "labelRings",
    members: [],
    sinceMs: starts.at(-1)?.join.atMs,
  };
}

/** Logs name members when a probe fails. Where labels refuse gossip, the pools are being separated already. */
function* namedInLogs({ logs }: Evidence): Generator<Finding> {
  const rings = logs.filter(({ product }) => product === "ring");
  if (rings.some(({ facts }) => facts.some((fact) => "refusal" in fact && fact.refusal === "label"))) return;
  for (const { from, facts } of rings) {
    const named = facts.filter((fact) => fact.kind === "ringMember");
    const last = new Map(named.map((fact) => [systemOfName(fact.member), fact]));
    last.delete("");
    const writers = new Set(
      named.flatMap(({ member, isSelf }) => (isSelf === true ? [systemOfName(member)] : [])),
    );
    if (last.size < 2 || writers.size > 1) continue;
    yield {
      id: mergeId([...last.keys()]),
      kind: "pools",
      certainty: "possible",
      sentence: msg`This log names members of ${listed([...last.keys()].sort().map(capital))}. If one member wrote it, they were in one pool.`,
      evidence: [...last.values()].map(({ line, member }) => msg`${from}, line ${line}: ${member}`),
      checks: ["ringLive"],
      step: "readRings",
      members: [],
      sinceMs: undefined,
    };
  }
}

/** Alertmanager logs each member that joins, and its own peers have no host names. */
function* amongAlertmanagers({ from, facts }: AgentLog): Generator<Finding> {
  const joins = facts.flatMap((fact) => (fact.kind === "memberJoined" ? [fact] : []));
  if (!joins.some(({ name }) => startOfPeer(name) !== undefined)) return;
  for (const [system, own] of grouped(joins, ({ name }) => systemOfName(name))) {
    if (system === ALERTMANAGER) continue;
    yield {
      id: mergeId([ALERTMANAGER, system]),
      kind: "pools",
      certainty: "likely",
      sentence: msg`Members of ${capital(system)}, by name, joined this pool of Alertmanager.`,
      evidence: [msg`${from}, line ${own[0]?.line ?? 0}: ${listed(own.map(({ name }) => name))}`],
      checks: [],
      step: "readRings",
      members: [],
      sinceMs: own[0]?.atMs,
    };
  }
}

/** A store keeps the other side's keys after a separation, so pasted keys count only where names don't settle it. */
function* twoProductsKeys(
  { from, system, keys, strays }: SeenStore,
  pools: readonly Pool[],
): Generator<Finding> {
  const keyOf = new Map(keys.map((key) => [systemOfRings(ringBit(key)), key]));
  keyOf.delete("");
  const systems = [...new Set([system, ...keyOf.keys()])].filter((each) => each !== "").sort();
  const isLive = strays !== undefined;
  const named = new Set(
    pools.flatMap(({ ring, present }) => (ring === "instances" ? [] : present.map(systemOf))),
  );
  if (systems.length < 2 || (!isLive && !named.has("") && systems.some((each) => named.has(each)))) return;
  yield {
    id: mergeId(systems),
    kind: "pools",
    certainty: isLive ? "likely" : "possible",
    sentence: isLive
      ? msg`${listed(systems.map(capital))} both have rings in this pool.`
      : msg`${listed(systems.map(capital))} are in one pool, or once were: one member has the keys of both.`,
    evidence: [...keyOf].map(([owner, key]) => msg`${from}: ${key} is a key of ${capital(owner)}`),
    checks: [isLive ? "ringPages" : "ringLive"],
    step: isLive ? "labelRings" : "readRings",
    members: [],
    sinceMs: undefined,
  };
}

/** Only memberlist forgets who is gone. */
function* strayInstances({ lists, stores }: Evidence): Generator<Finding> {
  const found = [
    ...stores.flatMap(({ from, strays = [] }) =>
      strays
        .filter(({ isUnhealthy }) => isUnhealthy)
        .map(({ key, id, ip }) => ({ id, ip, from: `${from}, ${key}` })),
    ),
    ...lists.flatMap(({ from, ring, members }) =>
      members
        .filter(({ state }) => ring === "instances" && state === "failed")
        .map(({ name, ip }) => ({ id: name, ip, from })),
    ),
  ];
  if (found.length === 0) return;
  yield {
    id: "strayInstance",
    kind: "strayInstance",
    certainty: "certain",
    sentence: msg`A ring still has ${listed([...new Set(found.map(({ id }) => id))].sort())}, whose heartbeats have stopped. Writes and queries may fail.`,
    evidence: found
      .sort((a, b) => (`${a.from}: ${a.id}` < `${b.from}: ${b.id}` ? -1 : 1))
      .slice(0, 10)
      .map(({ id, ip, from }) => msg`${from}: ${id} ${ip}`),
    checks: [],
    step: "forgetInstances",
    members: [],
    sinceMs: undefined,
  };
}

/** Single lines that show another system in a ring. */
function* otherSystem({ from, facts }: AgentLog): Generator<Finding> {
  for (const fact of facts) {
    const sign = signOfOther(fact);
    if (sign === undefined) continue;
    const { name, certainty, sentence } = sign;
    yield {
      id: `mix/P/${name}`,
      kind: "pools",
      certainty,
      sentence,
      evidence: [msg`${from}, line ${fact.line}: the agent warns of it`],
      checks: [msg`${inWords(ASK.ringMembers)}, and look for names of another system`],
      step: certainty === "likely" ? "labelRings" : "readRings",
      members: [],
      sinceMs: fact.atMs,
    };
    if (certainty === "likely") return;
  }
}

function signOfOther(
  fact: LogFact,
): (Pick<Finding, "certainty" | "sentence"> & { readonly name: string }) | undefined {
  if (fact.kind === "otherSystem") {
    const sentence = msg`An instance in this ring is of another system: it doesn't know ${fact.service}.`;
    return { name: fact.service, certainty: "likely", sentence };
  }
  if (fact.kind === "unknownCodec") {
    const sentence = msg`Gossip brought a value in ${fact.codec}, which this program doesn't know. Another product wrote it, or a newer release.`;
    return { name: fact.codec, certainty: "possible", sentence };
  }
  if (fact.kind !== "ringInstance" || ["", fact.system].includes(systemOfName(fact.member))) return undefined;
  const other = systemOfName(fact.member);
  const sentence = msg`${fact.member}, by name of ${capital(other)}, was in a ring of ${capital(fact.system)}.`;
  return { name: [fact.system, other].sort().join("/"), certainty: "likely", sentence };
}

/**
 * Whether a list may be of a ring's pool. It is no proof: Serf agents without tags, on hosts that are called after what
 * runs there, look the same.
 */
export function mayBeRing({ product, members }: Pick<Pool, "product" | "members">): boolean {
  if (product !== "serf" || members.some(({ port, agent }) => port !== RING_PORT || agent.datacenter !== ""))
    return false;
  return (
    members.filter(({ name }) => systemOfName(name) !== "" || isNamedAtStart(name)).length * 2 >
    members.length
  );
}

/** The default of these programs, and Serf's too. */
const RING_PORT = 7946;

export function labelStep({ members }: Pick<Pool, "members">): FirstStep {
  return isAlertmanager(members) ? "labelAlertmanagers" : "labelRings";
}

/** A log shows by the names of its peers that it is Alertmanager's. */
export function stepOfLog({ facts }: AgentLog, step: FirstStep): FirstStep {
  const isPeer = (fact: LogFact): boolean => "name" in fact && startOfPeer(fact.name) !== undefined;
  return step === "labelRings" && facts.some(isPeer) ? "labelAlertmanagers" : step;
}

/** A finding with advice that fits, if it is about one of `rings`; undefined if it only shows how their members restart. */
export function forRings(
  finding: Finding,
  rings: readonly Pool[],
  areAllRings: boolean,
): Finding | undefined {
  const { kind, step, members, checks } = finding;
  const pool =
    rings.find((ring) => members.some((member) => ring.members.includes(member))) ??
    (areAllRings ? rings[0] : undefined);
  if (pool === undefined) return finding;
  const isRing =
    pool.ring !== undefined ||
    pool.members.every(({ name }) => isNamedAtStart(name) && systemOfName(name) !== "");
  if (!isRing) return step === "cut" ? { ...finding, step: "labelOrCut" } : finding;
  const hosts = new Set(members.map(({ name }) => hostOf(name)));
  // Three Alertmanagers at one address are more than one that restarted.
  const isMany = hosts.size > (isAlertmanager(pool.members) ? 2 : 1);
  if (kind === "sharedAddress" && isMany && members.every(({ ip }) => isOfEachHost(ip))) return finding;
  const isRestart = isAlertmanager(pool.members) || hosts.size < members.length;
  if (kind === "deadNameReturns" || (kind === "sharedAddress" && isRestart)) return undefined;
  // Instances aren't members: they have other names and ports, and each ring has only some.
  const isCompared = kind === "one-sided" || kind === "nameConflict" || kind === "sharedAddress";
  if (isCompared && rings.some(({ ring }) => ring === "instances")) return undefined;
  const steps: Partial<Record<FirstStep, FirstStep>> = {
    cut: labelStep(pool),
    correctSetting: "readRings",
    renameOne: "renameInRing",
  };
  const own = steps[step];
  return own === undefined
    ? finding
    : { ...finding, step: own, checks: checks.length === 0 ? [] : ["ringPages"] };
}
