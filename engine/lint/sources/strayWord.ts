/**
 * Go's programs read flags only up to the first word that is none, such as `b` in `-retry-join a b`. This tells such a
 * slip from the words that never reach the agent.
 */
import type { GossipProduct } from "../model/agent.ts";
import { isPlaceholderAddress } from "../model/placeholder.ts";
import { flagOf, type Flag } from "../settings/flags.ts";

/** A synthetic setting: a stray word. Its `written` is the flag before it or "", and its value the flags after it. */
export const STRAY_WORD = "stray word";

const PLAIN = /^\/?\w[\w./:=,-]*(?<![=:.])$/;
/** Ansible's `shell` and `command` take these out of the line. */
const OF_ANSIBLE = /^(?:chdir|creates|removes|executable|warn)=/;
const LINKING = /^(?:and|or|with|without)$/;

const LAUNCHER =
  /^(?:exec|nohup|sudo|env|setsid|gosu|su-exec|docker|podman|CMD|ENTRYPOINT|RUN|shell:|command:)$/;

/** Whether the words before a program's name only run it, like `exec` or `docker run`, and unlike `name: Start`. */
export function onlyLaunch(before: readonly string[]): boolean {
  const first = before.find((word) => !/^-$|^\w+=/.test(word));
  return first === undefined || LAUNCHER.test(first);
}

/**
 * Whether the word at `index`, which follows `flag` and its value or comes first, is surely an argument of the agent.
 * `isRun`: the words are known to be a command, and no sentence about one.
 */
export function isStray(
  product: GossipProduct,
  words: readonly string[],
  index: number,
  flag: Flag | undefined,
  isRun: boolean,
): boolean {
  const [word = "", next] = words.slice(index, index + 2);
  if (!PLAIN.test(word) || OF_ANSIBLE.test(word) || isPlaceholderAddress(word)) return false;
  if (!words.slice(0, index).every(isWhole)) return false;

  // In a sentence, such as "consul agent -dev has failed", plain words follow the command.
  const isBeforeFlag = next?.startsWith("-") === true && !LINKING.test(word);
  // A word in capitals, such as `MORE_FLAGS`, may be replaced before the command runs.
  const isSure = isRun && /[a-z]/.test(word);
  if (flag === undefined) return isSure && isBeforeFlag;

  const isAmongFlags = next === undefined ? isSure || flag.kind === "list" : isBeforeFlag;
  const isValue = /^(?:true|false)$|[\d./=]/.test(word);
  return isAmongFlags || isValue || flagOf(product, word) !== undefined;
}

/** Whether the word isn't a piece of something that a shell or a template keeps together, such as `$(hostname`. */
function isWhole(word: string): boolean {
  const count = (signs: RegExp): number => word.match(signs)?.length ?? 0;
  return count(/[([{<]/g) === count(/[)\]}>]/g) && count(/["'`]/g) % 2 === 0;
}
