/** Merged pools of Loki, Tempo, Mimir and Alertmanager, by their logs. */
import { isLoopback, parseHostPort, parseIp } from "../../base/address.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { capital } from "../../view/text/formatting.ts";
import { ALERTMANAGER, hostOf, startOfPeer, systemOfName } from "../../view/members/ringRoles.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import { factsOf, type FactOf } from "../evidence/memberEvents.ts";
import type { Detector } from "../model/detector.ts";
import { merge, type Detection } from "../model/finding.ts";
import { isInLane } from "../census/sides.ts";
import { UNNAMED_SIDES } from "../evidence/subjects.ts";
import { grouped, type Pools } from "../model/pools.ts";
import { RUN } from "../model/checks.ts";
import { namesOf } from "../model/words.ts";

export const ringLogs: Detector = {
  *inLog(log, { evidence }) {
    if (!evidence.clues.some(({ isRingOutsideGossip }) => isRingOutsideGossip))
      yield* warningsOfOtherProduct(log);
    yield* joinedAlertmanager(log);
  },
  *inAll(all) {
    yield* joinedOtherPool(all);
    const logs = all.evidence.logs.filter(({ product }) => product === "ring");
    // Where labels refuse gossip, the pools are being separated already.
    const hasLabels = logs.some(({ facts }) =>
      facts.some((fact) => "refusal" in fact && fact.refusal === "label"),
    );
    for (const log of hasLabels ? [] : logs) yield* namesTwoProducts(log);
  },
};

function* warningsOfOtherProduct(log: AgentLog): Generator<Detection> {
  for (const fact of factsOf(log, "otherSystem", "unknownCodec", "ringInstance")) {
    const sign = readSign(fact);
    if (sign === undefined) continue;
    yield {
      ...sign,
      evidence: [msg`${log.from}, line ${fact.line}: the agent warns of it`],
      checks: [msg`${RUN.members("ring")}, and look for names of another system`],
      program: "ring",
      sinceMs: fact.atMs,
    };
    if (sign.certainty === "likely") return;
  }
}

function readSign(
  fact: FactOf<"otherSystem" | "unknownCodec" | "ringInstance">,
): Omit<Detection, "evidence"> | undefined {
  if (fact.kind === "otherSystem") {
    const sentence = msg`An instance in this ring doesn't know ${fact.service}. It is of another system, or has entered the ring with a wrong address.`;
    return { ...merge("pools", fact.service), subject: UNNAMED_SIDES, certainty: "possible", sentence };
  }
  if (fact.kind === "unknownCodec") {
    const sentence = msg`Gossip brought a value in ${fact.codec}, which this program doesn't know. Another product wrote it, or a newer release.`;
    return { ...merge("pools", fact.codec), subject: UNNAMED_SIDES, certainty: "possible", sentence };
  }
  const other = systemOfName(fact.member);
  if (other === "" || other === fact.system) return undefined;
  const sentence = msg`${fact.member}, by name of ${capital(other)}, was in a ring of ${capital(fact.system)}.`;
  return { ...merge("pools", fact.system, other), subject: UNNAMED_SIDES, certainty: "likely", sentence };
}

/** Alertmanager logs each member that joins, and its own peers have no host names. */
function* joinedAlertmanager(log: AgentLog): Generator<Detection> {
  const joins = factsOf(log, "memberJoined");
  if (!joins.some(({ name }) => startOfPeer(name) !== undefined)) return;
  for (const [system, members] of grouped(joins, ({ name }) => systemOfName(name)))
    yield {
      ...merge("pools", ALERTMANAGER, system),
      subject: UNNAMED_SIDES,
      certainty: "likely",
      sentence: msg`Members of ${capital(system)}, by name, joined this pool of Alertmanager.`,
      evidence: [msg`${log.from}, line ${members[0]?.line ?? 0}: ${namesOf(members)}`],
      otherExplanation: "misnamed",
      sinceMs: members[0]?.atMs,
    };
}

