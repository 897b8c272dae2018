/** The memberlist client that Loki, Tempo, Mimir and similar systems share: it keeps their rings, and gossips over TCP. */
import { ipOf } from "../../../base/hostPort.ts";
import { family, NOT_JOINED } from "../entry.ts";
import { ringMember, splitAddresses } from "../facts.ts";

export const RING_CLIENT = family("Loki, Tempo or Mimir", [
  {
    id: "ring-joining",
    line: /^(?:joining memberlist cluster(?:: join_members=(?<members>.*))?|memberlist fast-join starting(?:: join_members=.*)?)$/,
    example: "joining memberlist cluster",
    weight: "watch",
    means: "This process joins every address in `join_members`.",
    todo: "Nothing, unless the line appears again as a warning: then an attempt has failed.",
    source:
      "grafana/dskit kv/memberlist/memberlist_client.go, joinMembersOnStartup and joinMembersWithRetries",
    fact: ({ members }) =>
      members === undefined ? undefined : { kind: "ringJoin", addresses: splitAddresses(members) },
  },
  {
    id: "ring-joined",
    line: /^(?:joining memberlist cluster succeeded|re-joined memberlist cluster|joined memberlist cluster|joined cluster|memberlist fast-join finished)(?:: reached_nodes=(?<reached>\d+))?$/,
    example: "joining memberlist cluster succeeded",
    weight: "routine",
    means: "This process exchanged member lists with those that it reached. They are one pool.",
    source: "grafana/dskit kv/memberlist/memberlist_client.go, running and joinMembersOnStartup",
    fact: ({ reached }, message) =>
      reached !== undefined && message.startsWith("joining")
        ? { kind: "ringJoined", reached: Number(reached) }
        : undefined,
  },
  {
    id: "ring-join-failed",
    line: /^(?:(?:re-)?joining memberlist cluster(?: failed|: failed to reach any nodes)|failed to (?:re-?|fast-)?join (?:the )?memberlist cluster.*|memberlist fast-join failed.*)(?:: (?:join_members|reached_nodes)=.*)?$/,
    example: "joining memberlist cluster failed",
    weight: "act",
    endedBy: ["join"],
    means:
      "This process couldn't join any address in `join_members`. It keeps running with its own ring, unless `abort_if_cluster_join_fails` is set.",
    todo: "Check the reason in `err`.",
    fails: NOT_JOINED,
    source: "grafana/dskit kv/memberlist/memberlist_client.go, running and joinMembersOnStartup",
  },
  {
    id: "ring-unresolved",
    line: /^failed to resolve members$/,
    example: "failed to resolve members",
    weight: "watch",
    means: "A `dns+` or `dnssrv+` name in `join_members` did not resolve.",
    todo: "Nothing for a minute while a headless service is created. After that, correct the name, which needs its port with `dns+`.",
    source: "grafana/dskit kv/memberlist/memberlist_client.go, discoverMembers",
  },
  {
    id: "ring-write-failed",
    line: /^WriteTo failed$/,
    example: "WriteTo failed",
    weight: "watch",
    isEffect: true,
    means: "A gossip packet, which these systems send over TCP, didn't reach its member.",
    usually:
      "Usually that pod is gone and still listed, or it advertises an address that this one can't reach.",
    todo: "Check `addr` and `err`.",
    source: "grafana/dskit kv/memberlist/tcp_transport.go, WriteTo",
  },
  {
    id: "ring-label",
    line: /^Using memberlist cluster label and node name(?:: node=(?<node>\S+))?$/,
    example: "Using memberlist cluster label and node name",
    weight: "routine",
    means:
      "This process gossips with this label and this name. An empty `cluster_label` lets any other pool in.",
    source: "grafana/dskit kv/memberlist/memberlist_client.go, buildMemberlistConfig",
    fact: ({ node = "" }) =>
      ringMember({ member: node }) && { kind: "ringMember", member: node, isSelf: true },
  },
  {
    id: "ring-message-http",
    line: /^(?:TCPTransport: )?unknown message type: msgType=(?:[GPHDOC]|Rw==|UA==|71|80|72|68|79|67)(?: remote=(?<from>\S+))?$/,
    example: "unknown message type: msgType=G remote=10.1.0.9:38112",
    weight: "watch",
    means: "{from|A program} sends HTTP to the gossip port. It is a scraper or a health check, not a member.",
    todo: "Point it to the HTTP port. The usual reason is a scrape config that includes every port of a pod.",
    source: "grafana/dskit kv/memberlist/tcp_transport.go, handleConnection",
  },
  {
    id: "ring-connection-empty",
    line: /^(?:TCPTransport: )?failed to read message type(?:: remote=(?<from>\S+))?(?:\nEOF)?$/,
    example: "failed to read message type: remote=10.1.0.9:38112",
    weight: "watch",
    means:
      "{from|A program} connects to the gossip port and sends nothing. It is a TCP health check or a proxy, not a member.",
    todo: "Point the health check to the HTTP port.",
    source: "grafana/dskit kv/memberlist/tcp_transport.go, handleConnection",
    isOnlyCounted: true,
  },
  {
    id: "ring-message-unknown",
    line: /^(?:TCPTransport: )?unknown message type(?:: msgType=(?<type>\S+))?(?: remote=(?<from>\S+))?$/,
    example: "unknown message type: msgType=9 remote=10.1.0.9:38112",
    weight: "act",
    means:
      "{from|A program} sent something to the gossip port that these systems don't send. It may be another product that uses memberlist, such as Alertmanager.",
    todo: "Find out what runs at that address, and remove this member from its join addresses.",
    source: "grafana/dskit kv/memberlist/tcp_transport.go, handleConnection",
  },
  {
    id: "ring-codec-unknown",
    line: /^(?:failed to (?:decode received value|parse remote state): )?unknown codec for key(?:.*? codec=(?<codec>[\w.]+))?.*$/,
    example: "failed to parse remote state: unknown codec for key: codec=usagestats.jsonCodec",
    weight: "act",
    means:
      "Gossip brought a value in the format {codec|of another program}, which this process can't read. A member of another product or version wrote it.",
    todo: "Open the page /memberlist of this member and look for members of another system.",
    source: "grafana/dskit kv/memberlist/memberlist_client.go, MergeRemoteState",
    fact: ({ codec }) => (codec === undefined ? undefined : { kind: "unknownCodec", codec }),
  },
  {
    id: "ring-addresses",
    line: /^(?:error getting addresses from ring|error getting ingester clients|push error)$/,
    example: "error getting addresses from ring",
    weight: "watch",
    means: "A request found too few instances in the ring, or the wrong ones.",
    todo: "Check the reason in `err`, and the instances on the page {ringPage}.",
    source: "grafana/loki, tempo and mimir: clients of dskit's ring",
  },
  {
    id: "ring-not-ready",
    line: /^found an existing instance\(s\) with a problem in the ring, .*$/,
    example:
      "found an existing instance(s) with a problem in the ring, this instance cannot become ready until this problem is resolved.",
    weight: "act",
    means: "Another instance in the ring is unhealthy, which keeps this one from becoming ready.",
    todo: "Find it on the page {ringPage}. Start it again, or forget it there if it is gone for good.",
    source: "grafana/dskit ring/lifecycler.go, checkRingHealthForReadiness",
  },
  {
    id: "ring-auto-forgotten",
    line: /^auto-forgetting instance from the ring because it is unhealthy for a long time(?:: instance=(?<member>\S+))?$/,
    example:
      "auto-forgetting instance from the ring because it is unhealthy for a long time: instance=loki-ingester-2",
    weight: "watch",
    means:
      "{member|A member} hadn't renewed its entry in the ring for a long time, so this process removed it.",
    todo: "Nothing, if the pod is gone.",
    source: "grafana/dskit ring/basic_lifecycler_delegates.go, AutoForgetDelegate",
  },
  {
    id: "ring-lifecycle",
    line: /^(?:(?:instance|partition) (?:not )?found in (?:the )?ring(?:, adding with no tokens)?|(?:partition )?ring doesn't exist in KV store yet|(?:partition )?ring lifecycler is shutting down|unregistering instance from ring|instance removed from the (?:ring|KV store)|leaving memberlist cluster|auto-joining cluster after timeout|waiting for locally-generated broadcast messages to be sent out|(?:waiting until )?\w+ is (?:JOINING|ACTIVE) in the ring|not loading tokens from file, tokens file path is empty|changing instance state from)(?:: instance=(?<member>\S+))?$/,
    example: "instance not found in ring, adding with no tokens",
    weight: "routine",
    means: "This process enters or leaves a ring, as it does at each start and stop.",
    source: "grafana/dskit ring/basic_lifecycler.go and lifecycler.go",
  },
  {
    id: "ring-service",
    line: /^(?:module stopped|starting|server stopped|server listening on addresses|(?:Starting )?(?:Loki|Tempo|Mimir)(?: started| stopped)?|Starting Alertmanager|gossip not settled(?:: now=\d+)?|gossip settled; proceeding|Waiting for gossip to settle\.\.\.|Loading configuration file|Completed loading of configuration file|Listening on|TLS is disabled\.)$/,
    example: "gossip settled; proceeding",
    weight: "routine",
    means: "A part of the program starts or stops.",
    source: "grafana/dskit modules and server; prometheus/alertmanager cluster/cluster.go, Settle",
  },
  {
    id: "ring-forgotten",
    line: /^autoforget removed ingester (?<member>\S+) from the ring(?: because .+)?$/,
    example:
      "autoforget removed ingester loki-ingester-2 from the ring because it was not healthy after 1m0s",
    weight: "watch",
    means: "{member} hadn't renewed its entry in the ring for that long, so this process removed it.",
    todo: "Nothing, if the pod is gone.",
    source: "grafana/loki pkg/ingester/ingester.go, setupAutoForget",
    fact: ({ member = "" }) => ({ kind: "ringInstance", member, system: "loki" }),
  },
  {
    id: "memberlist-event",
    line: /^(?:[Nn]ode event(?: - forcing sync(?=: event=))?|NotifyJoin|NotifyLeave|NotifyUpdate)(?:: .*?\b(?:name|node)=(?<member>\S+)(?: addr=(?<address>\S+))?)?$/,
    example: "Node event: event=NodeJoin name=edge-21 addr=10.1.0.21",
    saidBy: "MetalLB or Alertmanager",
    weight: "watch",
    means: "{member|A member} joined or left this memberlist pool, or changed.",
    todo: "Nothing, if {member|that member} was started or stopped.",
    source: "metallb internal/speakerlist; prometheus/alertmanager cluster/delegate.go",
    fact: ({ member: name, address }, message) => {
      if (name === undefined || address === undefined) return undefined;
      const ip = message.startsWith("Notify") ? ipOf(address) : address;
      if (/^NotifyJoin|event=(?:NodeJoin|0)\b/.test(message)) return { kind: "memberJoined", name, ip };
      return /^NotifyLeave|event=(?:NodeLeave|1)\b/.test(message)
        ? { kind: "memberLeft", name, ip }
        : undefined;
    },
  },
]);
