/** What Serf members exchange besides membership: intents, events, queries, keys; and the snapshot on disk. */
import { family } from "../entry.ts";

export const SERF_MESSAGES = family("Serf", [
  {
    id: "intent-join",
    line: /^serf: messageJoinType: (?<member>.+)$/,
    example: "serf: messageJoinType: web-3",
    weight: "routine",
    means:
      "This agent received the gossip message that {member} joins. It is normal that the same message arrives several times, from different members.",
    source: "serf delegate.go, NotifyMsg",
  },
  {
    id: "intent-leave",
    line: /^serf: messageLeaveType: (?<member>.+)$/,
    example: "serf: messageLeaveType: web-3",
    weight: "watch",
    means:
      "This agent received the gossip message that {member} leaves. It came from {member} itself or from a force-leave. The line doesn't show which. An EventMember line shows the result.",
    todo: "If you didn't expect {member} to leave, find out who ran force-leave.",
    source: "serf delegate.go, NotifyMsg",
  },
  {
    id: "leave-refuted",
    line: /^serf: Refuting an older leave intent$/,
    example: "serf: Refuting an older leave intent",
    weight: "act",
    means:
      "This agent received an order to leave, from a force-leave or from old gossip that was sent again. It is alive, and answers by joining again.",
    todo: "To remove this agent from the pool, stop it, or block its gossip first. Force-leave works only on members that don't answer.",
    source: "serf serf.go, handleNodeLeaveIntent",
  },
  {
    id: "user-event",
    line: /^serf: messageUserEventType: (?<event>.+)$/,
    example: "serf: messageUserEventType: consul:new-leader",
    weight: "routine",
    means:
      "This agent received the user event {event}. Consul announces a new leader in this way (consul:new-leader).",
    source: "serf delegate.go, NotifyMsg",
    isOnlyCounted: true,
  },
  {
    id: "query",
    line: /^serf: message(?:Query|QueryResponse)Type: (?<query>.*)$/,
    example: "serf: messageQueryType: _serf_conflict",
    weight: "routine",
    means:
      "This agent received a query, or an answer to one: {query}. Names that begin with _serf_ are Serf's own.",
    source: "serf delegate.go, NotifyMsg",
    isOnlyCounted: true,
  },
  {
    id: "old-message",
    line: /^serf: received old (?<what>event|query) (?<name>.+) from time (?<time>\d+) \(current: (?<now>\d+)\)$/,
    example: "serf: received old event deploy from time 3 (current: 900)",
    weight: "watch",
    means:
      "This agent dropped the {what} {name}. Its Lamport time is so old ({time}, now {now}) that the agent can't know whether it has seen it before. Pools that were separate have clocks that differ like this.",
    todo: "Nothing after a long partition. If this pool was never partitioned, find out where the sender comes from.",
    source: "serf serf.go, handleUserEvent and handleQuery",
  },
  {
    id: "query-reply-late",
    line: /^serf: reply for non-running query \(LTime: \d+, ID: \d+\) From: (?<member>.+)$/,
    example: "serf: reply for non-running query (LTime: 12, ID: 99) From: web-3",
    weight: "watch",
    means: "{member} answered a query that had already ended.",
    todo: "Nothing for a few of them. If there are many, the query's timeout is too short for this pool.",
    source: "serf serf.go, handleQueryResponse",
  },
  {
    id: "queue-depth",
    line: /^serf: (?<queue>\w+) queue depth: (?<depth>\d+)$/,
    example: "serf: Intent queue depth: 1034",
    weight: "act",
    means:
      "{depth} messages in the {queue} queue wait to be gossiped. They arrive faster than they leave. Either many members join or leave at once, or this agent can't send.",
    todo: "Look for a mass restart or a burst of force-leaves. Do both in steps.",
    source: "serf serf.go, checkQueueDepth",
  },
  {
    id: "queue-dropping",
    line: /^serf: (?<queue>\w+) queue depth \((?<depth>\d+)\) exceeds limit \((?<limit>\d+)\), dropping messages!$/,
    example: "serf: Intent queue depth (4210) exceeds limit (4096), dropping messages!",
    weight: "act",
    means:
      "The {queue} queue is over its limit of {limit}, so this agent drops the oldest messages. Some members won't receive them until the next push/pull.",
    todo: "Stop what floods the pool. Then compare the member lists of several agents before you trust one.",
    source: "serf serf.go, checkQueueDepth",
  },
  {
    id: "message-unreadable",
    needsPrefix: true,
    line: /^serf: (?:Error decoding (?<what>.+?)(?: message)?|Failed to decode (?<other>.+?)): (?<reason>.+)$/,
    example: "serf: Error decoding leave message: EOF",
    weight: "act",
    means:
      "This agent received a Serf message that it can't read: {reason}. Its sender is another product or version.",
    todo: "Look for members in this pool that aren't Serf, Consul, or Nomad.",
    source: "serf delegate.go, NotifyMsg and MergeRemoteState",
  },
  {
    id: "message-type-unknown",
    line: /^serf: Received message of unknown type: (?<type>\d+)$/,
    example: "serf: Received message of unknown type: 17",
    weight: "act",
    means: "A member sent a message type that this version of Serf doesn't know.",
    todo: "Look for members of other products, or of much newer versions, in this pool.",
    source: "serf delegate.go, NotifyMsg",
  },
  {
    id: "remote-state-not-serf",
    line: /^serf: Remote state has bad type prefix: (?<prefix>\d+)$/,
    example: "serf: Remote state has bad type prefix: 10",
    weight: "act",
    means:
      "A program that isn't Serf exchanged member lists with this agent. It uses memberlist directly, such as Loki, Tempo, or Mimir.",
    todo: "Find out which product joined. Two products on one port become one pool.",
    source: "serf delegate.go, MergeRemoteState",
  },
  {
    id: "coordinate-rejected",
    line: /^serf: (?:Rejected coordinate from (?<member>.+?)|Failed to decode coordinate from ping|Unsupported ping version): (?<reason>.+)$/,
    example: "serf: Rejected coordinate from web-3: round trip time not in valid range, duration 12s",
    weight: "watch",
    means:
      "This agent ignored a network coordinate that came with an answer: {reason}. Membership isn't affected.",
    todo: "If it repeats, the answer took very long, or the member runs another version.",
    source: "serf ping_delegate.go, NotifyPingComplete",
  },
  {
    id: "key-query",
    line: /^serf: Received (?<what>install-key|use-key|remove-key|list-keys) query$/,
    example: "serf: Received install-key query",
    weight: "watch",
    means: "A gossip keyring command ({what}) was run for the whole pool.",
    todo: "Nothing, if you are rotating a key.",
    source: "serf internal_query.go, handleInstallKey and its neighbours",
  },
  {
    id: "keyring-overrides-config",
    line: /^(?:agent: )?(?:WARNING: )?(?:LAN|WAN) keyring exists but -encrypt given, using keyring$/,
    example: "LAN keyring exists but -encrypt given, using keyring",
    saidBy: "Consul",
    weight: "watch",
    means: "This agent uses the keys in its keyring file, and ignores the key in its configuration.",
    todo: "Nothing, if it can talk to its pool. {replaceKey}",
    source: "consul agent/config/builder.go, Validate",
  },
  {
    id: "keyring-missing",
    line: /^serf: (?:No keyring to modify|Keyring is empty) \(encryption not enabled\)$/,
    example: "serf: No keyring to modify (encryption not enabled)",
    weight: "act",
    means:
      "A command to change gossip keys reached this agent, but it has none. It can't be in an encrypted pool.",
    todo: "Give it a key and restart it, or find out why it is in this pool.",
    source: "serf internal_query.go, handleInstallKey and handleListKeys",
  },
  {
    id: "key-change-failed",
    line: /^serf: Failed to (?<what>install key|change primary key|remove key|write keyring file): (?<reason>.+)$/,
    example: "serf: Failed to remove key: removing the primary key is not allowed",
    weight: "act",
    means: "The keyring change failed on this agent ({what}): {reason}. It may have worked on others.",
    todo: "List the keys of all members before you continue. A half-finished rotation disconnects members that don't have the key.",
    source: "serf internal_query.go, handleUseKey and its neighbours",
  },
  {
    id: "snapshot-failed",
    line: /^serf: (?:Failed to update snapshot|Compaction failed, will reattempt after \S+|failed to (?:flush|sync) (?:leave to )?snapshot): (?<reason>.+)$/,
    example: "serf: Failed to update snapshot: write /opt/serf/snapshot: no space left on device",
    weight: "act",
    means:
      "This agent couldn't write its snapshot file: {reason}. It needs that file to find its pool again after a restart.",
    todo: "Free disk space, or correct the file's permissions. Until then, an old file may lead the agent to old addresses.",
    source: "serf snapshot.go, tryAppend and stream",
  },
  {
    id: "snapshot-left",
    line: /^serf: Ignoring previous leave in snapshot$/,
    example: "serf: Ignoring previous leave in snapshot",
    weight: "watch",
    means:
      "This agent had left before it last stopped. It rejoins the members in its snapshot anyway, because rejoin_after_leave is set.",
    todo: "Nothing, if the members in the file are still its pool.",
    source: "serf snapshot.go, replay",
  },
]);
