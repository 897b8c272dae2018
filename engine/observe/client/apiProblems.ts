/** A message for each way in which reading an agent's API fails: what happened, where, and what to do. */

import { joined, say, type Words } from "../../base/sentence.ts";
import type { PoolProblem } from "../../view/view.ts";
import { problem, usualService } from "./problems.ts";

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

/** Why an address gave no answer at all. Without a scheme it is an RPC port. `detail` is the system's own text. */
export function apiFailure(address: string, failure: HostFailure, detail: Words): PoolProblem {
  const place = hostPort(address);
  const checkPort = address.includes("://") ? CHECK_API_PORT : CHECK_RPC_PORT;
  switch (failure) {
    case "unresolved":
      return problem(
        "unresolved",
        say`The name in ${place} cannot be resolved.`,
        say`Check it, or give an address.`,
      );
    case "refused":
      return problem("noListener", say`Nothing listens on ${place} (connection refused).`, checkPort);
    case "unreachable":
      return problem("unreachable", say`${place} cannot be reached from this machine.`, CHECK_ROUTE);
    case "timeout":
      return problem(
        "timeout",
        withUsualService(
          address,
          detail === ""
            ? say`${place} did not answer in time.`
            : say`${place} did not answer in time: ${detail}.`,
        ),
        CHECK_SLOW,
      );
    case "closed":
      return problem(
        "notAgent",
        withUsualService(address, say`${place} closed the connection without an answer.`),
        checkPort,
      );
    case "cutOff":
      return problem(
        "unreachable",
        say`The answer of ${place} ended too early.`,
        say`Try again. If it happens again, see the log of the agent, or of the proxy in front of it.`,
      );
    case "notHttp":
      return problem(
        "notAgent",
        withUsualService(address, say`${place} does not answer in HTTP.`),
        checkPort,
      );
    case "tooLarge":
      return problem("tooLarge", say`The answer of ${place} is refused: ${detail}.`, checkPort);
    case "failed":
      return problem("unreachable", say`${place} could not be asked: ${detail}.`, CHECK_ROUTE);
    default:
      return problem("tls", ...tlsFailure(place, failure, detail));
  }
}

function tlsFailure(place: string, failure: TlsFailure, detail: Words): [message: Words, advice: Words] {
  switch (failure) {
    case "plainServer":
      return [say`${place} answers without TLS.`, PLAIN_PORT];
    case "untrusted":
      return [say`The certificate of ${place} is not trusted: ${detail}.`, GIVE_CA];
    case "wrongName":
      return [say`The certificate of ${place} is for another name: ${detail}.`, GIVE_NAME];
    case "expired":
      return [say`The certificate of ${place} is not valid now: ${detail}.`, say`Renew it.`];
    case "clientCertificate":
      return detail === ""
        ? [say`${place} requires a client certificate, or rejected the one you gave.`, GIVE_CLIENT]
        : [
            say`${place} requires a client certificate, or rejected the one you gave (${detail}).`,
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
      say`${url} redirects to ${placeOf(location ?? "")} (${status}). Lanekeeper doesn't follow redirects, so that no token goes to another server.`,
      say`If that is the agent, give its address instead.`,
    );
  }
  if (status === 400 && /HTTP request to an HTTPS server/i.test(text)) {
    return problem("tls", say`${url} is an HTTPS port.`, say`Use https:// for this address.`);
  }
  if (status === 400 && /Partitions (?:are|is) a Consul Enterprise feature/i.test(text)) {
    return problem(
      "refused",
      say`${url} has no partitions, because it isn't Consul Enterprise.`,
      say`Unset CONSUL_PARTITION for this agent.`,
    );
  }
  if (status === 403 && /ACL not found/i.test(text)) {
    return problem("forbidden", say`${url} does not know the token (ACL not found).`, NEW_TOKEN);
  }
  if (status === 401 || status === 403) {
    const advice = status === 401 ? GIVE_LOGIN : GIVE_TOKEN;
    return problem("forbidden", say`${url} refuses ${path} (${joined([status, text], ": ")}).`, advice);
  }
  if (status === 429) {
    return problem("refused", say`${url} gets too many requests to answer ${path} (429).`, FEWER_REQUESTS);
  }
  if (status >= 500) {
    return problem(
      "refused",
      say`${url} could not answer ${path} (${status}: ${text}).`,
      say`See the agent's log.`,
    );
  }
  return problem(
    "notAgent",
    say`${url} has no ${path} (${status}), so it isn't a Consul HTTP API.`,
    CHECK_API_PORT,
  );
}

