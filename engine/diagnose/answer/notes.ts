/**
 * What `lanekeeper diagnose` mentions about pasted logs and member lists besides its answer, mostly with `--verbose`.
 * Neither kind of remark affects the verdict. `diagnosis.ts` collects them.
 * - A note is a fact that is harmless by itself: "Refused once: the datacenters differ."
 * - A caveat is something that the input doesn't cover, with a way to check it: "Raft was not read, so it may be merged."
 *   (Merged: the servers of two clusters have ended up in one Raft configuration.)
 */
import { listed, msg, type Message, type Sentence } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { isMerge } from "../../view/kinds/findingKinds.ts";
import type { Refusal } from "../evidence/logFact.ts";
import { isServer } from "../evidence/member.ts";
import { factsOf } from "../evidence/memberEvents.ts";
import { askFor, checkText, inWords, type Confirmation } from "../model/checks.ts";
import type { Finding } from "../model/finding.ts";
import { byDatacenter, grouped, mayHide, type Pools } from "../model/pools.ts";
import { namedAll } from "../model/words.ts";

export interface Note {
  readonly sentence: Message;
  readonly evidence: readonly Message[];
}

const REASONS: Readonly<Partial<Record<Refusal, Sentence>>> = {
  wrongDatacenter: msg`the datacenters differ`,
  wrongSegment: msg`the network segments or partitions differ`,
  notServer: msg`a WAN pool accepts only servers`,
  conflictingId: msg`the pool would have had a node ID twice`,
  encryption: msg`the gossip keys differ, or one side has none`,
  addressNotAllowed: msg`the address is outside of the allowed ranges`,
  notWanMember: msg`a client cannot join a WAN pool`,
  label: msg`the memberlist labels differ, or one side has none`,
};

/** Notes on refused joins (one for each log and reason), and on members that are Lanekeeper itself. */
export function* notesOn({ pools, evidence }: Pools): Generator<Note> {
  for (const log of evidence.logs) {
    const byRefusal = grouped(factsOf(log, "joinFailed", "refusedHere"), (fact) => fact.refusal);
    for (const [first, ...more] of byRefusal.values()) {
      const reason = first && REASONS[first.refusal];
      if (first === undefined || reason === undefined) continue;
      yield {
        sentence: msg`Refused ${more.length + 1}{once|# times}: ${reason}. A refusal by itself doesn't merge pools.`,
        evidence: [msg`${log.from}, line ${first.line}: ${first.text}`],
      };
    }
  }
  for (const { from, members } of pools) {
    const own = members.filter(({ agent }) => agent.isObserver);
    if (own.length > 0) yield observerNote(namedAll(own), own.length, from);
  }
  for (const log of evidence.logs) {
    const own = new Set(factsOf(log, "observerSeen").map(({ name }) => name));
    if (own.size > 0) yield observerNote(listed([...own]), own.size, log.from);
  }
}

function observerNote(names: Message, count: number, from: string): Note {
  return {
    sentence: msg`${names} ${count}{is|are} Lanekeeper, joined as a member from a window of VS Code or a terminal, here or on another machine. It leaves when you stop observing.`,
    evidence: [from],
  };
}

/** Something that the pasted input doesn't cover. The diagnosis may still say that nothing is wrong in that input. */
export interface Caveat {
  readonly what: Message;
  /** How to find out: a sentence, or the name of a standard check in `model/checks.ts`, such as "lanes". */
  readonly check: Confirmation;
}

/** For each product, the option that lists the members' tags. */
const DETAILS = [
  ["consul", msg`add \`-detailed\` to \`consul members\``],
  ["nomad", msg`add \`-verbose\` to \`nomad server members\``],
] as const;

/**
 * The caveats, the most useful first. `pools` are the pasted member lists, and `findings` the detected problems. `lanes` are
 * the groups of members that the user has declared to be one gossip pool each, with `--lane`.
 */
export function* unknownsOf(
  { pools, lanes, evidence, program }: Pools,
  findings: readonly Finding[],
): Generator<Caveat> {
  if (pools.length === 0)
    yield {
      what: msg`No member list was given, so the current members are unknown.`,
      check: inWords(askFor(program).members),
    };

  const hiding = pools.filter((pool) => pool.members.length > 0 && mayHide(pool)).map(({ from }) => from);
  if (findings.length === 0 && hiding.length > 0)
    yield {
      what: msg`ACLs may hide members from ${listed(hiding)}. Members that are missing there may be in the pool.`,
      check: "allNames",
    };

  for (const [product, detailed] of DETAILS) {
    const members = pools.flatMap((pool) => (pool.product === product ? pool.present : []));
    // `known` is "type" if the list shows only a member's role and datacenter, but not its tags.
    if (members.length > 0 && members.every(({ known }) => known === "type"))
      yield {
        what: msg`Node IDs, and the number of servers that each server waits for, were not given.`,
        check: detailed,
      };
    const hasRaft = members.some(isServer) || evidence.logs.some((log) => log.product === product);
    if (hasRaft && evidence.raft.every(({ peers }) => peers.length === 0))
      yield {
        what: msg`Raft was not read, so it may be merged.`,
        check: checkText("raftBothSides", product),
      };
  }

  // A single member list, without logs, shows the pool as only one agent sees it.
  const [first, ...others] = pools.filter(
    ({ plane, product }) => plane === "lan" || PRODUCTS[product].onlyServersGossip,
  );
  if (first !== undefined && others.length === 0 && evidence.logs.length === 0)
    yield {
      what: msg`Only one side was seen. The other side may look different, because each side accepts or refuses a join by itself.`,
      check: checkText("members", first.program),
    };

  // Two clusters with similar names would look like one. Say so, unless the user has declared the pools or a merge was
  // found.
  if (lanes.length > 0 || findings.some(isMerge)) return;
  if (program === "consul")
    yield { what: msg`Two clusters can have the same datacenter name.`, check: "lanes" };
  else if (program === "nomad")
    yield { what: msg`Two clusters can have the same region name.`, check: "lanes" };
  else if (pools.some(({ present }) => byDatacenter(present).size === 0))
    yield {
      what: msg`These members have no datacenter, so two clusters with similar names look like one.`,
      check: "lanes",
    };
}
