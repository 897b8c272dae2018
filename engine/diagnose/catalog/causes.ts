/** Reasons inside lines: what the other side or the network reported. */
import type { Cause, Match } from "./entry.ts";

export const CAUSES: readonly Cause[] = [
  {
    id: "address-nowhere",
    words: /EventMember\w+: (?<member>\S+) (?:0\.0\.0\.0|::)$|(?:Addr: tcp\/|from=)(?:0\.0\.0\.0|\[::\]):/m,
    example: "serf: EventMemberJoin: web-3 0.0.0.0",
    means:
      "{member|A member} announces an address at which other members can't reach it, so it fails again and again.",
    // `fillIn` replaces this with the first step that `diagnose` gives for this cause.
    todo: "{ownAddress}",
    source: "memberlist state.go, aliveNode",
  },
  {
    id: "no-key-fits",
    words: /no installed keys could decrypt the message/i,
    example: "No installed keys could decrypt the message",
    means: "The two agents have different gossip keys, or the packet isn't gossip.",
    todo: "If the two belong to one pool, one of them has an outdated key. {replaceKey}",
    blamesKey: true,
    source: "memberlist security.go, decryptPayload",
  },
  {
    id: "remote-encrypted",
    words: /remote state is encrypted and encryption is not configured/i,
    example: "Remote state is encrypted and encryption is not configured",
    means: "The other side has a gossip key, and this agent has none.",
    todo: "If this agent belongs to that pool, give it the key. If not, remove the address from its join list.",
    blamesKey: true,
    source: "memberlist net.go, readStream",
  },
  {
    id: "remote-plain",
    words: /encryption is configured but remote state is not encrypted/i,
    example: "Encryption is configured but remote state is not encrypted",
    means:
      "This agent has a gossip key, and the connection wasn't encrypted. The other end is an agent without the key, or a health check or scraper.",
    todo: "Find out which program connects. Give it the key only if it is an agent of this pool.",
    blamesKey: true,
    source: "memberlist net.go, readStream",
  },
  {
    id: "peers-json-form",
    words: /failed to parse peers\.json: json: cannot unmarshal string/,
    example:
      "recovery failed to parse peers.json: json: cannot unmarshal string into Go value of type raft.configEntry",
    means:
      "Its peers.json lists addresses, but Raft protocol 3 needs an object with `id`, `address` and `non_voter` for each server.",
    todo: "Move that file away, and start all servers that are left. Then `lanekeeper peers-json` prints the right file. The missing servers must never return with their old `raft` folder.",
    source: "raft peersjson.go, ReadConfigJSON",
  },
  {
    id: "offline-too-long",
    words:
      /refusing to rejoin cluster because server has been offline for more than the configured server_rejoin_age_max \((?<age>[^)]+)\)/,
    example:
      "refusing to rejoin cluster because server has been offline for more than the configured server_rejoin_age_max (168h0m0s)",
    means: "By its own record, this server last ran more than {age} ago, so it refuses to start.",
    todo: "If it was down only briefly, or all servers were, keep its data and raise `server_rejoin_age_max`. {replaceData}",
    source: "consul agent/agent.go, checkServerLastSeen",
  },
  {
    id: "wrong-datacenter",
    words: /Member '(?<member>[^']+)' part of wrong datacenter '(?<datacenter>[^']*)'(?!; WAN)/,
    example: "Member 'web-3' part of wrong datacenter 'dc2'",
    means: "The datacenter names differ: {member} is in {datacenter}.",
    todo: "If a new agent should join this cluster, set its `datacenter` to that of the servers. If it belongs to another cluster, correct the join list instead. Datacenters are connected over the WAN pool.",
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
      "{member} has the same node ID as another agent. Usually a host was cloned or renamed, containers derive their IDs from one host, or an agent meets itself under its WAN name.",
    todo: "If both run, one needs a new node ID, and `disable_host_node_id`. If {member} is a client's old name, run `consul force-leave -prune` with that name. If it is this agent's WAN name, correct the port in the join list.",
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
    todo: "Join the gossip port, by default {gossipPort}.",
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
    id: "certificate-expired",
    words: /certificate has expired or is not yet valid|expired certificate/,
    example: "x509: certificate has expired or is not yet valid",
    means: "A certificate has expired, or a clock is wrong.",
    todo: "Renew the certificate.",
    fails: "expired",
    source: "Go crypto/x509, CertificateInvalidError",
  },
  {
    id: "certificate-name",
    words: /certificate is (?:valid for .{1,500}, not \S+|not valid for any names)|contain any IP SANs/,
    example: "x509: certificate is valid for server.dc1.consul, not server.dc2.consul",
    means: "The certificate doesn't have the name or the address that was asked for.",
    todo: "Use a name that it has, or issue it again with this one.",
    fails: "wrongName",
    source: "Go crypto/x509, HostnameError",
  },
  {
    id: "certificate-untrusted",
    words:
      /signed by unknown authority|bad certificate|unknown certificate|certificate required|provide a certificate/,
    example: "remote error: tls: bad certificate",
    means: "One end has no certificate that the other accepts.",
    todo: "Give both ends certificates of one CA. The log of the end that refuses has the reason.",
    fails: "untrusted",
    source: "Go crypto/tls alert.go; crypto/x509, UnknownAuthorityError",
  },
  {
    id: "tls-on-one-end",
    words: /not look like a TLS handshake|[Nn]on-TLS connection attempted|HTTP re\w+ to (?:an )?HTTPS/,
    example: "tls: first record does not look like a TLS handshake",
    means: "One end uses TLS, and the other doesn't.",
    todo: "Give both ends the same TLS settings.",
    fails: "noTls",
    source: "Go crypto/tls, RecordHeaderError; consul agent/consul/rpc.go, handleConn",
  },
  {
    id: "connection-refused",
    words: /connection refused|actively refused it/,
    example: "dial tcp 10.1.0.3:8301: connect: connection refused",
    isPassing: true,
    means: "The host answers, but nothing listens on that port.",
    todo: "Check that the agent is running. Check its port and its bind address.",
    fails: "refused",
    source: "Go net package; the kernel's ECONNREFUSED",
  },
  {
    id: "io-timeout",
    words: /i\/o timeout|i\/o deadline reached|deadline exceeded/,
    example: "dial tcp 10.1.0.3:8301: i/o timeout",
    isPassing: true,
    means: "No answer arrived in time.",
    todo: "Check that the host is there, and look for a firewall rule that drops packets.",
    fails: "noAnswer",
    source: "Go net package",
  },
  {
    id: "not-permitted",
    words: /operation not permitted|(?:sendto|connect): (?:invalid argument|can(?:no|')t assign requested)/,
    example: "sendto: operation not permitted",
    means:
      "This host doesn't send the packet: its own firewall blocks it, or the agent is bound to an address that can't reach the other.",
    todo: "Check the agent's bind address, and the OUTPUT chain of this host's firewall.",
    fails: "notSent",
    source: "Linux sendto(2), EPERM of netfilter",
  },
  {
    id: "no-route",
    words: /no route to host|network is unreachable|host is down/,
    example: "connect: no route to host",
    isPassing: true,
    means: "The network has no route to that address, or a firewall rejects packets with this answer.",
    todo: "Check routes, and firewall rules that reject.",
    fails: "noAnswer",
    source: "Go net package; EHOSTUNREACH, ENETUNREACH",
  },
  {
    id: "no-such-host",
    // Go prints an empty or malformed address as `<nil>` or `?1f`, and memberlist then looks that up.
    words: /(?:no such host|server misbehaving)(?<!lookup [<?].*)/,
    example: "lookup consul.example.net: no such host",
    isPassing: true,
    means: "The name doesn't resolve on this host.",
    todo: "Check the name and this host's resolver.",
    fails: "noName",
    source: "Go net package, DNSError",
  },
  {
    id: "reset",
    words: /connection reset by peer|broken pipe|\bEOF\b|connection was (?:aborted|forcibly closed)/,
    example: "read tcp 10.1.0.1:43124->10.1.0.3:8301: read: connection reset by peer",
    isPassing: true,
    means: "The other side closed the connection before the exchange was complete.",
    todo: "Check the other side's log for the same time. It has the reason.",
    fails: "cut",
    source: "Go net and io packages",
  },
  {
    id: "leader-not-found",
    words: /Raft leader not found in server lookup mapping/,
    example: "Raft leader not found in server lookup mapping",
    endedBy: ["election"],
    isPassing: true,
    means: "The server that was asked follows a Raft leader that isn't a live server in its own LAN pool.",
    usually:
      "Usually that leader has just failed or got a new address, or gossip between the two is blocked.",
    todo: "Run `{listPeers}` on that server. If the leader isn't one of your servers, give that output and the member list to `lanekeeper diagnose` at once.",
    source: "consul agent/structs/errors.go, ErrLeaderNotTracked; agent/consul/rpc.go, getLeader",
    fact: () => ({ kind: "leaderUntracked", leader: "" }),
  },
  {
    id: "no-such-member",
    words: /No node found with name '(?<name>[^']+)'/,
    example: "agent: No node found with name 'web-3'",
    isPassing: true,
    means: "The pool that was asked has no member {name}.",
    todo: "Look for the name in `consul members` and `consul members -wan`. In the WAN pool a server's name ends with its datacenter: `consul force-leave -wan NAME.DATACENTER`.",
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
      "The ring gave an address for {service}, but the program there doesn't have that service. Either members of another system are in this ring, or an instance entered it with a wrong address, such as 127.0.0.1.",
    todo: "Open the pages {ringPage} and /memberlist of this member and look for instances of another system, and at each instance's address. To keep the systems apart, give each one its own `cluster_label`. This command has the steps: {planRing}.",
    source: "grpc-go server.go, handleStream",
    fact: ({ service = "" }, message) => {
      // At a loopback address, the caller has reached itself.
      if (/(?:\[::1?\]|\b127\.0\.0\.1|\b0\.0\.0\.0):\d+: rpc error/.test(message)) return undefined;
      const known = /^(?:cortex|logproto|tempopb|mimirpb|ingester\.v1)\.\w+/.exec(service)?.[0];
      return known === undefined ? undefined : { kind: "otherSystem", service: known };
    },
  },
  {
    id: "ring-too-few",
    words:
      /at least \d+ (?:live|healthy) replicas? required(?: across different availability zones)?, could only find \d+(?: - unhealthy instances: [\w.:,[\]-]+)?|too many (?:unhealthy instances in the ring|failed ingesters)/,
    example: "at least 2 live replicas required, could only find 1 - unhealthy instances: 10.1.0.3:9095",
    means: "The ring has too few healthy instances for this request.",
    todo: "Open the page {ringPage}. If the error names a partition, that partition has no running owner. If instances are unhealthy and gone for good, forget them there; Loki can do that itself with `autoforget_unhealthy`. If only one pod shows all as unhealthy, restart it, and set `rejoin_interval`.",
    fails: "tooFewInstances",
    source: "grafana/dskit ring/replication_strategy.go, Filter",
  },
  {
    id: "ring-heartbeat-stopped",
    words: /instance (?<instance>\S+) past heartbeat timeout/,
    example: "instance 10.1.0.3:9095 past heartbeat timeout",
    means: "{instance} has stopped its heartbeats.",
    todo: "Start {instance} again. If it is gone for good, forget it on the page {ringPage}.",
    source: "grafana/dskit ring/model.go, IsReady",
  },
  {
    id: "ring-empty",
    words: /\bempty ring\b/,
    example: "empty ring",
    means: "This member sees no instances in the ring that it asked.",
    todo: "For some seconds after a start, this is normal. If it stays, compare its page /memberlist with another member's.",
    fails: "emptyRing",
    source: "grafana/dskit ring/ring.go, ErrEmptyRing",
  },
  {
    id: "no-leader",
    words: /No cluster leader/,
    example: "No cluster leader",
    endedBy: ["election", "bootstrap"],
    isPassing: true,
    means: "The servers have no leader, so nothing can be written, and most data can't be read.",
    todo: "Check the servers' Raft log lines and list-peers.",
    fails: "noLeader",
    source: "consul agent/structs/errors.go, ErrNoLeader",
    fact: () => ({ kind: "quorumLost" }),
  },
  {
    id: "no-datacenter-path",
    words: /No path to datacenter|Remote DC has no server currently reachable/,
    example: "No path to datacenter",
    isPassing: true,
    means: "The servers that were asked can't reach any server of the requested datacenter.",
    todo: "Check the datacenter's name, and look for its servers in `consul members -wan`. Federated datacenters are connected only by the WAN pool.",
    fails: "noPath",
    source: "consul agent/structs/errors.go, ErrNoDCPath and ErrDCNotAvailable",
  },
  {
    id: "no-region-path",
    words: /No path to region/,
    example: "No path to region",
    isPassing: true,
    means: "The Nomad servers that were asked know no server of the requested region.",
    todo: "Check the region's name, and look for its servers in `nomad server members`. All regions share one gossip pool.",
    fails: "noPath",
    source: "nomad nomad/structs/errors.go, ErrNoRegionPath",
  },
  {
    id: "token-unknown",
    words: /ACL not found/,
    example: "ACL not found",
    isPassing: true,
    means: "The servers don't know the ACL token that was used.",
    todo: "Use a valid token. This one was deleted or mistyped, or hasn't been created yet.",
    source: "consul acl/errors.go, ErrNotFound",
  },
  {
    id: "token-not-allowed",
    words: /Permission denied/,
    example: "Permission denied",
    isPassing: true,
    means: "The request was denied. {whyDenied}",
    todo: "If the request was made with a token, use one with that permission.",
    source: "consul acl/errors.go, ErrPermissionDenied",
  },
  {
    id: "no-known-servers",
    words: /No known Consul servers/,
    example: "No known Consul servers",
    endedBy: ["join"],
    isPassing: true,
    means: "This agent knows no server of its datacenter.",
    todo: "Check its join lines in the log. It hasn't joined, or it joined only clients.",
    fails: "notJoined",
    source: "consul agent/structs/errors.go, ErrNoServers",
  },
  {
    id: "not-leader",
    words: /node is not the leader|leadership lost(?: while committing log)?/,
    example: "node is not the leader",
    endedBy: ["election"],
    isPassing: true,
    means: "The server lost leadership while it worked on this.",
    usually:
      "Usually a server restarted or stalled on a slow disk or processor, or TCP port {rpcPort} between the servers is closed or loses packets.",
    todo: "Nothing for this line alone. Find out why the leader changed.",
    source: "raft api.go, ErrNotLeader and ErrLeadershipLost",
  },
  {
    id: "majority-removal",
    words: /removing the majority of servers (?<count>\d+\/\d+) is not safe/,
    example: "denied, because removing the majority of servers 3/6 is not safe",
    means: "{count} of the servers would be removed at once. Raft couldn't decide anything after that.",
    todo: "Start the failed servers again. Remove only those that are gone for good, one at a time, and check list-peers after each.",
    source: "consul agent/consul/autopilot, pruneDeadServers",
  },
  {
    id: "disk-full",
    words: /no space left on device|read-only file system/,
    example: "write /opt/serf/snapshot: no space left on device",
    means: "The disk is full or can't be written to.",
    todo: "Free space on the disk, enlarge it, or remount it. Don't delete anything in the agent's data directory.",
    source: "the kernel's ENOSPC, EROFS",
  },
  {
    id: "port-taken",
    words: /address already in use/,
    example: "listen udp 10.1.0.3:8301: bind: address already in use",
    means: "This port is already in use, often by a second agent of the same or another product.",
    todo: "Give each agent its own ports.",
    source: "Go net package; EADDRINUSE",
  },
  {
    id: "state-too-large",
    words: /: Remote node state is larger than limit(?: \((?<size>\d+)\))?/,
    example: "failed to receive: Remote node state is larger than limit (21400512)",
    means:
      "The pool's state has {size|too many} bytes, and memberlist accepts at most 20 MiB. TCP itself works. Consul 1.7.0 to 1.10.7 is known for this: it never dropped the members that left.",
    todo: "With those versions, restart the servers one by one, and upgrade. With others, find out what makes the state grow.",
    source: "memberlist net.go, decryptRemoteState and maxPushStateBytes",
  },
  {
    id: "no-interface",
    words: /route ip\+net: no such network interface|no (?:useable )?address found for (?:interfaces )?\[/i,
    example: "no useable address found for interfaces [eth0 en0]",
    means:
      "This member finds no address on the network interfaces that it tries, so it advertises loopback or doesn't start.",
    todo: "Set {ringAddress}, or name this host's interface in `instance_interface_names` (in a `lifecycler` block: `interface_names`).",
    source: "grafana/dskit netutil/netutil.go, GetFirstAddressOf",
  },
  {
    id: "no-private-address",
    words: /(?<problem>no private IP(?:v4)?(?: address)? found|multiple private IP(?:s|v4 addresses) found)/i,
    example:
      "Failed to get final advertise address: no private IP address found, and explicit IP not provided",
    means: "The agent doesn't start, because it can't choose its own address: “{problem}”.",
    todo: "Set {addressSetting} to the address at which the other members reach it.",
    source: "memberlist net_transport.go, FinalAdvertiseAddr; consul agent/config/builder.go",
  },
];

export function matchCauses(message: string): Match<Cause>[] {
  const found: Match<Cause>[] = [];
  for (const of of CAUSES) {
    const match = of.words.exec(message);
    if (match !== null) found.push({ of, names: match.groups ?? {} });
  }
  return found;
}
