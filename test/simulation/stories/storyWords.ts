/** Takes the lines of stories apart, and has the commands that every kind of story knows. */
import type { Network } from "../../../engine/simulate/world/network.ts";
import type { World } from "../../../engine/simulate/world/world.ts";
import type { WorldNode } from "../../../engine/simulate/world/worldNode.ts";

/** The words after a command: plain ones in order, and those of the form `key=value`. Quotes keep words together. */
export interface Words {
  readonly plain: readonly string[];
  readonly options: ReadonlyMap<string, string>;
}

export function commandOf(line: string): { readonly command: string; readonly words: Words } {
  const [command = "", ...rest] = [...line.matchAll(/[^\s"]+"[^"]*"|\S+/g)].map(([word]) =>
    word.replaceAll('"', ""),
  );
  const options = new Map<string, string>();
  const plain: string[] = [];
  for (const word of rest) {
    const at = word.indexOf("=");
    if (at > 0) options.set(word.slice(0, at), word.slice(at + 1));
    else plain.push(word);
  }
  return { command, words: { plain, options } };
}

/** `5s` or `200ms`. */
function millis(text: string): number {
  const match = /^(\d+(?:\.\d+)?)(ms|s)$/.exec(text);
  return match === null ? 0 : Number(match[1]) * (match[2] === "s" ? 1_000 : 1);
}

/** A pool of either kind, as the common commands see it. */
export interface StoryPool {
  readonly world: Pick<World<never, never>, "network" | "runFor">;
  add(name: string): void;
  nodeOf(name: string): Pick<WorldNode<never, never>, "kill" | "block" | "unblock"> | undefined;
  /** What `who` believes of `whom`; undefined if it does not know it. */
  sees(who: string, whom: string): string | undefined;
  /** A command of this kind of pool, given to a member; returns the reason if it cannot be done. */
  handle(command: string, name: string, others: readonly string[], words: Words): string | undefined;
}

/** Carries out one command; returns the reason if it cannot be done. */
export function handleCommand(pool: StoryPool, command: string, words: Words): string | undefined {
  const { network } = pool.world;
  const [name = "", ...others] = words.plain;
  const node = pool.nodeOf(name);
  if (command === "run") return run(pool, words);
  if (command === "heal") network.heal();
  else if (command === "join") for (const each of words.plain) pool.add(each);
  else if (node === undefined) return `there is no ${name === "" ? "name" : name}`;
  else if (command === "kill" || command === "block" || command === "unblock") node[command]();
  else return command === "cut" ? cut(network, name, others) : pool.handle(command, name, others, words);
  return undefined;
}

const RUN_MAX = "200000s";

function run(pool: StoryPool, { plain, options }: Words): string | undefined {
  const until = options.get("until");
  if (until === undefined) {
    pool.world.runFor(millis(plain[0] ?? ""));
    return undefined;
  }
  const [who = "", , whom = "", state = ""] = until.split(" ");
  if (pool.nodeOf(who) === undefined) return `there is no ${who}`;
  const isSo = (): boolean => (pool.sees(who, whom) ?? "unknown") === state;
  pool.world.runFor(millis(options.get("max") ?? RUN_MAX), isSo);
  return isSo() ? undefined : `${who} never saw ${whom} ${state}`;
}

/** `cut a b`, or one-way `cut a > b`. */
function cut(network: Network, from: string, others: readonly string[]): string | undefined {
  const isOneWay = others[0] === ">";
  const to = isOneWay ? others.slice(1) : others;
  network.partition([from], to);
  if (!isOneWay) network.partition(to, [from]);
  return to.length > 0 ? undefined : "cut whom from whom?";
}