/** Finds a log that names members of two products. Other members appear in a log when probes fail. */
function* namesTwoProducts(log: AgentLog): Generator<Detection> {
  const named = factsOf(log, "ringMember");
  const byProduct = grouped(named, ({ member }) => systemOfName(member));
  const writers = new Set(named.filter(({ isSelf }) => isSelf).map(({ member }) => systemOfName(member)));
  if (byProduct.size < 2 || writers.size > 1) return;

  yield {
    ...merge("pools", ...byProduct.keys()),
    subject: UNNAMED_SIDES,
    certainty: "possible",
    sentence: msg`This log names members of ${listed([...byProduct.keys()].sort().map(capital))}. If one member wrote it, they were in one pool.`,
    evidence: [...byProduct.values()]
      .flatMap((facts) => facts.slice(-1))
      .map(({ line, member }) => msg`${log.from}, line ${line}: ${member}`),
    checks: ["ringLive"],
    program: "ring",
  };
}

/** A member's latest start, at which it reached as many members as it has join addresses. */
interface Start {
  readonly from: string;
  readonly member: string;
  readonly join: FactOf<"ringJoin">;
}

function readStarts({ from, facts }: AgentLog): Start[] {
  const latest = new Map<string, Start>();
  let starting: string[] = [];
  let join: Start["join"] | undefined;

  for (const fact of facts) {
    if (fact.kind === "ringJoin") join = fact;
    else if (fact.kind === "ringMember" && fact.isSelf === true) {
      latest.delete(hostOf(fact.member));
      starting.push(fact.member);
    } else if (fact.kind === "ringJoined") {
      // The lines of two members that start at once can't be told apart.
      const member = new Set(starting.map(hostOf)).size === 1 ? starting.at(-1) : undefined;
      if (member !== undefined && join !== undefined && fact.reached >= join.addresses.length)
        latest.set(hostOf(member), { from, member, join });
      starting = [];
      join = undefined;
    }
  }
  return [...latest.values()];
}

/** The IP of a join address; "" for a host name or a loopback address. */
function seedIp(address: string): string {
  const place = parseHostPort(address, PRODUCTS.ring.gossipPort);
  const ip = parseIp(place.ok ? place.value.host : "");
  return ip.ok && !isLoopback(ip.value) ? ip.value : "";
}

/** A member joined two lanes, another product's name, or an address that another product joined too. */
function* joinedOtherPool({ evidence, lanes }: Pools): Generator<Detection> {
  const joinedBy = new Map<string, Start>();
  for (const start of evidence.logs.flatMap(readStarts)) {
    const { member, join } = start;
    const ips = join.addresses.map(seedIp).filter((ip) => ip !== "");

    // With a lane for each /16, it joined 10.1.0.1 and 10.2.0.1.
    const [one, other] = lanes
      .filter((lane) => ips.some((ip) => isInLane(lane, { ip })))
      .map(({ name }) => name);
    if (one !== undefined && other !== undefined)
      yield joined([one, other], [start], msg`${member} joined members of the lanes ${one} and ${other}.`);

    // loki-0 joined tempo-gossip, or an address that tempo-0 joined too.
    const ownSystem = systemOfName(member);
    if (ownSystem === "") continue;
    for (const address of join.addresses) {
      const earlierJoiner = joinedBy.get(address);
      const seedSystem = systemOfName(earlierJoiner?.member ?? address.split(".")[0] ?? "");
      const sides = [ownSystem, seedSystem].sort();

      if (seedSystem === "" || seedSystem === ownSystem) {
        if (seedIp(address) !== "") joinedBy.set(address, start);
      } else if (earlierJoiner === undefined)
        yield joined(
          sides,
          [start],
          msg`A member of ${capital(ownSystem)} joined ${address}, by name one of ${capital(seedSystem)}.`,
        );
      else
        yield joined(
          sides,
          [earlierJoiner, start],
          msg`Members of ${listed(sides.map(capital))} both joined ${address}.`,
        );
    }
  }
}

function joined(sides: readonly string[], starts: readonly Start[], sentence: Message): Detection {
  // A name may stand for many members, so the count doesn't prove that each address answered.
  const hasNames = starts.some(({ join }) => join.addresses.some((address) => seedIp(address) === ""));
  return {
    ...merge("pools", ...sides),
    subject: UNNAMED_SIDES,
    certainty: hasNames ? "possible" : "likely",
    sentence,
    evidence: starts.map(
      ({ from, member, join }) => msg`${from}, line ${join.line}: ${member} joins ${join.addresses.join()}`,
    ),
    checks: ["ringLive"],
    program: "ring",
    sinceMs: starts.at(-1)?.join.atMs,
  };
}
