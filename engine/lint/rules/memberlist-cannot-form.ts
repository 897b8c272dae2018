/** GM1006: settings with which the members of a memberlist system never form one working pool. */
import { msg, t } from "../../base/message.ts";
import { gossips, isSpellingVariant, type Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { advertisedAddress } from "../model/gossip.ts";
import { isLoopbackHost, isShortName } from "../model/host.ts";
import type { Join } from "../model/join.ts";
import { areTwoSystems, clusterLabel, memberlistAgents, systemName } from "../model/memberlistSystem.ts";
import { isSockaddrTemplate } from "../model/placeholder.ts";
import { configFolderOf } from "../model/relation.ts";
import { known } from "../model/source.ts";
import type { Rule, RuleReport } from "../rule.ts";
import { wrongNamesOf } from "../settings/names.ts";
import { CHART_FACTOR, CHART_INGESTERS } from "../sources/charts.ts";
import { publishedGossip } from "../sources/containers.ts";
import { RING_REPLICAS, RING_STORE } from "../sources/memberlist.ts";
import { switchSetting } from "../sources/settings.ts";

export const memberlistCannotForm: Rule = {
  code: "GM1006",
  id: "memberlist-cannot-form",
  summary: msg`The members of a memberlist system can't form one working pool`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    const agents = memberlistAgents(fleet);
    for (const agent of agents) {
      yield* withoutJoins(agent, agents);
      yield* withOneSeed(agent, agents);
      yield* withoutZone(agent);
      yield* withPrivateRing(agent);
      yield* withTooFewIngesters(agent);
      yield* withOtherLabel(agent, fleet);
      yield* withLoneLabel(agent, fleet);
    }
    for (const agent of fleet.index.filter(needsUdpFromOutside)) yield* withoutUdp(agent, fleet);
  },
};

function* withoutJoins(agent: Agent, agents: readonly Agent[]): Iterable<RuleReport> {
  const replicas = agent.settings.scalar(RING_REPLICAS);
  const count = Number(known(replicas) ?? 1);
  if (replicas === undefined || !(count > 1) || !agent.isClosed) return;
  if (wrongNamesOf(agent).some(({ meant }) => meant.includes("join_members"))) return;
  // Another file may start this config with a flag, or join this member.
  const mayBeSame = ({ system }: Agent): boolean =>
    [system, agent.system].includes("memberlist") || system === agent.system;
  if (agents.some((other) => mayJoinOthers(other) && mayBeSame(other))) return;

  const [own] = agent.joins;
  yield {
    at: own?.at ?? replicas.at,
    message:
      own !== undefined
        ? t`${systemName(agent)} needs ${count} members in its ring, but \`${own.text}\` is this instance itself. Each stays alone, unless a flag changes the list or the port. List the other members.`
        : t`${systemName(agent)} needs ${count} members in its ring, but has no \`join_members\`. Each instance stays alone, unless a flag sets the list. Add \`memberlist.join_members\`.`,
  };
}

/** A loopback address with the agent's own port leads back to it, unless it binds another one. */
function mayJoinOthers({ joins, ports, addresses }: Agent): boolean {
  return joins.some(
    ({ target }) =>
      target.kind !== "host" ||
      !isLoopbackHost(target.host) ||
      (target.port ?? ports.lan) !== ports.lan ||
      addresses.some(({ host }) => isLoopbackHost(host) && host !== target.host),
  );
}

/** Whether the join names a single host: an IP or a StatefulSet pod. Other names may resolve to all members. */
function isOneHost({ target }: Join): boolean {
  if (target.kind !== "host" || isLoopbackHost(target.host)) return false;
  return !target.isName || /^[a-z][\w-]*-\d+\.[\w.-]*\bsvc\b/.test(target.host);
}

/** Source: dskit kv/memberlist/memberlist_client.go, which joins only at its start unless it is told to rejoin. */
function* withOneSeed(agent: Agent, agents: readonly Agent[]): Iterable<RuleReport> {
  const [seed] = agent.joins;
  const count = Number(known(agent.settings.scalar(RING_REPLICAS)) ?? 1);
  if (seed === undefined || !isOneHost(seed) || !(count > 1) || !agent.isClosed) return;
  const interval = agent.settings.scalar("rejoin_interval");
  if (interval !== undefined && !/^0[a-z]*$/.test(String(known(interval)))) return;
  const ring = agents.filter(({ system, site }) => system === agent.system && site === agent.site);
  if (ring.some(({ joins }) => joins.some(({ text }) => text !== seed.text))) return;
  yield {
    at: seed.at,
    message: t`\`${seed.text}\` is the only join address of ${systemName(agent)}. If that member restarts, it can stay alone. Add more addresses, or set \`rejoin_interval: 1m\`.`,
  };
}

