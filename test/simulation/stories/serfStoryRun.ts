/**
 * The commands of stories about Serf:
 *
 *     serf n1 n2 … [seed=7] [option=number …] [swim.option=number …]    a pool that has come together; time begins at 0
 *     show members events packets swim …        what the transcript tells from now on, perhaps of some members only
 *     cut a b | cut a > b | heal
 *     kill a | block a | unblock a | join a     `join` adds a new member
 *     restart a [rejoin]                        a new process under the same name, address and snapshot
 *     leave a | forceLeave a b [prune] | tags a key=value …
 *     event a name [payload] | query a name     a user event or a query arrives at a
 *     hear a join|leave b time=9 [prune]        an intent arrives at a
 *     run 5s | run until="a sees b failed" [max=60s]
 *     look a [b …]                              a's table, and what it has heard of those who are not in it
 */
import { bytesFromText } from "../../../engine/base/bytes.ts";
import { serfAgent } from "../../../engine/protocol/serf/config.ts";
import type { SerfEvent } from "../../../engine/protocol/serf/events.ts";
import { encodeSerfMessage, type SerfMessage } from "../../../engine/protocol/serf/messages.ts";
import { lan } from "../../../engine/protocol/swim/config.ts";
import { encodeMessage } from "../../../engine/protocol/wire/messageCodec.ts";
import { queryOf } from "../../engine/protocol/serf/smallPool.ts";
import { Narrator } from "./narrator.ts";
import { plainLink } from "../../../engine/simulate/world/network.ts";
import { commandOf, handleCommand, type StoryPool, type Words } from "./storyWords.ts";
import type { SerfProcess } from "../../../engine/simulate/world/serfWorld.ts";
import { SerfPool } from "./serfPool.ts";
import { wordsOfSerfEvent } from "./serfTranscript.ts";

type SerfWorldNode = SerfProcess["worldNode"];

const SETTLE_MS = 12_000;
/** One way between two members. */
const LATENCY_MS = 1;

export class SerfStoryRun {
  private pool: SerfPool | undefined = undefined;
  private readonly narrator = new Narrator(new Set(["members", "events"]));

  /** Carries out one line; returns the reason if it cannot be done. */
  handle(line: string): string | undefined {
    const { command, words } = commandOf(line);
    if (command === "serf") return this.begin(words);
    if (command === "show") {
      this.narrator.show(words.plain);
      return undefined;
    }
    const { pool } = this;
    if (pool === undefined) return "a story about Serf begins with `serf`";
    const common: StoryPool = {
      world: pool.world,
      add: (name) => void pool.add(name),
      nodeOf: (name) => pool.member(name)?.worldNode,
      sees: (who, whom) => pool.member(who)?.node.members.find(whom)?.status,
      handle: (own, name, others) => {
        const member = pool.member(name);
        return member && this.handleOwn(own, pool, member, others, words);
      },
    };
    return handleCommand(common, command, words);
  }

  takeTranscript(): string[] {
    return this.narrator.take();
  }

  private begin({ plain, options }: Words): string | undefined {
    const own: Record<string, number> = {};
    const below: Record<string, number> = { pushPullIntervalMs: 0 };
    for (const [key, value] of options) {
      if (key.startsWith("swim.")) below[key.slice(5)] = Number(value);
      else if (key !== "seed") own[key] = Number(value);
    }
    const link = plainLink({ kind: "constant", ms: LATENCY_MS });
    const config = serfAgent({ ...own, swim: lan(below) });
    const pool = new SerfPool(Number(options.get("seed") ?? 1), config, link);
    for (const name of plain) pool.add(name);
    pool.run(SETTLE_MS);
    if (!pool.isComplete) return "these members did not come together; try another seed";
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
    pool: SerfPool,
    member: SerfProcess,
    others: readonly string[],
    words: Words,
  ): string | undefined {
    const node = member.worldNode;
    const [first = "", second = ""] = others;
    switch (command) {
      case "restart":
        member.restart(others.includes("rejoin"));
        break;
      case "leave":
        node.command({ kind: "leave" });
        break;
      case "forceLeave":
        node.command({ kind: "forceLeave", node: first, prune: second === "prune" });
        break;
      case "tags":
        node.command({ kind: "setTags", tags: [...words.options] });
        break;
      case "event": {
        const { time } = member.node.userEvents.clock;
        return deliver(pool, node, {
          kind: "userEvent",
          time,
          name: first,
          payload: bytesFromText(second),
          canCoalesce: false,
        });
      }
      case "query":
        return deliver(pool, node, {
          ...queryOf(node.address, first),
          time: member.node.queries.clock.time,
        });
      case "look":
        this.look(member, others);
        break;
      case "hear":
        return hear(pool, node, others, words);
      default:
        return "no such command";
    }
    return undefined;
  }

  private look({ node }: SerfProcess, others: readonly string[]): void {
    const rows = [...node.members.all()].sort((a, b) => (a.name < b.name ? -1 : 1));
    const seen = rows.map(({ name, status, statusTime }) => `${name} ${status} @${statusTime}`);
    this.narrator.say(`${node.name} sees: ${seen.join(", ")}`);
    for (const name of others) {
      const intent = node.members.intents.find(name);
      const words = intent === undefined ? "nothing" : `${intent.kind} @${intent.time}`;
      this.narrator.say(`${node.name} has heard of ${name}: ${words}`);
    }
  }

  private handleEvent(now: number, node: SerfWorldNode, event: SerfEvent): void {
    const told = wordsOfSerfEvent(event, (instant) => this.narrator.at(instant));
    if (told === undefined || !this.narrator.shows(told.news, node)) return;
    if (told.words.endsWith(": acked") && !this.narrator.showsCalm) return;
    this.narrator.sayOf(now, node, told.words);
  }
}

function hear(
  pool: SerfPool,
  node: SerfWorldNode,
  [kind, about = ""]: readonly string[],
  { plain, options }: Words,
): string | undefined {
  const time = Number(options.get("time") ?? 1);
  const prune = plain.includes("prune");
  if (kind !== "join" && kind !== "leave") return "hear join or leave of somebody";
  const intent = { time, node: about };
  return deliver(pool, node, kind === "join" ? { kind, ...intent } : { kind, ...intent, prune });
}

function deliver(pool: SerfPool, node: SerfWorldNode, message: SerfMessage): string | undefined {
  const sender = pool.members.find((member) => member.worldNode !== node)?.node;
  if (sender === undefined) return "nobody is there to send it";
  const bytes = encodeMessage({ kind: "user", payload: encodeSerfMessage(message) });
  node.receive({ kind: "datagram", from: sender.address, bytes });
  return undefined;
}
