/** Kind `one-sided`: one side lists the other, but not the reverse. Only the lists of both sides, or a log, can show it. */
import { ENGLISH, listed, msg, textOf, type Message } from "../../base/message.ts";
import type { SeenMember } from "../evidence/evidence.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import { firstSeen, type Certainty, type Finding } from "../verdict/finding.ts";
import type { Pool, Pools } from "../verdict/pools.ts";
import { namesOf } from "../verdict/words.ts";
import { plainMembersOf } from "./plainMember.ts";
import { stateBetween } from "./raftState.ts";

/** A living member is known everywhere within about a minute. An agent whose answers lack it for this time refuses it, ms. */
const LAGGING_MS_MAX = { lan: 90_000, wan: 180_000 } as const;

/** One refusal may be a single failed join. This many show that the other side goes on gossiping. */
const REFUSALS_MIN = 3;

export function* oneSidedMerges(pools: Pools): Generator<Finding> {
  yield* asked(pools);
  yield* betweenLists(pools);
}

/** Compares members that were asked directly. Makes one finding per pool, however many pairs show it. */
function* asked({ evidence, pools }: Pools): Generator<Finding> {
  const [pool] = pools;
  const lagging = LAGGING_MS_MAX[pool?.poolType ?? "wan"];
  const pairs = evidence.oneSided.filter(({ forMs }) => forMs >= lagging);
  const [first] = pairs;
  if (pool === undefined || first === undefined) return;
  const unlisting = unique(pairs.map((pair) => pair.unlisting));
  const certainty = pairs.some(({ forMs }) => forMs >= 2 * lagging) ? "certain" : "likely";
  yield {
    ...half(certainty, namesOf(unique(pairs.map(({ lister }) => lister))), namesOf(unlisting), unlisting, [
      msg`${first.lister.name} lists ${first.unlisting.name} as alive`,
      msg`${first.unlisting.name}, asked itself, has not listed ${first.lister.name} for more than ${Math.floor(first.forMs / 60_000)}{one minute|# minutes}`,
    ]),
    id: `mix/H/${pool.from}`,
  };
}

function unique(members: readonly SeenMember[]): SeenMember[] {
  return [...new Map(members.map((member) => [member.name, member])).values()];
}

function* betweenLists({ pools, evidence }: Pools): Generator<Finding> {
  for (const lister of pools) {
    for (const other of pools) {
      const sides = lister === other ? undefined : sidesOf(lister, other);
      // Where one Raft holds both, the shorter list is only older.
      if (sides === undefined || stateBetween(sides.shared, sides.unlisted, evidence.raft) === "merged")
        continue;
      const refusal = refusalOf(
        evidence.logs.flatMap(({ facts }) => facts),
        sides.unlisted,
      );
      const isTold = sides.unlisted.some(({ name }) => name === lister.reporter);
      const isRefused = (refusal?.times ?? 0) >= REFUSALS_MIN && !lister.isLoose && !other.isLoose;
      const certainty: Certainty = isRefused
        ? "certain"
        : isTold || refusal !== undefined
          ? "likely"
          : "possible";
      yield half(certainty, namesOf(sides.unlisted), namesOf(sides.shared), sides.shared, [
        msg`${lister.from} names both ${namesOf(sides.unlisted)} and ${namesOf(sides.shared)}`,
        msg`${other.from} names ${sides.shared.length}{one member|# members} of them and none of ${namesOf(sides.unlisted)}`,
        ...(refusal === undefined
          ? []
          : [
              msg`that side's log: line ${refusal.first.line}, ${refusal.first.text}, ${refusal.times} times`,
            ]),
      ]);
    }
  }
}

/** The members of `lister` that `other` lists too, and those that it lacks. Undefined if `other` lists anybody else. */
function sidesOf(
  lister: Pool,
  other: Pool,
): { readonly shared: SeenMember[]; readonly unlisted: SeenMember[] } | undefined {
  if (lister.poolType !== other.poolType || !isWhole(lister) || !isWhole(other)) return undefined;
  // One agent's lists are of two times.
  if (lister.reporter !== "" && lister.reporter === other.reporter) return undefined;
  if (lister.product !== other.product || plainMembersOf(lister).length > 0) return undefined;
  const [inLister, inOther] = [keysOf(lister.present), keysOf(other.members)];
  const shared = lister.present.filter((member) => inOther.has(keyOf(member)));
  if (shared.length === 0 || shared.length === lister.present.length) return undefined;
  // A name at another address is no missing member: it moved, or two agents have it.
  const names = new Set(other.members.map(({ name }) => name));
  const unlisted = lister.present.filter(({ name }) => !names.has(name));
  if (unlisted.length === 0) return undefined;
  const isSubset = other.present.every((member) => inLister.has(keyOf(member)));
  return isSubset ? { shared, unlisted } : undefined;
}

/** Whether it means something that the list does not name a member at its address. */
function isWhole({ isPartial, coverage, members }: Pool): boolean {
  return !isPartial && coverage.unread.length === 0 && members.every(({ ip }) => ip !== "");
}

function keyOf({ name, ip }: SeenMember): string {
  return `${name} ${ip}`;
}

/** Keys are kept, because each list is compared with every other one. */
const keysMade = new WeakMap<readonly SeenMember[], ReadonlySet<string>>();

