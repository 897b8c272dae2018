/** Reads single log lines. Texts: memberlist state.go, net.go; serf serf.go; consul agent/consul; raft, raft-autopilot. */
import type { PoolType } from "../../view/view.ts";
import type { LogFact, Refusal } from "../evidence/logFact.ts";

/** A fact without its place; distributes over the union. */
export type BareFact = LogFact extends infer Fact
  ? Fact extends LogFact
    ? Omit<Fact, "line" | "atMs" | "poolType"> & { readonly poolType?: PoolType }
    : never
  : never;

type Reader = readonly [RegExp, (groups: readonly string[]) => BareFact];

const EVENTS = {
  Join: "memberJoined",
  Failed: "memberFailed",
  Leave: "memberLeft",
  "Leave (forced)": "memberForced",
} as const;
/** Anything may stand behind an address. One that was made unreadable ends the message. */
const EVENT =
  /EventMember(Join|Failed|Leave|Leave \(forced\)): (?:(.+?) (\d{1,3}(?:\.\d{1,3}){3})(?![\w.])(?! [\d.:a-f]+$)|(.+) (\S+)$)/;

const READERS: readonly Reader[] = [
  [
    EVENT,
    ([event, name = "", ip = "", other = "", masked = ""]) => ({
      kind: EVENTS[event as keyof typeof EVENTS],
      name: name || other,
      ip: ip || masked,
    }),
  ],
  [
    /EventMemberReap(?: \(forced\))?: (\S+)(?: (\S+))?$/,
    ([name = "", ip = ""]) => ({ kind: "memberReaped", name, ip }),
  ],
  [
    /\((LAN|WAN)\) joining: (?:\w+=)?\[(.*?)\]/,
    ([pool = "", list = ""]) => ({ kind: "joinStarted", addresses: words(list), poolType: poolTypeOf(pool) }),
  ],
  [/\bjoining: \[(.*?)\] replay/, ([list = ""]) => ({ kind: "joinStarted", addresses: words(list) })],
  [
    /\((LAN|WAN)\) joined: number_of_nodes=[1-9]|cluster=(LAN|WAN) num_agents=[1-9]/,
    ([pool = "", other = ""]) => ({ kind: "joinSucceeded", poolType: poolTypeOf(pool || other) }),
  ],
  [
    /^agent: joined: [1-9]\d* nodes|Successfully joined cluster by contacting [1-9]/,
    () => ({ kind: "joinSucceeded" }),
  ],
  [
    /Failed to join (\S+): (.*)$/,
    ([address = "", text = ""]) => ({ kind: "joinFailed", address, refusal: refusalOf(text), text }),
  ],
  [
    /\(WAN\) couldn't join: .*(Must be a server to join WAN cluster)/,
    ([text = ""]) => ({ kind: "joinFailed", address: "", refusal: "notWanMember", text, poolType: "wan" }),
  ],
  [
    /Failed push\/pull merge: (.*) from=(\S+)$/,
    ([text = "", from = ""]) => refusedHere(text, refusedMember(text), from),
  ],
  [/ignoring alive message for '(.+?)': (.*)$/, ([member = "", text = ""]) => refusedHere(text, member, "")],
  [
    /Rejected node (.+) \((\S+)\): (\S+ is not allowed)/,
    ([member = "", ip = "", text = ""]) => refusedHere(text, member, ip),
  ],
  [
    /Blocked alive message: (\S+ is not allowed) from=(\S+)/,
    ([text = "", from = ""]) => refusedHere(text, "", from),
  ],
  [
    /(discarding (?:packet|stream(?: connection)?) with unacceptable label .*): from=(\S+)$/,
    ([text = "", from = ""]) => refusedHere(text, "", from),
  ],
  [/failed to receive: (.*) from=(\S+)$/i, ([text = "", from = ""]) => refusedHere(text, "", from)],
  [
    /(?:Failed to decode|Decrypt packet failed:) .* from=(\S+)$/,
    ([from = ""]) => ({ kind: "strangerHeard", from }),
  ],
  [
    /Conflicting address for (.+)\. Mine: (\S+) Theirs: (\S+)/,
    ([name = "", mine = "", theirs = ""]) => ({ kind: "addressConflict", name, mine, theirs }),
  ],
  [
    /Name conflict for '(.+)' both (\S+) and (\S+) are claiming/,
    ([name = "", mine = "", theirs = ""]) => ({ kind: "addressConflict", name, mine, theirs }),
  ],
  [
    /server has joined the wrong cluster: .*server=(\S+) datacenter=(\S+)/,
    ([server = "", datacenter = ""]) => ({ kind: "serverElsewhere", server, datacenter }),
  ],
  [
    /server (\S+) for datacenter (\S+) has joined wrong cluster/,
    ([server = "", datacenter = ""]) => ({ kind: "serverElsewhere", server, datacenter }),
  ],
  [
    /on-server in (?:server-only area: non_server=(\S+) area=wan\b|WAN pool: (\S+))/,
    ([member = "", old = ""]) => ({ kind: "nonServer", member: member || old, pool: "consul" }),
  ],
  [
    /non-server in gossip pool: (?:member=)?(\S+)/,
    ([member = ""]) => ({ kind: "nonServer", member, pool: "nomad" }),
  ],
  [/conflicting expect value.*member="?\{(\S+)/, ([server = ""]) => ({ kind: "expectDiffers", server })],
  [/\{(\S+) .*\} has a conflicting expect value/, ([server = ""]) => ({ kind: "expectDiffers", server })],
  [
    /updating configuration: command=Add(?:Nonvoter|Voter|Staging) server-id=(\S+) server-addr=(\S+)/,
    ([id = "", address = ""]) => ({ kind: "raftPeerAdded", id, address }),
  ],
  [
    /Updating configuration with Add(?:Nonvoter|Voter|Staging) \((\S+), (\S+)\)/,
    ([id = "", address = ""]) => ({ kind: "raftPeerAdded", id, address }),
  ],
  [
    /Promoting server to voter: server="?Server \(ID: "?([\w-]+)"? Address: "?([\w.:[\]]+)/,
    ([id = "", address = ""]) => ({ kind: "raftPeerPromoted", id, address }),
  ],
  [
    /Promoting server: id=(\S+) address=(\S+)/,
    ([id = "", address = ""]) => ({ kind: "raftPeerPromoted", id, address }),
  ],
  [
    /appendEntries rejected, sending older logs: peer="\{\w+ \S+ (\S+)\}" next=(\d+)/,
    ([address = "", next = "0"]) => ({ kind: "raftHistoryForced", address, next: Number(next) }),
  ],
  [/election won.*? tally[=:] ?(\d+)/i, ([votes = "0"]) => ({ kind: "raftWon", votes: Number(votes) })],
  [
    /entering follower state(?:.* leader(?:-address)?=(\S*)| \(Leader: "(.*?)"\))/i,
    ([leader = "", old = ""]) => ({ kind: "raftFollows", leader: leader || old }),
  ],
  [
    /Two nodes are in bootstrap mode.*node_to_add=(\S+) other=(\S+)/,
    ([node = "", other = ""]) => ({ kind: "bootstrapConflict", node, other }),
  ],
  [
    // Of one region only: Nomad says it of servers of other regions too, which never share its Raft.
    /existing peer is in bootstrap mode.*existing_peer=(\S+\.([^\s.]+)) joining_peer=(\S+\.\2)(?!\S)/,
    ([node = "", , other = ""]) => ({ kind: "bootstrapConflict", node, other }),
  ],
  [
    /skipping reconcile of node: member="\{(\S+) (\S+) \d+ map\[(.*?)\]/,
    ([name = "", ip = "", tags = ""]) => ({
      kind: "notReconciled",
      name,
      ip,
      role: /(?:^|\s)role:(\S+)/.exec(tags)?.[1] ?? "",
    }),
  ],
  [
    /[aA]dding (?:LAN |(?=.*Addr: tcp\/))server:? (?:server=")?(\S+) \(Addr: (?:tcp\/)?(\S+):\d+\) \(DC: ([^\s)]+)\)/,
    ([name = "", ip = "", datacenter = ""]) => ({
      kind: "serverSeen",
      name,
      ip,
      datacenter,
      poolType: "lan",
    }),
  ],
  [
    // Consul before 0.7 says the same of the WAN pool, where a server is called `node.dc`.
    /^consul: adding server (?!\S+\.(\S+) \(Addr: \S+ \(DC: \1\))(\S+) \(Addr: (?!tcp\/)(\S+):\d+\) \(DC: ([^\s)]+)\)/,
    ([, name = "", ip = "", datacenter = ""]) => ({
      kind: "serverSeen",
      name,
      ip,
      datacenter,
      poolType: "lan",
    }),
  ],
  [
    /Raft has a leader but other tracking of the node .*: leader=(\S+)/,
    ([leader = ""]) => ({ kind: "leaderUntracked", leader }),
  ],
  [/Raft leader not found in server lookup mapping/, () => ({ kind: "leaderUntracked", leader: "" })],
  [/New leader elected: (?:payload=)?(\S+)$/, ([leader = ""]) => ({ kind: "leaderElected", leader })],
  [
    /unknown service ((?:cortex|logproto|tempopb|mimirpb|ingester\.v1)\.\w+)/,
    ([service = ""]) => ({ kind: "otherSystem", service }),
  ],
  [
    /(?:Suspect|Marking|Push\/Pull with|push\/pull sync with:|suspect message \(from:) ?(\S+-[0-9a-f]{8})(?:[ )]|$)/,
    ([member = ""]) => ({ kind: "ringMember", member }),
  ],
  [
    /node name: node=(\S+-[0-9a-f]{8})(?: |$)/,
    ([member = ""]) => ({ kind: "ringMember", member, isSelf: true }),
  ],
  [
    /^joining memberlist cluster: join_members=(\S+)$/,
    ([list = ""]) => ({ kind: "ringJoin", addresses: words(list) }),
  ],
  [
    /^joining memberlist cluster succeeded: reached_nodes=(\d+)$/,
    ([count = ""]) => ({ kind: "ringJoined", reached: Number(count) }),
  ],
  [
    /autoforget removed ingester (\S+) from the ring/,
    ([member = ""]) => ({ kind: "ringInstance", member, system: "loki" }),
  ],
  [/unknown codec for key.*? codec=([\w.]+)/, ([codec = ""]) => ({ kind: "unknownCodec", codec })],
  [
    // Grafana names its logger. Each may hear its own keys too early, but never those of the other.
    /^unknown state key: key=(?:((?:silences|notificationlog):\d+)$|(sil|nfl) logger=)/,
    ([grafanas = "", own = ""]) => ({ kind: "unknownCodec", codec: grafanas || own }),
  ],
  // MetalLB, Docker and Alertmanager write off memberlist's events themselves.
  [
    /^Node event[^:]*: (?=.*event="?(?:NodeJoin|0)\b)(?=.*name="?([^\s"]+))(?=.*addr="?([^\s"]+))/i,
    ([name = "", ip = ""]) => ({ kind: "memberJoined", name, ip }),
  ],
  [
    /^Node event[^:]*: (?=.*event="?(?:NodeLeave|1)\b)(?=.*name="?([^\s"]+))(?=.*addr="?([^\s"]+))/i,
    ([name = "", ip = ""]) => ({ kind: "memberLeft", name, ip }),
  ],
  [
    /^Node (\w+)\/(\S+), joined gossip cluster/,
    ([name = "", ip = ""]) => ({ kind: "memberJoined", name, ip }),
  ],
  [/^Node (\w+)\/(\S+), left gossip cluster/, ([name = "", ip = ""]) => ({ kind: "memberLeft", name, ip })],
  [/^NotifyJoin: node=(\S+) addr=(\S+):\d+/, ([name = "", ip = ""]) => ({ kind: "memberJoined", name, ip })],
  [/^NotifyLeave: node=(\S+) addr=(\S+):\d+/, ([name = "", ip = ""]) => ({ kind: "memberLeft", name, ip })],
  [/verification checksum FAILED: in-flight corruption/, () => ({ kind: "raftLogDiffers" })],
  [/failed to contact quorum of nodes, stepping down|No cluster leader/, () => ({ kind: "quorumLost" })],
];

/** The fact in one line's text, if it holds one that matters. */
export function readFact(text: string): BareFact | undefined {
  for (const [pattern, make] of READERS) {
    const match = pattern.exec(text);
    if (match !== null) return make(match.slice(1).map((group: string | undefined) => group ?? ""));
  }
  return undefined;
}

function refusedHere(text: string, member: string, from: string): BareFact {
  return { kind: "refusedHere", refusal: refusalOf(text), member, from, text };
}

/** Newer agents write each address between quotes. */
function words(list: string): string[] {
  return list
    .split(/[\s,"]+/)
    .filter((word) => word !== "")
    .slice(0, 100);
}

function poolTypeOf(pool: string): PoolType {
  return pool === "WAN" ? "wan" : "lan";
}

// Finds out why a join or a member was refused, from the messages of memberlist and Consul.

/** Source: consul agent/consul/merge.go, merge_ce.go; memberlist net.go, state.go, config.go (IPAllowed). */
const REASONS: readonly (readonly [RegExp, Refusal])[] = [
  [/part of wrong datacenter/, "wrongDatacenter"],
  [/part of (?:wrong )?segment|part of partition/, "wrongSegment"],
  [/is not a server/, "notServer"],
  [/has conflicting node ID/, "conflictingId"],
  [/could decrypt the message|encryption is not configured|remote state is not encrypted/i, "encryption"],
  [/unacceptable label/, "label"],
  [/is not allowed/, "addressNotAllowed"],
  [/Must be a server to join WAN/, "notWanMember"],
  [
    /connection refused|i\/o timeout|no route to host|connection reset|unreachable|EOF|no such host/,
    "unreachable",
  ],
];

function refusalOf(text: string): Refusal {
  return REASONS.find(([words]) => words.test(text))?.[1] ?? "other";
}

/** `s21` for `Member 's21' part of wrong datacenter 'dc2'`; "" if the text names no member. */
function refusedMember(text: string): string {
  return /Member '([^']{1,256})'/.exec(text)?.[1] ?? "";
}
