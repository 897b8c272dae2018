/** Reasons inside lines: what the other side or the network reported. */
import { REPLACE_KEY } from "../health/missingKey.ts";
import { FIND_SENDER, type Cause } from "./entry.ts";

export const CAUSES: readonly Cause[] = [
  {
    id: "address-nowhere",
    words: /EventMember\w+: (?<member>\S+) (?:0\.0\.0\.0|::)$|Addr: tcp\/(?:0\.0\.0\.0|\[::\]):/m,
    example: "serf: EventMemberJoin: web-3 0.0.0.0",
    means:
      "{member} announces an address at which other members can't reach it, so it fails again and again.",
    // The first step that `diagnose` names for it; `fillIn` puts it in.
    todo: "{ownAddress}",
    source: "memberlist state.go, aliveNode",
  },
  {
    id: "no-key-fits",
    words: /no installed keys could decrypt the message/i,
    example: "No installed keys could decrypt the message",
    means: "The two agents have different gossip keys, or the packet isn't gossip.",
    todo: `If the two should be in separate pools, the keys keep them apart as intended. If not, one of them has an outdated key. ${REPLACE_KEY.pattern}`,
    todoInRing: FIND_SENDER,
    source: "memberlist security.go, decryptPayload",
  },
  {
    id: "remote-encrypted",
    words: /remote state is encrypted and encryption is not configured/i,
    example: "Remote state is encrypted and encryption is not configured",
    means: "The other side has a gossip key, and this agent has none.",
    todo: "If this agent belongs to that pool, give it the key. If not, remove the address from its join list.",
    todoInRing: FIND_SENDER,
    source: "memberlist net.go, readStream",
  },
  {
    id: "remote-plain",
    words: /encryption is configured but remote state is not encrypted/i,
    example: "Encryption is configured but remote state is not encrypted",
    means:
      "This agent has a gossip key, and the connection wasn't encrypted. The other end is an agent without the key, or a health check or scraper.",
    todo: "Find out which program connects. Give it the key only if it is an agent of this pool.",
    todoInRing: FIND_SENDER,
    source: "memberlist net.go, readStream",
  },
  {
    id: "offline-too-long",
    words:
      /refusing to rejoin cluster because server has been offline for more than the configured server_rejoin_age_max \((?<age>[^)]+)\)/,
    example:
      "refusing to rejoin cluster because server has been offline for more than the configured server_rejoin_age_max (168h0m0s)",
    means:
      "The server was down for longer than {age}. The cluster may have moved on since its data was written. Its gossip snapshot lists members that may belong to another cluster by now.",
    todo: "If other servers hold the data, empty this server's data directory and let it join again. If it is the only one, save the directory first, and read about `server_rejoin_age_max`.",
    source: "consul agent/agent.go, checkServerLastSeen",
  },
  {
    id: "wrong-datacenter",
    words: /Member '(?<member>[^']+)' part of wrong datacenter '(?<datacenter>[^']*)'(?!; WAN)/,
    example: "Member 'web-3' part of wrong datacenter 'dc2'",
    means: "{member} is in {datacenter}. Consul doesn't accept members of another datacenter in a LAN pool.",
    todo: "Correct the join list that brought the two together. To connect datacenters, federate them over the WAN pool.",
    source: "consul agent/consul/merge.go, lanMergeDelegate.NotifyMerge",
  },
  {
    id: "wrong-segment",
    words: /Member '(?<member>[^']+)' part of wrong segment '(?<segment>[^']*)'/,
    example: "Member 'web-3' part of wrong segment 'alpha' (expected '')",
    means:
      "{member} is in the network segment “{segment}”, which is another LAN pool of the same datacenter.",
    todo: "Join the port of the right segment.",
    source: "consul agent/consul/merge.go, lanMergeDelegate.NotifyMerge",
  },
  {
    id: "not-a-server",
    words: /Member '(?<member>[^']+)' is not a server/,
    example: "Member 'web-3' is not a server",
    means:
      "{member} is a client, and the WAN pool accepts only servers. A WAN join list has a LAN address, or a LAN join list has a WAN address.",
    todo: "Use the servers' port 8302 for WAN joins, and port 8301 for LAN joins.",
    source: "consul agent/consul/merge.go, wanMergeDelegate.NotifyMerge",
  },
  {
    id: "not-a-nomad-server",
    words: /member '(?<member>[^']+)' is not a server/,
    example: "member 'web-3' is not a server",
    means: "{member} isn't a Nomad server, and a pool of Nomad servers accepts only those.",
    todo: "Correct the join list: it names a pool of Consul or Serf. Nomad servers listen for joins on port 4648.",
    source: "nomad nomad/merge.go, serfMergeDelegate.NotifyMerge",
  },
  {
    id: "conflicting-id",
    words:
      /Member '(?<member>[^']+)' has conflicting node ID '(?<id>[^']*)' with (?:this agent's ID|member '[^']*')/,
    example: "Member 'web-3' has conflicting node ID '4876afa8' with this agent's ID",
    means:
      "{member} has the same node ID as another agent. Either a host was cloned with its data directory, or LAN and WAN were joined and an agent meets itself under its WAN name.",
    todo: "If {member} is the agent's own WAN name, correct the port in the join list. If not, give the clone a new node ID.",
    source: "consul agent/consul/merge.go, lanMergeDelegate.NotifyMerge",
  },
  {
    id: "name-reserved",
    words: /Node name (?<member>\S+) is reserved by node (?<id>\S+) with name/,
    example: "Node name web-3 is reserved by node c5dc5b48 with name web-3 (10.1.0.3)",
    means:
      "The catalog has {member} under another node ID ({id}) and considers it healthy. Either the host was rebuilt under its old name, or two agents have the same name.",
    todo: "If it is the same host, deregister the old node in the catalog. The agent then registers again. If there are two hosts, rename one.",
    source: "consul agent/consul/state/catalog.go, ensureNoNodeWithSimilarNameTxn",
  },
  {
    id: "port-of-another-protocol",
    words: /invalid msgType \((?<type>\d+)\), expected pushPullMsg/,
    example: "received invalid msgType (72), expected pushPullMsg (6) from=10.1.0.3:8500",
    means: "The address answers, but not with gossip. Type 72 is the first letter of an HTTP answer.",
    todo: "Join the gossip port: 8301 for Consul (WAN 8302), 4648 for Nomad, 7946 for Serf.",
    source: "memberlist net.go, sendAndReceiveState",
  },
  {
    id: "wan-needs-server",
    words: /Must be a server to join WAN cluster/,
    example: "Must be a server to join WAN cluster",
    means: "A client was configured or asked to join the WAN pool.",
    todo: "Remove the WAN join from the client's config.",
    source: "consul agent/agent.go, JoinWAN",
  },
  {
    id: "wan-disabled",
    words: /(?<!; )WAN [Ff]ederation is disabled/,
    example: "WAN Federation is disabled",
    means: "The WAN pool is turned off on this server (port -1).",
    todo: "If this server should federate, set ports.serf_wan.",
    source: "consul agent/consul/server.go, ErrWANFederationDisabled",
  },
  {
    id: "wan-of-one-datacenter",
    words:
      /Member '(?<member>[^']+)' part of wrong datacenter '(?<datacenter>[^']*)'; WAN federation is disabled/,
    example: "Member 'web-3.dc2' part of wrong datacenter 'dc2'; WAN federation is disabled",
    means:
      "{member} is in {datacenter}. Federation is turned off here, so this WAN pool accepts only servers of one datacenter.",
    todo: "The check worked. Correct the join list that brought the two together.",
    source: "consul agent/consul/merge.go, wanMergeDelegate.NotifyMerge",
  },
  {
    id: "other-edition",
    words:
      /Member '(?<member>[^']+)' (?:is FIPS Consul|part of (?:partition|segment) '[^']*'); .+ Consul Enterprise/,
    example: "Member 'web-3' part of partition 'team-a'; Partitions are a Consul Enterprise feature",
    means:
      "{member} runs Consul Enterprise with a partition, a segment, or FIPS. This agent runs the Community Edition, which doesn't accept such members in its LAN pool.",
    todo: "Find out who runs {member}. Few fleets have both editions, so the join list may name another cluster.",
    source: "consul agent/consul/merge_ce.go, enterpriseNotifyMergeMember",
  },
  {
    id: "address-not-allowed",
    words: / is not allowed(?<=(?<address>[\da-f.:]+) is not allowed)/,
    example: "10.2.0.3 is not allowed",
    means: "{address} is outside the IP ranges that this agent allows to gossip with it.",
    todo: "The allow list worked. Extend it only if the address is one of yours.",
    source: "memberlist config.go, IPAllowed",
  },
  {
    id: "connection-refused",
    words: /connection refused/,
    example: "dial tcp 10.1.0.3:8301: connect: connection refused",
    means:
      "The host answers, but nothing listens on that port. The agent is down, or listens on another port or address.",
    todo: "Check that the agent is running. Check its port and its bind address.",
    source: "Go net package; the kernel's ECONNREFUSED",
  },
  {
    id: "io-timeout",
    words: /i\/o timeout|i\/o deadline reached|deadline exceeded/,
    example: "dial tcp 10.1.0.3:8301: i/o timeout",
    means:
      "No answer arrived in time. Either packets are dropped on the way, for example by a firewall, or the host is gone.",
    todo: "Look for a firewall rule that drops packets. If gossip was blocked on purpose, it looks exactly like this.",
    source: "Go net package",
  },
  {
    id: "not-permitted",
    words: /operation not permitted/,
    example: "sendto: operation not permitted",
    means: "This host's own firewall blocks sending: a rule in its OUTPUT chain drops or rejects packets.",
    todo: "Block incoming packets (INPUT) instead of outgoing ones. If outgoing packets are dropped, the agent suspects others late and logs heavily.",
    source: "Linux sendto(2), EPERM of netfilter",
  },
  {
    id: "no-route",
    words: /no route to host|network is unreachable|host is down/,
    example: "connect: no route to host",
    means: "The network has no route to that address, or a firewall rejects packets with this answer.",
    todo: "Check routes, and firewall rules that reject.",
    source: "Go net package; EHOSTUNREACH, ENETUNREACH",
  },
  {
    id: "no-such-host",
    words: /no such host|server misbehaving/,
    example: "lookup consul.example.net: no such host",
    means: "The name doesn't resolve on this host.",
    todo: "Check the name and this host's resolver.",
    source: "Go net package, DNSError",
  },
  {
    id: "reset",
    words: /connection reset by peer|broken pipe|\bEOF\b/,
    example: "read tcp 10.1.0.1:43124->10.1.0.3:8301: read: connection reset by peer",
    means:
      "The other side closed the connection before the exchange was complete. It restarted, speaks another protocol, or refused what it received.",
    todo: "Check the other side's log for the same time. It has the reason.",
    source: "Go net and io packages",
  },
  {
    id: "leader-not-found",
    words: /Raft leader not found in server lookup mapping/,
    example: "Raft leader not found in server lookup mapping",
    means:
      "The server that was asked follows a Raft leader that isn't a live server in its own LAN pool. Either the leader just failed, or it belongs to another cluster that added this server to its Raft.",
    todo: "Run `consul operator raft list-peers -stale` on that server. With `-stale` it answers without a leader. Don't apply firewall rules before you know which cluster the leader belongs to.",
    source: "consul agent/structs/errors.go, ErrLeaderNotTracked; agent/consul/rpc.go, getLeader",
    fact: () => ({ kind: "leaderUntracked", leader: "" }),
  },
  {
    id: "no-such-member",
    words: /No node found with name '(?<name>[^']+)'/,
    example: "agent: No node found with name 'web-3'",
    means: "The pool that was asked has no member {name}.",
    todo: "Look for the name in `consul members` and `consul members -wan`. In the WAN pool a server's name ends with its datacenter: `consul force-leave -wan {name}.DATACENTER`.",
    source: "consul agent/agent.go, ForceLeave",
  },
  {
    id: "node-id-twice",
    words: /node ID "?[\w-]+"? for node "?(?<fresh>[^\s"]+)"? aliases existing node "?(?<known>[^\s"]+)"?/,
    example: 'node ID "1f444005-168e-6c57-4312-7817a9e595b8" for node "web-9" aliases existing node "web-3"',
    means: "{fresh} and {known} have the same node ID. One machine was cloned from the other, or renamed.",
    todo: "If one is a clone, stop its agent, delete the file `node-id` in its data directory, and start it again.",
    source: "consul agent/consul/state/catalog.go, ensureNodeTxn",
  },
  {
    id: "ring-other-system",
    words:
      /unknown (?:service(?= \w+\.)|(?<=Unimplemented desc = unknown )(?:service|method)) (?<service>[\w./]+)/,
    example: "rpc error: code = Unimplemented desc = unknown service logproto.Pusher",
    means:
      "The ring gave an address for {service}, but the program there doesn't have that service. Members of another system are in this ring.",
    todo: "Open the pages /ring and /memberlist of this member and look for instances of another system. To keep the systems apart, give each one its own `cluster_label`. This command writes the steps: `lanekeeper firewall --ring --format gossip-keys`.",
    source: "grpc-go server.go, handleStream",
    fact: ({ service = "" }) => {
      const known = /^(?:cortex|logproto|tempopb|mimirpb|ingester\.v1)\.\w+/.exec(service)?.[0];
      return known === undefined ? undefined : { kind: "otherSystem", service: known };
    },
  },
  {
    id: "ring-too-few",
    words:
      /at least \d+ (?:live|healthy) replicas? required, could only find \d+|too many unhealthy instances in the ring/,
    example: "at least 2 live replicas required, could only find 1 - unhealthy instances: 10.1.0.3:9095",
    means: "The ring has too few healthy instances for this request.",
    todo: "Open the page /ring. If no instance is unhealthy, there are fewer replicas than `replication_factor` needs (3 by default). If some are unhealthy and gone for good, forget them there; Loki can do that itself with `autoforget_unhealthy`. If only one pod shows all as unhealthy, it has dropped out of the pool: restart it, and set `rejoin_interval`. If they belong to another system, two rings have merged.",
    source: "grafana/dskit ring/replication_strategy.go, Filter",
  },
  {
    id: "ring-heartbeat-stopped",
    words: /instance (?<instance>\S+) past heartbeat timeout/,
    example: "instance 10.1.0.3:9095 past heartbeat timeout",
    means: "{instance} has stopped its heartbeats.",
    todo: "Start {instance} again. If it is gone for good, forget it on the page /ring.",
    source: "grafana/dskit ring/model.go, IsReady",
  },
  {
    id: "ring-empty",
    words: /\bempty ring\b/,
    example: "empty ring",
    means: "This member sees no instances in the ring that it asked.",
    todo: "For some seconds after a start, this is normal. If it stays, the member is alone in its pool. Compare its page /memberlist with another member's.",
    source: "grafana/dskit ring/ring.go, ErrEmptyRing",
  },
  {
    id: "no-leader",
    words: /No cluster leader/,
    example: "No cluster leader",
    means:
      "The servers of this datacenter have no leader, so nothing can be written, and most data can't be read.",
    todo: "Check the servers' Raft log lines and list-peers.",
    source: "consul agent/structs/errors.go, ErrNoLeader",
    fact: () => ({ kind: "quorumLost" }),
  },
  {
    id: "no-datacenter-path",
    words: /No path to datacenter|Remote DC has no server currently reachable/,
    example: "No path to datacenter",
    means: "The servers that were asked can't reach any server of the requested datacenter.",
    todo: "Check the datacenter's name, and look for its servers in `consul members -wan`. Federated datacenters are connected only by the WAN pool.",
    source: "consul agent/structs/errors.go, ErrNoDCPath and ErrDCNotAvailable",
  },
  {
    id: "no-region-path",
    words: /No path to region/,
    example: "No path to region",
    means: "The Nomad servers that were asked know no server of the requested region.",
    todo: "Check the region's name, and look for its servers in `nomad server members`. All regions share one gossip pool.",
    source: "nomad nomad/structs/errors.go, ErrNoRegionPath",
  },
  {
    id: "token-unknown",
    words: /ACL not found/,
    example: "ACL not found",
    means: "The servers don't know the ACL token that was used.",
    todo: "Use a valid token. This one was deleted or mistyped, or belongs to another cluster. After pools have merged, the tokens of the side that lost its data are unknown.",
    source: "consul acl/errors.go, ErrNotFound",
  },
  {
    id: "token-not-allowed",
    words: /Permission denied/,
    example: "Permission denied",
    means: "The ACL token that was used doesn't allow this. Without a token, the anonymous token applies.",
    todo: "Use a token with that permission.",
    source: "consul acl/errors.go, ErrPermissionDenied",
  },
  {
    id: "no-known-servers",
    words: /No known Consul servers/,
    example: "No known Consul servers",
    means: "This agent knows no server of its datacenter.",
    todo: "Check its join lines in the log. It hasn't joined, or it joined only clients.",
    source: "consul agent/structs/errors.go, ErrNoServers",
  },
  {
    id: "not-leader",
    words: /node is not the leader|leadership lost(?: while committing log)?/,
    example: "node is not the leader",
    means: "The server lost leadership while it worked on this.",
    todo: "Nothing for this line alone. Find out why the leader changed.",
    source: "raft api.go, ErrNotLeader and ErrLeadershipLost",
  },
  {
    id: "majority-removal",
    words: /removing the majority of servers (?<count>\d+\/\d+) is not safe/,
    example: "denied, because removing the majority of servers 3/6 is not safe",
    means: "{count} of the servers would be removed at once. Raft couldn't decide anything after that.",
    todo: "Remove failed servers, or those of another cluster, one at a time. Check list-peers after each.",
    source: "consul agent/consul/autopilot, pruneDeadServers",
  },
  {
    id: "disk-full",
    words: /no space left on device|read-only file system/,
    example: "write /opt/serf/snapshot: no space left on device",
    means: "The disk is full or can't be written to.",
    todo: "Free space on the disk, or remount it.",
    source: "the kernel's ENOSPC, EROFS",
  },
  {
    id: "port-taken",
    words: /address already in use/,
    example: "listen udp 10.1.0.3:8301: bind: address already in use",
    means: "Another program uses this port. Often it is a second agent of the same or another product.",
    todo: "Give each agent its own ports. If two memberlist products share a port across hosts, they become one pool.",
    source: "Go net package; EADDRINUSE",
  },
  {
    id: "state-too-large",
    words: /: Remote node state is larger than limit \((?<size>\d+)\)/,
    example: "failed to receive: Remote node state is larger than limit (21400512)",
    means:
      "The pool's state has {size} bytes, and memberlist accepts at most 20 MiB. TCP itself works. Consul 1.7.0 to 1.10.7 is known for this: it never dropped the members that left.",
    todo: "With those versions, restart the servers one by one, and upgrade. With others, find out what makes the state grow.",
    source: "memberlist net.go, decryptRemoteState and maxPushStateBytes",
  },
  {
    id: "no-private-address",
    words: /no private IP address found/i,
    example:
      "Failed to get final advertise address: no private IP address found, and explicit IP not provided",
    means: "memberlist found no private IP address to advertise on this host or pod, so it didn't start.",
    todo: "Set the bind address or the advertise address to this host's IP address.",
    todoInRing: "Set `memberlist.bind_addr` or `memberlist.advertise_addr` to the pod's IP address.",
    source: "memberlist net_transport.go, FinalAdvertiseAddr",
  },
];