/** Scheme, host and port of a redirect: a name, a password or its path may be a secret. */
function placeOf(location: string): Words {
  const [, scheme, host] = /^(https?:\/\/)(?:[^/?#]*@)?([^/?#@\s]{1,200})/i.exec(location) ?? [];
  return scheme === undefined || host === undefined ? say`another path` : `${scheme}${host}`;
}

/** The answer does not come from Consul. */
export function notConsul(url: string, what: Words): PoolProblem {
  return problem("notAgent", say`${url} isn't a Consul HTTP API: ${what}.`, CHECK_API_PORT);
}

/** The list is empty although the agent itself is a member: ACLs hide everybody. */
export function allHidden(url: string): PoolProblem {
  return problem("forbidden", say`${url} shows no members, because ACLs hide them.`, GIVE_TOKEN);
}

/** A client was asked for the WAN pool. */
export function notInWan(url: string): PoolProblem {
  return problem(
    "notAgent",
    say`The agent at ${url} is a client. Only servers are in the WAN pool.`,
    say`Ask a Consul server.`,
  );
}

/** The agent counts more members than it lists. */
export function fewerThanCounted(url: string, count: number, counted: number): PoolProblem {
  return partial(say`${url} lists ${count} of the ${counted} members that it counts: ACLs hide the others.`);
}

/** The agent says by a header that it filtered. */
export function filteredByHeader(url: string, count: number): PoolProblem {
  return partial(say`${url} lists ${count}{one member|# members} and says that ACLs hide others.`);
}

/** Consul Enterprise lists the members of one admin partition at a time. */
export function onePartition(url: string, count: number, partition: string, isAsked: boolean): PoolProblem {
  return problem(
    "partial",
    say`${url} lists ${count} members of the partition ${partition}; members of other partitions are missing.`,
    isAsked
      ? say`Set CONSUL_PARTITION to each of the others in turn to see theirs.`
      : say`Set CONSUL_PARTITION to see those of another partition.`,
  );
}

/** Nothing shows whether the list is complete: the token may not read the agent's own count. */
export function wholenessUnknown(url: string, count: number): PoolProblem {
  return partial(say`${url} lists ${count} members. ACLs may hide others, which this token can't find out.`);
}

/**
 * Without Raft's peers a mix of kind R cannot be excluded. Any token may read `leader`; it is "" if there is none. `advice`
 * is for a question that was not refused. Source: nomad operator_endpoint.go, RaftGetConfiguration: management only.
 */
export function raftUnknown(
  why: Words,
  leader: string | undefined,
  isNomad = false,
  advice?: Words,
): PoolProblem {
  const known =
    leader === undefined ? "" : leader === "" ? say`There is no leader now.` : say`Its leader is ${leader}.`;
  return problem(
    "partial",
    joined([say`The Raft peers are unknown: ${why}`, known]),
    say`Without them a merged Raft is not excluded. ${advice ?? (isNomad ? say`Nomad shows them to management tokens only.` : say`Give a token that may read operator.`)}`,
  );
}

/** A Serf agent's RPC refused a command. Source: serf ipc.go. */
export function rpcRefusal(address: string, command: string, error: string): PoolProblem {
  if (/authentication required/i.test(error)) {
    return problem("forbidden", say`The RPC port ${address} asks for its auth key.`, GIVE_AUTH_KEY);
  }
  if (/invalid authentication/i.test(error)) {
    return problem("forbidden", say`The RPC port ${address} refuses the auth key.`, GIVE_AUTH_KEY);
  }
  return problem(
    "refused",
    say`The RPC port ${address} refuses "${command}": ${error.slice(0, 200)}.`,
    say`See the log.`,
  );
}

/** The answer does not come from Serf's RPC. */
export function notSerfRpc(address: string, what: Words): PoolProblem {
  return problem(
    "notAgent",
    withUsualService(address, say`${address} isn't a Serf RPC port: ${what}.`),
    CHECK_RPC_PORT,
  );
}

/** Adds the service that usually listens on the port, unless it is the one that we want. */
function withUsualService(address: string, message: Words): Words {
  const place = hostPort(address);
  const port = Number(place.slice(place.lastIndexOf(":") + 1));
  const isMeant = address.includes("://") ? HTTP_PORTS.includes(port) : port === RPC_PORT;
  const service = isMeant ? undefined : (usualService(place) ?? usualGossip(port));
  return service === undefined ? message : joined([message, say`That is usually ${service}.`]);
}

const HTTP_PORTS = [80, 443, 8500, 8501];
const RPC_PORT = 7373;

/** Source: default ports of serf, consul and nomad. */
function usualGossip(port: number): Words | undefined {
  if (port === 8301 || port === 8302) return say`Consul's gossip port`;
  if (port === 7946) return say`Serf's gossip port`;
  return port === 4648 ? say`Nomad's gossip port` : undefined;
}

/** `host:port` of a URL; any other text is returned as it is. */
function hostPort(address: string): string {
  return address.startsWith("unix:") ? address : address.replace(/^https?:\/\//, "").replace(/\/.*$/, "");
}

const CHECK_API_PORT = say`Check host and port: Consul's HTTP API is on 8500, HTTPS often on 8501.`;
const CHECK_RPC_PORT = say`Check host and port: Serf's RPC listens on 7373 (-rpc-addr).`;
const CHECK_ROUTE = say`Check the route and the firewall between this machine and the agent.`;
const PLAIN_PORT = say`Use its HTTPS port; or http:// for this port, and no TLS for it in CONSUL_HTTP_SSL, CONSUL_HTTP_ADDR and NOMAD_ADDR.`;
const CHECK_SLOW = say`Ask another agent if this one is busy; else check the route and the firewall between this machine and the agent.`;
const GIVE_CA = say`Give the certificate of the CA that signed it. Lanekeeper always verifies certificates, even if CONSUL_HTTP_SSL_VERIFY or NOMAD_SKIP_VERIFY turn that off.`;
const GIVE_NAME = say`Give the name in the certificate, such as server.dc1.consul, as the server name.`;
const GIVE_CLIENT = say`Give a client certificate and its key, signed by the agents' CA.`;
const GIVE_TOKEN = say`Give a token that may read all of agent_prefix "", node_prefix "" and operator (Nomad: node, agent and operator).`;
/** Agents refuse with 403; 401 comes from a proxy in front of them. */
const GIVE_LOGIN = say`Set CONSUL_HTTP_AUTH or NOMAD_HTTP_AUTH to NAME:PASSWORD of the proxy in front of the agent.`;
const NEW_TOKEN = say`It was deleted or belongs to another datacenter: give a token that exists.`;
const FEWER_REQUESTS = say`See \`limits\` in its configuration, or ask another agent.`;
const GIVE_AUTH_KEY = say`Give the agent's rpc_auth key.`;

function partial(message: Words): PoolProblem {
  return problem("partial", message, GIVE_TOKEN);
}
