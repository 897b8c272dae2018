/** GM602: an allow list that lets the other datacenter in as well. */
import { ipToBytes } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import { msg, t } from "../../base/message.ts";
import { clusterOf, type Agent } from "../model/agent.ts";
import {
  allowListOf,
  covers,
  hasAllowList,
  type AllowList,
  type AllowListEntry,
} from "../model/allowList.ts";
import { agentsOfDatacenter, datacenterKey, type Fleet } from "../model/fleet.ts";
import { isLoopbackHost } from "../model/host.ts";
import type { Location } from "../model/source.ts";
import type { Rule, RuleReport } from "../rule.ts";

const KEY = "serf_lan_allowed_cidrs";

export const allowedCidrsAdmitForeign: Rule = {
  code: "GM602",
  id: "allowed-cidrs-admit-foreign",
  summary: msg`The LAN allow list lets in another datacenter, or any address`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    const agents = fleet.index.filter(hasAllowList);
    const admitted = new Admissions(fleet);
    for (const agent of agents) {
      const list = allowListOf(agent, KEY);
      if (list !== undefined && isEmpty(list))
        yield {
          at: list.origin.at,
          message: t`\`${KEY}\` is empty, so any address can join the LAN pool. List the IP ranges of this datacenter.`,
        };
      for (const entry of list?.entries ?? []) yield* reportsOf(entry, fleet, admitted.by(agent, entry));
    }
    yield* unguarded(agents, fleet);
  },
};

function* reportsOf(
  entry: AllowListEntry,
  fleet: Fleet,
  foreign: Foreigner | undefined,
): Iterable<RuleReport> {
  const { range, text, origin } = entry;
  if (range === undefined) return;
  if (range.prefixBits === 0) {
    yield {
      at: origin.at,
      message: t`\`${text}\` lets any address join the LAN pool. List only the IP ranges of this datacenter.`,
    };
    return;
  }
  if (foreign === undefined) return;
  yield {
    at: origin.at,
    message: t`\`${text}\` lets ${foreign.ip} of datacenter "${foreign.cluster}" (${fleet.describe(foreign.at)}) join this LAN pool. List only the IP ranges of this datacenter.`,
    related: [{ at: foreign.at, message: t`an agent of datacenter "${foreign.cluster}"` }],
  };
}

interface Foreigner {
  readonly ip: string;
  readonly at: Location;
  readonly bytes: Uint8Array;
  readonly cluster: string;
}

/** Finds an agent of another datacenter that a range admits. Results are cached by datacenter and range. */
class Admissions {
  private readonly foreigners = new Map<string, readonly Foreigner[]>();
  private readonly known = new Map<string, Foreigner | undefined>();

  constructor(private readonly fleet: Fleet) {}

  by(agent: Agent, { range, text }: AllowListEntry): Foreigner | undefined {
    const datacenter = datacenterKey(agent);
    if (datacenter === undefined || range === undefined) return undefined;
    const key = `${datacenter}\n${text}`;
    if (!this.known.has(key)) {
      const found = this.foreignersOf(agent, datacenter).find(({ bytes }) => covers(range, bytes));
      this.known.set(key, found);
    }
    return this.known.get(key);
  }

  /** Agents of the site's other datacenters, at addresses that no agent of this datacenter has. */
  private foreignersOf(agent: Agent, datacenter: string): readonly Foreigner[] {
    const before = this.foreigners.get(datacenter);
    if (before !== undefined) return before;
    const mates = agentsOfDatacenter(agent, this.fleet);
    const own = new Set(mates.flatMap(({ addresses }) => addresses.map(({ host }) => host)));
    const found = this.fleet.index
      .withKey(siteOfConsul, agent.site)
      .flatMap((other) => (datacenterKey(other) === datacenter ? [] : lanAddresses(other)))
      .filter(({ ip }) => !own.has(ip));
    this.foreigners.set(datacenter, found);
    return found;
  }
}

function siteOfConsul({ product, site }: Agent): string[] {
  return product === "consul" ? [site] : [];
}

/** All literal addresses from which its gossip may come, whichever of them it advertises. */
const lanAddresses = memoize((agent: Agent): readonly Foreigner[] => {
  const cluster = clusterOf(agent);
  return agent.addresses.flatMap(({ host, at, isName, plane, scope }) =>
    cluster === undefined || isName || plane === "wan" || scope !== "" || isLoopbackHost(host)
      ? []
      : { ip: host, at, bytes: ipToBytes(host), cluster },
  );
});

/** Reports datacenters without the list, while another one of the site has it. */
function* unguarded(agents: readonly Agent[], fleet: Fleet): Iterable<RuleReport> {
  const withList = agents.filter(isGuarded);
  if (withList.length === 0) return;
  for (const lane of fleet.lanes) {
    if (lane.product !== "consul" || lane.agents.some(({ settings }) => settings.has(KEY))) continue;
    const server = lane.servers.find(({ isClosed, isDev }) => isClosed && !isDev);
    const guarded = withList.find((agent) => agent.site === lane.site && clusterOf(agent) !== lane.name);
    if (server === undefined || guarded === undefined) continue;
    const { cluster } = server;
    yield {
      at: cluster.kind === "named" ? cluster.setting.at : server.home,
      severity: "information",
      message: t`Datacenter "${lane.name}" has no \`${KEY}\`, but ${guarded.files[0] ?? t`another one`} sets it. Add the IP ranges of "${lane.name}".`,
    };
  }
}

function isGuarded(agent: Agent): boolean {
  const list = allowListOf(agent, KEY);
  return list !== undefined && !isEmpty(list);
}

/** memberlist checks addresses only against a list with entries. Source: config.go IPMustBeChecked. */
function isEmpty({ entries, isComplete }: AllowList): boolean {
  return isComplete && entries.length === 0;
}
