/**
 * Decides which packets each side must drop, and why, independent of any firewall format. The hosts of each
 * side drop incoming packets from the other side's addresses to their gossip ports. SSH and all other ports
 * stay open, unless the user chose to block whole addresses.
 */
import type { Cidr } from "../../base/address.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { coverAddresses, EXACT, familyOf } from "./cidrs.ts";
import type { Roster } from "./roster.ts";
import { commentText, fingerprint, lineText, slug } from "./plainText.ts";
import { GOSSIP_ONLY, portGroups, type PortChoice } from "./ports.ts";
import { isRaftUndecided, refusalOf, type PolicyRefusal } from "./refusal.ts";
import {
  namesOfSplit,
  splitMembers,
  type SideKey,
  type SidesRule,
  type Split,
} from "../../diagnose/census/sides.ts";
import { mayShareRaft } from "../../diagnose/evidence/raft.ts";
import type { Policy, PolicyOptions, Side, DropRule } from "./policy.ts";
import { warningsOf } from "./warnings.ts";

export function buildPolicy(
  roster: Roster,
  rule: SidesRule,
  chosen: PolicyOptions,
): Result<Policy, PolicyRefusal> {
  const split = splitMembers(roster.members, rule);
  const refusal = refusalOf(roster, split, rule, chosen);
  if (refusal !== undefined) return fail(refusal);

  const options = { ...chosen, ports: neededPorts(roster, split, rule, chosen) };
  const known = [
    ...roster.members.map(({ ip }) => ip),
    ...(roster.bystanders ?? []),
    ...options.observerIps,
  ].filter((ip) => ip !== "");
  const names = namesOfSplit(rule, split, roster.kind);
  const side = (key: SideKey): Side => {
    const members = split[key];
    const own = new Set(members.map(({ ip }) => ip).filter((ip) => ip !== ""));
    const ips = [...own];
    const foreign = known.filter((ip) => !own.has(ip));
    return {
      key,
      name: commentText(names[key], 40),
      members,
      ips,
      ranges: coverAddresses(ips, foreign, options.widening),
      ports: portGroups(members, roster.kind, roster.plane, options.ports),
    };
  };
  const a = side("a");
  const b = side("b");
  const statements = [...statementsOn(a, b), ...statementsOn(b, a)].map((statement, index) => ({
    ...statement,
    number: index + 1,
  }));
  return ok({
    id: policyId(roster, rule),
    revision: fingerprint(JSON.stringify(statements)),
    pool: commentText(roster.name, 80),
    kind: roster.kind,
    plane: roster.plane,
    a,
    b,
    statements,
    warnings: warningsOf(roster, split, a, b, options),
    confirmWithinSeconds: options.confirmWithinSeconds,
    written: lineText(options.written),
  });
}

/** Default options: gossip ports only, exact ranges, undone after a minute unless confirmed. */
export const CAREFUL: PolicyOptions = {
  ports: GOSSIP_ONLY,
  widening: EXACT,
  observerIps: [],
  isRaftChecked: false,
  confirmWithinSeconds: 60,
  written: "",
};

/** The chosen ports, and those without which the sides would stay connected. */
function neededPorts(
  roster: Roster,
  split: Split,
  rule: SidesRule,
  { ports, hasExactPorts = false }: PolicyOptions,
): PortChoice {
  if (hasExactPorts) return ports;
  return {
    ...ports,
    // Servers of one datacenter name join each other's WAN pool. Those of two names may be federated on purpose.
    wan: ports.wan || mayShareRaft(roster, split),
    // A leader keeps calling every server that it lists.
    serverRpc: ports.serverRpc || isRaftUndecided(roster, split, rule),
  };
}

function statementsOn(here: Side, there: Side): Omit<DropRule, "number">[] {
  return here.ports.flatMap(({ purpose, traffic }) =>
    ([4, 6] as const).flatMap((family) => {
      const isOfFamily = (range: Cidr): boolean => familyOf(range) === family;
      const from = there.ranges.filter(isOfFamily);
      const to = here.ranges.filter(isOfFamily);
      if (from.length === 0 || to.length === 0) return [];
      // Stays English: it is written into the rules, and counts for their revision.
      const reason =
        traffic === "everything"
          ? `No packet of ${there.name} may reach ${here.name}.`
          : `${purpose.slice(0, 1).toUpperCase()}${purpose.slice(1)} of ${there.name} must not reach ${here.name}.`;
      return [{ on: here.key, family, from, to, traffic, reason }];
    }),
  );
}

function policyId(roster: Roster, rule: SidesRule): string {
  const names = slug(`${rule.a.name}_${rule.b.name}`, 12);
  return `${names}_${fingerprint([roster.plane, rule.a.name, rule.b.name].join("\n")).slice(0, 4)}`;
}
