/**
 * Merged pools of Loki, Tempo, Mimir and Alertmanager, by their members and their stores. Heartbeats under
 * the keys of two products are proof. Names or keys alone are only signs.
 */
import { listed, msg, type Message } from "../../base/message.ts";
import { capital } from "../../view/text/formatting.ts";
import { hostOf, isAlertmanager, ringBit, systemOfRings } from "../../view/members/ringRoles.ts";
import { wholeInstallations } from "../census/clusters.ts";
import { environmentOf } from "../census/names.ts";
import { areInOneLane } from "../census/sides.ts";
import type { SeenStore } from "../evidence/evidence.ts";
import { sidesByOrigin, systemOfMember, type Member } from "../evidence/member.ts";
import { UNNAMED_SIDES } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { merge, type Detection } from "../model/finding.ts";
import { grouped, largestFirst, ownSideFirst, type Pool, type Pools } from "../model/pools.ts";
import { namedAll } from "../model/words.ts";

export const ringMembers: Detector = {
  *inPool(pool, all) {
    const mayBeRing = pool.product === "serf" && pool.present.every(({ agent }) => agent.datacenter === "");
    if (!mayBeRing) return;
    const productMerges = twoProducts(pool);
    yield* productMerges;
    if (productMerges.length > 0 || areInOneLane(all.lanes, pool.present)) return;
    // Pods show the sides better than names and times do.
    if (wholeInstallations(pool.present).length > 1) return;
    if (pool.program !== "serf") yield* twoEnvironments(pool);
    if (pool.ring === "members") yield* twoClusters(pool);
    if (pool.program === "alertmanager" && all.lanes.length === 0) yield* morePeersThanDeployed(pool, all);
  },
  inAll: ({ evidence, pools }) => evidence.stores.flatMap((store) => [...keysOfTwoProducts(store, pools)]),
};

/** One finding for each product except the one with the most members. */
function twoProducts({ from, ring, members: all, present }: Pool): Detection[] {
  // A ring sends requests to its unhealthy instances too.
  const [first, ...others] = largestFirst(grouped(ring === "instances" ? all : present, systemOfMember));
  if (first === undefined) return [];

  const [mainProduct, mainMembers] = first;
  const isCountExact = present.every((member) => systemOfMember(member) !== "");
  return others.map(([product, members]) => {
    const proofs = [...proofOfProduct(product, members), ...proofOfProduct(mainProduct, mainMembers)];
    const own = capital(mainProduct);
    const other = capital(product);
    const count = members.length;
    const isProven = proofs.length === 2;

    const provenSentence = isCountExact
      ? msg`${count}{One member|# members} of ${other} ${count}{is|are} in the ring pool of ${own}.`
      : msg`At least ${count}{one member|# members} of ${other} ${count}{is|are} in the ring pool of ${own}.`;
    const guessedSentence = isCountExact
      ? msg`${count}{One member|# members} of ${other}, by name, ${count}{is|are} in the ring pool of ${own}.`
      : msg`At least ${count}{one member|# members} of ${other}, by name, ${count}{is|are} in the ring pool of ${own}.`;

    return {
      ...merge("pools", mainProduct, product),
      subject: UNNAMED_SIDES,
      certainty: isProven ? "certain" : "likely",
      sentence: isProven ? provenSentence : guessedSentence,
      evidence: [msg`${from}: ${namedAll(members)}`, ...proofs],
      checks: ["lanes"],
      program: "ring",
      members,
    };
  });
}

/** Evidence from ring heartbeats that the members run this product; empty if only their names suggest it. */
function proofOfProduct(system: string, members: readonly Member[]): Message[] {
  const proven = members.filter((member) => member.system !== undefined);
  if (proven.length === 0) return [];
  return system === "mimir"
    ? [msg`heartbeats in a ring that only Mimir, Cortex, and Pyroscope have: ${namedAll(proven)}`]
    : [msg`heartbeats in a ring that only ${capital(system)} has: ${namedAll(proven)}`];
}

