/** Nomad's servers: how they find each other, through a join list or through Consul, and when they found a cluster. */
import { family, NOT_JOINED, type Names } from "../entry.ts";

/** A server's name ends with its region: `web-1.eu`. */
function isInOneRegion({ member = "", other = "" }: Names): boolean {
  return member.split(".").at(-1) === other.split(".").at(-1);
}

export const NOMAD_SERVERS = family("Nomad", [
  {
    id: "nomad-asks-consul",
    line: /^lost contact with Nomad quorum, falling back to Consul for server list$/,
    example: "lost contact with Nomad quorum, falling back to Consul for server list",
    weight: "act",
    means:
      "This server knows no leader, so it asks Consul for the service `nomad`, and joins all servers that it finds.",
    todo: "See in `{listPeers}` why there is no leader. To choose the servers yourself, set `server_auto_join = false` in the block `consul`, and use `server_join`.",
    source: "nomad nomad/server.go, setupBootstrapHandler",
  },
  {
    id: "nomad-joined-by-consul",
    line: /^successfully contacted Nomad servers: num_servers=(?<count>\d+)$/,
    example: "successfully contacted Nomad servers: num_servers=2",
    weight: "watch",
    means:
      "This server joined {count} others whose addresses came from Consul. All of them are now one gossip pool.",
    todo: "Run `nomad server members` and check that all of them belong to this cluster.",
    source: "nomad nomad/server.go, setupBootstrapHandler",
  },
  {
    id: "nomad-consul-failed",
    line: /^(?:error looking up Nomad servers in Consul|error discovering nomad servers|failed to query Nomad service in Consul datacenter): .+$/s,
    example: 'error looking up Nomad servers in Consul: error="contacted 0 Nomad Servers: EOF"',
    weight: "watch",
    isEffect: true,
    means: "Nomad looked for its servers in Consul and couldn't find or join them. It keeps trying.",
    todo: "Check the error. It matters only if the agent has no other way to find its servers.",
    source: "nomad nomad/server.go, setupBootstrapHandler; client/client.go, consulDiscovery",
  },
  {
    id: "nomad-retry-join",
    line: /^(?:starting retry join: (?:agent_mode=\S+ )?servers=.+|retry join completed: (?:agent_mode=\S+ )?initial_servers=\d+)$/,
    example: 'starting retry join: agent_mode=server servers="10.1.0.1 10.1.0.2"',
    weight: "routine",
    means: "The agent tries to join the addresses in its join list until one attempt succeeds.",
    source: "nomad command/agent/retry_join.go, RetryJoin; nomad/merge.go, NotifyMerge",
  },
  {
    id: "nomad-join-failed",
    line: /^(?:join failed: .+|discovering join addresses failed: .+)$/s,
    example: 'join failed: error="1 error occurred: EOF" retry=30s',
    weight: "act",
    endedBy: ["join"],
    means: "The agent couldn't join any address in its join list. It keeps trying.",
    todo: "Check the error. A server listens for joins on port 4648.",
    fails: NOT_JOINED,
    source: "nomad command/agent/retry_join.go, RetryJoin",
  },
  {
    id: "nomad-server-added",
    // Up to 1.9 `server="web-3.global (Addr: 10.1.0.3:4647) (DC: dc1)"`.
    line: /^adding server: (?:server="|name=)(?<server>\S+)\.(?<region>[^\s.]+) \(?(?:Addr: (?!tcp\/)|addr=)\S+ .+$/,
    example: "adding server: name=web-3.global addr=10.1.0.3:4647 dc=dc1",
    weight: "routine",
    means: "{server} of the region {region} is in the gossip pool.",
    source: "nomad nomad/serf.go, nodeJoin",
  },
  {
    id: "nomad-server-removed",
    line: /^removing server: (?:server="|name=)(?<server>\S+)\.(?<region>[^\s.]+) \(?(?:Addr: (?!tcp\/)|addr=)\S+ .+$/,
    example: "removing server: name=web-3.global addr=10.1.0.3:4647 dc=dc1",
    weight: "watch",
    means: "{server} of the region {region} has failed or left, so this agent sends it no more requests.",
    todo: "If you didn't stop {server}, find out why it doesn't answer.",
    source: "nomad nomad/serf.go, nodeFailed",
  },
  {
    id: "nomad-joined-by-hand",
    line: /^request complete: method=PUT path=\/v1\/agent\/join\?address=(?<urlAddress>[^\s&]+)\S* duration=\S+$/,
    example: "request complete: method=PUT path=/v1/agent/join?address=10.2.0.1%3A4648 duration=4.894933ms",
    weight: "watch",
    means:
      "This server received a request to join {urlAddress}, from `nomad server join` or through its API.",
    todo: "Nothing, if that join was intended.",
    source: "nomad command/agent/http.go, wrap; agent_endpoint.go, AgentJoinRequest",
  },
  {
    id: "nomad-request",
    line: /^request complete: method=(?!PUT path=\/v1\/agent\/join\?address=)\S+ path=\S+ duration=\S+$/,
    example: 'request complete: method=GET path=/v1/agent/members duration="217.828µs"',
    weight: "routine",
    means: "The HTTP API answered a request.",
    source: "nomad command/agent/http.go, wrap",
    isOnlyCounted: true,
  },
  {
    id: "nomad-health-unknown",
    line: /^(?:error getting|failed retrieving) server health: server=(?<server>\S+) error=.+$/s,
    example: 'failed retrieving server health: server=web-3.global error="context deadline exceeded"',
    weight: "watch",
    call: "raft",
    means:
      "{server} didn't report its health to autopilot over the RPC port. Autopilot asks again every two seconds.",
    usually:
      "Usually that server is down or overloaded, or TCP port {rpcPort} is closed at the address that it advertises.",
    todo: "If {server} is running, this server can't reach its RPC port 4647. Check the error.",
    source: "nomad nomad/stats_fetcher.go, fetch",
  },
  {
    id: "nomad-node-unknown",
    line: /^(?:UpdateNodeStatus failed: error="node not found"|error heartbeating\. retrying: error="failed to update status: .*(?:node not found|Permission denied)" period=\S+)$/,
    example:
      'error heartbeating. retrying: error="failed to update status: rpc error: Permission denied" period=1.19s',
    weight: "act",
    isEffect: true,
    means:
      "The servers no longer know this client, or refuse its identity. Its jobs keep running, but no server manages them.",
    usually:
      "Usually the client was away long enough to be removed, it shares its node ID with a clone, or the servers lost their state.",
    todo: "See whether `nomad node status` lists this client and the others. Don't restart it before you know that the servers still have its jobs.",
    source: "nomad client/client.go, updateNodeStatus; nomad/node_endpoint.go, UpdateStatus",
  },
  {
    id: "nomad-cluster-founded",
    line: /^established cluster id: cluster_id=(?<cluster>\S+) create_time=\d+$/,
    example:
      "established cluster id: cluster_id=cbe77c99-3c1a-22e8-f4f0-2a23c6a5ed38 create_time=1797976098054506684",
    weight: "watch",
    means: "This server became the leader of a cluster without any state, and gave it the ID {cluster}.",
    todo: "Nothing, if the cluster is new: this happens once in its life. If the cluster had state before, its servers have lost it. Check their data_dir.",
    source: "nomad nomad/leader.go, establishLeadership; nomad/server.go, ClusterMetadata",
  },
  {
    id: "nomad-client-silent",
    line: /^node TTL expired: node_id=(?<node>\S+)$/,
    example: "node TTL expired: node_id=52b3e65d-0c67-dba6-d49c-8e90d664d66d",
    weight: "watch",
    means: "The client {node} sent no heartbeat in time. Its jobs are placed elsewhere.",
    todo: "If it is running, it can't reach the RPC port 4647 of a server of this region. Check its log.",
    source: "nomad nomad/heartbeat.go, invalidateHeartbeat",
  },
  {
    id: "nomad-duties",
    line: /^(?:initialized keyring: .+|starting encryption key replication|setting up raft bolt store: .+|requesting shutdown|==> Nomad agent (?:configuration:|started!.*))$/,
    example: "starting encryption key replication",
    weight: "routine",
    means: "A server starts or stops, or it begins or ends duties that only the leader has.",
    source: "nomad nomad/leader.go, establishLeadership; nomad/server.go",
  },
  {
    id: "nomad-schedulers",
    line: /^(?:(?:started|starting|stopping old) scheduling worker(?:\(s\))?: .+|(?:eval broker|blocked evals) status modified: paused=\S+|(?:dequeued|ack) evaluation: .+|failed to dequeue evaluation: .*eval broker disabled"?)$/,
    example: 'failed to dequeue evaluation: worker_id=a1da5408-f5e2 error="eval broker disabled"',
    weight: "routine",
    means:
      "The server's schedulers start, stop, or work. Only the leader assigns work, so this changes when the leader changes.",
    source: "nomad nomad/server.go, setupWorkers; nomad/worker.go; nomad/eval_broker.go",
  },
  {
    id: "nomad-server-event",
    line: /^server event: type=member-(?<change>\S+) name=(?<server>\S+) addr=\S+ dc=(?<datacenter>.+)$/,
    example: "server event: type=member-join name=web-3.global addr=10.1.0.3:4647 dc=dc1",
    weight: "routine",
    means:
      "Gossip reports a change of {server} in {datacenter}: {change}. The part after the last dot is its region.",
    source: "nomad nomad/serf.go, updatePeer and deletePeer",
  },
  {
    id: "nomad-stranger",
    line: /^(?:nomad: )?non-server in gossip pool: (?:member=)?(?<member>\S+)$/,
    example: "non-server in gossip pool: member=web-3",
    weight: "act",
    means:
      "{member} is in the gossip pool of the Nomad servers, but its tags aren't those of a Nomad server. Usually it is a Consul or Serf agent.",
    todo: "Find the join list that brought {member} here, and correct it before you remove {member}.",
    source: "nomad nomad/serf.go, updatePeer and deletePeer",
    fact: ({ member = "" }) => ({ kind: "nonServer", member, pool: "nomad" }),
  },
  {
    id: "nomad-bootstraps",
    line: /^found expected number of peers, attempting to bootstrap cluster\.\.\.: peers=(?<peers>.+)$/,
    example:
      "found expected number of peers, attempting to bootstrap cluster...: peers=10.1.0.1:4647,10.1.0.2:4647",
    weight: "watch",
    means: "As many servers as `bootstrap_expect` requires have met. They bootstrap a new cluster: {peers}.",
    todo: "Check that all of them should be in it. This happens once in a cluster's life.",
    source: "nomad nomad/serf.go, maybeBootstrap",
  },
  {
    id: "nomad-expects-differ",
    line: /^(?:nomad: )?peer (?:\{(?<old>\S+) .*\} )?has a conflicting expect value\. All nodes should expect the same number\.?(?:: member="?\{(?<member>\S+) .*)?$/,
    example:
      'peer has a conflicting expect value. All nodes should expect the same number: member="{web-3.global 10.1.0.3 4648 map[expect:5 region:global] alive 1 5 2 2 5 4}"',
    weight: "act",
    means:
      "{member}{old} of this region has a different `bootstrap_expect` than this server, so this server doesn't bootstrap a cluster.",
    todo: "Set the same `bootstrap_expect` on all servers of the region.",
    source: "nomad nomad/serf.go, maybeBootstrap",
  },
  {
    id: "nomad-bootstrap-conflict",
    line: /^(?:nomad: )?skipping adding Raft peer because an existing peer is in bootstrap mode[^=]*: existing_peer=(?<other>\S+) joining_peer=(?<member>\S+)$/,
    example:
      "skipping adding Raft peer because an existing peer is in bootstrap mode and only one server should be in bootstrap mode: existing_peer=web-1.global joining_peer=web-3.global",
    weight: "act",
    mayBeHarmless: true,
    means:
      "{member} and {other} both bootstrap a cluster alone (`bootstrap_expect = 1`), so the leader doesn't add {member} to Raft.",
    todo: "Nothing, if {member} is this server and {other} is in another region (the part after the last dot): the check compares all regions. If not, `bootstrap_expect` is wrong, or two clusters have met. {copyRaft}",
    source: "nomad nomad/leader.go, addRaftPeer",
    // Nomad says it of servers of other regions too, which never share its Raft.
    meansInOwnLog: (names) =>
      isInOneRegion(names)
        ? undefined
        : "The error about bootstrap mode is harmless: {member} and {other} are in different regions, which share no Raft.",
    fact: (names) =>
      isInOneRegion(names)
        ? { kind: "bootstrapConflict", node: names["other"] ?? "", other: names["member"] ?? "" }
        : undefined,
  },
  {
    id: "nomad-region-unknown",
    line: /^(?:no path found to region: region=(?<region>\S+)|(?:nomad\.rpc: )?RPC request for region '(?<old>[^']+)', no path found)$/,
    example: "no path found to region: region=eu",
    weight: "watch",
    means: "A client requested the region {region}{old}, and this server knows no live server there.",
    todo: "Check the region's name, and look for its servers in `nomad server members`. A region that was never joined, or has failed, has no path.",
    fails: ({ region, old = "" }) => ({ error: "noPath", to: region ?? old }),
    source: "nomad nomad/rpc.go, findRegionServer",
  },
  {
    id: "nomad-worker-idle",
    line: /^(?:worker: )?failed to dequeue evaluation: (?<reason>.+)$/,
    example: 'failed to dequeue evaluation: worker_id=490dba73 error="No cluster leader"',
    weight: "watch",
    isEffect: true,
    means: "A scheduler of this server got no work from the leader. This is a consequence, not the cause.",
    usually: "Usually the servers have no leader, or this agent can't reach them on TCP port {rpcPort}.",
    todo: "Find out why there is no leader, or why this server can't reach it.",
    source: "nomad nomad/worker.go, dequeueEvaluation",
  },
  {
    id: "nomad-client-rpc-failed",
    line: /^(?:client(?:\.rpc)?: )?(?:error performing RPC to server(?:, deadline exceeded, cannot retry)?|error registering|error heartbeating\. retrying): (?<reason>.+)$/,
    example:
      'error performing RPC to server: error="rpc error: No cluster leader" rpc=Node.Register server=10.1.0.3:4647',
    weight: "act",
    isEffect: true,
    means:
      "A Nomad client sent a request to a server and got an error. It tries the next server that it knows.",
    usually:
      "Usually the servers have no leader, or advertise an RPC address that this client can't reach on port 4647.",
    todo: "Check the reason. Clients don't gossip. They know servers from `servers`, `server_join`, Consul, or an earlier answer.",
    source: "nomad client/rpc.go, RPC; client/client.go, retryRegisterNode",
  },
  {
    id: "nomad-bootstrap-disabled",
    line: /^disabling bootstrap mode because existing Raft peers being reported by peer: peer_name=(?<server>\S+) peer_address=\S+$/,
    example:
      "disabling bootstrap mode because existing Raft peers being reported by peer: peer_name=web-3.global peer_address=10.1.0.3:4647",
    weight: "routine",
    means:
      "{server} already has a cluster, so this server doesn't bootstrap another one. It waits to be added.",
    source: "nomad nomad/serf.go, maybeBootstrap",
  },
  {
    id: "nomad-duplicate-removed",
    line: /^removed server with duplicate (?:address: address|ID: id)=(?<which>\S+)$/,
    example: "removed server with duplicate address: address=10.1.0.3:4647",
    saidBy: "Raft",
    weight: "watch",
    means: "The leader removed an old entry, {which}, from Raft, because a server joined with the same one.",
    source: "nomad nomad/leader.go, addRaftPeer; raft-autopilot raft.go, AddServer",
  },
]);