function keysOf(members: readonly SeenMember[]): ReadonlySet<string> {
  const known = keysMade.get(members) ?? new Set(members.map(keyOf));
  keysMade.set(members, known);
  return known;
}

/** The first log line that refuses one of these members, and the number of such lines. */
function refusalOf(
  facts: readonly LogFact[],
  members: readonly SeenMember[],
): { readonly first: LogFact & { readonly text: string }; readonly times: number } | undefined {
  const refused = facts.flatMap((fact) => {
    if (fact.kind !== "refusedHere") return [];
    const ip = fact.from.replace(/:\d+$/, "");
    const isOne = members.some(
      (member) => member.name === fact.member || (member.ip !== "" && member.ip === ip),
    );
    return isOne ? [fact] : [];
  });
  const [first] = refused;
  return first === undefined ? undefined : { first, times: refused.length };
}

function half(
  certainty: Certainty,
  listers: Message,
  unlisting: Message,
  members: readonly SeenMember[],
  evidence: readonly Message[],
): Finding {
  return {
    id: `mix/H/${[listers, unlisting]
      .map((names) => textOf(names, ENGLISH))
      .sort()
      .join("/")}`,
    kind: "one-sided",
    certainty,
    sentence: msg`One-sided merge: the side of ${listers} lists ${unlisting}, but not the reverse.`,
    evidence,
    checks:
      certainty === "certain"
        ? []
        : [
            msg`run \`consul members\` (or \`serf members\`) on both again after two minutes, and look for refusals in the log of the side that does not list the other`,
          ],
    step: "correctSetting",
    members,
    sinceMs: firstSeen(members),
  };
}

/** Gossip is repeated; a stray packet or a single failed join is not. */
const TIMES_MIN = 3;

/** Kind `one-sided`, from one log: an agent that is refused here goes on gossiping, so it must list this one as a member. */
export function* oneSidedMergesInLogs({ evidence }: Pools): Generator<Finding> {
  for (const log of evidence.logs) yield* [...gossipOfRefused(log), ...foreignGossip(log)];
}

/** Finds gossip that this agent could not read or did not allow, by source address. */
function* gossipOfRefused(log: AgentLog): Generator<Finding> {
  const heard = new Map<string, LogFact[]>();
  for (const fact of log.facts) {
    const isGossip =
      fact.kind === "strangerHeard" ||
      (fact.kind === "refusedHere" && fact.refusal === "addressNotAllowed" && /:\d+$/.test(fact.from));
    if (!isGossip) continue;
    const ip = fact.from.replace(/:\d+$/, "");
    heard.set(ip, [...(heard.get(ip) ?? []), fact]);
  }
  for (const [ip, facts] of heard) {
    const [first] = facts;
    if (facts.length < TIMES_MIN || first === undefined) continue;
    const name = memberAt(log, ip);
    yield halfFinding(log, ip, first, {
      sentence: msg`One-sided merge: ${name} at ${ip} gossips with this agent as with a member, but is refused here.`,
      evidence: [
        msg`${log.from}, line ${first.line}: gossip from ${ip} refused, ${facts.length} times in all`,
        ...(first.kind === "refusedHere"
          ? [first.text]
          : [msg`it cannot be read: one side is encrypted, the other not, or the keys differ`]),
      ],
      checks: [msg`run \`consul members\` (or \`serf members\`) on ${ip}: certain if it lists this agent`],
    });
  }
}

/** Gossip here keeps naming members of another datacenter, so some member of this pool must be in theirs too. */
function* foreignGossip(log: AgentLog): Generator<Finding> {
  const ignored = log.facts.filter(
    (fact): fact is Extract<LogFact, { readonly kind: "refusedHere" }> =>
      fact.kind === "refusedHere" && fact.refusal === "wrongDatacenter" && fact.from === "",
  );
  const [first] = ignored;
  if (first === undefined || ignored.length < TIMES_MIN) return;
  const names = [...new Set(ignored.map(({ member }) => member))];
  yield halfFinding(log, names.sort()[0] ?? "", first, {
    sentence: msg`${listed(names)} of another datacenter ${names.length}{is|are} gossiped into this pool and refused. This is a one-sided merge, or a bridging agent.`,
    evidence: [msg`${log.from}, line ${first.line}: ${first.text}, ${ignored.length} times in all`],
    checks: [
      msg`run \`consul members\` here and look for Type unknown (a bridging agent). Run \`consul members -wan\` in the other datacenter (a one-sided merge if it lists this one)`,
    ],
  });
}

function halfFinding(
  log: AgentLog,
  whom: string,
  { atMs }: LogFact,
  rest: Pick<Finding, "sentence" | "evidence" | "checks">,
): Finding {
  return {
    id: `mix/H/${log.reporter === "" ? log.from : log.reporter}/${whom}`,
    kind: "one-sided",
    certainty: rest.evidence.length > 1 ? "likely" : "possible",
    ...rest,
    step: "correctSetting",
    members: [],
    sinceMs: atMs,
  };
}

function memberAt({ facts }: AgentLog, ip: string): Message {
  for (const fact of facts) {
    if (fact.kind === "refusedHere" && fact.from === ip && fact.member !== "") return fact.member;
  }
  return msg`an agent`;
}
