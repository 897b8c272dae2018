/**
 * Derives hints about a member's cluster from its name. Names are only conventions, so they prove nothing.
 */
import { environmentInMembers } from "../../base/names.ts";
import { hostOf } from "../../view/members/ringRoles.ts";

/** Words that name a product or a role, which both sides have. */
const AGENT_ROLE = /^(?:consul|nomad|serf|agent|node|host|server|srv|svr|master|client|cli|worker|s|c|n)$/;
/** In a ring, the release's name comes before the role. Zones and pod hashes follow it. */
const RING_ROLE = /^(?:ingester|distributor|compactor|querier|query|ruler|store|index|read|write|backend)$/;

/**
 * The words of a name that could name a cluster: `prod` of `prod-consul-01`. Digits are dropped from the last
 * word, where they number hosts (`blue1`), and kept in earlier ones (`env1-web-2`).
 */
export function stemWords(name: string): string[] {
  const words = splitWords(hostOf(name));
  const role = words.findIndex((word) => RING_ROLE.test(word));
  return words
    .map((word, index) => (index === words.length - 1 ? word.replace(/\d+$/, "") : word))
    .slice(0, role < 0 ? undefined : role)
    .filter((word) => /^[a-z]+\d{0,2}$/.test(word) && !AGENT_ROLE.test(word));
}

const OTHER_RING_ROLE =
  /^(?:alertmanager|generator|exporter|scheduler|gateway|builder|planner|worker|manager|limits)$/;

/** Whether the name includes a role of a ring. A member without one runs all roles. */
export function hasRingRole({ name }: { readonly name: string }): boolean {
  return splitWords(name).some((word) => RING_ROLE.test(word) || OTHER_RING_ROLE.test(word));
}

function splitWords(name: string): string[] {
  return name.toLowerCase().split(/[^a-z\d]+/);
}

/** `prod` of `production-consul-1`; "" if the name has no word for an environment, or several. */
export function environmentOf(name: string): string {
  if (name === "") return "";
  const [first = "", ...others] = splitWords(name)
    .map(environmentOfWord)
    .filter((environment) => environment !== "");
  return others.every((other) => other === first) ? first : "";
}

function environmentOfWord(word: string): string {
  if (/^env\d+$/.test(word)) return word;
  const letters = /^([a-z]+)\d*$/.exec(word)?.[1] ?? "";
  return environmentInMembers(letters) ?? "";
}

/** Words that tell zones or generations of one cluster apart. */
const GENERATION =
  /^(?:[a-z]|old|new|next|legacy|tmp|temp|spare|blue|green|red|black|white|yellow|orange|purple|north|south|east|west|left|right|top|bottom|upper|lower|central|primary|secondary|main|backup|zone|rack|row|room|az|gen|vm|bare|metal|ip)\d*$/;

/** Whether the groups' names differ only as zones or generations do, such as `blue-*` and `green-*`. */
export function areGenerations(groups: readonly (readonly { readonly name: string }[])[]): boolean {
  const stems = groups.map(([first]) => stemWords(first?.name ?? ""));
  const own = stems.map((stem) => stem.filter((word) => !stems.every((other) => other.includes(word))));
  const isGeneration = (word: string): boolean => GENERATION.test(word);
  return own.flat().some(isGeneration) && own.some((words) => words.every(isGeneration));
}

/** Whether the member is an ingester of a ring, by its rings or by its name. */
export function isIngester({
  name,
  roles = "",
}: {
  readonly name: string;
  readonly roles?: string;
}): boolean {
  return /\b(?:ingester|write|live-store)\b/.test(`${roles} ${name}`);
}
