/** Requests to a Consul agent's HTTP API, and what it asks its servers for. */
import { family } from "../entry.ts";

export const CONSUL_API = family("Consul", [
  {
    id: "api-membership",
    line: /^Request finished: method=PUT url=\/v1\/agent\/(?<what>join|force-leave|leave)(?:\/(?<target>[^\s?]+))?(?:\?\S*)? from=(?<from>\S+) latency=\S+$/,
    example: "Request finished: method=PUT url=/v1/agent/join/10.1.0.3 from=127.0.0.1:58902 latency=1.7ms",
    weight: "watch",
    means: "{from} sent this agent an API request: {what}.",
    todo: "Nothing, if that request was intended.",
    source: "consul agent/http.go; agent/agent_endpoint.go, AgentJoin",
  },
  {
    id: "api-request",
    line: /^(?:http: )?Request (?:finished: )?(?:method=)?(?:GET|PUT(?! url=\/v1\/agent\/(?:join|force-leave|leave)\b)|POST|DELETE|HEAD|OPTIONS|PATCH) \S+ .+$/,
    example: "Request finished: method=GET url=/v1/agent/members from=127.0.0.1:58902 latency=404µs",
    weight: "routine",
    means: "A client used this agent's HTTP API: a person, a program, or an observer such as Lanekeeper.",
    source: "consul agent/http.go, wrap",
    isOnlyCounted: true,
  },
  {
    id: "api-request-failed",
    line: /^(?:http: )?Request error: method=(?<method>\S+) url=(?<url>\S+) from=(?<from>\S+)(?: error=.+)?$/,
    example: 'Request error: method=GET url=/v1/catalog/nodes from=127.0.0.1:59562 error="No cluster leader"',
    weight: "watch",
    isEffect: true,
    means: "{from} sent a request to the HTTP API ({method} {url}) and got an error.",
    todo: "Check the reason in the line.",
    source: "consul agent/http.go, wrap",
  },
  {
    id: "rpc-failed",
    line: /^(?:consul: )?(?:"[^"]+" )?RPC failed to server(?:: method=(?<method>\S+) server=| )(?<server>\S+:\d+):? .+$/,
    example:
      'RPC failed to server: method=Catalog.Register server=10.1.0.1:8300 error="rpc error making call: No cluster leader"',
    weight: "watch",
    call: "broken",
    means: "This client sent a request to the server {server} and got an error.",
    todo: "Check the reason.",
    source: "consul agent/consul/client.go, RPC",
  },
  {
    id: "other-datacenter-unreachable",
    line: /^(?:consul: )?RPC request (?:for|to) DC (?:is currently failing as no (?:path was found|server can be reached): datacenter=)?"?(?<dc>[^\s",]+)"?(?:, no path found| method=\S+)?$/,
    example:
      "RPC request for DC is currently failing as no path was found: datacenter=dc2 method=Catalog.ListNodes",
    weight: "watch",
    means: "A client requested data of {dc}, and this server knows no live server of {dc} in the WAN pool.",
    todo: "Look for servers of {dc} in `consul members -wan`.",
    fails: ({ dc = "" }) => ({ error: "noPath", to: dc }),
    source: "consul agent/consul/rpc.go, forwardDC",
  },
]);

// A Consul agent reports on tokens and ACLs: who may not do what, and how ACLs are set up.

export const CONSUL_ACL = family("Consul", [
  {
    id: "acl-write-blocked",
    line: /^(?:(?<what>Node info|Coordinate) update|(?<kind>Service|Check)(?: '[^']*')? (?:de)?registration) blocked by ACLs(?:: .+)?$/,
    example: "Coordinate update blocked by ACLs: accessorID=00000000-0000-0000-0000-000000000002",
    weight: "act",
    means:
      "The agent tried to update its own entry in the catalog, but its ACL token doesn't allow that. Gossip still works.",
    todo: "Give the agent an ACL token that can write its node and services (acl.tokens.agent). An accessor that ends with 0002 is the anonymous token, which means that the agent has none of its own.",
    source: "consul agent/agent.go, sendCoordinate; agent/local/state.go, syncNodeInfo",
  },
  {
    id: "acl-answer-filtered",
    line: /^dropping (?<what>[\w -]+?) from result due to ACLs(?:[:,] .+)?$/,
    example: "dropping node from result due to ACLs: node=web-3",
    weight: "watch",
    means: "An answer leaves out a {what}, because the client's ACL token can't read it.",
    todo: "Ask again with an ACL token that can read nodes. A member list with such gaps doesn't prove that a member is missing.",
    source: "consul agent/acl.go; agent/consul/acl.go, filterACL",
  },
  {
    id: "acl-set-up",
    line: /^(?:initializing acls|Created ACL .+|Created the anonymous token|Bootstrapped ACL .+ from configuration|transitioned out of legacy ACL mode)$/,
    example: "Created ACL 'global-management' policy",
    weight: "routine",
    means: "The leader sets up ACLs, or an agent starts to use them.",
    source: "consul agent/consul/leader.go, initializeACLs",
  },
]);
