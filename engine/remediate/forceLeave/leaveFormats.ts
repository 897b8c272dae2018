/**
 * The commands that list members and force one out, for each tool (called a format): Consul's command line or HTTP API,
 * Serf, or Nomad. `forceLeaveLine` gives a single command. `formatFunctions` gives the part of the script in
 * `forceLeaveScript.ts` that differs by tool:
 *
 *     list         prints one line for each member, such as "failed web-7"
 *     whole        succeeds if the last list, in $listing, is known to be complete
 *     force_leave  removes the member $1, and prunes it if $2 is set
 *     $needs       the permissions that these take, for error messages
 *
 * `whole` matters only for Consul, whose ACLs can hide single members. Serf and Nomad show all members or none.
 * The scripts stay English (they aren't translated), because they are shell code.
 */
import { unreachable } from "../../base/assert.ts";
import { agentProductOf, isWanPool } from "../../base/products.ts";
import { quoteIfNeeded, shellWord } from "../../base/shell.ts";
import type { PoolKind } from "../../view/pool/poolView.ts";
import type { LeavePlan } from "./leavePlan.ts";

export const LEAVE_FORMATS = ["cli", "http", "serf", "nomad"] as const;
/** `cli` is Consul's command line, `http` its API. */
export type LeaveFormat = (typeof LEAVE_FORMATS)[number];

/** The format of a product when nobody chose one. */
export function defaultFormat(kind: PoolKind): LeaveFormat {
  const { program } = agentProductOf(kind);
  return program === "consul" ? "cli" : program;
}

/** The plain command for one member, without any checks: `consul force-leave web-7`. */
export function forceLeaveLine(
  { kind, plane, partition }: Pick<LeavePlan, "kind" | "plane" | "partition">,
  name: string,
  isPrune = false,
): string {
  const flags = [
    ...(isPrune ? ["-prune"] : []),
    ...(isWanPool(kind, plane) ? ["-wan"] : []),
    ...(partition === "" ? [] : ["-partition", quoteIfNeeded(partition)]),
    ...(name.startsWith("-") ? ["--"] : []),
  ];
  return [agentProductOf(kind).commands.forceLeave, ...flags, quoteIfNeeded(name)].join(" ");
}

/**
 * The token needs `agent:read` only to get the member count, which shows whether ACLs hide members. Source: consul
 * agent_endpoint.go, AgentForceLeave and AgentMembers.
 */
const CONSUL_NEEDS = `needs='an agent that runs and, with ACLs, a token with operator = "write", node_prefix "" { policy = "read" } and agent_prefix "" { policy = "read" }'`;

/** The script lines that define the shell functions. `partition` is an admin partition of Consul Enterprise, or "". */
export function formatFunctions(format: LeaveFormat, isWan: boolean, partition: string): string[] {
  const isInPartition = !isWan && partition !== "";
  const wanFlag = isWan ? " -wan" : "";
  const pool = isInPartition ? ` -partition ${shellWord(partition)}` : wanFlag;

  switch (format) {
    case "serf":
      return [
        "# The RPC address and token are read from SERF_RPC_ADDR and SERF_RPC_AUTH by serf itself.",
        "needs='an agent that runs; SERF_RPC_ADDR if its RPC port is not the usual one, and SERF_RPC_AUTH if it has an rpc_auth'",
        // `serf members` prints errors on standard output too, so keep only the lines with a state in the third column.
        "list() { serf members | awk '$3 ~ /^(none|alive|leaving|left|failed)$/ { print $3, $1 }'; }",
        "whole() { :; }",
        'force_leave() { serf force-leave ${2:+-prune} -- "$1"; }',
      ];
    case "cli":
      return [
        "# The token is read from CONSUL_HTTP_TOKEN or CONSUL_HTTP_TOKEN_FILE by consul itself.",
        CONSUL_NEEDS,
        `list() { consul members${pool} | awk 'NR > 1 { print $3, $1 }'; }`,
        partition === "" ? wholeByCount(isWan) : "whole() { false; }",
        `force_leave() { consul force-leave${pool} \${2:+-prune} -- "$1"; }`,
      ];
    case "http":
      if (isInPartition) return httpFunctions(`partition=${encodeURIComponent(partition)}`);
      return httpFunctions(isWan ? "wan=1" : "");
    case "nomad":
      return [
        "# The token is read from NOMAD_TOKEN by nomad itself.",
        `needs='a server that runs and, with ACLs, a token with agent { policy = "write" } and node { policy = "read" }'`,
        "# Not `nomad server members`: it asks every region for its leader too, which takes half a minute while one is cut off.",
        "# `nomad operator api` is there from Nomad 1.3 on, and would send what it finds on standard input.",
        // The last `sed` undoes the JSON escapes that Go writes in a name: those for a quote, a backslash, &, < and >.
        String.raw`list() { nomad operator api /v1/agent/members </dev/null | tr '{' '\n' | sed -n 's/.*"Name":"\(\([^"\]*\\.\)*[^"\]*\)".*"Status":"\([a-z]*\)".*/\3 \1/p' | sed 's/\\u0026/\&/g; s/\\u003c/</g; s/\\u003e/>/g; s/\\\(.\)/\1/g'; }`,
        "whole() { :; }",
        'force_leave() { nomad server force-leave ${2:+-prune} -- "$1"; }',
      ];
    default:
      return unreachable(format);
  }
}

