/**
 * The steps for a member whose name or node ID is wrong, or whose server was replaced. Reports, `diagnose`, `explain`,
 * `force-leave` and `check-join` all take them from here. `stepParts.ts` explains `say`, `caution` and `detail`.
 */
import { formatAddress } from "../../base/address.ts";
import { msg, type Message } from "../../base/message.ts";
import { CONSUL, type PoolKind } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { afterRemoval, removalOf, type RebuiltServer } from "../../view/pool/raft.ts";
import { clusterName, isClient, isPresent, isServer, type Member } from "../evidence/member.ts";
import type { OldNode, StepSituation } from "../model/finding.ts";
import { namesOf } from "../model/words.ts";
import { caution, detail, say, type Parts } from "./stepParts.ts";

const NODES_MAX = 5;

/** curl with the variables that `consul` itself reads. It has no command that deregisters a node. */
const CURL = [
  'curl -X PUT -H "X-Consul-Token: ${CONSUL_HTTP_TOKEN:-$(cat "${CONSUL_HTTP_TOKEN_FILE:-/dev/null}")}"',
  // One word in each expansion, since zsh doesn't split them.
  '${CONSUL_CACERT:+--cacert} ${CONSUL_CACERT:+"$CONSUL_CACERT"}',
  '${CONSUL_CLIENT_CERT:+--cert} ${CONSUL_CLIENT_CERT:+"$CONSUL_CLIENT_CERT"}',
  '${CONSUL_CLIENT_KEY:+--key} ${CONSUL_CLIENT_KEY:+"$CONSUL_CLIENT_KEY"}',
].join(" ");

/**
 * Frees names that the catalog has under another node ID. Without `datacenter`, that of the asked agent counts.
 *
 * The shell's variables may lead to another cluster with the same names. So this is a transaction, which fails as a whole
 * unless the catalog has the old IDs. Source: consul state/txn.go, txnNode.
 */
export function deregisterOld(nodes: readonly OldNode[], datacenter?: string): Parts {
  const operations = nodes.slice(0, NODES_MAX).flatMap(({ name, id }) => [
    // With an empty ID, Consul would look for the name.
    { Node: { Verb: "get", Node: { Node: name, ID: id || "OLD_NODE_ID" } } },
    { Node: { Verb: "delete", Node: { Node: name } } },
  ]);
  const query = datacenter === undefined ? "" : `?dc=${datacenter}`;
  // Stays English, since a shell command must not be translated.
  const command = `${CURL} -d ${quoteIfNeeded(JSON.stringify(operations))} "\${CONSUL_HTTP_ADDR:-localhost:8500}/v1/txn${query}"`;

  return [
    say(msg`If two hosts have one name, rename one.`),
    say(
      msg`If one was rebuilt, deregister its old node, with a write token and this cluster's \`CONSUL_*\` variables:`,
      command,
    ),
    ...(nodes.length > NODES_MAX
      ? [say(msg`Then check again, for the other ${nodes.length - NODES_MAX}.`)]
      : []),
    detail(
      msg`It changes only a catalog that has the old node ID. The agent then registers again. With TLS, CONSUL_HTTP_ADDR must begin with https://.`,
    ),
  ];
}

/** For clients that have stopped gossiping. The pool gives a name to another address 30 s after it has failed. */
export function restartClient(situation: StepSituation): Parts {
  const members = situation.members ?? [];
  return [
    say(
      msg`In a minute, restart ${namesOf(members)}. Clients stop gossiping if another address has their name.`,
    ),
    say(msg`If two hosts have one name, rename one.`),
    detail(msg`The client's log then has "name conflict". If it hasn't, check that its gossip port is open.`),
  ];
}

/** Removes the old name of a server that runs under a new one. `where` names a place to run the `line`. */
export function removeOldServer(
  server: RebuiltServer,
  kind: PoolKind,
  where: Message,
): { readonly advice: Message; readonly line: string } {
  return {
    advice: msg`Once ${server.successor} votes and all other servers run, remove the old name. ${afterRemoval(server, kind)} Run this on ${where}:`,
    line: removalOf(server, kind),
  };
}

/** Like `removeOldServer`, for any other agent. */
export function removeOldClient(
  name: string,
  kind: PoolKind,
  where: Message,
): ReturnType<typeof removeOldServer> {
  return {
    advice: msg`Unless ${name} still runs on another host, run this on ${where}:`,
    line: removalOf({ name }, kind),
  };
}

/**
 * For a pool of Consul's clients that knows no living server, beside `other`, which has the same name and one that runs.
 * Only the user knows whether that server has replaced theirs. Undefined for any other two pools.
 */
export function joinIfReplaced(
  members: readonly Member[],
  other: readonly Member[],
  leader: string | undefined,
): { readonly sentence: Message; readonly step: Parts } | undefined {
  const clients = members.filter(isPresent);
  const servers = other.filter((each) => isServer(each) && isPresent(each));
  const server = servers.find(({ name }) => name === leader) ?? servers[0];
  const isStranded = clients.length > 0 && clients.every(isClient);
  if (
    !isStranded ||
    server === undefined ||
    clients.some((each) => clusterName(each) !== clusterName(server))
  )
    return undefined;

  // Pools that list each other's members may be the sides of a merge that was undone.
  const names = new Set(other.map(({ name }) => name));
  if (clients.some(({ name }) => names.has(name))) return undefined;

  const lost = members.filter(isServer);
  const old = lost.length === 0 ? msg`the old servers` : namesOf(lost);
  const none = msg`${namesOf(clients)} ${clients.length}{knows|know} no living server`;
  return {
    sentence:
      server.name === leader
        ? msg`${none}, and ${server.name} leads another pool named ${clusterName(server)}.`
        : msg`${none}, and ${server.name} serves another pool named ${clusterName(server)}.`,
    step: [
      say(
        msg`If ${server.name} replaces ${old}, run this on ${namesOf(clients.slice(0, 1))}, and correct \`retry_join\`:`,
        `${CONSUL.commands.join} ${quoteIfNeeded(formatAddress(server))}`,
      ),
      caution(
        msg`Once the clients have joined ${server.name}, never start ${old} with the old data: two clusters would merge.`,
      ),
    ],
  };
}
