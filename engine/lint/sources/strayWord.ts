/**
 * Go's programs read flags only up to the first word that is none, such as `b` in `-retry-join a b`. This tells such a
 * slip from the words that never reach the agent.
 */
import type { GossipProduct } from "../model/agent.ts";
import { isPlaceholderAddress } from "../model/placeholder.ts";
import { flagOf, type Flag } from "../settings/flags.ts";

/** A synthetic setting: a stray word. Its `written` is the flag before it, and its value the flags after it. */
export const STRAY_WORD = "stray word";

const PLAIN = /^\/?\w[\w./:=,-]*(?<![=:.])$/;
/** Ansible's `shell` and `command` take these out of the line. */
const OF_ANSIBLE = /^(?:chdir|creates|removes|executable|warn)=/;
const LINKING = /^(?:and|or|with|without)$/;

/** Whether the word at `index`, which follows `flag` and its value, is surely an argument of the agent. */
export function isStray(
  product: GossipProduct,
  words: readonly string[],
  index: number,
  flag: Flag,
): boolean {
  const [word = "", next] = words.slice(index, index + 2);
  if (!PLAIN.test(word) || OF_ANSIBLE.test(word) || isPlaceholderAddress(word)) return false;
  if (!words.slice(0, index).every(isWhole)) return false;

  // In a sentence, such as "consul agent -dev has failed", plain words follow the command.
  const isAmongFlags =
    next === undefined ? flag.kind === "list" : next.startsWith("-") && !LINKING.test(word);
  const isValue = /^(?:true|false)$|[\d./=]/.test(word);
  return isAmongFlags || isValue || flagOf(product, word) !== undefined;
}

/** Whether the word isn't a piece of something that a shell or a template keeps together, such as `$(hostname`. */
function isWhole(word: string): boolean {
  const count = (signs: RegExp): number => word.match(signs)?.length ?? 0;
  return count(/[([{<]/g) === count(/[)\]}>]/g) && count(/["'`]/g) % 2 === 0;
}
