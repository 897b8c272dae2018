/** One side lists the other, but not the reverse. Only the lists of both sides, or a log, can show that. */
import { hostIn, portIn } from "../../base/hostPort.ts";
import { ENGLISH, listed, msg, textOf } from "../../base/message.ts";
import { stateBetween } from "../census/raftBetween.ts";
import { isListedTogether } from "../census/raftState.ts";
import type { Evidence } from "../evidence/evidence.ts";
import type { Member } from "../evidence/member.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import { factsOf } from "../evidence/memberEvents.ts";
import { aboutSides, aboutSidesInLog } from "../evidence/subjects.ts";
import { areTwoViews, counterparts, membersByName, missingFrom } from "../model/comparison.ts";
import type { Detector } from "../model/detector.ts";
import { merge, type Detection } from "../model/finding.ts";
import { grouped, isComplete, mayBeBridgeList, type Pool, type Pools } from "../model/pools.ts";
import { raftBetween } from "../model/raftGroups.ts";
import { namesOf } from "../model/words.ts";

/** An agent that still doesn't list a live member after this many ms must be refusing that member. */
const LAG_MS_MAX = { lan: 90_000, wan: 180_000 } as const;
/** One refusal may be a single failed join. This many show that the other side keeps gossiping. */
const REFUSALS_MIN = 3;

export const oneSidedMerge: Detector = {
  *inPool(pool, all) {
    yield* betweenReporters(pool, all);
    if (!isComplete(pool) || mayBeBridgeList(pool)) return;
    for (const other of counterparts(pool, all).filter(isComplete)) yield* betweenLists(pool, other, all);
  },
  *inLog(log) {
    yield* refusedGossip(log);
    yield* foreignGossip(log);
  },
};

function oneSided(listers: readonly Member[], members: readonly Member[]) {
  const from = namesOf(listers);
  const to = namesOf(members);
  return {
    ...merge("one-sided", textOf(from, ENGLISH), textOf(to, ENGLISH)),
    subject: aboutSides(listers, members),
    sentence: msg`The side of ${from} lists ${to}, but not the reverse.`,
    checks: [
      msg`list the members on both again after two minutes, and look for refusals in the log of the side that does not list the other`,
    ],
    members,
  } as const;
}

/** Members of a watched pool that were asked directly. One finding, however many pairs show it. */
function* betweenReporters(pool: Pool, { evidence }: Pools): Generator<Detection> {
  const { from, plane } = pool;
  const pairs = evidence.oneSided.filter(({ forMs }) => forMs >= LAG_MS_MAX[plane]);
  const [first] = pairs;
  if (first === undefined) return;

  const listers = pairs.map(({ lister }) => lister);
  const others = [...new Map(pairs.map(({ unlisting }) => [unlisting.name, unlisting])).values()];
  yield {
    ...oneSided(listers, others),
    ...merge("one-sided", from),
    raft: raftBetween(pool, listers, others, evidence.raft),
    certainty: pairs.some(({ forMs }) => forMs >= 2 * LAG_MS_MAX[plane]) ? "certain" : "likely",
    evidence: [
      msg`${first.lister.name} lists ${first.unlisting.name} as alive`,
      msg`${first.unlisting.name}, asked itself, has not listed ${first.lister.name} for more than ${Math.floor(first.forMs / 60_000)}{one minute|# minutes}`,
    ],
  };
}

/**
 * Whether a member of one side, asked itself, lists one of the other. After a1 has joined b1, b2 can miss the news until its
 * next push/pull, half a minute later. But b1 lists a1 at once, so that merge has two sides.
 */
function anyLists(side: readonly Member[], others: readonly Member[], { signals }: Evidence): boolean {
  const reporters = new Set(side.map(({ name }) => name));
  const names = new Set(others.map(({ name }) => name));
  return signals
    .flatMap((pool) => pool.signals)
    .some(
      (each) =>
        each.kind === "list" && reporters.has(each.reporter) && each.alive.some((name) => names.has(name)),
    );
}

