/** Compares each agent's TLS settings with those of the servers that it must call. */
import { memoize } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { keyLocation, type Agent } from "../model/agent.ts";
import type { Assignment } from "../model/assignments.ts";
import type { Division } from "../model/clusters.ts";
import type { Fleet } from "../model/fleet.ts";
import { SERVERS_MAX } from "../model/lane.ts";
import { isWhollyInSight, stateOf } from "../model/settingState.ts";
import type { Location } from "../model/source.ts";
import { missingTlsFile, rpcTlsOf } from "../model/tls.ts";
import type { RuleReport } from "../rule.ts";

/** One agent has a setting that needs something that the other lacks. */
interface Mismatch {
  readonly demand: Assignment;
  readonly lacking: Agent;
  readonly lacks: string;
  /** Set if it is written, and turned off. */
  readonly turnedOff?: Assignment | undefined;
}

export function* tlsReports(fleet: Fleet): Iterable<RuleReport> {
  for (const { mismatch, odd } of fleet.clusters.divisions.flatMap(oddOnesIn)) {
    const { demand, lacking, lacks } = mismatch;
    const demandAt = keyLocation(demand);
    const lackAt = placeOfLack(mismatch);

    yield odd === lacking
      ? {
          at: lackAt,
          message: t`This agent lacks ${lacks}, but ${fleet.describe(demandAt)} sets \`${demand.key}\`, so calls between the two fail. Add it here, or turn it on.`,
          related: [{ at: demandAt, message: t`needs TLS` }],
        }
      : {
          at: demandAt,
          message: t`\`${demand.key}\` is on here, but ${fleet.describe(lackAt)} lacks ${lacks}, so calls between the two fail. Set up TLS on all agents before you demand it.`,
          related: [{ at: lackAt, message: t`the other agent` }],
        };
  }
}

function placeOfLack({ turnedOff, lacking }: Mismatch): Location {
  const block = lacking.settings.history("tls").at(-1);
  return turnedOff?.at ?? (block === undefined ? lacking.home : keyLocation(block));
}

/** Compares only agents that joins connect. Files that merely share a folder may be alternatives. */
const oddOnesIn = memoize(({ sets, joined }: Division) =>
  sets
    .filter((cluster) => cluster.some(demandsTls))
    .flatMap((cluster) =>
      [...Map.groupBy(cluster.filter(isComparable), (agent) => joined.get(agent)).values()].flatMap(
        oddOnesAmong,
      ),
    ),
);

/** Without such an agent, a cluster has no mismatch. A shortcut, because this runs after each keystroke. */
const demandsTls = memoize((agent: Agent): boolean => {
  const { incoming, outgoing } = rpcTlsOf(agent);
  return [incoming, outgoing, stateOf(agent, "auto_encrypt.tls")].some(({ is }) => is === "on");
});

/** `settings-conflict` reports an agent whose own TLS settings don't fit together. In upgrade mode, Nomad accepts both. */
const isComparable = memoize(
  (agent: Agent): boolean =>
    hasRaft(agent.product) &&
    !agent.isDev &&
    isWhollyInSight(agent) &&
    missingTlsFile(agent) === undefined &&
    stateOf(agent, "tls.rpc_upgrade_mode").is === "off",
);

/** The agents that don't fit most of the other servers. */
function oddOnesAmong(agents: readonly Agent[]): { odd: Agent; mismatch: Mismatch }[] {
  const servers = agents.filter(({ isServer }) => isServer === true).slice(0, SERVERS_MAX);

  return agents.flatMap((agent) => {
    const others = servers.filter((server) => server !== agent);
    const mismatches = others.flatMap(
      (server) =>
        mismatchOf(agent, server) ?? (agent.isServer === true ? mismatchOf(server, agent) : undefined) ?? [],
    );
    const [mismatch] = mismatches;
    if (mismatch === undefined || 2 * mismatches.length <= others.length) return [];

    // Of two servers, neither is the odd one, so only the less secure is reported.
    return agent.isServer === true && others.length === 1 && mismatch.lacking !== agent
      ? []
      : [{ odd: agent, mismatch }];
  });
}

function mismatchOf(caller: Agent, server: Agent): Mismatch | undefined {
  return unmetByCaller(caller, server) ?? unmetByServer(caller, server);
}

function unmetByCaller(caller: Agent, server: Agent): Mismatch | undefined {
  const { incoming } = rpcTlsOf(server);
  const { outgoing, certificate, privateKey, automatic } = rpcTlsOf(caller);
  if (incoming.is !== "on" || automatic.is !== "off") return undefined;

  const ends = { demand: incoming.setting, lacking: caller };
  if (caller.product === "nomad")
    return outgoing.is === "off"
      ? { ...ends, lacks: "`tls.rpc = true`", turnedOff: outgoing.setting }
      : undefined;
  if (certificate.is === "off" || privateKey.is === "off")
    return { ...ends, lacks: t`a TLS certificate with its key`, turnedOff: automatic.setting };
  // A cluster still forms if only a server lacks this.
  return outgoing.is === "off" && caller.isServer === false
    ? { ...ends, lacks: "`verify_outgoing = true`", turnedOff: outgoing.setting }
    : undefined;
}

function unmetByServer(caller: Agent, server: Agent): Mismatch | undefined {
  const { outgoing } = rpcTlsOf(caller);
  const { incoming, certificate } = rpcTlsOf(server);
  const ends = { lacking: server };

  if (outgoing.is === "on" && server.product === "nomad" && incoming.is === "off")
    return { ...ends, demand: outgoing.setting, lacks: "`tls.rpc = true`", turnedOff: incoming.setting };
  if (outgoing.is === "on" && certificate.is === "off")
    return { ...ends, demand: outgoing.setting, lacks: t`a TLS certificate with its key` };

  const asks = stateOf(caller, "auto_encrypt.tls");
  if (asks.is !== "on" || caller.isServer === true) return undefined;
  const issues = stateOf(server, "auto_encrypt.allow_tls");
  return issues.is === "off"
    ? { ...ends, demand: asks.setting, lacks: "`auto_encrypt.allow_tls = true`", turnedOff: issues.setting }
    : undefined;
}
