/** What Loki, Tempo, Mimir and Alertmanager log beside their ring: who serves whom, and their storage. */
import { family } from "../entry.ts";

export const RING_WORK = family("Loki, Tempo or Mimir", [
  {
    id: "ring-member-unhealthy",
    line: /^removing (?<part>ingester|frontend|\S+) failing healthcheck$/,
    example: "removing ingester failing healthcheck",
    weight: "watch",
    means:
      "An instance that the ring names ({part}) didn't pass its health check, so this process stops using it.",
    todo: "Nothing, if that instance restarts. If it keeps failing, check that `addr` is its address, and can be reached from here.",
    source: "grafana/dskit ring/client/pool.go, cleanUnhealthy",
  },
  {
    id: "ring-fast-join-failed",
    line: /^fast-joining node failed$/,
    example: "fast-joining node failed",
    weight: "watch",
    endedBy: ["join"],
    means:
      "At its start, this process couldn't reach one of the addresses in `join_members`. It tries the others.",
    todo: "Nothing, if `joining memberlist cluster succeeded` follows. Otherwise check `node` and `err`.",
    source: "grafana/dskit kv/memberlist/memberlist_client.go, fastJoinMembersOnStartup",
  },
  {
    id: "alertmanager-state-unknown",
    line: /^unknown state key(?:: key=(?<key>.*))?$/,
    example: "unknown state key",
    saidBy: "MetalLB or Alertmanager",
    weight: "watch",
    means: "A peer sent state that this Alertmanager doesn't have yet, or doesn't know (`key`).",
    todo: "Nothing during a start. If it repeats, a peer has another version, or belongs to another system.",
    source: "prometheus/alertmanager cluster/delegate.go, MergeRemoteState and NotifyMsg",
    // Grafana names its logger. Each may receive its own keys too early, but never those of the other.
    fact: ({ key = "" }) => {
      const codec = /^(?:silences|notificationlog):\d+$|^(?:sil|nfl)(?= logger=)/.exec(key)?.[0];
      return codec === undefined ? undefined : { kind: "unknownCodec", codec };
    },
  },
  {
    id: "ring-scheduler-lost",
    line: /^(?:error (?:contacting|sending requests to|processing requests from) (?:scheduler|frontend)|scheduler is not in ReplicationSet, sending ERROR so frontend can try another scheduler|failed to notify querier shutdown to query-scheduler|gRPC)$/,
    example: "error contacting scheduler",
    weight: "watch",
    means: "A connection between the parts that answer queries was lost or refused.",
    todo: "Nothing while pods restart. If it repeats, check that the scheduler's address can be reached from here.",
    source:
      "grafana/loki pkg/scheduler, pkg/querier/worker and pkg/lokifrontend; dskit middleware/grpc_logging.go",
  },
  {
    id: "ring-scheduler-changed",
    line: /^(?:this scheduler is (?:in the ReplicationSet, will now accept requests\.|no longer in the ReplicationSet, .+)|(?:adding|removing) connection(?: to (?:scheduler|frontend))?|max concurrency is not evenly divisible across targets, adding an extra connection|Starting querier worker .+|total worker concurrency updated|removing stale client|detected ring changes, re-evaluating streams ownership|(?:starting|completed) recalculate owned streams job|fixed limit has been updated|switching partition state because .+|assigning partitions|instance removed from partition owners(?:: .+)?)$/,
    example: "this scheduler is in the ReplicationSet, will now accept requests.",
    weight: "routine",
    means: "The instances in a ring changed, so this process uses others, or takes over a part of the work.",
    source:
      "grafana/loki pkg/scheduler, pkg/querier/worker and pkg/ingester; dskit ring/partition_instance_lifecycler.go",
  },
  {
    id: "ring-request-failed",
    line: /^error processing request$/,
    example: "error processing request",
    weight: "watch",
    isEffect: true,
    means: "A query failed and may be tried again.",
    todo: "Check the reason in `err`. If it names the ring, look at the page {ringPage}.",
    source: "grafana/loki pkg/querier/queryrange/queryrangebase/retry.go",
  },
  {
    id: "ring-storage",
    line: /^(?:(?:recovering|recovered) .+|(?:closing|opening|reloading|queueing|completing|swapping|deleting|downloaded|init|cutting|done|completed|cleaning up|wal blocks|replay|beginning|unowned file|WAL|blocklist|polling|caches|starting|stopping|waiting|sleeping|failed to replay) ?(?:.*\b(?:WAL|wal|blocks?|index|checkpoint|recoverer|recovery|replay|poll|enabled|storage backend|rules directory|goroutines|flushing|flush|loop|compact(?:or|ions?)|shipper.*|processes|catching up|metadata.*|partition reader|topics?.*)\b.*)|periodic WAL flush goroutines stopped|this instance has been chosen to run the compactor, starting compactor|compactor exiting|no local data found after reload, .+|ignoring committed offset .+|transfers are disabled|no checkpoint found, treating as no-op|replay complete|wal blocks to complete at startup)$/,
    example: "recovering from checkpoint",
    weight: "routine",
    means: "This process reads, writes or cleans its own storage. It says nothing about who is in the ring.",
    source: "grafana/loki pkg/ingester and pkg/storage; grafana/tempo modules/livestore and tempodb",
  },
  {
    id: "ring-program",
    line: /^(?:=== received SIGINT\/SIGTERM ===.*|-- CONFIGURATION WARNINGS --|Local backend will not correctly retrieve traces .+|configured Kafka-wide default number of partitions .+|immediate metadata update triggered|producing to a new topic for the first time, .+|skipping producer id initialization .+|received client metrics subscription, .+|OTel Shim Logger Initialized|Starting HTTP server|ruler up and running|started|stopped|live[- ]store (?:stopping|ready to serve queries)|catch-up waiting disabled .+|lifecycler (?:loop\(\) exited gracefully|entering final sleep before shutdown)|autoforget is enabled and will remove unhealthy instances .+)$/,
    example: "ruler up and running",
    weight: "routine",
    means: "The program starts, stops, or reports its settings.",
    source: "grafana/loki pkg/loki; grafana/tempo cmd/tempo; twmb/franz-go pkg/kgo",
  },
]);
