/**
 * The commands of stories:
 *
 *     nodes n1 n2 … [seed=7] [config=lan|wan|local] [option=number …]   a pool that has come together; time begins at 0
 *     show packets events quiet …        what the transcript tells from now on; `calm` adds probes that went well
 *     cut a b | cut a > b | heal         no packets nor streams between, or one way
 *     kill a | block a | unblock a | leave a | update a | join a
 *     hear a alive|suspect|dead b incarnation=2 [from=c] [port=7947] [meta=x] [versions=1,5,2,0,0,0]    by gossip
 *     merge a alive|suspect|dead|left b incarnation=2 [port=7947]                 by a push/pull
 *     refuse a b                         a's layer above lets b not in
 *     run 5s | run until="a sees b dead" [max=60s]
 *     look a                             a's table
 */
import { formatAddress } from "../../../engine/base/address.ts";
import { assert } from "../../../engine/base/assert.ts";
import { bytesFromText, EMPTY_BYTES } from "../../../engine/base/bytes.ts";
import { lan, local, wan, type SwimConfig } from "../../../engine/protocol/swim/config.ts";
import { SILENT_DELEGATE, type SwimDelegate } from "../../../engine/protocol/swim/delegate.ts";
import type { SwimEvent } from "../../../engine/protocol/swim/events.ts";
import { encodeMessage, type EncodableMessage } from "../../../engine/protocol/wire/messageCodec.ts";
import type { Versions } from "../../../engine/protocol/wire/messages.ts";
import { encodePushPull, NODE_STATES } from "../../../engine/protocol/wire/pushPull.ts";
import { isComplete, type SwimWorldNode } from "../checkers/checker.ts";
import { Narrator } from "./narrator.ts";
import { plainLink } from "../../../engine/simulate/world/network.ts";
import { commandOf, handleCommand, type StoryPool, type Words } from "./storyWords.ts";
import { SwimPool, type PoolMember } from "../../../engine/simulate/world/swimPool.ts";
import { wordsOfEvent } from "./transcript.ts";

const PROFILES: Readonly<Record<string, (overrides: Partial<SwimConfig>) => SwimConfig>> = {
  lan,
  wan,
  local,
};
const SETTLE_MS = 8_000;
/** One way between two members. */
const LATENCY_MS = 1;

export class StoryRun {
  private pool: SwimPool | undefined = undefined;
  private readonly narrator = new Narrator(new Set(["events"]));
  /** Pairs `who whom`: the layer above `who` does not admit `whom`. */
  private readonly refused = new Set<string>();

  /** Carries out one line; returns the reason if it cannot be done. */
  handle(line: string): string | undefined {
    const { command, words } = commandOf(line);
    if (command === "nodes") return this.begin(words);
    if (command === "show") {
      this.narrator.show(words.plain);
      return undefined;
    }
    const { pool } = this;
    if (pool === undefined) return "a story begins with `nodes`";
    const common: StoryPool = {
      world: pool.world,
      add: (name) => void pool.add(name),
      nodeOf: (name) => memberOf(pool, name)?.node,
      sees: (who, whom) => memberOf(pool, who)?.machine.member(whom)?.state,
      handle: (own, name, others) => {
        const member = memberOf(pool, name);
        return member && this.handleOwn(own, pool, member, others, words);
      },
    };
    return handleCommand(common, command, words);
  }

  takeTranscript(): string[] {
    return this.narrator.take();
  }

  private begin({ plain, options }: Words): string | undefined {
    const profile = PROFILES[options.get("config") ?? "lan"];
    if (profile === undefined) return "config is lan, wan or local";
    const overrides: Record<string, number> = { pushPullIntervalMs: 0 };
    for (const [key, value] of options)
      if (key !== "config" && key !== "seed") overrides[key] = Number(value);
    const link = plainLink({ kind: "constant", ms: LATENCY_MS });
    const delegateOf = (who: string): SwimDelegate => ({
      ...SILENT_DELEGATE,
      notifyAlive: ({ node }) =>
        this.refused.has(`${who} ${node}`) ? "the layer above refuses it" : undefined,
    });
    const pool = new SwimPool(profile(overrides), Number(options.get("seed") ?? 1), link, delegateOf);
    for (const name of plain) pool.add(name, 0);
    pool.run(SETTLE_MS);
    if (!isComplete(pool)) return "these nodes did not come together; try another seed";
    this.pool = pool;
    this.narrator.begin(pool.world.now, () => pool.members.map(({ node: { name } }) => name));
    pool.world.watch({
      onEvent: (now, node, event) => this.handleEvent(now, node, event),
      onPacket: (now, from, to, bytes, fate) => this.narrator.packet(now, from, to, bytes, fate),
    });
    return undefined;
  }