/** Files of one system that join the same address under two labels. */
function* withOtherLabel(agent: Agent, fleet: Fleet): Iterable<RuleReport> {
  const label = clusterLabel(agent);
  if (label === undefined) return;

  for (const { seed, join } of fleet.contacts.of(agent)) {
    const first = fleet.contacts
      .usersOf(seed)
      .find(
        (user) =>
          configFolderOf(user) === configFolderOf(agent) &&
          !areTwoSystems(user, agent) &&
          user.joins.some(({ text }) => text === join.text),
      );
    const other = first && clusterLabel(first);
    if (other === undefined || other.value === label.value) continue;

    yield {
      at: label.at,
      // Two installations may each have their own service of that name.
      severity: isSpellingVariant(label.value, other.value) ? "warning" : "information",
      message: t`The label is "${label.value}" here, but "${other.value}" in ${fleet.describe(other.at)}, and both join \`${join.text}\`. Members that verify labels reject each other. If they are meant to be one pool, use one label.`,
      related: [{ at: other.at, message: t`the other label` }],
    };
  }
}

/** A member with a label joins one of its own system that has none. While a label is rolled out, neither verifies it. */
function* withLoneLabel(agent: Agent, fleet: Fleet): Iterable<RuleReport> {
  const label = clusterLabel(agent);
  if (label === undefined) return;

  const verifies = ({ settings }: Agent): boolean => {
    const isOff = switchSetting(settings, "cluster_label_verification_disabled");
    return isOff === undefined || known(isOff) === false;
  };
  const unlabelled = agent.joins
    .flatMap((join) => fleet.ownersOf(join, agent))
    .find(
      (other) =>
        other.isClosed &&
        other.settings.scalar("cluster_label") === undefined &&
        configFolderOf(other) === configFolderOf(agent) &&
        !areTwoSystems(other, agent) &&
        [agent, other].some(verifies),
    );
  if (unlabelled === undefined) return;
  yield {
    at: label.at,
    message: t`The label is "${label.value}" here, but this member joins ${fleet.describe(unlabelled.home)}, which has none. They reject each other, unless a flag sets it there. Give all members the same label.`,
  };
}

/** Source: dskit kv/memberlist/node_zone_aware_routing.go, Validate. */
function* withoutZone(agent: Agent): Iterable<RuleReport> {
  const routing = switchSetting(agent.settings, "zone_aware_routing.enabled");
  const zone = agent.settings.scalar("zone_aware_routing.instance_availability_zone");
  if (routing === undefined || known(routing) !== true || !agent.isClosed) return;
  if (zone !== undefined && known(zone) !== "") return;
  yield {
    at: routing.at,
    message: t`${systemName(agent)} routes gossip by zone, but has no zone. It won't start, unless a flag sets one. Add \`instance_availability_zone\`.`,
  };
}

/** A single instance often joins itself by its service's name, so only several addresses show that there are more. */
function* withPrivateRing(agent: Agent): Iterable<RuleReport> {
  const store = agent.settings.scalar(RING_STORE);
  if (store === undefined || known(store) !== "inmemory" || !agent.isClosed || agent.joins.length < 2) return;
  yield {
    at: store.at,
    message: t`${systemName(agent)} joins other members, but keeps its ingesters' ring in \`inmemory\`, where each sees only itself. Set the store to \`memberlist\`.`,
  };
}

/** Source: dskit ring/replication_strategy.go, Filter. */
function* withTooFewIngesters(agent: Agent): Iterable<RuleReport> {
  const { settings, joins, isClosed } = agent;
  const factor = settings.scalar(CHART_FACTOR);
  const ingesters = Number(known(settings.scalar(CHART_INGESTERS)));
  const needed = Math.floor(Number(known(factor)) / 2) + 1;
  const isOneRelease = isClosed && joins.every(({ written }) => written === "chart");
  if (factor === undefined || !isOneRelease || !(ingesters > 0 && ingesters < needed)) return;
  yield {
    at: factor.at,
    message: t`With this \`replication_factor\`, each write to ${systemName(agent)} needs ${needed} ingesters, but these values start ${ingesters}. Lower the factor, or add replicas.`,
  };
}

/** Rings and Alloy gossip over TCP. An agent that advertises its container's own address uses no published port. */
function needsUdpFromOutside(agent: Agent): boolean {
  if (agent.isDev || !gossips(agent)) return false;
  if (agent.product === "memberlist") return ["alertmanager", "grafana"].includes(agent.system);

  const advertised = advertisedAddress(agent);
  const address = known(advertised) ?? "";
  const isOwn =
    isSockaddrTemplate(address) ||
    agent.addresses.some(({ host, networks }) => networks !== undefined && host === address);
  return agent.isClosed && advertised !== undefined && !isOwn;
}

function* withoutUdp(agent: Agent, fleet: Fleet): Iterable<RuleReport> {
  const published = publishedGossip(agent) ?? [];
  const [port] = published;
  if (port === undefined || published.some(({ text }) => text.endsWith("/udp"))) return;

  // Scripts have no scope, and each may be for another host.
  const isOnSameHost = ({ nameScope, home }: Agent): boolean =>
    nameScope === agent.nameScope && (nameScope !== "" || home.path === agent.home.path);
  const outside = agent.joins.find(
    (join) =>
      join.list === "lan" &&
      join.target.kind === "host" &&
      !isShortName(join.target.host) &&
      !isLoopbackHost(join.target.host) &&
      !fleet.ownersOf(join, agent).some(isOnSameHost),
  );
  if (outside === undefined) return;
  yield {
    at: port.at,
    message: t`The gossip port is published for TCP only, but the peer \`${outside.text}\` is on another host and also needs UDP. Add \`${port.text.replace("/tcp", "")}/udp\`.`,
  };
}