function* twoEnvironments({ from, present }: Pool): Generator<Detection> {
  const sides = [...grouped(present, ({ name }) => environmentOf(name))]
    .filter(([, members]) => members.length > 1)
    .sort(([, one], [, other]) => ownSideFirst(one, other));
  if (sides.length < 2) return;

  const names = sides.map(([name]) => name).sort();
  yield {
    ...merge("pools", ...names),
    subject: UNNAMED_SIDES,
    certainty: "possible",
    sentence: msg`Members of ${listed(names)} are in one pool.`,
    evidence: sides.map(([name, members]) => msg`${from}: ${namedAll(members)} of ${name}`),
    checks: ["lanes"],
    otherExplanation: "intended",
    isByLooks: true,
    members: sides.slice(1).flatMap(([, members]) => members),
  };
}

/** Two clusters of one product have the same keys. Only their start times or repeated pod names show them. */
function* twoClusters({ from, present }: Pool): Generator<Detection> {
  const { own = [], came = [] } = sidesByOrigin(present) ?? {};
  const alive = present.filter(({ state }) => state === "alive");
  const repeated = [...grouped(alive, ({ name }) => hostOf(name))].filter(
    ([, members]) => new Set(members.map(({ ip }) => ip)).size > 1,
  );
  const twins = repeated.flatMap(([, members]) => members);

  if (own.length > 0)
    yield {
      ...merge("pools"),
      subject: UNNAMED_SIDES,
      certainty: "likely",
      sentence: isAlertmanager(present)
        ? msg`${came.length}{One member|# members} of another Alertmanager cluster joined this pool of ${own.length}: two pools merged.`
        : msg`${came.length}{One member|# members} of another cluster joined this pool of ${own.length}: two pools merged.`,
      evidence: [msg`${from}: ${namedAll(came)} came together, and had been running long before`],
      checks: [msg`check whose members these are: two parts of one cluster that reconnect look the same`],
      members: came,
    };
  // One repeated name may be a pod that crashed and started elsewhere.
  else if (repeated.length > 1)
    yield {
      ...merge("pools"),
      subject: UNNAMED_SIDES,
      certainty: "possible",
      sentence: msg`${listed(repeated.map(([host]) => host))} each run at several addresses. Two clusters with the same host names may have merged.`,
      evidence: [msg`${from}: ${namedAll(twins)}`],
      checks: [msg`read the members again in two minutes: after a crash, the old address is gone by then`],
      members: twins,
    };
}

/** The names of Alertmanager's peers are random, but the text may show how many there should be. */
function* morePeersThanDeployed({ from, present }: Pool, { evidence }: Pools): Generator<Detection> {
  const [most] = evidence.counts.filter(({ isDeployed }) => isDeployed).sort((a, b) => b.members - a.members);
  if (most === undefined || present.length <= most.members) return;
  yield {
    ...merge("pools"),
    subject: UNNAMED_SIDES,
    certainty: "possible",
    sentence: msg`This Alertmanager has ${present.length} peers, more than the text shows to be running or configured.`,
    evidence: [msg`${most.from}: at most ${most.members} are expected`, msg`${from}: ${namedAll(present)}`],
    checks: ["lanes"],
    otherExplanation: "intended",
  };
}

/** A store keeps foreign keys after a separation, so pasted keys count only if the names don't show the products. */
function* keysOfTwoProducts(
  { from, system, keys, isLive }: SeenStore,
  pools: readonly Pool[],
): Generator<Detection> {
  const byOwner = grouped(keys, (key) => systemOfRings(ringBit(key)));
  const systems = [...new Set([system, ...byOwner.keys()])].filter((each) => each !== "").sort();
  if (systems.length < 2) return;

  const memberSystems = new Set(
    pools.flatMap(({ ring, present }) => (ring === "instances" ? [] : present.map(systemOfMember))),
  );
  const doNamesDecide = !memberSystems.has("") && systems.some((each) => memberSystems.has(each));
  if (!isLive && doNamesDecide) return;

  yield {
    ...merge("pools", ...systems),
    subject: UNNAMED_SIDES,
    certainty: isLive ? "likely" : "possible",
    sentence: isLive
      ? msg`${listed(systems.map(capital))} both have rings in this pool.`
      : msg`${listed(systems.map(capital))} are in one pool, or once were: one member has the keys of both.`,
    evidence: [...byOwner].map(
      ([owner, own]) => msg`${from}: ${own.at(-1) ?? ""} is a key of ${capital(owner)}`,
    ),
    checks: [isLive ? "members" : "ringLive"],
    program: "ring",
  };
}
