/** A message for each way in which reading an agent's API fails: what happened, where, and what to do. */

import { portIn } from "../../../base/hostPort.ts";
import { joinMessages, listed, msg, technical, term, type Message } from "../../../base/message.ts";
import { CONSUL, NOMAD, productOfPort, PRODUCTS, SERF } from "../../../base/products.ts";
import { LISTED_MEMBERS_MAX } from "../../../protocol/products/agentJson.ts";
import { wholeText } from "../../../view/text/formatting.ts";
import type { PathFault } from "../../../view/kinds/kindRow.ts";
import { isSameId, shortId, type ClusterId } from "../../../view/pool/clusterIds.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import {
  asksForToken,
  checkServerPort,
  GIVE_TOKEN,
  giveCa,
  giveLogin,
  giveServerName,
  giveToken,
  nameGateway,
  useHttpsPort,
} from "./apiAdvice.ts";
import { CHECK_MACOS, checkTunnel, outOfReach, problem, usualService } from "./problems.ts";
import { checkHttpPort, raftProductsAt } from "./usualPorts.ts";

const ASK_FOR_LESS = msg`Lanekeeper can't read a pool of this size. If most of its members have left or failed, have the agents drop them. If memory is the limit, give Lanekeeper more.`;

type TlsFailure = "plainServer" | "untrusted" | "wrongName" | "expired" | "clientCertificate";

/** How a connection or a request failed. */
export type HostFailure =
  | "unresolved"
  | "refused"
  | "unreachable"
  | "timeout"
  | "closed"
  | "cutOff"
  | "notHttp"
  | TlsFailure
  | "tooLarge"
  | "failed";

/**
 * Why an address didn't answer at all. An address without a scheme is an RPC port. `detail` is the operating
 * system's error text.
 */
export function apiFailure(address: string, failure: HostFailure, detail: Message): PoolProblem {
  const hostAndPort = hostPort(address);
  const checkPort = address.includes("://") ? checkHttpPort(hostAndPort) : CHECK_RPC_PORT;

  switch (failure) {
    case "unresolved":
      return problem(
        "unresolved",
        msg`The name in ${hostAndPort} cannot be resolved.`,
        msg`Check it, or give an address.`,
      );
    case "refused":
      return problem("noListener", msg`Nothing listens on ${hostAndPort} (connection refused).`, checkPort);
    case "unreachable":
      return outOfReach(
        "unreachable",
        msg`${hostAndPort} cannot be reached from this machine.`,
        joinMessages([CHECK_ROUTE, CHECK_MACOS]),
      );
    case "timeout":
      return outOfReach(
        "timeout",
        withUsualService(
          address,
          detail === ""
            ? msg`${hostAndPort} did not answer in time.`
            : msg`${hostAndPort} did not answer in time: ${detail}.`,
        ),
        CHECK_SLOW,
      );
    case "closed":
      return problem(
        "notAgent",
        withUsualService(address, msg`${hostAndPort} closed the connection without an answer.`),
        joinMessages([checkTunnel(hostAndPort), checkPort]),
      );
    case "cutOff":
      return problem(
        "unreachable",
        msg`The answer of ${hostAndPort} ended too early.`,
        msg`Try again. If it happens again, see the log of the agent, or of the proxy in front of it.`,
      );
    case "notHttp":
      return problem(
        "notAgent",
        withUsualService(address, msg`${hostAndPort} does not answer in HTTP.`),
        checkPort,
      );
    case "tooLarge":
      return problem("tooLarge", msg`The answer of ${hostAndPort} is refused: ${detail}.`, ASK_FOR_LESS);
    case "failed":
      return outOfReach("unreachable", msg`${hostAndPort} could not be asked: ${detail}.`, CHECK_ROUTE);
    default:
      return { ...problem("tls", ...tlsFailure(hostAndPort, failure, detail)), ...TLS_NEEDS[failure] };
  }
}

const TLS_NEEDS: Partial<Record<TlsFailure, Pick<PoolProblem, "needs">>> = {
  untrusted: { needs: "ca" },
  wrongName: { needs: "serverName" },
  clientCertificate: { needs: "clientCertificate" },
};

