/** Log lines of Consul agents joining, and of servers finding each other over LAN and WAN. */
import { family, NOT_JOINED } from "../entry.ts";
import { planeNamed, splitAddresses } from "../facts.ts";

export const CONSUL_JOINS = family("Consul", [
  {
    id: "consul-joining",
    line: /^(?:agent: )?(?:\((?<pool>LAN|WAN)\) joining: (?:lan_addresses=|wan_addresses=)?\[(?<addresses>.*)\]|Joining cluster\.\.\.(?:: cluster=(?<cluster>LAN|WAN))?)$/,
    example: "(LAN) joining: lan_addresses=[10.1.0.3]",
    weight: "watch",
    means:
      "The agent joins because of its join list or a `consul join` command. If the gossip keys fit, Consul refuses a LAN join only where the datacenter names or the segments differ, and a WAN join only from members that aren't servers.",
    todo: "Check that the addresses belong to its own datacenter (LAN), or to servers (WAN).",
    source: "consul agent/agent.go, JoinLAN and JoinWAN; agent/retry_join.go",
    fact: ({ pool, addresses }) =>
      addresses === undefined
        ? undefined
        : { kind: "joinStarted", addresses: splitAddresses(addresses), plane: planeNamed(pool) },
  },
  {
    id: "consul-joined",
    line: /^(?:agent: )?(?:\((?<pool>LAN|WAN)\) joined: (?:number_of_nodes=[1-9]\d*|[1-9]\d*(?: Err: <nil>)?)|Join (?:cluster )?completed\. Synced with (?:initial agents: cluster=(?<cluster>LAN|WAN) num_agents=(?<agents>\d+)|(?<initial>\d+) initial agents))$/,
    example: "(LAN) joined: number_of_nodes=1",
    weight: "routine",
    means: "This agent exchanged member lists with that many addresses. Both sides are now one pool.",
    source: "consul agent/agent.go, JoinLAN and JoinWAN; agent/retry_join.go",
    fact: ({ pool, cluster, agents = "0" }) =>
      pool === undefined && agents === "0"
        ? undefined
        : { kind: "joinSucceeded", plane: planeNamed(pool ?? cluster) },
  },
  {
    id: "consul-join-failed",
    line: /^(?:agent: )?(?:\((?<pool>LAN|WAN)\) (?:couldn't join: .*|joined: 0 Err: .*)|Join (?:cluster |LAN |WAN )?failed(?:, will retry)?:.*|[Mm]ax join retry exhausted, exiting)$/s,
    example: "(LAN) couldn't join: number_of_nodes=0 error=\"1 error occurred:",
    weight: "act",
    endedBy: ["join"],
    means: "This agent couldn't join any of the addresses. The reasons follow, one per address.",
    todo: "Check the reason for each address. With retry_join, the agent keeps trying.",
    fails: NOT_JOINED,
    source: "consul agent/agent.go, JoinLAN and JoinWAN; agent/retry_join.go",
    fact: ({ pool }, message) => {
      const text = pool === "WAN" ? /Must be a server to join WAN cluster/.exec(message)?.[0] : undefined;
      return text === undefined
        ? undefined
        : { kind: "joinFailed", address: "", refusal: "notWanMember", text, plane: "wan" };
    },
  },
  {
    id: "auto-encrypt-failed",
    line: /^(?:AutoEncrypt\.Sign RPC failed: .+|No servers successfully responded to the auto-encrypt request)$/,
    example: "No servers successfully responded to the auto-encrypt request",
    weight: "act",
    isEffect: true,
    means:
      "Before it joins, this client asks a server in its join list for a certificate. No server gave it one.",
    usually:
      "Usually TCP port 8300 of the servers is closed, or the client's `datacenter`, CA, or token doesn't fit theirs.",
    todo: "Check the reason. With “No path to datacenter”, the servers are in another datacenter than the client's `datacenter` setting.",
    source: "consul agent/auto-config/auto_encrypt.go",
  },
  {
    id: "consul-retry-list",
    line: /^(?:agent: )?(?:Retry join is supported for the following discovery methods: .+|Discovered (?:LAN |WAN )?servers: .+|(?:No servers to join|Using .+ for .*discovery))$/,
    example: "Discovered servers: cluster=LAN cluster=LAN servers=10.1.0.3",
    weight: "watch",
    means:
      "The agent looks for addresses to join. It joins everything that it discovers, even if the tags were meant for something else.",
    todo: "Check that it discovers the agents of this datacenter.",
    source: "consul agent/retry_join.go",
  },
  {
    id: "lan-server-added",
    line: /^(?:consul: )?[Aa]dding (?<plane>LAN |WAN )?server:? (?:server=)?"?(?<server>\S+) \(Addr: (?<tcp>tcp\/)?\[?(?<ip>\S+?)\]?(?::\d+)?\) \(DC: (?<datacenter>.+?)\)"?$/,
    example: 'Adding LAN server: server="web-3 (Addr: tcp/10.1.0.3:8300) (DC: dc1)"',
    weight: "routine",
    means: "{server} of {datacenter} is a server, and this agent may now send requests to it.",
    source: "consul agent/consul/server_serf.go, lanNodeJoin; client_serf.go, nodeJoin",
    fact: ({ plane, tcp, server = "", ip = "", datacenter = "" }, message) => {
      // Consul before 0.7 says the same of the WAN pool, where a server is called `node.dc`. So does Nomad.
      const isOldLan = message.startsWith("consul: ") && !server.endsWith(`.${datacenter}`);
      const isLan = plane === undefined ? tcp !== undefined || isOldLan : plane === "LAN ";
      return isLan ? { kind: "serverSeen", name: server, ip, datacenter, plane: "lan" } : undefined;
    },
  },
  {
    id: "lan-server-updated",
    line: /^[Uu]pdating (?:LAN )?server: server="?(?<server>\S+) \(Addr: \S+?\) \(DC: (?<datacenter>.+?)\)"?$/,
    example: 'Updating LAN server: server="web-3 (Addr: tcp/10.1.0.3:8300) (DC: dc1)"',
    weight: "routine",
    means: "{server} of {datacenter} announced a change, for example of its version, or that it uses ACLs.",
    source: "consul agent/consul/server_serf.go, lanNodeUpdate; client_serf.go, nodeUpdate",
  },
  {
    id: "lan-server-removed",
    line: /^(?:consul: )?[Rr]emoving (?<plane>LAN |WAN )?server:? (?:server=)?"?(?<server>\S+) \(Addr: \S+?\) \(DC: (?<datacenter>.+?)\)"?$/,
    example: 'Removing LAN server: server="web-3 (Addr: tcp/10.1.0.3:8300) (DC: dc1)"',
    weight: "watch",
    means:
      "{server} of {datacenter} failed or left, so this agent sends it no more requests. This line says nothing about Raft.",
    todo: "Find out why {server} failed or left.",
    source: "consul agent/consul/server_serf.go, lanNodeFailed; client_serf.go, nodeFail",
  },
  {
    id: "area-event",
    line: /^(?:Handled event for server in area: event=|consul: Handled )(?<event>\S+) (?:server=|event for server ")(?<server>[^\s"]+)(?: area=|" in area ")(?<area>[^\s"]+)"?$/,
    example: "Handled event for server in area: event=member-join server=web-3.dc1 area=wan",
    weight: "routine",
    means:
      "The router recorded {event} for the server {server} in the area {area}. It uses this to choose servers for requests to other datacenters.",
    source: "consul agent/router/serf_adapter.go",
  },
  {
    id: "flood-join",
    line: /^Successfully performed flood-join for server at address: server=(?<server>\S+) address=(?<address>\S+)$/,
    example:
      "Successfully performed flood-join for server at address: server=web-3.dc1 address=10.1.0.3:8302",
    weight: "routine",
    means:
      "This server added a server of its own LAN pool to the WAN pool. Consul does this automatically for each one.",
    source: "consul agent/router/router.go and agent/consul/flood.go",
  },
  {
    id: "flood-join-failed",
    line: /^(?:consul: )?Failed to flood-join (?:server(?: at address)?: server=)?"?(?<server>[^\s"]+)"?(?: (?:at |address=)(?<address>\S+?))?(?:(?:: | error=)(?<reason>.+))?$/,
    example:
      'Failed to flood-join server: server=web-3.dc1 address=10.1.0.3:8300 error="no wan join port for server"',
    weight: "act",
    endedBy: ["join"],
    means: "This server tried to add {server} of its own LAN pool to the WAN pool, and couldn't: {reason}.",
    usually:
      "Usually port 8302 is closed between the servers, or that server advertises a WAN address that this one can't reach.",
    todo: "Check TCP and UDP port 8302 between the two.",
    source: "consul agent/consul/flood.go and agent/router/serf_flooder.go",
  },
  {
    id: "no-servers",
    line: /^(?:manager: )?No (?:healthy )?[Ss]ervers available$|^No servers available\.?$/,
    example: "No servers available",
    weight: "act",
    endedBy: ["join"],
    means:
      "This agent knows no server that it can send requests to. It hasn't joined, or it joined a pool that has only clients.",
    todo: "Check its join lines in the log. Compare `consul members` here and on a server.",
    fails: NOT_JOINED,
    source: "consul agent/router/manager.go, FindServer",
  },
  {
    id: "servers-rebalanced",
    line: /^(?:manager: )?(?:Rebalanced servers, (?:new active server: .+|next active server is .+)|Rebalanced \d+ servers, .+|cycled away from server:? .+)$/,
    example:
      'Rebalanced servers, new active server: number_of_servers=3 active_server="web-3 (Addr: tcp/10.1.0.3:8300) (DC: dc1)"',
    weight: "routine",
    means:
      "The agent chose again which server it asks first. It does this from time to time, and after failures.",
    source: "consul agent/router/manager.go, RebalanceServers",
  },
  {
    id: "server-ping-failed",
    line: /^(?:manager: )?pinging server failed: server="?(?<server>\S+) .*$/,
    example:
      'pinging server failed: server="web-3 (Addr: tcp/10.1.0.3:8300) (DC: dc1)" error="rpc error making call: stream closed"',
    weight: "watch",
    isEffect: true,
    means: "{server} is in the list but didn't answer on its RPC port (8300).",
    usually:
      "Usually that server is down or overloaded, or TCP port {rpcPort} is closed at the address that it advertises.",
    todo: "If there are many such lines, port 8300 is blocked while gossip still passes.",
    source: "consul agent/router/manager.go, RebalanceServers",
  },
]);