/** The shorter list may just be older, so a difference counts only between two agents, or if a log has refusals. */
function* betweenLists(larger: Pool, smaller: Pool, { evidence }: Pools): Generator<Detection> {
  const missing = missingFrom(smaller, larger);
  if (missing.length === 0 || [...missing, ...smaller.members].some(({ ip }) => ip === "")) return;

  const shared = larger.present.filter(({ name }) => membersByName(smaller).has(name));
  const refusals = evidence.logs
    .flatMap((log) => factsOf(log, "refusedHere"))
    .filter(({ member, from }) => missing.some(({ name, ip }) => name === member || ip === hostIn(from)));
  const [refusal] = refusals;
  if (refusal === undefined && !areTwoViews(larger, smaller)) return;

  // Servers that share a Raft see each other.
  if (isListedTogether(stateBetween({ a: shared, b: missing }, evidence.raft))) return;

  const isRefused = refusals.length >= REFUSALS_MIN && !smaller.isLoose;
  const lacksReporter = missing.some(({ name }) => name === larger.reporter);
  const likelihood = lacksReporter || refusal !== undefined ? "likely" : "possible";
  yield {
    ...oneSided(missing, shared),
    raft: raftBetween(larger, missing, shared, evidence.raft),
    certainty: isRefused ? "certain" : likelihood,
    otherExplanation: refusal === undefined && anyLists(shared, missing, evidence) ? "spreading" : undefined,
    evidence: [
      msg`${larger.from} names both ${namesOf(missing)} and ${namesOf(shared)}`,
      msg`${smaller.from} names ${shared.length}{one member|# members} of them and none of ${namesOf(missing)}`,
      refusal ? msg`that side's log: line ${refusal.line}, ${refusal.text}, ${refusals.length} times` : "",
    ],
  };
}

/**
 * An agent whose gossip is refused here again and again must list this agent as a member. Gossip that this agent's keys
 * can't decrypt doesn't count: that is how its own pool looks after it has missed a key rotation.
 */
function* refusedGossip(log: AgentLog): Generator<Detection> {
  const refused = factsOf(log, "refusedHere");
  const gossip = [
    ...factsOf(log, "strangerHeard"),
    ...refused.filter(({ refusal, from }) => refusal === "addressNotAllowed" && portIn(from) !== undefined),
  ];

  for (const [ip, facts] of grouped(gossip, ({ from }) => hostIn(from))) {
    const [first] = facts;
    if (facts.length < REFUSALS_MIN || first === undefined) continue;

    const name = refused.find(({ from, member }) => from === ip && member !== "")?.member ?? msg`an agent`;
    yield {
      ...merge("one-sided", `${log.reporter || log.from}/${ip}`),
      subject: aboutSidesInLog(log),
      certainty: "likely",
      sentence: msg`${name} at ${ip} gossips with this agent as with a member, but is refused here.`,
      evidence: [
        msg`${log.from}, line ${first.line}: gossip from ${ip} refused, ${facts.length} times in all`,
        first.kind === "refusedHere"
          ? first.text
          : msg`it cannot be read: one side is encrypted, the other not, or the keys differ`,
      ],
      otherExplanation: facts.some(({ kind }) => kind === "refusedHere") ? undefined : "otherKey",
      checks: [msg`list the members on ${ip}: certain if it lists this agent`],
      sinceMs: first.atMs,
    };
  }
}

/** If gossip keeps naming members of another datacenter, some member of this pool is in theirs too. */
function* foreignGossip(log: AgentLog): Generator<Detection> {
  const ignored = factsOf(log, "refusedHere").filter(
    ({ refusal, from }) => refusal === "wrongDatacenter" && from === "",
  );
  const [first] = ignored;
  if (first === undefined || ignored.length < REFUSALS_MIN) return;

  const names = [...new Set(ignored.map(({ member }) => member))].sort();
  yield {
    ...merge("one-sided", `${log.reporter || log.from}/${names[0] ?? ""}`),
    subject: aboutSidesInLog(log),
    certainty: "possible",
    sentence: msg`${listed(names)} of another datacenter ${names.length}{is|are} gossiped into this pool and refused. This is a one-sided merge, or a bridging agent.`,
    evidence: [msg`${log.from}, line ${first.line}: ${first.text}, ${ignored.length} times in all`],
    checks: [
      msg`run \`consul members\` here and look for Type unknown (a bridging agent). Run \`consul members -wan\` in the other datacenter (a one-sided merge if it lists this one)`,
    ],
    sinceMs: first.atMs,
  };
}
