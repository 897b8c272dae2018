/** Names a group of members in the syntax of `--a`, `--b` and `--lane`, as briefly as is still exact. */
import { startOfPeer } from "../../view/members/ringRoles.ts";
import { isInLane, laneAmong, parseLane } from "./sides.ts";
import { stemWords } from "./names.ts";
import { networkOf, PREFIXES, type Trait } from "./traits.ts";
import { clusterName, type Member } from "../evidence/member.ts";

/** A longer list of datacenters, patterns or networks is no easier to read than the addresses. */
const TERMS_MAX = 4;

/**
 * A selector that matches the group and nobody else in the pool. Networks come before name patterns unless
 * only names tell the groups apart, because firewall rules are about addresses. The last resort is to list
 * the members.
 */
export function selectorFor(group: readonly Member[], all: readonly Member[], by: readonly Trait[]): string {
  const networks = PREFIXES.map((bits) => group.map(({ ip }) => networkOf(ip, bits)));
  const patterns = namePatterns(group);
  const short = [
    group.map(clusterName),
    group.map(({ agent }) => agent.datacenter),
    ...(by.includes("network") ? [...networks, ...patterns] : [...patterns, ...networks]),
  ]
    .map(distinct)
    .filter(({ length }) => length <= TERMS_MAX)
    .sort((a, b) => a.length - b.length);

  const members = new Set(group);
  const exact = [...short, distinct(group.map(({ ip }) => ip))].find((terms) => {
    const parsed = parseLane(terms.join());
    if (!parsed.ok || terms.includes("")) return false;
    const lane = laneAmong(parsed.value, all);
    return all.every((member) => isInLane(lane, member) === members.has(member));
  });
  return (exact ?? distinct(group.map(({ name }) => name))).join();
}

/** `prod-*` by the names' common start, `*prod*` by a common word, and one pattern for each first word. */
function namePatterns(group: readonly Member[]): string[][] {
  const names = group.map(({ name }) => name);
  // The names of Alertmanagers are random.
  if (names.some((name) => startOfPeer(name) !== undefined)) return [];
  const firstWords = names.map((name) => `${/^[a-z]+(?:\d*[-_.])?/i.exec(name)?.[0] ?? name}*`);
  const start = names.reduce(commonStart).replace(/\d+$/, "");
  return [firstWords, [`${start}*`], ...stemWords(names[0] ?? "").map((word) => [`*${word}*`])];
}

function commonStart(one: string, other: string): string {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length += 1;
  return one.slice(0, length);
}

function distinct(terms: readonly string[]): string[] {
  return [...new Set(terms)].sort();
}
