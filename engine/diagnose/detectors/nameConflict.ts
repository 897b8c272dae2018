/** Trouble with names: two living agents claim one, often one on each side of a mix, or a dead one comes back. */
import { formatAddress } from "../../base/address.ts";
import { listed, msg } from "../../base/message.ts";
import type { LogFact } from "../evidence/logFact.ts";
import type { Finding } from "../verdict/finding.ts";
import { sharesMember, type Pools } from "../verdict/pools.ts";

/** If an agent restarts with a new address, the whole pool knows that address after at most this time, ms. */
const LASTING_MS = 120_000;

export function* nameConflict(pools: Pools): Generator<Finding> {
  yield* inLogs(pools);
  yield* inClaims(pools);
  yield* betweenLists(pools);
}

/** A machine that returned with a new address conflicts for seconds. Two agents conflict for as long as both run. */
function* inLogs({ evidence }: Pools): Generator<Finding> {
  for (const log of evidence.logs) {
    for (const [name, all] of conflictsByName(log.facts)) {
      const own = all.filter((each) => !hasMoved(each, log.facts));
      const [first] = own;
      if (first === undefined) continue;
      const lastMs = own.at(-1)?.atMs ?? 0;
      const isLasting = first.atMs !== undefined && lastMs - first.atMs >= LASTING_MS;
      yield conflict(name, [first.mine, first.theirs], {
        certainty: isLasting ? "certain" : "likely",
        evidence: [msg`${log.from}, line ${first.line}: the agent itself reports the conflict`],
        sinceMs: first.atMs,
      });
    }
  }
}

/** The agent was gone from its old address soon after: the one at the new address is the same. */
function hasMoved({ name, mine, line }: AddressConflict, facts: readonly LogFact[]): boolean {
  const ip = mine.slice(0, mine.lastIndexOf(":")).replace(/^\[|\]$/g, "");
  return facts.some((fact) => fact.line > line && isGone(fact) && fact.name === name && fact.ip === ip);
}

function isGone(fact: LogFact): fact is Extract<LogFact, { readonly name: string; readonly ip: string }> {
  return ["memberFailed", "memberLeft", "memberForced", "memberReaped"].includes(fact.kind);
}

type AddressConflict = LogFact & { readonly kind: "addressConflict" };

function conflictsByName(facts: readonly LogFact[]): ReadonlyMap<string, AddressConflict[]> {
  const byName = new Map<string, AddressConflict[]>();
  for (const fact of facts) {
    if (fact.kind !== "addressConflict") continue;
    const known = byName.get(fact.name);
    if (known === undefined) byName.set(fact.name, [fact]);
    else known.push(fact);
  }
  return byName;
}

function* inClaims({ evidence, pools }: Pools): Generator<Finding> {
  for (const claim of evidence.claims) {
    const members = pools.flatMap(({ members }) =>
      members.filter(({ id }) => id === claim.id && id !== undefined),
    );
    yield {
      ...conflict(claim.name, claim.addresses, {
        certainty: "likely",
        evidence: claim.evidence,
        sinceMs: claim.sinceMs,
      }),
      members,
    };
  }
}

/** Two lists that share a member belong to one pool. There, a name should have only one address. */
function* betweenLists({ pools }: Pools): Generator<Finding> {
  for (const [index, one] of pools.slice(0, -1).entries()) {
    const addresses = new Map(one.present.map((member) => [member.name, member]));
    for (const other of pools.slice(index + 1)) {
      // One agent has one address for a name at a time, so two lists of it are from before and after a move.
      if (!sharesMember(one, other) || (one.reporter !== "" && one.reporter === other.reporter)) continue;
      for (const theirs of other.present) {
        const mine = addresses.get(theirs.name);
        if (mine === undefined || mine.ip === "" || theirs.ip === "") continue;
        // One node ID is one agent that moved, unless two hosts are known to see it in two places.
        const isMoved = mine.agent.nodeId !== "" && mine.agent.nodeId === theirs.agent.nodeId;
        if (isMoved && (one.reporter === "" || other.reporter === "")) continue;
        // A catalog has no ports.
        if (mine.ip === theirs.ip && (mine.port === theirs.port || mine.port === 0 || theirs.port === 0))
          continue;
        yield {
          ...conflict(theirs.name, [formatAddress(mine), formatAddress(theirs)], {
            certainty: "likely",
            evidence: [`${one.from}: ${formatAddress(mine)}`, `${other.from}: ${formatAddress(theirs)}`],
            sinceMs: undefined,
          }),
          members: [mine, theirs],
        };
      }
    }
  }
}

function conflict(
  name: string,
  addresses: readonly string[],
  { certainty, evidence, sinceMs }: Pick<Finding, "certainty" | "evidence" | "sinceMs">,
): Finding {
  return {
    id: `name/${name}`,
    kind: "nameConflict",
    certainty,
    sentence: msg`The name ${name} is claimed by two agents, at ${listed(addresses)}.`,
    evidence,
    checks:
      certainty === "certain"
        ? []
        : [msg`look for \`Conflicting address for\` in the logs, or ask both addresses for their node name`],
    step: "renameOne",
    members: [],
    sinceMs,
  };
}

// A dead name comes back: one member missed the leave, and spreads the name again with its next push/pull.
// Source: hashicorp/consul issues 9962 and 21633.

/** If a name came back only once, perhaps its machine did. */
const TIMES_MIN = 2;

export function* deadNameReturns({ evidence, pools }: Pools): Generator<Finding> {
  for (const { name, id, atMs, by, keptBy, times } of evidence.returns) {
    if (times < TIMES_MIN) continue;
    yield {
      id: `returns/${name}`,
      kind: "deadNameReturns",
      certainty: "likely",
      sentence: msg`${name} was gone and came back ${times} times without being alive. ${by} re-added it last.`,
      evidence: [
        msg`reported by ${by} after others had dropped the name`,
        ...(keptBy.length === 0 ? [] : [msg`never dropped by ${listed(keptBy)}`]),
      ],
      checks: [msg`look for EventMember lines about ${name} in the log of ${by}, and read its member list`],
      step: "askKeepers",
      members: pools.flatMap(({ members }) => members.filter((member) => member.id === id)),
      sinceMs: atMs,
    };
  }
}
