/** Members that are healthy but don't reach each other: two sides, or two pools. */
import { msg, type Message } from "../../base/message.ts";
import { SETTLED_MS } from "../../view/members/timings.ts";
import type { Listing } from "../evidence/signals.ts";
import { aboutSides } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import { cutOff } from "./cutOff.ts";
import type { Tally } from "../model/tally.ts";

/** The maximum number of distinct lists to compare, since they are compared in pairs. */
const LISTS_MAX = 50;

function distinctLists(tally: Tally): Listing[] {
  const latest = new Map(tally.all("list").map((list, at) => [list.reporter || at, list]));
  const byMembers = new Map([...latest.values()].map((list) => [list.alive.toSorted().join("\n"), list]));
  return [...byMembers.values()]
    .map((list) => ({ ...list, alive: list.alive.filter((name) => !tally.explained.has(name)).sort() }))
    .filter(({ alive }) => alive.length > 0)
    .sort((a, b) => b.alive.length - a.alive.length)
    .slice(0, LISTS_MAX);
}

function overlaps(names: readonly string[], others: readonly string[]): boolean {
  const set = new Set(names);
  return others.some((name) => set.has(name));
}

/** Two lists without an alive member in common for which `fits` holds; the larger one first. */
function findSides(tally: Tally, fits: (a: Listing, b: Listing) => boolean): readonly Listing[] {
  const lists = distinctLists(tally);
  for (const [at, a] of lists.entries()) {
    const b = lists.slice(at + 1).find((other) => !overlaps(a.alive, other.alive) && fits(a, other));
    if (b !== undefined) return [a, b];
  }
  return [];
}

/** a-1 lists b-1 and b-2 as failed, and b-1 lists a-1 and a-2 as failed. */
export function split(tally: Tally): NamedDetection[] {
  const [a, b] = findSides(tally, (a, b) => overlaps(a.failed, b.alive) && overlaps(b.failed, a.alive));
  if (a === undefined || b === undefined) return [];

  const larger = tally.names(a.alive);
  const smaller = tally.names(b.alive);
  const affected = [...a.alive, ...b.alive];

  const [alone = ""] = b.alive;
  if (b.alive.length === 1 && a.alive.length > 1)
    return [
      { ...cutOff(tally, alone, msg`It lists ${larger} as failed, and they list it as failed.`), affected },
    ];

  return [
    {
      kind: "split",
      subject: aboutSides(tally.named(affected)),
      certainty: "likely",
      members: [],
      affected,
      sentence: msg`The pool is split in two: ${larger} on one side, ${smaller} on the other.`,
      evidence: [msg`Both sides are running, and each lists members of the other as failed.`],
      toBeCertain: msg`A network partition and different gossip keys look the same. With different keys,
        the agents log that they can't decrypt messages.`,
      who: smaller,
    },
  ];
}

/** web-1 and web-2 should be one pool with web-3 and web-4, but one side has never heard of the other. */
export function notJoined(tally: Tally): NamedDetection[] {
  const [expected] = tally.all("onePool");
  if (expected === undefined) return [];
  const [a, b] = findSides(tally, (a, b) => !overlaps(a.failed, b.alive) || !overlaps(b.failed, a.alive));
  if (a === undefined || b === undefined) return [];

  const { hint } = expected;
  const groups = groupsOf(tally);
  const larger = tally.names(a.alive);
  const smaller = tally.names(b.alive);
  return [
    {
      kind: "notJoined",
      subject: aboutSides(tally.named(a.alive), tally.named(b.alive)),
      certainty: hint === undefined ? "certain" : "possible",
      members: [],
      sentence: msg`The pool is split into two separate pools: ${larger} in one, ${smaller} in the other.`,
      evidence: [
        msg`Their lists have no alive member in common.`,
        ...(hint === undefined ? [] : [hint]),
        ...(groups.length > 2 ? groups : []),
      ],
      toBeCertain: hint === undefined ? "" : msg`If they are meant to be two pools, nothing is wrong.`,
    },
  ];
}

/** Asked at one moment, web-1 lists five members and web-2 only four. */
export function viewsDiffer(tally: Tally): NamedDetection[] {
  const [differing] = tally.all("differing");
  const groups = groupsOf(tally);
  if (differing === undefined || groups.length < 2) return [];

  return [
    {
      kind: "viewsDiffer",
      subject: aboutSides(tally.pool.members),
      certainty: differing.forMs >= SETTLED_MS ? "likely" : "possible",
      members: [],
      sentence: msg`The members don't agree on who is in the pool: they have ${groups.length} different views.`,
      evidence: groups,
      toBeCertain: msg`Look again in a minute: news of a start or a failure takes a moment to spread.`,
    },
  ];
}

/** One sentence for each group of members with the same view. None unless the lists are of one moment. */
function groupsOf(tally: Tally): Message[] {
  const lists = tally.all("differing").length === 0 ? [] : tally.all("list");
  const seenBy = ({ alive }: Listing): string[] => alive.filter((name) => !tally.explained.has(name)).sort();
  const all = [...new Set(lists.flatMap(seenBy))].sort();
  const unexplained = lists.filter(({ reporter }) => !tally.explained.has(reporter));

  return [...Map.groupBy(unexplained, (list) => seenBy(list).join("\n")).values()].map((group) => {
    const seen = new Set(group.flatMap(seenBy));
    const reporters = [...new Set(group.map(({ reporter }) => reporter))];
    const who = msg`${tally.names(reporters)} ${reporters.length}{sees|see}`;
    if (seen.size === all.length) return msg`${who} all ${all.length} members.`;
    return 2 * seen.size > all.length
      ? msg`${who} all but ${tally.names(all.filter((name) => !seen.has(name)))}.`
      : msg`${who} only ${tally.names([...seen])}.`;
  });
}
