/** GM307: a federation that disagrees about its primary. */
import { memoize, majorityOf } from "../../base/collections.ts";
import { msg, t, type Message } from "../../base/message.ts";
import { federationListOf, hasRaft } from "../../base/products.ts";
import { setValue } from "../fixes/edits.ts";
import { clusterLocation, type Agent } from "../model/agent.ts";
import { datacenterKey, type Fleet } from "../model/fleet.ts";
import { isLoopbackHost } from "../model/host.ts";
import type { ConfigLane } from "../model/lane.ts";
import type { Location } from "../model/source.ts";
import type { Rule, RuleReport } from "../rule.ts";

export const primaryDatacenterMismatch: Rule = {
  code: "GM307",
  id: "primary-datacenter-mismatch",
  summary: msg`Servers of one federation name different primary datacenters`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    for (const federation of federationsOf(fleet)) {
      if (!federation.some(namesPrimary)) continue;

      const opinions = federation.flatMap(opinionsOf);
      const explicit = opinions.filter(({ isExplicit }) => isExplicit);
      if (new Set(opinions.map(({ primary }) => primary)).size < 2) continue;

      // Without a second datacenter, the default counts as much as a written name.
      const voters = federation.length === 1 && opinions.length > 2 * explicit.length ? opinions : explicit;
      const majority = majorityOf(voters.map(({ primary }) => primary));
      for (const opinion of opinions) {
        const other = opinions.find(
          ({ primary }) => primary !== opinion.primary && primary === (majority ?? primary),
        );
        if (other === undefined || (majority === undefined && !joinsDissenter(opinion, opinions, fleet)))
          continue;

        yield {
          at: opinion.at,
          ...(hasAlternatives(opinions) ? { severity: "warning" as const } : {}),
          message: t`The primary ${WORD[opinion.server.product] ?? "datacenter"} is "${opinion.primary}" here, but "${other.primary}" in ${fleet.describe(other.at)} of the same federation. Name the same one on all servers.`,
          related: [{ at: other.at, message: t`"${other.primary}" there` }],
          ...fixOf(opinion, majority, fleet),
        };
      }
    }

    yield* unknownPrimaries(fleet);
  },
};

const WORD: Readonly<Partial<Record<Agent["product"], Message>>> = { nomad: msg`(authoritative) region` };

interface Opinion {
  readonly server: Agent;
  readonly primary: string;
  readonly isExplicit: boolean;
  readonly at: Location;
}

function fixOf(opinion: Opinion, majority: string | undefined, fleet: Fleet): Pick<RuleReport, "fix"> {
  if (majority === undefined || !opinion.isExplicit) return {};
  const setting = opinion.server.primary ?? { at: opinion.at, text: opinion.primary };
  return {
    fix: { title: t`Name "${majority}"`, edits: [setValue(setting, majority, fleet)], isSafe: false },
  };
}

/** Consul defaults to the server's own datacenter. Nomad's authoritative region has no default. */
function opinionOf(server: Agent, { product, name }: ConfigLane): Opinion | undefined {
  const { primary } = server;
  if (primary?.known === true)
    return { server, primary: primary.value.toLowerCase(), isExplicit: true, at: primary.at };
  if (primary !== undefined || product !== "consul" || !server.isClosed) return undefined;
  return { server, primary: name, isExplicit: false, at: clusterLocation(server) };
}

/** Groups the lanes that have servers by federation. */
function federationsOf(fleet: Fleet): ConfigLane[][] {
  const groups: ConfigLane[][] = [];
  for (const lane of fleet.lanes.filter(({ product, servers }) => servers.length > 0 && hasRaft(product))) {
    const group = groups.find(([first]) => first !== undefined && fleet.federates(first, lane));
    if (group === undefined) groups.push([lane]);
    else group.push(lane);
  }
  return groups;
}

/** Whether two datacenters claim the same server address. They can't run together, so they may be lab variants. */
const hasAlternatives = memoize((opinions: readonly Opinion[]): boolean => {
  const claims = opinions.flatMap(({ server }) =>
    server.addresses
      .filter(({ host, isName }) => !isName && !isLoopbackHost(host))
      .map(({ host }) => ({ host, cluster: datacenterKey(server) })),
  );
  const byHost = Map.groupBy(claims, ({ host }) => host);
  return byHost.values().some((same) => same.some(({ cluster }) => cluster !== same[0]?.cluster));
});

/** Without a majority, only servers that join a server with another primary are reported. */
function joinsDissenter({ server, primary }: Opinion, opinions: readonly Opinion[], fleet: Fleet): boolean {
  const list = federationListOf(server.product);
  const targets = server.joins
    .filter((join) => join.list === list)
    .flatMap((join) => fleet.ownersOf(join, server));
  return opinions.some((other) => other.primary !== primary && targets.includes(other.server));
}

function* unknownPrimaries({ lanes, index }: Fleet): Iterable<RuleReport> {
  const names = new Set(lanes.filter(({ product }) => product === "consul").map(({ name }) => name));
  if (names.size < 2) return;
  for (const { primary } of index.filter(hasPrimary)) {
    if (primary?.known !== true || names.has(primary.value.toLowerCase())) continue;
    const message = t`No file has an agent of the primary datacenter "${primary.value}". Check the name.`;
    yield { at: primary.at, message, severity: "information" };
  }
}

function hasPrimary({ product, isDev, primary }: Agent): boolean {
  return product === "consul" && !isDev && primary !== undefined;
}

const opinionsOf = memoize((lane: ConfigLane) =>
  lane.servers.flatMap((server) => opinionOf(server, lane) ?? []),
);

const namesPrimary = memoize(({ servers }: ConfigLane) =>
  servers.some(({ primary }) => primary?.known === true),
);
