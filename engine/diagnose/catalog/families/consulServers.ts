/** Log lines of a Consul leader updating its catalog after membership changes. */
import { family } from "../entry.ts";

export const CONSUL_SERVERS = family("Consul", [
  {
    id: "leadership",
    line: /^(?:consul: )?cluster leadership (?<change>acquired|lost)$/,
    example: "cluster leadership acquired",
    weight: "watch",
    means: "This server has {change} the leadership of its datacenter.",
    todo: "Nothing for a single change. Several changes within minutes mean that servers lose contact with each other. Check the Raft lines.",
    source: "consul agent/consul/leader.go, monitorLeadership",
  },
  {
    id: "new-leader",
    line: /^(?:consul: )?New leader elected: (?:payload=)?(?<leader>\S+)$/,
    example: "New leader elected: payload=web-3",
    weight: "watch",
    means: "{leader} announced in a gossip event that it is the leader.",
    todo: "Nothing, unless the leader changes often.",
    source: "consul agent/consul/server_serf.go, localEvent",
    fact: ({ leader = "" }) => ({ kind: "leaderElected", leader }),
  },
  {
    id: "client-in-lan",
    line: /^Non-server in server-only area: non_server=(?<member>\S+) area=lan(?: .*)?$/,
    example: "Non-server in server-only area: non_server=web-3 area=lan",
    weight: "routine",
    means: "{member} is a client in the LAN pool, so this server leaves it out of its list of servers.",
    source: "consul agent/router/serf_adapter.go, handleMemberEvent",
  },
  {
    id: "non-server-in-wan",
    line: /^(?:Non-server in server-only area: non_server=|(?:consul: )?non-server in WAN pool: )(?<member>\S+)(?: area=(?<area>\S+))?(?: .*)?$/,
    example: "Non-server in server-only area: non_server=web-3 area=wan",
    weight: "act",
    means:
      "{member} is in the gossip pool of the {area|wan} area, where only servers belong, but its tags aren't those of a server.",
    todo: "Find the join list that brought {member} here, and correct it before you remove {member}.",
    source: "consul agent/router/serf_adapter.go, handleMemberEvent",
    fact: ({ member = "", area }, message) =>
      area === "wan" || message.includes("WAN pool")
        ? { kind: "nonServer", member, pool: "consul" }
        : undefined,
  },
  {
    id: "server-in-wrong-cluster",
    line: /^(?:server has joined the wrong cluster: wrong datacenter: server=|consul: server )(?<member>\S+) (?:datacenter=|for datacenter )(?<datacenter>\S+)(?: has joined wrong cluster)?$/,
    example: "server has joined the wrong cluster: wrong datacenter: server=web-3 datacenter=dc2",
    weight: "act",
    means:
      "{member}, a server of {datacenter}, is in the LAN pool of this client, which belongs to another datacenter. The client doesn't use it, but the two pools have met.",
    todo: "Run `consul members -detailed` on an agent of each datacenter, and give the output to `lanekeeper diagnose`. Don't force-leave any member yet.",
    source: "consul agent/consul/client_serf.go, nodeJoin",
    fact: ({ member = "", datacenter = "" }) => ({ kind: "serverElsewhere", server: member, datacenter }),
  },
  {
    id: "leader-loop-ended",
    line: /^(?:shutting down leader loop|(?:started|stopping|stopped) routine: routine=.+|successfully established leadership: duration=\S+|federation state anti-entropy synced)$/,
    example: 'started routine: routine="federation state anti-entropy"',
    weight: "routine",
    means: "Duties of the leader begin or end because the leader changes.",
    source: "consul agent/consul/leader.go, leaderLoop; lib/routine",
  },
  {
    id: "member-health",
    line: /^(?:consul: )?[Mm]ember '?(?<name>\S+?)?'? ?(?<change>joined|failed|left|reaped), marking health (?<health>alive|critical)(?:: member=(?<member>\S+).*)?$/,
    example: "member failed, marking health critical: member=web-3",
    weight: "watch",
    means:
      "The leader records in the catalog that {member}{name} {change}. Its health check serfHealth becomes {health}.",
    todo: "Nothing, if that member was started or stopped.",
    source: "consul agent/consul/leader.go, handleAliveMember and handleFailedMember",
  },
  {
    id: "member-deregistered",
    line: /^(?:consul: )?deregistering member: member=(?<member>\S+)(?: partition=\S*)? reason=(?<reason>\S+)$/,
    example: "deregistering member: member=web-3 reason=left",
    weight: "routine",
    means:
      "{member} left or was reaped ({reason}), so the leader removes it and its services from the catalog.",
    source: "consul agent/consul/leader.go, handleDeregisterMember",
  },
  {
    id: "reconcile-skipped-observer",
    line: /^skipping reconcile of node: member="?\{(?<member>\S+) (?<ip>\S+) (?<port>\d+) map\[by:lanekeeper (?:\S+ )*?role:observer[\] ].*$/s,
    example:
      'skipping reconcile of node: member="{laptop 10.1.0.9 8301 map[by:lanekeeper rc_tm:2m role:observer] alive 1 5 2 2 5 4}"',
    weight: "routine",
    means:
      "{member} is Lanekeeper, joined as an observer. It is no agent, so its failure needs no repair. The leader warns of it every minute while gossip lists it.",
    source: "consul agent/consul/leader.go, reconcileMember",
    fact: ({ member = "" }) => ({ kind: "observerSeen", name: member }),
  },
  {
    id: "reconcile-skipped",
    line: /^skipping reconcile of node: member="?\{(?<member>\S+) (?:(?<ip>\S+) \d+ map\[(?<tags>.*?)\])?.*$/s,
    example: 'skipping reconcile of node: member="{web-3 10.1.0.3 8301 map[role:node] alive 1 5 2 2 5 4}"',
    weight: "act",
    means:
      "{member} is in the gossip pool, but its tags aren't those of a Consul agent. It isn't added to the catalog.",
    todo: "Find out how a program that isn't Consul joined the pool.",
    source: "consul agent/consul/leader.go, reconcileMember",
    fact: ({ member = "", ip, tags = "" }) =>
      ip === undefined
        ? undefined
        : { kind: "notReconciled", name: member, ip, role: /(?:^|\s)role:(\S+)/.exec(tags)?.[1] ?? "" },
  },
  {
    id: "only-voter-moved",
    line: /^failed to reconcile member: member="?\{(?<member>\S+) (?<ip>\S+) .*duplicate ID .*[Nn]eed at least one voter.*$/s,
    example:
      'failed to reconcile member: member="{srv-1 10.1.5.1 8301 map[role:consul]}" error="error removing server with duplicate ID "f59e15ac": need at least one voter in configuration: {[]}"',
    weight: "act",
    means:
      "{member} now runs at {ip}, but Raft knows it at its old address. It is the only voter, so it can't correct that, and no new server gets a vote.",
    todo: "Give {member} its old address back, and pin the address that it advertises. If it must keep the new one, `lanekeeper peers-json` prints the recovery.",
    source: "consul agent/consul/leader.go, joinConsulServer; nomad nomad/leader.go, addRaftPeer",
  },
  {
    id: "reconcile-failed",
    line: /^failed to reconcile(?: member)?: (?:member="?\{(?<member>\S+) .*|.+)$/s,
    example:
      'failed to reconcile member: member="{web-3 10.1.0.3 8301 map[role:consul]}" error="leadership lost"',
    weight: "act",
    isEffect: true,
    means: "The leader couldn't update the catalog and Raft to match what gossip reports about a member.",
    usually: "Usually the leader has just changed, or a member came back with another address or node ID.",
    todo: "Check the error. The leader tries again every minute. If it just lost leadership, this is only a consequence.",
    source: "consul agent/consul/leader.go, reconcile",
  },
  {
    id: "bootstrap-conflict",
    line: /^(?:Two nodes are in bootstrap mode[^=]*: node_to_add=|consul: ')(?<added>[^\s']+)(?: other=|' and ')(?<other>[^\s']+)(?:' are both in bootstrap mode\..*)?$/,
    example:
      "Two nodes are in bootstrap mode. Only one node should be in bootstrap mode, not adding Raft peer.: node_to_add=web-3 other=web-1",
    weight: "act",
    means:
      "{added} and {other} both run in bootstrap mode, so each may lead its own cluster. The leader doesn't add {added} to Raft.",
    todo: "If they belong to two clusters, these have met in one LAN pool. {copyRaft} If they belong to one, turn off bootstrap mode on all but one.",
    source: "consul agent/consul/leader.go, joinConsulServer",
    fact: ({ added = "", other = "" }) => ({ kind: "bootstrapConflict", node: added, other }),
  },
  {
    id: "bootstrap-expects-differ",
    line: /^(?:consul: )?Member (?:\{(?<old>\S+) .*\} )?has a conflicting expect value\. All nodes should expect the same number\.(?:: member="\{(?<member>\S+) .*)?$/,
    example:
      'Member has a conflicting expect value. All nodes should expect the same number.: member="{web-3 10.1.0.3 8301 map[dc:dc1 expect:5] alive 1 5 2 2 5 4}"',
    weight: "act",
    means:
      "{member}{old} has a different `bootstrap_expect` than this server, so this server doesn't bootstrap a cluster.",
    todo: "Set the same `bootstrap_expect` on all servers.",
    source: "consul agent/consul/server_serf.go, maybeBootstrap",
  },
  {
    id: "bootstrap-disabled",
    line: /^(?:consul: )?Existing Raft peers reported by (?:server, disabling bootstrap mode: server=)?(?<server>[^\s,]+)(?:, disabling bootstrap mode)?$/,
    example: "Existing Raft peers reported by server, disabling bootstrap mode: server=web-3",
    weight: "routine",
    means:
      "{server} already has a cluster, so this server doesn't bootstrap another one. It waits to be added.",
    source: "consul agent/consul/server_serf.go, maybeBootstrap",
  },
  {
    id: "bootstrap-over",
    line: /^(?:consul: )?Raft data found, disabling bootstrap mode$/,
    example: "Raft data found, disabling bootstrap mode",
    weight: "watch",
    means: "This server has been in a cluster before, so it doesn't bootstrap a new one.",
    todo: "Nothing after a restart. If it should be a new server, its data directory belongs to another one.",
    source: "consul agent/consul/server_serf.go, maybeBootstrap",
  },
  {
    id: "bootstrap-alone",
    line: /^(?:BootstrapExpect is set to 1; this is the same as Bootstrap mode\.|bootstrap = true: do not enable unless necessary)$/,
    example: "bootstrap = true: do not enable unless necessary",
    weight: "watch",
    means: "This server elects itself without waiting for others.",
    todo: "Nothing, if the cluster has only this server. If there are other servers, it may lead its own cluster before it meets them.",
    source: "consul agent/config/builder.go, Build and Validate",
  },
  {
    id: "bootstrap-waits",
    line: /^bootstrap_expect (?:> 0: expecting (?<count>\d+) servers|= (?<even>\d+): A cluster with .+|is set to 2; .+)$/,
    example: "bootstrap_expect > 0: expecting 3 servers",
    weight: "routine",
    means:
      "A new cluster starts only when {count}{even} servers have met. An even number of servers, or 2, tolerates no more failures than one server fewer.",
    source: "consul agent/config/builder.go, Validate",
  },
  {
    id: "self-join-skipped",
    line: /^(?:consul: )?Skipping self join check for (?:node|"[^"]+") since the cluster is too small(?:: node=\S+)?$/,
    example: "Skipping self join check for node since the cluster is too small: node=web-1",
    weight: "routine",
    means: "If Raft has fewer than three servers, the leader doesn't check its own entry there.",
    source: "consul agent/consul/leader.go, joinConsulServer",
  },
  {
    id: "server-health-unknown",
    line: /^(?:(?:consul|nomad): )?error getting server health from (?:server: server=(?<server>\S+) error=|"(?<quoted>[^"]+)": )(?<reason>.+)$/,
    example: 'error getting server health from server: server=web-3 error="context deadline exceeded"',
    weight: "watch",
    call: "raft",
    means: "The leader asked {server}{quoted} for its health over the RPC port, and got no answer in time.",
    usually:
      "Usually that server is down or overloaded, or TCP port {rpcPort} is closed at the address that it advertises.",
    todo: "Check whether {server}{quoted} is running, and whether its RPC port ({rpcPort}) is open between the two.",
    source: "consul agent/consul/stats_fetcher.go, fetch",
  },
  {
    id: "bootstrap-attempt",
    line: /^(?:consul: )?Found expected number of peers, attempting bootstrap:? (?:peers=)?(?<peers>.+)$/,
    example:
      "Found expected number of peers, attempting bootstrap: peers=10.1.0.1:8300,10.1.0.2:8300,10.1.0.3:8300",
    weight: "watch",
    means: "As many new servers as bootstrap_expect requires have met. They bootstrap a cluster: {peers}.",
    todo: "Check that all of them should be in it.",
    source: "consul agent/consul/server_serf.go, maybeBootstrap",
  },
  {
    id: "raft-server-removal",
    line: /^(?:consul: )?(?:removing server by (?:ID|address): .+|removed server: id=.+)$/,
    example: "removing server by ID: id=a38a8a26-53d5-020e-ad58-bbe7f2fc0541",
    weight: "act",
    means: "The leader removes a server from Raft. It left, was force-left, or autopilot gave up on it.",
    todo: "Check with `{listPeers}` that enough voters remain.",
    source: "consul agent/consul/leader.go, removeConsulServer; autopilot",
  },
  {
    id: "raft-peer-change-failed",
    line: /^(?:consul: )?failed to (?<what>add|remove) (?:raft (?:(?:non-)?voting )?peer|raft server|server)(?:: (?<rest>.+))?$/,
    example: 'failed to add raft peer: error="leadership lost while committing log"',
    weight: "act",
    isEffect: true,
    means: "The leader couldn't {what} a Raft peer.",
    usually:
      "Usually the leader lost its majority meanwhile, or Raft has that server under another address or ID.",
    todo: "Check the error, and compare `{listPeers}` with the servers that run.",
    source: "consul agent/consul/leader.go, joinConsulServer and removeConsulServer",
  },
  {
    id: "autopilot-refused",
    line: /^(?:Failed to remove dead servers: error=(?<error>.+)|Failed to prune dead servers.*|will not remove server as .+)$/,
    example:
      'Failed to remove dead servers: error="denied, because removing the majority of servers 3/6 is not safe"',
    weight: "act",
    means: "Autopilot wants to remove failed servers but doesn't, because too few would remain.",
    todo: "Start the failed servers again. Remove only those that are gone for good, one at a time: `{removePeer}`. Check `{listPeers}` after each.",
    source: "consul agent/consul/autopilot; raft-autopilot run.go",
  },
  {
    id: "autopilot-state",
    line: /^(?:reconciliation now (?:enabled|disabled)|(?:autopilot|state update routine) is now (?:running|stopped))$/,
    example: "reconciliation now enabled",
    weight: "routine",
    means: "Autopilot runs on every server and checks the others. It changes Raft peers only on the leader.",
    source: "raft-autopilot autopilot.go, EnableReconciliation; run.go",
  },
  {
    id: "leader-untracked",
    line: /^Raft has a leader but other tracking of the node [^=]*: leader=(?<leader>\S+)$/,
    example:
      "Raft has a leader but other tracking of the node would indicate that the node is unhealthy or does not exist. The network may be misconfigured.: leader=10.2.0.3:8300",
    weight: "act",
    endedBy: ["election"],
    mayBeHarmless: true,
    means: "This server follows {leader} in Raft, but {leader} isn't a live server in its LAN pool.",
    usually:
      "Usually that leader has just failed or got a new address, or gossip between the two is blocked.",
    todo: "Run `{listPeers}` on that server. If the leader isn't one of your servers, give that output and the member list to `lanekeeper diagnose` at once.",
    source: "consul agent/consul/rpc.go, getLeader",
    fact: ({ leader = "" }) => ({ kind: "leaderUntracked", leader }),
  },
  {
    id: "raft-log-verified",
    line: /^verification checksum (?:OK|skipped as we don't have all logs in range)(?:: .+)?$/,
    example:
      "verification checksum OK: elapsed=1ms leaderChecksum=0a1b rangeEnd=54 rangeStart=1 readChecksum=0a1b",
    weight: "routine",
    means: "This server compared a part of its Raft log with the leader's checksum for it.",
    source: "consul agent/consul/server_log_verification.go, makeLogVerifyReportFn",
    isOnlyCounted: true,
  },
  {
    id: "raft-log-differs",
    line: /^verification checksum FAILED: in-flight corruption(?:: .+)?$/,
    example:
      "verification checksum FAILED: in-flight corruption: rangeEnd=54 rangeStart=1 followerWriteChecksum=0a1b readChecksum=0a1b",
    weight: "act",
    means:
      "This server's Raft log differs from what the leader has for the same entries. Damage on the way is rare. If servers of two clusters have met, this is the sign that another cluster's leader overwrote this server's log.",
    todo: "{saveRaft} Compare `{listPeers}` on the servers of both sides.",
    source: "consul agent/consul/server_log_verification.go, makeLogVerifyReportFn",
    fact: () => ({ kind: "raftLogDiffers" }),
  },
  {
    id: "raft-log-damaged",
    line: /^verification checksum FAILED: storage corruption(?:: .+)?$/,
    example: "verification checksum FAILED: storage corruption: rangeEnd=54 rangeStart=1 readChecksum=0a1b",
    weight: "act",
    means: "This server reads other entries from its disk than it wrote.",
    todo: "Check the disk. {replaceData}",
    source: "consul agent/consul/server_log_verification.go, makeLogVerifyReportFn",
  },
  {
    id: "autopilot-failed",
    line: /^(?:Failed to (?:reconcile current state with the desired state|prune dead servers)|Error when computing next state)(?:: error=(?<reason>.+))?$/,
    example: "Failed to reconcile current state with the desired state",
    weight: "watch",
    call: "raft",
    endedBy: ["takeOver"],
    means:
      "The leader couldn't update Raft peers to match the servers that it sees: {reason|this line gives no reason}.",
    todo: "Nothing right after an election. If it repeats, check the Raft lines around it.",
    source: "raft-autopilot run.go, run",
  },
  {
    id: "autopilot-removal",
    line: /^Attempting removal of failed server node: (?:id=\S+ )?name=(?<server>\S+)(?: address=\S+)?$/,
    example: "Attempting removal of failed server node: name=web-3",
    weight: "watch",
    means:
      "Autopilot gives up on {server} and force-leaves it, because it failed while enough others are healthy.",
    todo: "Nothing, if it was replaced. If {server} is only unreachable, it loses its place in Raft.",
    source: "consul agent/consul/autopilot (1.8 and before); raft-autopilot reconcile.go",
  },
  {
    id: "autopilot-promotion",
    line: /^Promoting server(?: to voter)?: .+$/,
    example: 'Promoting server to voter: server="Server (ID: "578440f4" Address: "10.1.0.3:8300")"',
    weight: "watch",
    means: "A new server was healthy for long enough (10 s by default) and gets a vote in Raft.",
    todo: "Nothing, if you added or restarted that server.",
    source: "consul agent/consul/autopilot; raft-autopilot reconcile.go",
    fact: (_, message) => {
      const id = /(?:ID: "?|\bid=)([\w.:-]+)/.exec(message)?.[1];
      const address = /(?:Address: "?|address=)([\w.:[\]-]+)/.exec(message)?.[1];
      return id === undefined || address === undefined
        ? undefined
        : { kind: "raftPeerPromoted", id, address };
    },
  },
  {
    id: "failed-event-skipped",
    line: /^ignoring failed event for member because it does not exist in the catalog: member=(?<member>\S+).*$/,
    example: "ignoring failed event for member because it does not exist in the catalog: member=web-3",
    weight: "watch",
    means: "{member} failed in gossip, but it was never in the catalog.",
    source: "consul agent/consul/leader.go, handleFailedMember",
  },
  {
    id: "peers-json",
    line: /^(?:found peers\.json file, recovering Raft configuration\.\.\.|deleted peers\.json file after successful recovery)$/,
    example: "found peers.json file, recovering Raft configuration...",
    weight: "act",
    means:
      "The server found a peers.json next to its Raft data. It takes its peers from that file once, and then deletes it.",
    todo: "Check that every server gets the same file. Then compare list-peers on each. Servers that the file leaves out must never return with their old `raft` folder.",
    source: "consul agent/consul/server.go, setupRaft",
  },
  {
    id: "acl-upgrade-wait",
    line: /^Cannot upgrade to new ACLs(?:: .+|, servers in .+)?$/,
    example: "Cannot upgrade to new ACLs: leaderMode=0 mode=0 found=true leader=10.1.0.3:8300",
    weight: "routine",
    means: "Either not all servers support the newer ACLs, or ACLs are turned off. Gossip isn't affected.",
    source: "consul agent/consul/server.go and leader.go, monitorACLMode",
  },
]);