function tlsFailure(
  hostAndPort: string,
  failure: TlsFailure,
  detail: Message,
): [message: Message, advice: Message] {
  switch (failure) {
    case "plainServer":
      return [msg`${hostAndPort} answers without TLS.`, useHttpsPort(hostAndPort)];
    case "untrusted":
      return [msg`The certificate of ${hostAndPort} is not trusted: ${detail}.`, giveCa(hostAndPort)];
    case "wrongName":
      return [
        msg`The certificate of ${hostAndPort} is for another name: ${detail}.`,
        giveServerName(hostAndPort),
      ];
    case "expired":
      return [msg`The certificate of ${hostAndPort} is not valid now: ${detail}.`, msg`Renew it.`];
    case "clientCertificate":
      return detail === ""
        ? [msg`${hostAndPort} requires a client certificate, or rejected the one you gave.`, GIVE_CLIENT]
        : [
            msg`${hostAndPort} requires a client certificate, or rejected the one you gave (${detail}).`,
            GIVE_CLIENT,
          ];
  }
}

/** An HTTP status other than 200. `body` is the beginning of the agent's own text. */
export function httpRefusal(
  url: string,
  path: string,
  status: number,
  body: string,
  location?: string,
): PoolProblem {
  const text = body.trim().slice(0, 200);
  if (status >= 300 && status < 400) {
    return problem(
      "refused",
      msg`${url} redirects to ${redirectOrigin(location ?? "")} (${status}). Lanekeeper doesn't follow redirects, so that no token goes to another server.`,
      msg`If that is the agent, give its address instead.`,
    );
  }

  if (status === 400 && /HTTP request to an HTTPS server/i.test(text)) {
    return {
      ...problem("tls", msg`${url} is an HTTPS port.`, msg`Use https:// for this address.`),
      needs: "https",
    };
  }
  if (status === 400 && /Partitions (?:are|is) a Consul Enterprise feature/i.test(text)) {
    return problem(
      "refused",
      msg`${url} has no partitions, because it isn't Consul Enterprise.`,
      msg`Unset CONSUL_PARTITION for this agent.`,
    );
  }

  if (/Coordinate support disabled|must be enabled (?:in order )?to use this endpoint/.test(text))
    return { ...problem("refused", msg`${url} has ${path} turned off.`, ""), cause: "disabled" };

  if (status === 403 && /ACL not found/i.test(text)) {
    const message = msg`${url} does not know the token (ACL not found).`;
    return { ...problem("forbidden", message, NEW_TOKEN), cause: "unknownToken" };
  }
  if (status === 401 || status === 403) {
    const advice = status === 401 ? giveLogin(hostPort(url)) : giveToken(hostPort(url));
    return problem("forbidden", msg`${url} refuses ${path}${httpError(status, text)}.`, advice);
  }
  if (status === 407) {
    return problem(
      "forbidden",
      msg`The proxy wants a login before it asks ${url} (407).`,
      msg`Write the proxy's address as http://NAME:PASSWORD@HOST:PORT.`,
    );
  }

  if (status === 429) {
    return problem("stalled", msg`${url} gets too many requests to answer ${path} (429).`, FEWER_REQUESTS);
  }
  if (status >= 500) return serverError(url, path, status, body);

  const message = msg`${url} has no ${path} (${status}), so it isn't ${apiAt(url)}.`;
  const advice = checkHttpPort(hostPort(url));
  return { ...problem("notAgent", message, advice), ...(status !== 408 && { cause: "absent" }) };
}

function httpError(status: number, text: string): Message {
  return technical(msg`(${joinMessages([status, text], ": ")})`);
}

function serverError(url: string, path: string, status: number, body: string): PoolProblem {
  // The reason comes last, after a prefix for each agent that passed the request on.
  const text = body.trim().slice(0, 400);
  const message = msg`${url} could not answer ${path}${httpError(status, text)}.`;
  if (status === 500 && RPC_FAILURE.test(text))
    return {
      ...problem("stalled", message, checkServerPort(hostPort(url))),
      cause: "rpc",
      fault: faultIn(text),
    };

  // Stays English: these are the agent's words.
  const isAbsent = status === 501 || text.includes("raft_protocol set to 3");
  return {
    ...problem("stalled", message, msg`See the agent's log.`),
    ...(isAbsent && { cause: "absent" }),
    ...(text.includes("No known Consul servers") && { cause: "noServers" }),
  };
}

