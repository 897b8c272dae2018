/** The matches that iptables, ufw and firewalld share: one per range, protocol and group of fifteen ports. */
import { formatCidr } from "../../../base/address.ts";
import { chunks } from "../../../base/collections.ts";
import { tagText } from "../plainText.ts";
import type { DroppedTraffic } from "../ports.ts";
import type { Policy, RuleTarget } from "../policy.ts";

/** Ports that one `multiport` match takes. */
const MULTIPORT_MAX = 15;

/** Arguments from `-s` to `DROP`, without the chain. */
export function dropMatches(policy: Policy, { key, statements }: RuleTarget, family: 4 | 6): string[] {
  const names = `${tagText(policy.a.name, 24)}-${tagText(policy.b.name, 24)}`;
  return statements
    .filter((statement) => statement.family === family)
    .flatMap(({ number, from, to, traffic }) => {
      const tag = `-m comment --comment "lanekeeper ${names} ${number} rev=${policy.revision}"`;
      const targets = key === "R" ? to.map((range) => ` -d ${formatCidr(range)}`) : [""];
      return from.flatMap((range) =>
        targets.flatMap((target) =>
          trafficMatches(traffic).map((match) => `-s ${formatCidr(range)}${target} ${match}${tag} -j DROP`),
        ),
      );
    });
}

function trafficMatches(traffic: DroppedTraffic): string[] {
  if (traffic === "everything") return [""];
  return traffic.protocols.flatMap((protocol) =>
    chunks(traffic.ports, MULTIPORT_MAX).map(
      (some) => `-p ${protocol} -m multiport --dports ${some.join(",")} `,
    ),
  );
}

/** Number of matches on a target, in both address families. */
export function countMatches(policy: Policy, target: RuleTarget): number {
  return dropMatches(policy, target, 4).length + dropMatches(policy, target, 6).length;
}

/** The name of our chain: 28 characters at most, as iptables wants. */
export function chainName({ id }: Policy): string {
  return `LANEKEEPER_${id.toUpperCase()}`;
}

/** The address families that have rules. Both sides have the same. */
export function familiesOf({ statements }: Policy): (4 | 6)[] {
  return ([4, 6] as const).filter((family) => statements.some((statement) => statement.family === family));
}
