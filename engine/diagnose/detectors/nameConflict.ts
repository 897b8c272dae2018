/** Trouble with names: two living agents claim one, or the name of a removed member comes back. */
import { ipOf } from "../../base/hostPort.ts";
import { formatAddress } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import { listed, msg } from "../../base/message.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import { isPresent, type Member } from "../evidence/member.ts";
import {
  factsOf,
  lastEventOf,
  lastLabel,
  memberEvents,
  type FactOf,
  type LoggedMemberEvent,
} from "../evidence/memberEvents.ts";
import { aboutMembers, aboutNames } from "../evidence/subjects.ts";
import { areTwoViews, counterparts, membersByName } from "../model/comparison.ts";
import type { Detector } from "../model/detector.ts";
import type { Detection } from "../model/finding.ts";
import { grouped, isRing, type Pool } from "../model/pools.ts";

/** After an agent restarts with a new address, the whole pool knows that address within this time, ms. */
const MOVE_MS_MAX = 120_000;

/** "Conflicting address for web-3. Mine: 10.1.0.3:8301 Theirs: 10.1.0.9:8301" */
type Conflict = FactOf<"addressConflict">;

interface Move {
  readonly old: string;
  readonly now: string;
}

export const nameConflict: Detector = {
  *inLog(log, { evidence }) {
    const open = factsOf(log, "addressConflict").filter((fact) => !isSettled(fact, log));
    for (const conflicts of grouped(open, ({ name }) => name).values())
      yield* inLog(conflicts, log, evidence.logs);
  },

  *inPool(pool, all) {
    // The members of a watched pool have told us both addresses.
    for (const { id, name, addresses, evidence, sinceMs } of all.evidence.claims) {
      const members = pool.members.filter((member) => member.id === id && id !== undefined);
      yield { ...conflict(name, addresses), subject: aboutMembers(members), evidence, members, sinceMs };
    }

    for (const other of counterparts(pool, all))
      if (areTwoViews(pool, other)) yield* betweenLists(pool, other);
  },
};

/** One agent lists web-3 as alive at 10.1.0.3, and another at 10.1.0.9. */
function* betweenLists(pool: Pool, other: Pool): Generator<Detection> {
  for (const mine of pool.present) {
    const theirs = membersByName(other).get(mine.name);
    if (theirs === undefined || !isPresent(theirs) || mayHaveOneAddress(mine, theirs)) continue;

    yield {
      ...conflict(mine.name, [formatAddress(mine), formatAddress(theirs)]),
      subject: aboutMembers([mine, theirs]),
      evidence: [`${pool.from}: ${formatAddress(mine)}`, `${other.from}: ${formatAddress(theirs)}`],
      members: [mine, theirs],
    };
  }
}

function mayHaveOneAddress(a: Member, b: Member): boolean {
  if (a.ip === "" || b.ip === "") return true;
  return a.ip === b.ip && (a.port === b.port || a.port === 0 || b.port === 0);
}

const eventsByName = memoize((log: AgentLog) =>
  grouped(
    factsOf(log, "memberJoined", "memberFailed", "memberLeft", "memberForced", "memberReaped"),
    ({ name }) => name,
  ),
);

/** Later in the log, the member joins at its new address, or is gone from the old one. It had only moved. */
function isSettled({ name, mine, theirs, line }: Conflict, log: AgentLog): boolean {
  const settles = ({ kind, ip }: LoggedMemberEvent): boolean =>
    kind === "memberJoined" ? ip === ipOf(theirs) && ip !== ipOf(mine) : ip === ipOf(mine);
  return (eventsByName(log).get(name) ?? []).some((event) => event.line > line && settles(event));
}

/** Judges the open conflicts about one name. */
function* inLog(
  conflicts: readonly Conflict[],
  log: AgentLog,
  logs: readonly AgentLog[],
): Generator<Detection> {
  const [first] = conflicts;
  if (first === undefined) return;
  const { name, mine, theirs, line, atMs } = first;

  const isOldGone = conflicts.some((each) => each.isOldGone) || isGoneFromOldAddress(first, log);
  const move = isOldGone ? { old: mine, now: theirs } : moveInLan(first, log, logs);
  const isLasting = (conflicts.at(-1)?.atMs ?? 0) - (atMs ?? Infinity) >= MOVE_MS_MAX;

  // web-3 failed at 10.1.0.3 and started at 10.1.0.9, and the pool hasn't caught up yet.
  if (move !== undefined && !isLasting) {
    yield {
      id: `moved/${name}`,
      kind: "moved",
      subject: aboutNames([name]),
      certainty: "likely",
      sentence: msg`${name} was gone from ${move.old} and came back at ${move.now}. The pool keeps the old address for a short time.`,
      evidence: [msg`${log.from}, line ${line}: the old holder of the name was no longer alive`],
    };
    return;
  }

  // Both may run. After minutes of this, they do.
  yield {
    ...conflict(name, [mine, theirs]),
    certainty: isLasting ? "certain" : "likely",
    evidence: [msg`${log.from}, line ${line}: the agent itself reports the conflict`],
    sinceMs: atMs,
  };
}

function isGoneFromOldAddress({ name, mine }: Conflict, log: AgentLog): boolean {
  const last = memberEvents(log).findLast((event) => event.name === name && event.ip === ipOf(mine));
  return last !== undefined && last.kind !== "memberJoined";
}

/** A conflict in Consul's WAN pool is a move if the LAN pool had that server at one address, and now has the other. */
function moveInLan(
  { name, mine, theirs }: Conflict,
  log: AgentLog,
  logs: readonly AgentLog[],
): Move | undefined {
  const node = nodeOfWanName(name, lastLabel(name));
  if (log.product !== "consul" || node === undefined) return undefined;

  const addressIn = (run: AgentLog): string | undefined =>
    [mine, theirs].find((address) => ipOf(address) === lastEventOf(run, node)?.ip);
  const before = logs.findLast(({ from, run }) => from === log.from && run < log.run);
  const old = before?.isOutdated && addressIn(before);
  const now = addressIn(log);
  return old === undefined || now === undefined || old === now ? undefined : { old, now };
}

function conflict(name: string, addresses: readonly string[]): Omit<Detection, "evidence"> {
  return {
    id: `name/${name}`,
    kind: "nameConflict",
    subject: aboutNames([name]),
    certainty: "likely",
    sentence: msg`The name ${name} is claimed by two agents, at ${listed(addresses)}.`,
    checks: [
      msg`look for \`Conflicting address for\` in the logs, or ask both addresses for their node name`,
    ],
  };
}

/**
 * One member missed a leave, and spreads the name again with each push/pull. If a name came back only once,
 * perhaps its machine did. Source: hashicorp/consul issues 9962 and 21633.
 */
export const deadNameReturns: Detector = {
  *inPool(pool, { evidence }) {
    for (const { name, id, atMs, by, keptBy, times } of isRing(pool) ? [] : evidence.returns)
      if (times > 1)
        yield {
          id: `returns/${name}`,
          kind: "deadNameReturns",
          subject: aboutNames([name]),
          certainty: "likely",
          sentence: msg`${name} was gone and came back ${times} times without being alive. ${by} re-added it last.`,
          evidence: [
            msg`reported by ${by} after others had dropped the name`,
            keptBy.length === 0 ? "" : msg`never dropped by ${listed(keptBy)}`,
          ],
          checks: [
            msg`look for EventMember lines about ${name} in the log of ${by}, and read its member list`,
          ],
          members: pool.members.filter((member) => member.id === id),
          sinceMs: atMs,
        };
  },
};