  private handleOwn(
    command: string,
    pool: SwimPool,
    member: PoolMember,
    others: readonly string[],
    words: Words,
  ): string | undefined {
    const { node } = member;
    switch (command) {
      case "leave":
        node.command({ kind: "leave", timeoutMs: 5_000 });
        break;
      case "update":
        node.command({ kind: "updateNode", timeoutMs: 5_000 });
        break;
      case "look":
        this.look(member);
        break;
      case "hear":
        return hear(pool, node, others, words);
      case "merge":
        return merge(pool, node, others, words);
      case "refuse":
        for (const whom of others) this.refused.add(`${node.name} ${whom}`);
        break;
      default:
        return "no such command";
    }
    return undefined;
  }

  private look({ node, machine }: PoolMember): void {
    const rows = [...machine.members()].sort((a, b) => (a.name < b.name ? -1 : 1));
    const seen = rows.map(({ name, state, incarnation }) => `${name} ${state} ${incarnation}`);
    this.narrator.say(`${node.name} sees: ${seen.join(", ")}`);
  }

  private handleEvent(now: number, node: SwimWorldNode, event: SwimEvent): void {
    if (!this.narrator.shows("events", node)) return;
    if (event.kind === "probeFinished" && event.outcome === "acked" && !this.narrator.showsCalm) return;
    const words = wordsOfEvent(event, (instant) => this.narrator.at(instant));
    if (words !== undefined) this.narrator.sayOf(now, node, words);
  }
}

function hear(
  pool: SwimPool,
  node: SwimWorldNode,
  [kind = "", about = ""]: readonly string[],
  { options }: Words,
): string | undefined {
  const incarnation = Number(options.get("incarnation") ?? 1);
  const from = options.get("from") ?? "";
  const sender = senderOf(pool, node, from);
  const { ip, port, meta, versions } = subjectOf(pool, about, options);
  const messages: Readonly<Record<string, EncodableMessage>> = {
    alive: { kind: "alive", node: about, incarnation, ip, port, meta, versions },
    suspect: { kind: "suspect", node: about, incarnation, from },
    dead: { kind: "dead", node: about, incarnation, from },
  };
  const message = messages[kind];
  if (message === undefined)
    return `hear alive, suspect or dead, not "${kind}" (${formatAddress(node.address)})`;
  node.receive({ kind: "datagram", from: sender.address, bytes: encodeMessage(message) });
  return undefined;
}

/** Delivers a push/pull from another member, with a single row about `about`. */
function merge(
  pool: SwimPool,
  node: SwimWorldNode,
  [word = "", about = ""]: readonly string[],
  { options }: Words,
): string | undefined {
  const state = NODE_STATES.find((each) => each === word);
  if (state === undefined) return `merge alive, suspect, dead or left, not "${word}"`;
  const incarnation = Number(options.get("incarnation") ?? 1);
  const row = { ...subjectOf(pool, about, options), name: about, incarnation, state };
  const stream = node.nextStreamId();
  const peer = senderOf(pool, node, "").address;
  const said = { kind: "pushPull", join: false, nodes: [row], userState: EMPTY_BYTES } as const;
  node.receive({ kind: "streamOpened", stream, peer, dialed: false });
  node.receive({ kind: "streamData", stream, bytes: encodePushPull(said) });
  return undefined;
}

function memberOf({ members }: SwimPool, name: string): PoolMember | undefined {
  return members.find(({ node }) => node.name === name);
}

function senderOf(pool: SwimPool, to: SwimWorldNode, name: string): SwimWorldNode {
  const sender = memberOf(pool, name)?.node ?? pool.members.find((member) => member.node !== to)?.node;
  assert(sender !== undefined, "a pool has more than one member");
  return sender;
}

/** The subject of a message: a member as it is, or an unknown one. */
function subjectOf(
  pool: SwimPool,
  about: string,
  options: Words["options"],
): { ip: string; port: number; meta: Uint8Array; versions: Versions } {
  const address = memberOf(pool, about)?.node.address;
  const [a = 1, b = 5, c = 2, d = 0, e = 0, f = 0] = (options.get("versions") ?? "1,5,2")
    .split(",")
    .map(Number);
  return {
    ip: options.get("ip") ?? address?.ip ?? "10.9.9.9",
    port: Number(options.get("port") ?? address?.port ?? 7_946),
    meta: bytesFromText(options.get("meta") ?? ""),
    versions: [a, b, c, d, e, f],
  };
}
