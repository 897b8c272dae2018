/** Raft inside Consul and Nomad servers: who leads, and who votes. Source: hashicorp/raft. */
import { family } from "../entry.ts";

export const RAFT = family("Raft", [
  {
    id: "raft-connection-ended",
    line: /^(?:raft-net: )?failed to (?:decode incoming command|accept connection): (?<reason>.*)$/i,
    example: 'failed to decode incoming command: error="transport shutdown"',
    weight: "watch",
    call: "broken",
    means: "A connection from another server ended in the middle of a message.",
    usually: "Usually that server restarted, or something other than a server uses the RPC port.",
    todo: "Nothing during a restart.",
    source: "hashicorp/raft net_transport.go, handleConn and listen",
  },
  {
    id: "raft-log-entry-missing",
    line: /^(?:raft: )?[Ff]ailed to get log(?: at index (?<at>\d+): (?<reason>.+)|: index=(?<index>\d+) error=.+)$/,
    example: "raft: Failed to get log at index 90118: log not found",
    weight: "watch",
    endedBy: ["replication"],
    means:
      "This server doesn't have the entry {at}{index} in its log. If a follower is that far behind, the leader sends it a snapshot.",
    usually:
      "If it repeats, usually the follower can't install that snapshot: it runs an older version, or its disk or network is too slow.",
    todo: "Nothing, if the follower catches up. Otherwise read its log.",
    source: "hashicorp/raft raft.go, appendEntries; replication.go, setPreviousLog",
  },
  {
    id: "raft-heartbeat-timeout",
    line: /^(?:raft: )?[Hh]eartbeat timeout (?:from "(?<old>.*)" )?reached, (?:starting election|not part of (?:a )?stable configuration.*)(?:: .*)?$/,
    example:
      "heartbeat timeout reached, starting election: last-leader-addr=10.1.0.1:8300 last-leader-id=a38a",
    weight: "act",
    endedBy: ["election"],
    means:
      "This server received nothing from its leader for a while. It starts an election only if it is a voter.",
    usually:
      "Usually a server restarted or stalled on a slow disk or processor, or TCP port {rpcPort} between the servers is closed or loses packets.",
    todo: "Nothing, if it happens once. If it repeats, see whether this server is a voter in `{listPeers}`.",
    source: "raft raft.go, runFollower",
  },
  {
    id: "raft-election-timeout",
    line: /^(?:raft: )?Election timeout reached, restarting election$/,
    example: "Election timeout reached, restarting election",
    weight: "act",
    endedBy: ["election"],
    means: "Too few servers voted. More than half of the servers in the Raft configuration must answer.",
    todo: "Compare list-peers with the servers that are running.",
    fails: () => ({ error: "noLeader" }),
    source: "raft raft.go, runCandidate",
  },
  {
    id: "raft-state",
    line: /^(?:raft: )?(?:Node at (?<old>\S+) \[(?:Follower|Candidate|Leader)\] )?entering (?<state>follower|candidate|leader|Follower|Candidate|Leader) state.*$/,
    example: 'entering follower state: follower="Node at 10.1.0.3:8300 [Follower]" leader=',
    weight: "watch",
    means: "This server is now {state}.",
    todo: "Nothing for a single change. If it keeps changing between follower and candidate, no server can win the election.",
    source: "raft raft.go, runFollower, runCandidate and runLeader",
    fact: (_, message) => {
      const found = /follower state(?:.* leader(?:-address)?=(\S*)| \(Leader: "(.*?)"\))/i.exec(message);
      return found === null ? undefined : { kind: "raftFollows", leader: found[1] ?? found[2] ?? "" };
    },
  },
  {
    id: "raft-vote",
    line: /^(?:raft: )?(?:election won:.*|Election won\..*|votes?:? (?:granted|needed).*|(?:calculated )?votes needed:.*|pre-vote (?:received|granted|denied|successful|campaign failed).*|(?:asking for|voting for|pre-voting for) .*|duplicate requestVote .*|received a requestPreVote with a newer term, grant the pre-vote)$/i,
    example: "vote granted: from=f06b9148-85eb-fc37-239b-591248f6f6fb term=36 tally=1",
    weight: "routine",
    means: "An election is in progress. This line counts a vote.",
    source: "raft raft.go, runCandidate",
    fact: (_, message) => {
      const votes = /election won.*? tally[=:] ?(\d+)/i.exec(message)?.[1];
      return votes === undefined ? undefined : { kind: "raftWon", votes: Number(votes) };
    },
  },
  {
    id: "raft-vote-rejected",
    line: /^(?:raft: )?rejecting (?:pre-)?vote request (?:from \S+ )?since (?<why>.+)$/i,
    example: "rejecting vote request since node is not in configuration: from=10.2.0.3:8300",
    weight: "act",
    call: "raft",
    endedBy: ["election", "promotion"],
    means: "Another server asks for a vote and doesn't get it: {why}.",
    usually:
      "Usually that server can't hear the leader on TCP port {rpcPort}, has stalled, or was removed from Raft and still runs.",
    todo: "Look for that server in `{listPeers}`, and read its log.",
    source: "raft raft.go, requestVote",
  },
  {
    id: "raft-quorum-lost",
    line: /^(?:raft: )?failed to contact(?:(?<quorum> quorum of nodes, stepping down)|: server-id=.*| \S+ in \S+)$/i,
    example: "failed to contact quorum of nodes, stepping down",
    weight: "act",
    call: "raft",
    endedBy: ["election"],
    means:
      "The leader got no timely answer from one or all of the other servers. Without a majority it steps down.",
    usually:
      "Usually a server restarted or stalled on a slow disk or processor, or TCP port {rpcPort} between the servers is closed or loses packets.",
    todo: "Check that those servers run, their load, and the network between them.",
    fails: ({ quorum }) => (quorum === undefined ? undefined : { error: "noLeader" }),
    source: "raft raft.go, checkLeaderLease",
    fact: ({ quorum }) => (quorum === undefined ? undefined : { kind: "quorumLost" }),
  },
  {
    id: "raft-heartbeat-failed",
    line: /^(?:raft: )?failed to (?:heartbeat to|appendEntries to|(?<vote>make requestVote RPC)|pipeline appendEntries).*$/i,
    example:
      'failed to heartbeat to: peer=10.1.0.3:8300 error="read tcp 10.1.0.1:37167->10.1.0.3:8300: i/o timeout"',
    weight: "act",
    call: "raft",
    means: "Another server of the Raft configuration didn't answer on its RPC port.",
    todo: "Check whether it is running and that port is open ({rpcPort}).",
    // Only a server without a leader asks for votes.
    fails: ({ vote }) => (vote === undefined ? undefined : { error: "noLeader" }),
    source: "raft replication.go, heartbeat and replicateTo; raft.go, electSelf",
  },
  {
    id: "raft-address-unknown",
    line: /^unable to get address for ser?ver, using fallback address: id=(?<id>\S+) fallback=(?<address>\S+) error=.+$/,
    example:
      'unable to get address for server, using fallback address: id=578440f4 fallback=10.1.0.3:8300 error="Could not find address for server id 578440f4"',
    weight: "act",
    endedBy: ["election"],
    call: "raft",
    means:
      "The server {id} is a Raft peer, but gossip doesn't know it now. Raft keeps using its last address, {address}.",
    usually: "Usually that server is down, hasn't joined yet, or came back with a new node ID.",
    todo: "Compare list-peers with the members.",
    source: "raft net_transport.go, getProviderAddressOrFallback",
  },
  {
    id: "raft-answer-unsent",
    line: /^failed to flush response: error=.+$/,
    example: 'failed to flush response: error="write tcp 10.1.0.1:8300->10.1.0.3:50079: write: broken pipe"',
    weight: "watch",
    call: "broken",
    means: "Another server closed its Raft connection before it received the answer.",
    todo: "Nothing, if it was restarted.",
    source: "raft net_transport.go, handleConn",
  },
  {
    id: "raft-configuration",
    line: /^(?:raft: )?(?:updating configuration: command=(?<command>Add\w+|Promote|DemoteVoter)(?=.* server-id=(?<server>\S*))(?=.* server-addr=(?<address>\S*)).*|Updating configuration with (?!RemoveServer).*)$/i,
    example:
      'updating configuration: command=AddNonvoter server-id=578440f4 server-addr=10.1.0.3:8300 servers="[{Suffrage:Voter ID:0148 Address:10.1.0.1:8300}]"',
    weight: "act",
    means: "The leader changes the Raft peers. The list in this line is the new one.",
    todo: "Nothing, if you added or restarted that server.",
    source: "raft raft.go, appendConfigurationEntry",
    fact: ({ server, address }, message) => {
      const old = /\((\S+), (\S+)\)/.exec(message);
      const id = server ?? old?.[1];
      return id === undefined || !/Add(?:Nonvoter|Voter|Staging)/.test(message)
        ? undefined
        : { kind: "raftPeerAdded", id, address: address ?? old?.[2] ?? "" };
    },
  },
  {
    id: "raft-configuration-removal",
    line: /^(?:raft: )?updating configuration(?:: command=| with )RemoveServer .*$/i,
    example:
      'updating configuration: command=RemoveServer server-id=578440f4 server-addr= servers="[{Suffrage:Voter ID:0148 Address:10.1.0.1:8300}]"',
    weight: "watch",
    means: "The leader removes a server from Raft. The list after that is the new one.",
    todo: "Check that the list has enough voters, and only your own servers.",
    source: "raft raft.go, appendConfigurationEntry",
    fact: (_, message) => {
      const id = /RemoveServer (?:server-id=|\()([^\s,]+)/.exec(message)?.[1];
      return id === undefined ? undefined : { kind: "raftPeerRemoved", id };
    },
  },
  {
    id: "raft-peer-added",
    line: /^(?:raft: )?added peer,? (?:starting replication: peer=)?(?<peer>\S+?)(?:, starting replication)?$/i,
    example: "added peer, starting replication: peer=578440f4-e3f0-be22-0c5c-e7c701409a79",
    weight: "watch",
    means: "The leader starts to copy its log to {peer}.",
    todo: "Nothing, if you added that server, or the leader is new.",
    source: "raft raft.go, startStopReplication",
  },
  {
    id: "raft-peer-removed",
    line: /^(?:raft: )?(?:removed peer,? (?:stopping replication: peer=)?(?<peer>[^\s,]+).*|Removed ourself.*)$/i,
    example: "removed peer, stopping replication: peer=a38a8a26-53d5-020e-ad58-bbe7f2fc0541 last-index=38",
    weight: "watch",
    means: "A server was removed from Raft and no longer receives the log.",
    todo: "Check that enough voters remain.",
    source: "raft raft.go, startStopReplication",
  },
  {
    id: "raft-log-rejected",
    line: /^(?:raft: )?appendEntries(?: to .*)? rejected, sending older logs(?:: peer="?\{\w+ \S+ (?<peer>\S+?)\}"? next=(?<next>\d+)| .*)$/i,
    example: 'appendEntries rejected, sending older logs: peer="{Nonvoter 04df45f5 10.1.0.3:8300}" next=30',
    weight: "act",
    endedBy: ["election", "replication"],
    mayBeHarmless: true,
    means: "The log of {peer} differs from the leader's, which will overwrite it from entry {next}.",
    usually: "Usually that server is new, was away for a while, or had a different leader before.",
    todo: "Nothing, if it is one of your servers and catches up.",
    source: "raft replication.go, replicateTo",
    fact: (_, message) => {
      const [, id = "", address, next] = /\{\w+ (\S+) (\S+)\}.*next(?:=|: )(\d+)/.exec(message) ?? [];
      return address === undefined
        ? undefined
        : { kind: "raftHistoryForced", id, address, next: Number(next) };
    },
  },
  {
    id: "raft-previous-log",
    line: /^(?:raft: )?(?:failed to get previous log|previous log term mis-match|clearing log suffix).*$/i,
    example: 'failed to get previous log: previous-index=37 last-index=32 error="log not found"',
    weight: "watch",
    endedBy: ["election"],
    means:
      "The leader's log continues from entries that this server doesn't have, or that differ here. The leader will correct them.",
    usually: "Usually this server is new, was away for a while, or had a different leader before.",
    todo: "Nothing after a restart or a recovery. If there was none, check whether this leader is yours.",
    source: "raft raft.go, appendEntries",
  },
  {
    id: "raft-newer-term",
    line: /^(?:raft: )?(?:peer .*has newer term, stopping replication.*|newer term discovered, fallback to follower.*|lost leadership because received a requestVote with a newer term.*)$/i,
    example: 'peer has newer term, stopping replication: peer="{Nonvoter 04df45f5 10.1.0.3:8300}"',
    weight: "act",
    endedBy: ["election"],
    mayBeHarmless: true,
    means: "A server with a later election term appeared, so this one steps back.",
    usually:
      "Usually a server restarted or stalled on a slow disk or processor, or TCP port {rpcPort} between the servers is closed or loses packets.",
    todo: "Nothing after a restart. If it repeats, check the load and log of that server.",
    source: "raft replication.go, replicateTo and handleStaleTerm; raft.go, requestVote",
  },
  {
    id: "raft-pipeline",
    line: /^(?:raft: )?(?:(?:aborting )?pipeline replication|pipelining replication).*$|^(?:raft: )?aborting pipeline replication.*$/i,
    example: 'pipelining replication: peer="{Voter f23b41fc 10.1.0.2:8300}"',
    weight: "routine",
    means:
      "The leader changes how it sends the log to a server: faster if the server keeps up, one entry at a time if it doesn't.",
    source: "raft replication.go, pipelineReplicate",
  },
  {
    id: "raft-connection",
    line: /^(?:raft-net: |raft: )?accepted connection(?:: local-address=(?<local>\S+) remote-address=(?<from>\S+)| from: (?<old>\S+))$/i,
    example: "accepted connection: local-address=10.1.0.3:8300 remote-address=10.1.0.1:42571",
    weight: "routine",
    means: "Another server opened a Raft connection.",
    source: "raft net_transport.go, listen",
  },
  {
    id: "raft-initial",
    line: /^(?:raft: )?(?:initial configuration.*|restored from snapshot.*)$/i,
    example: 'initial configuration: index=1 servers="[{Suffrage:Voter ID:eb53 Address:10.1.0.1:8300}]"',
    weight: "watch",
    means: "The server starts with the Raft configuration from its disk. The list shows its Raft peers.",
    todo: "Compare the list with the servers that should be in it.",
    source: "raft api.go, NewRaft and restoreSnapshot",
  },
  {
    id: "raft-no-peers",
    line: /^(?:raft: )?(?:no known peers, aborting election|not part of (?:a )?stable configuration, aborting election)$/i,
    example: "no known peers, aborting election",
    weight: "act",
    endedBy: ["election", "bootstrap"],
    means:
      "This server isn't in any Raft configuration that it knows. It doesn't start an election and waits to be added.",
    todo: "Check its join lines. A new server waits until bootstrap_expect servers have met or a leader adds it.",
    fails: () => ({ error: "noPeers" }),
    source: "raft raft.go, runFollower",
  },
  {
    id: "raft-snapshot",
    line: /^(?:raft: |consul\.fsm: |snapshot: )?(?:creating new snapshot.*|snapshot created.*|reaping snapshot.*|starting snapshot up to.*|compacting logs.*|snapshot complete up to.*|copied to local snapshot.*|Installed remote snapshot.*)$/i,
    example: "creating new snapshot: path=/opt/consul/data/raft/snapshots/2-32-1795398735952.tmp",
    weight: "routine",
    means:
      "The server wrote its state to disk to shorten the log, or received a whole state from another server.",
    source: "raft snapshot.go and file_snapshot.go",
  },
]);