/** A server's own errors, such as "No cluster leader", begin with "rpc error" too. A proxy's never do. */
const RPC_FAILURE =
  /^rpc error.*(?:failed to get conn|tls: |(?:dial|read|write) tcp|i\/o (?:timeout|deadline)|EOF|session shutdown|(?:keepalive|write) timeout|didn't get connection)|Remote DC has no server currently reachable/;

function faultIn(rpcError: string): PathFault {
  if (/\b(?:x509|tls): /.test(rpcError)) return "tls";
  // A server that misses the client's certificate just resets the connection.
  return /no server currently reachable|didn't get connection|reset by peer/.test(rpcError)
    ? "unstated"
    : "network";
}

/** A fact that wasn't read is refused, absent, or failed. Only the last says that something may be wrong. */
export function isFailure(why: PoolProblem): boolean {
  return !isRefusal(why) && why.kind !== "refused" && why.cause !== "absent";
}

export function isRefusal({ kind }: PoolProblem): boolean {
  return kind === "forbidden" || kind === "rights";
}

/** Adds to a problem that its request went through the proxy at `proxy`, HOST:PORT. */
export function throughProxy({ advice, ...rest }: PoolProblem, proxy: string, isTls: boolean): PoolProblem {
  const variable = isTls ? term("HTTPS_PROXY") : term("HTTP_PROXY");
  const way = msg`${variable} sends this request through ${proxy}; NO_PROXY lists the hosts to ask directly.`;
  return { ...rest, advice: joinMessages([advice, way]) };
}

/** Only the scheme, host and port of a redirect, because its user name, password or path may be secret. */
function redirectOrigin(location: string): Message {
  const [, scheme, host] = /^(https?:\/\/)(?:[^/?#]*@)?([^/?#@\s]{1,200})/i.exec(location) ?? [];
  return scheme === undefined || host === undefined ? msg`another path` : `${scheme}${host}`;
}

/** The answer does not come from Consul. */
export function notConsul(url: string, what: Message): PoolProblem {
  return problem("notAgent", msg`${url} isn't ${apiAt(url)}: ${what}.`, checkHttpPort(hostPort(url)));
}

export function tooManyMembers(url: string, count: number): PoolProblem {
  const what = msg`it lists ${wholeText(count)} members, and the limit is ${wholeText(LISTED_MEMBERS_MAX)}`;
  return apiFailure(url, "tooLarge", what);
}

function apiAt(url: string): Message {
  const names = raftProductsAt(hostPort(url)).map((kind) => term(PRODUCTS[kind].name));
  return names.length === 0 ? msg`the expected API` : msg`a ${joinMessages(names, " or ")} HTTP API`;
}

/** Adds why an address that didn't answer like an agent got no token. */
export function tokenWithheld(url: string, { advice, ...rest }: PoolProblem): PoolProblem {
  const way = msg`No token was sent. ${nameGateway(hostPort(url))}`;
  return { ...rest, advice: joinMessages([advice, way]) };
}

/** The list is empty although the agent itself is a member, so ACLs hide all members. */
export function allHidden(url: string): PoolProblem {
  return problem(
    "forbidden",
    msg`${url} shows no members, because ACLs hide them.`,
    giveToken(hostPort(url)),
  );
}

/** A client was asked for the WAN pool. */
export function notInWan(url: string): PoolProblem {
  return problem(
    "notAgent",
    msg`The agent at ${url} is a client. Only servers are in the WAN pool.`,
    msg`Ask a Consul server.`,
  );
}

/** The agent counts more members than it lists. */
export function fewerThanCounted(url: string, count: number, counted: number): PoolProblem {
  return partial(msg`${url} lists ${count} of the ${counted} members that it counts: ACLs hide the others.`);
}

/** A response header says that ACLs filtered the list. */
export function filteredByHeader(url: string, count: number): PoolProblem {
  return partial(msg`${url} lists ${count}{one member|# members} and says that ACLs hide others.`);
}

/** Consul Enterprise lists the members of one admin partition at a time. */
export function onePartition(url: string, count: number, partition: string, isAsked: boolean): PoolProblem {
  return problem(
    "onePartition",
    msg`${url} lists ${count}{one member|# members} of the partition ${partition}; members of other partitions are missing.`,
    isAsked
      ? msg`Set CONSUL_PARTITION to each of the others in turn to see theirs.`
      : msg`Set CONSUL_PARTITION to see those of another partition.`,
  );
}

/** An agent's own count may be of another partition, and it says only to a token whether it has filtered a list. */
export function partitionMayBeFiltered(url: string, count: number, partition: string): PoolProblem {
  return partial(
    msg`${url} lists ${count}{one member|# members} of the partition ${partition}, but didn't say whether ACLs hide others.`,
  );
}

/** The list may be incomplete. `why` is the failure of the request for the agent's own count of members. */
export function wholenessUnknown(url: string, count: number, why: PoolProblem): PoolProblem {
  if (why.kind !== "forbidden")
    return problem(
      "partial",
      msg`${url} lists ${count}{one member|# members}, but didn't say whether that is all: ${why.message}`,
      why.advice,
    );

  return partial(
    msg`${url} lists ${count}{one member|# members}. ACLs may hide others, which this token can't find out.`,
  );
}

/** `cluster` is another datacenter or region, or "" for the agent's own. */
export function leaderUnknown(cluster: string, { message, advice, cause }: PoolProblem): PoolProblem {
  const unknown =
    cluster === "" ? msg`Raft's leader and peers are unknown` : msg`The leader of ${cluster} is unknown`;
  return {
    ...problem("partial", msg`${unknown}: ${message}`, advice),
    ...(cause === "noServers" && { cause }),
  };
}

/** A proxy in front of the agent lets only requests with the token through, and the agent would forward that token. */
export function notForwarded(url: string, cluster: string): PoolProblem {
  const message = msg`A proxy at ${url} demands the token, and nothing shows that ${cluster} may have it.`;
  const advice = msg`Check a URL in ${cluster}, or read the whole federation through a server's URL.`;
  return { ...problem("forbidden", message, advice), cause: "withheld" };
}

export function serversUnreached(url: string): PoolProblem {
  return problem(
    "stalled",
    msg`${url} gets no answer from its servers, so even a good token may fail.`,
    checkServerPort(hostPort(url)),
  );
}

export function datacentersUnknown({ message, advice }: PoolProblem): PoolProblem {
  return problem("partial", msg`The list of datacenters wasn't read: ${message}`, advice);
}

export function primaryMissing(datacenter: string, primary: string): PoolProblem {
  return problem(
    "partial",
    msg`The primary datacenter of ${datacenter} is ${primary}, but its servers know no server there.`,
    msg`Check that ${primary} runs, and then \`retry_join_wan\` or \`primary_gateways\`, and the ports between them.`,
  );
}

export function peeringsUnknown({ message, advice }: PoolProblem): PoolProblem {
  return problem("partial", msg`The peerings weren't read: ${message}`, advice);
}

/** Leader and peers were read, but not Raft's configuration. `leader` is "" if there is none. */
export function votersUnknown({ kind, message, advice }: PoolProblem, leader: string): PoolProblem {
  const unknown = msg`The IDs and votes of Raft's peers are unknown: ${message}`;
  if (leader === "") return problem("partial", msg`${unknown} There is no leader now.`, "");

  // A proxy's refusal and an unknown token have their own advice.
  const remedy = asksForToken(advice) ? msg`Give a token that may read operator.` : advice;
  return problem(kind === "forbidden" ? "votersRefused" : "partial", unknown, remedy);
}

/** `leader` is "" if none of them names one. */
export function severalAgents(url: string, leader: string): PoolProblem {
  return problem(
    "severalAgents",
    leader === ""
      ? msg`${url} answers as several agents, like a load balancer.`
      : msg`${url} answers as several agents, and only some name ${leader} as the leader.`,
    msg`Give each server's own URL in place of the load balancer's.`,
  );
}

export function raftOnly(url: string): PoolProblem {
  return problem(
    "raftOnly",
    msg`${url} gives no member list, so only Raft's leader and peers are current.`,
    "",
  );
}

/** `peers` are addresses. */
export function refusedWithoutLeader(
  url: string,
  refusal: PoolProblem,
  peers: readonly string[],
): PoolProblem {
  const refused =
    peers.length === 0
      ? problem(
          "forbidden",
          msg`The servers behind ${url} have never had a leader, so they know no token yet.`,
          msg`Start the missing servers, or open the RPC port between them. Don't use peers.json.`,
        )
      : problem(
          "forbidden",
          msg`There is no leader among ${listed(peers)}, so even a good token may fail: ${refusal.message}`,
          msg`For the members, add the gossip address of one, which needs no token.`,
        );
  return { ...refused, cause: "noLeader" };
}

/** Adds to a refusal that the cluster has another ID than it should. Tokens are part of its data. */
export function withChangedId(
  refusal: PoolProblem,
  known: ClusterId | undefined,
  shown: ClusterId | undefined,
): PoolProblem {
  if (known === undefined || shown === undefined || isSameId(known, shown)) return refusal;
  return {
    ...refusal,
    message: msg`${refusal.message} The cluster's data was replaced or rebuilt: its ID was ${shortId(known)}, and is now ${shortId(shown)}.`,
    advice: msg`If you didn't plan that, copy Raft's folder on every server, now: the next snapshot can delete the old data. Then give a token that exists.`,
  };
}

/** A Serf agent's RPC refused a command. Source: serf ipc.go. */
export function rpcRefusal(address: string, command: string, error: string): PoolProblem {
  if (/authentication required/i.test(error)) {
    return problem("forbidden", msg`The RPC port ${address} asks for its auth key.`, GIVE_AUTH_KEY);
  }
  if (/invalid authentication/i.test(error)) {
    return problem("forbidden", msg`The RPC port ${address} refuses the auth key.`, GIVE_AUTH_KEY);
  }
  return problem(
    "refused",
    msg`The RPC port ${address} refuses "${command}": ${error.slice(0, 200)}.`,
    msg`See the log.`,
  );
}

/** The answer does not come from Serf's RPC. */
export function notSerfRpc(address: string, what: Message): PoolProblem {
  return problem(
    "notAgent",
    withUsualService(address, msg`${address} isn't a Serf RPC port: ${what}.`),
    CHECK_RPC_PORT,
  );
}

/** Names the service that usually listens on this port, unless it is the expected one. */
function withUsualService(address: string, message: Message): Message {
  const hostAndPort = hostPort(address);
  const port = portIn(hostAndPort) ?? 0;
  const isUrl = address.includes("://");
  const isMeant = isUrl ? HTTP_PORTS.includes(port) : port === SERF.rpcPort;
  const service = isMeant ? undefined : (usualService(hostAndPort) ?? usualGossip(port, isUrl));
  return service === undefined ? message : joinMessages([message, msg`That is usually ${service}.`]);
}

const HTTP_PORTS = [80, 443, ...Object.values(CONSUL.api.ports), NOMAD.api.ports.http];

function usualGossip(port: number, isUrl: boolean): Message | undefined {
  // Serf has the same port, but no HTTP API.
  if (isUrl && port === PRODUCTS.ring.gossipPort) return msg`a ring's gossip port`;

  const kind = port === PRODUCTS.alertmanager.gossipPort ? "alertmanager" : productOfPort(port);
  return kind === undefined ? undefined : msg`${term(PRODUCTS[kind].name)}'s gossip port`;
}

/** `host:port` of a URL; any other text is returned as it is. */
function hostPort(address: string): string {
  return address.startsWith("unix:") ? address : address.replace(/^https?:\/\//, "").replace(/\/.*$/, "");
}

const CHECK_RPC_PORT = msg`Check host and port: Serf's RPC listens on 7373 (-rpc-addr).`;
const CHECK_ROUTE = msg`Check the route and the firewall between this machine and the agent.`;
const CHECK_SLOW = msg`Ask another agent if this one is busy; else check the route and the firewall between this machine and the agent.`;
const GIVE_CLIENT = msg`Give a client certificate and its key, signed by a CA that it trusts.`;
const NEW_TOKEN = msg`The token was deleted or belongs to another cluster: give one that exists. A server that has just restarted also says this, until it has caught up.`;
const FEWER_REQUESTS = msg`See \`limits\` in its configuration, or ask another agent.`;
const GIVE_AUTH_KEY = msg`Give the agent's rpc_auth key.`;

function partial(message: Message): PoolProblem {
  return problem("partial", message, GIVE_TOKEN.consul);
}
