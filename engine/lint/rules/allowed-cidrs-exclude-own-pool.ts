/** GM601: an allow list that excludes members of its own pool. */
import { msg, t } from "../../base/message.ts";
import type { TextEdit } from "../finding.ts";
import type { Agent } from "../model/agent.ts";
import {
  allowListOf,
  allowListText,
  allows,
  hasAllowList,
  type AllowList,
  type AllowListKey,
} from "../model/allowList.ts";
import { agentsOfDatacenter, datacenterKey, type Fleet } from "../model/fleet.ts";
import { reachableIp } from "../model/gossip.ts";
import type { Location } from "../model/source.ts";
import type { Rule, RuleReport } from "../rule.ts";

export const allowedCidrsExcludeOwnPool: Rule = {
  code: "GM601",
  id: "allowed-cidrs-exclude-own-pool",
  summary: msg`The LAN allow list locks out members of this agent's datacenter`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const excludedByList = new Map<string, readonly Agent[]>();
    for (const agent of fleet.index.filter(hasAllowList)) {
      yield* reportsOf(agent, "serf_lan_allowed_cidrs", fleet, (list) => [
        ...excludedMembers(agent, list, fleet, excludedByList),
        ...shutOutSeeds(agent, "lan", list),
      ]);
      yield* reportsOf(agent, "serf_wan_allowed_cidrs", fleet, (list) => shutOutSeeds(agent, "wan", list));
    }
  },
};

/** An address that the list must let in, and what it is. */
interface Expected {
  readonly ip: string;
  readonly what: string;
  readonly at: Location;
}

function* reportsOf(
  agent: Agent,
  key: AllowListKey,
  fleet: Fleet,
  shutOutBy: (list: AllowList) => readonly Expected[],
): Iterable<RuleReport> {
  const list = allowListOf(agent, key);
  if (list === undefined) return;
  for (const { origin, text, problem } of list.entries) {
    if (problem !== undefined) yield { at: origin.at, message: t`"${text}" in \`${key}\` ${problem}.` };
  }
  // An empty list allows every address.
  if (!list.isComplete || list.entries.length === 0) return;
  if (list.entries.some(({ problem }) => problem !== undefined)) return;
  const shutOut = shutOutBy(list);
  const [first] = shutOut;
  if (first !== undefined) yield shutOutReport(list, first, shutOut, fleet);
}

function shutOutReport(
  list: AllowList,
  first: Expected,
  shutOut: readonly Expected[],
  fleet: Fleet,
): RuleReport {
  const ips = [...new Set(shutOut.map(({ ip }) => ip))];
  const edit = editToAllow(list, ips, fleet);
  const title = ips.length === 1 ? t`Allow ${first.ip}` : t`Allow these ${ips.length} addresses`;
  return {
    at: list.origin.at,
    message:
      ips.length === 1
        ? t`\`${list.key}\` blocks ${first.ip} (${first.what}). Add the missing IP ranges.`
        : t`\`${list.key}\` blocks ${first.ip} (${first.what}) and ${ips.length - 1} more. Add the missing IP ranges.`,
    related: shutOut.map(({ at, what }) => ({ at, message: what })),
    ...(edit === undefined ? {} : { fix: { title, edits: [edit], isSafe: false } }),
  };
}

/** Appends the addresses after the closing quote of the list's last entry. A flag has no such quote. */
function editToAllow(list: AllowList, ips: readonly string[], fleet: Fleet): TextEdit | undefined {
  const last = list.entries.at(-1)?.origin;
  if (last === undefined || !isInFile(last.written)) return undefined;
  const { path, span } = last.at;
  if (fleet.textAt({ path, span: { start: span.end, end: span.end + 1 } }) !== '"') return undefined;
  const ranges = ips.map((ip) => `${ip}/${ip.includes(":") ? 128 : 32}`);
  const text = ranges.map((range) => `, "${range}"`).join("");
  const changes = [{ kind: "values", from: [], to: ranges, key: list.key } as const];
  return { path, span: { start: span.end + 1, end: span.end + 1 }, text, changes };
}

function isInFile(written: string): boolean {
  return !written.startsWith("-") && !written.includes("›");
}

/** Agents of the datacenter that the list excludes. Computed once for all agents with the same list. */
function excludedMembers(
  agent: Agent,
  list: AllowList,
  fleet: Fleet,
  excludedByList: Map<string, readonly Agent[]>,
): readonly Expected[] {
  const key = `${datacenterKey(agent) ?? agent.id}\n${allowListText(list)}`;
  const mates = datacenterKey(agent) === undefined ? [agent] : agentsOfDatacenter(agent, fleet);
  const outside =
    excludedByList.get(key) ??
    mates.filter((mate) => {
      const ip = reachableIp(mate);
      return ip !== undefined && !allows(list, ip.value);
    });
  excludedByList.set(key, outside);

  return outside.flatMap((mate) => {
    const ip = reachableIp(mate);
    const what = mate === agent ? t`its own address` : t`an agent of the same datacenter`;
    return ip === undefined ? [] : [{ ip: ip.value, what, at: ip.at }];
  });
}

function shutOutSeeds(agent: Agent, plane: "lan" | "wan", list: AllowList): readonly Expected[] {
  const what = plane === "lan" ? t`a LAN join address` : t`a WAN join address`;
  return agent.joins.flatMap((join) => {
    if (join.list !== plane || join.target.kind !== "host" || join.target.isName) return [];
    return allows(list, join.target.host) ? [] : [{ ip: join.target.host, what, at: join.at }];
  });
}