/** The shell function `whole` for Consul's command line: the list is complete if `consul info` counts as many members. */
function wholeByCount(isWan: boolean): string {
  return `whole() {
  size=$(consul info | awk '/^[a-z_]+:/ { part = $1 } part == "serf_${isWan ? "wan" : "lan"}:" && $1 == "members" { print $3 }')
  [ -z "\${CONSUL_PARTITION:-}" ] && [ "$size" = "$(count '[a-z]*')" ]
}`;
}

/**
 * The shell functions for Consul's HTTP API, using curl and jq. `pool` is the query parameter that selects the pool:
 * `wan=1`, `partition=NAME`, or "".
 *
 * The CONSUL_HTTP_* variables work as they do for `consul`: TLS is used if any of them asks for it. curl reads secrets
 * from standard input, so that no process list shows them. A redirect is an error.
 */
function httpFunctions(pool: string): string[] {
  // Older agents lack the ACL filter header, so fall back to their member count. Partitions have no count of their own.
  const counted = pool.startsWith("partition")
    ? ""
    : ` || [ "$(request "$api/v1/agent/self" | jq -r .Stats.serf_${pool === "" ? "lan" : "wan"}.members)" = "$(count '[a-z]*')" ]`;

  return [
    "# The token is read from CONSUL_HTTP_TOKEN_FILE or CONSUL_HTTP_TOKEN and never stands on a command line.",
    CONSUL_NEEDS,
    'for tool in curl jq; do command -v "$tool" >/dev/null 2>&1 || refuse "$tool is not installed; use the cli form"; done',
    "api=${CONSUL_HTTP_ADDR:-http://127.0.0.1:8500}; socket=''",
    'case "${CONSUL_HTTP_SSL:-false}" in 1|t|T|true|True|TRUE) scheme=https ;; 0|f|F|false|False|FALSE) scheme=http ;; *) refuse "CONSUL_HTTP_SSL is neither true nor false" ;; esac',
    'case "$api" in',
    "  unix://*) socket=${api#unix://}; api=$scheme://localhost ;;",
    "  https://*) ;;",
    '  http://*) api="$scheme://${api#http://}" ;;',
    '  *://*) refuse "CONSUL_HTTP_ADDR begins with neither http:// nor https:// nor unix://" ;;',
    '  *) api="$scheme://$api" ;;',
    "esac",
    "token=${CONSUL_HTTP_TOKEN:-}",
    'if [ -n "${CONSUL_HTTP_TOKEN_FILE:-}" ]; then kept=$(cat "$CONSUL_HTTP_TOKEN_FILE") || refuse "the file in CONSUL_HTTP_TOKEN_FILE cannot be read"; token=${kept:-$token}; fi',
    `setting() { [ -z "$2" ] || printf '%s = "%s"\\n' "$1" "$(printf '%s' "$2" | sed 's/[\\\\"]/\\\\&/g')"; }`,
    "settings() {",
    '  [ -z "$token" ] || printf \'header = "X-Consul-Token: %s"\\n\' "$token"',
    '  case "${CONSUL_HTTP_AUTH:-}" in *:*|\'\') setting user "${CONSUL_HTTP_AUTH:-}" ;; *) setting user "$CONSUL_HTTP_AUTH:" ;; esac',
    '  setting unix-socket "$socket"; setting cacert "${CONSUL_CACERT:-}"; setting capath "${CONSUL_CAPATH:-}"',
    '  setting cert "${CONSUL_CLIENT_CERT:-}"; setting key "${CONSUL_CLIENT_KEY:-}"',
    `  case "\${CONSUL_HTTP_SSL_VERIFY:-true}" in 0|f|F|false|False|FALSE) echo insecure ;; esac`,
    // curl checks the certificate against the URL's host, so the real address goes into `connect-to`.
    '  [ -z "$place" ] || setting connect-to "::$place"',
    "}",
    'place=; case "$socket$api" in https://*) if [ -n "${CONSUL_TLS_SERVER_NAME:-}" ]; then',
    '  place=${api#https://}; place=${place%%/*}; case "$place" in *]) port= ;; *) port=${place#"${place%:*}"} ;; esac',
    '  api="https://${CONSUL_TLS_SERVER_NAME%:*}$port${api#"https://$place"}"',
    "fi ;; esac",
    'request() { settings | curl -fsS -K - --location --max-redirs 0 "$@"; }',
    `list() { request "$api/v1/agent/members${pool === "" ? "" : `?${pool}`}" | jq -r '.[] | "\\(["none", "alive", "leaving", "left", "failed"][.Status]) \\(.Name)"'; }`,
    `whole() { request -o /dev/null -D - "$api/v1/agent/members${pool === "" ? "" : `?${pool}`}" | grep -qi '^X-Consul-Results-Filtered-By-ACLs: *false'${counted}; }`,
    "force_leave() {",
    `  request -X PUT "$api/v1/agent/force-leave/$(jq -rn --arg name "$1" '$name | @uri')${pool === "" ? "${2:+?prune=1}" : `?${pool}\${2:+&prune=1}`}"`,
    "}",
  ];
}
