/** Decides who is on which side of a merge in a watched pool. The finding carries the result to every output. */
import { escapeControlChars } from "../../base/controlChars.ts";
import { textOf, type Message } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { isGone } from "../../view/members/memberStates.ts";
import type { MergeSide, MergeSides } from "../../view/pool/poolView.ts";
import { nameSides } from "../../view/text/groupNames.ts";
import { selectorFor } from "../census/selectorFor.ts";
import { sidesOfMerge, type SidePair } from "../census/sidePairs.ts";
import { namesToGoBy } from "../census/sides.ts";
import { rememberedPair } from "../detectors/clusterIds.ts";
import { BEGINNING_MS, firstSeen, isAfterPause, WAVE_MS } from "../evidence/arrivals.ts";
import type { Evidence } from "../evidence/evidence.ts";
import { clusterName, isPresent, isServer, sidesByOrigin, type Member } from "../evidence/member.ts";
import type { Finding } from "../model/finding.ts";
import type { Pool } from "../model/pools.ts";
import { sideLabels } from "./censusSummary.ts";

type Members = readonly Member[];

/** A side before it has all its members. What it lacks is made from them. */
interface Draft {
  readonly members: Members;
  readonly label?: Message | undefined;
  readonly selector?: string | undefined;
}

/** The pool's own side, and the one that the finding names. */
type Pair = readonly [own: Draft, foreign: Draft];

/**
 * Undefined if nothing tells two sides apart. `merges` are all of the pool's merges with two sides: a third pool, which
 * another of them names, is on neither side.
 */
export function decideSides(
  merge: Finding,
  merges: readonly Finding[],
  pool: Pool,
  { raft, surprises }: Pick<Evidence, "raft" | "surprises">,
): MergeSides | undefined {
  const named = foreignIn(pool, [merge]);
  const isNamed = among(named);
  const pair =
    byDatacenter(merge, named, pool) ??
    rememberedPair(pool, surprises) ??
    byCensus(sidesOfMerge(pool.members, raft, isNamed, merge.kind)) ??
    againstRest(named, pool);
  if (pair === undefined) return undefined;

  const ofThirdPool = among(foreignIn(pool, merges).filter((member) => !isNamed(member)));
  const [own, foreign] = withArrivals(pair, pool);
  const kept = own.members.filter((member) => !ofThirdPool(member));
  const isOwnKept = kept.length === 0 || kept.length === own.members.length;
  return completed([isOwnKept ? own : { members: kept }, foreign], pool);
}

function among(members: Members): (member: Member) => boolean {
  const set = new Set(members);
  return (member) => set.has(member);
}

function foreignIn({ members }: Pool, merges: readonly Finding[]): Members {
  const ids = new Set(merges.flatMap((each) => (each.foreign ?? each.members).map(({ id }) => id)));
  return members.filter(({ id }) => ids.has(id));
}

/** Members of ams are in the pool of fra. */
function byDatacenter({ subject }: Finding, named: Members, { members }: Pool): Pair | undefined {
  const [foreign, another] = new Set(named.map(clusterName));
  const [own, third] = datacentersIn(subject).filter((name) => name !== foreign);
  if (!own || !foreign || another !== undefined || third !== undefined) return undefined;

  const side = (name: string): Draft => ({
    members: members.filter((member) => clusterName(member) === name),
    label: name,
    selector: name,
  });
  return side(own).members.length === 0 ? undefined : [side(own), side(foreign)];
}

function byCensus(pair: SidePair | undefined): Pair | undefined {
  if (pair === undefined) return undefined;
  const { a, b, by } = pair;
  const [own, foreign] = sideLabels([a, b], by);
  return [
    { members: a.members, selector: a.selector, label: own },
    { members: b.members, selector: b.selector, label: foreign },
  ];
}

/**
 * No trait tells the members apart, so those that the finding names stand against the others. Servers don't show whose
 * the clients are, and a member that joined after the merge may be of either side.
 */
function againstRest(named: Members, { members, product }: Pool): Pair | undefined {
  const isNamed = among(named);
  const clusters = new Set(named.map(clusterName));
  const rest = (sidesByOrigin(members)?.own ?? members).filter((member) => !isNamed(member));
  const own =
    hasRaft(product) && named.some(isServer)
      ? rest.filter((one) => isServer(one) && isPresent(one) && clusters.has(clusterName(one)))
      : rest;
  return own.length === 0 || named.length === 0 ? undefined : [{ members: own }, { members: named }];
}

/**
 * If the foreign side was seen to arrive, that places members which are on no side yet: those from before it are our own,
 * and those that came with it are foreign.
 */
function withArrivals(pair: Pair, { members, pauses = [] }: Pool): Pair {
  const [own, foreign] = pair;
  const cameMs = firstSeen(foreign.members) ?? 0;
  if (cameMs < (firstSeen(members) ?? 0) + BEGINNING_MS) return pair;

  const placed = [...own.members, ...foreign.members];
  const isPlaced = among(placed);
  const mayBeOfEither = among(sidesByOrigin(members)?.either ?? []);
  const clusters = new Set(["", ...placed.map(clusterName)]);
  const open = members.filter(
    (member) => !isPlaced(member) && !mayBeOfEither(member) && clusters.has(clusterName(member)),
  );

  // A dead member's address may now be a foreign member's, and rules must not have it on both sides.
  const taken = new Set(foreign.members.map(({ ip }) => ip).filter((ip) => ip !== ""));
  const earlier = open.filter(
    ({ ip, firstSeenMs = Infinity }) => firstSeenMs < cameMs - WAVE_MS && !taken.has(ip),
  );
  // What was first seen after a pause may have joined at any time in it.
  const along = isAfterPause(cameMs, pauses)
    ? []
    : open.filter(({ firstSeenMs = Infinity }) => Math.abs(firstSeenMs - cameMs) <= WAVE_MS);
  return [withMembers(own, earlier), withMembers(foreign, along)];
}

/** Members that are gone don't change the selector: gossip soon forgets all but their names. */
function withMembers(side: Draft, added: Members): Draft {
  const members = [...side.members, ...added];
  return added.every(({ state }) => isGone(state)) ? { ...side, members } : { members };
}

function completed(pair: Pair, pool: Pool): MergeSides {
  const isKnown = ({ known }: Member): boolean => known !== "nothing";
  const known = pool.members.filter(isKnown);
  const drafts = pair.map(({ members, label, selector }) => {
    const selected = members.some(isKnown) ? members.filter(isKnown) : members;
    const exact = selector ?? selectorFor(selected, known, []);
    return { members, selector: exact, label: label === undefined ? exact : textOf(label) };
  });
  const names = nameSides(
    drafts.map(({ label, members }) => ({ selector: label, members: namesToGoBy(members) })),
  );

  const side = (at: 0 | 1): MergeSide => ({
    name: escapeControlChars(names[at] ?? ""),
    selector: drafts[at]?.selector ?? "",
    members: pair[at].members.flatMap(({ id }) => id ?? []),
  });
  return [side(0), side(1)];
}
