/** Joins that were refused, as findings and as notes. */
import { listed, msg, type Sentence, type Message } from "../../base/message.ts";
import type { AgentLog, LogFact, Refusal } from "../evidence/logFact.ts";
import type { Finding } from "../verdict/finding.ts";
import type { Pools } from "../verdict/pools.ts";
import { namedAll } from "../verdict/words.ts";

/** Reasons that tell pools apart. Who is merely unreachable may be an own agent that comes up late. */
const OF_ANOTHER_POOL: readonly Refusal[] = [
  "wrongDatacenter",
  "wrongSegment",
  "addressNotAllowed",
  "encryption",
  "label",
];

/** A refused join that names somebody: an agent of one pool has the address of another in its join list. */
export function* foreignJoins({ evidence }: Pools): Generator<Finding> {
  for (const log of evidence.logs) {
    const refused = log.facts.filter(
      (fact): fact is Refused =>
        (fact.kind === "joinFailed" || fact.kind === "refusedHere") && OF_ANOTHER_POOL.includes(fact.refusal),
    );
    yield* asked(log, refused);
    yield* asking(log, refused);
  }
}

type Refused = Extract<LogFact, { readonly refusal: Refusal }>;

/** Others try to join here. */
function* asked(log: AgentLog, refused: readonly Refused[]): Generator<Finding> {
  const here = refused.flatMap((fact) => (fact.kind === "refusedHere" && fact.from !== "" ? [fact] : []));
  const [first] = here;
  if (first === undefined) return;
  const places = [...new Set(here.map(({ from }) => from.replace(/:\d+$/, "")))];
  const found = finding(log, first, {
    sentence:
      log.product === "ring"
        ? msg`A member at ${listed(places)} sends gossip to this pool and is refused. It has a member of this pool in its \`join_members\` or peers, or still in its list.`
        : places.length === 1
          ? msg`An agent at ${listed(places)} tries to join this pool and is refused. It has a member of this pool in its join list, or another gossip key.`
          : msg`Agents at ${listed(places)} try to join this pool and are refused. They have a member of this pool in their join lists, or another gossip key.`,
    evidence: refusedTexts(log, here),
    place: places[0] ?? "",
  });
  yield here.every(({ text }) => ANY_CONNECTION.test(text))
    ? {
        ...found,
        certainty: "possible",
        sentence: msg`Unencrypted connections from ${listed(places)} reach the gossip port. They come from an agent without the key, or from a health check or scraper.`,
        checks: [msg`run \`ss -tnp\` on ${places[0] ?? ""} to see which program connects`],
        step: "findSender",
      }
    : found;
}

/** memberlist says this of every connection that doesn't begin as an encrypted one, HTTP too. Source: net.go, readStream. */
const ANY_CONNECTION = /remote state is not encrypted/i;

/** The first of each kind: they may name several datacenters. */
function refusedTexts({ from }: AgentLog, refused: readonly Refused[]): Message[] {
  const first = new Map([...refused].reverse().map((fact) => [fact.text, fact]));
  return [...first.values()]
    .sort((a, b) => a.line - b.line)
    .slice(0, 5)
    .map(({ text, line }) => {
      const times = refused.filter((fact) => fact.text === text).length;
      return msg`${from}, line ${line}: ${text}, ${times}{once|# times}`;
    });
}

/** This agent tries to join others. */
function* asking(log: AgentLog, refused: readonly Refused[]): Generator<Finding> {
  const there = refused.flatMap((fact) => (fact.kind === "joinFailed" && fact.address !== "" ? [fact] : []));
  const [first] = there;
  if (first === undefined) return;
  const places = [...new Set(there.map(({ address }) => address))];
  yield finding(log, first, {
    sentence: msg`This agent tried to join ${listed(places)} and was refused, so that join merged nothing. ${places.length}{The address leads|The addresses lead} to another pool, or to a member with another gossip key.`,
    evidence: refusedTexts(log, there),
    place: places[0] ?? "",
  });
}

function finding(
  log: AgentLog,
  { atMs, refusal }: Refused,
  { sentence, evidence, place }: Pick<Finding, "sentence" | "evidence"> & { readonly place: string },
): Finding {
  // Docker Swarm and MetalLB log as Serf does, but have neither its settings nor datacenters.
  const isOfKeys = log.product === "serf" && refusal === "encryption";
  return {
    id: `join/${log.reporter === "" ? log.from : log.reporter}/${place}`,
    kind: "foreignJoin",
    certainty: "likely",
    sentence,
    evidence,
    checks: [
      log.product === "ring"
        ? msg`look at the join addresses and the \`cluster_label\` of the member that asks, and at its page /memberlist`
        : isOfKeys
          ? msg`compare the gossip keys of both`
          : msg`look at retry_join, start_join and \`-join\` of the agent that asks, and compare the gossip keys of both`,
    ],
    step: log.product === "ring" ? "removeRingJoin" : isOfKeys ? "compareKeys" : "removeJoin",
    members: [],
    sinceMs: atMs,
  };
}

// Notes on what is no mix: joins that were refused, and Lanekeeper's own members.

export interface Note {
  readonly sentence: Message;
  readonly evidence: readonly Message[];
}

const WORDS: Readonly<Record<Refusal, Sentence>> = {
  wrongDatacenter: msg`the datacenters differ`,
  wrongSegment: msg`the network segments or partitions differ`,
  notServer: msg`a WAN pool accepts only servers`,
  conflictingId: msg`the pool would have had a node ID twice`,
  encryption: msg`the gossip keys differ, or one side has none`,
  addressNotAllowed: msg`the address is outside of the allowed ranges`,
  notWanMember: msg`a client cannot join a WAN pool`,
  label: msg`the memberlist labels differ, or one side has none`,
  unreachable: msg`no answer from there`,
  other: msg`another reason`,
};

/** Members that are Lanekeeper itself: of this window, another one or another machine. */
export function observers({ pools }: Pools): Note[] {
  return pools.flatMap(({ from, members }) => {
    const own = members.filter(({ agent }) => agent.isObserver);
    if (own.length === 0) return [];
    const sentence = msg`${namedAll(own)} ${own.length}{is|are} Lanekeeper, joined as a member from a window of VS Code or a terminal, here or on another machine. It leaves when you stop observing.`;
    return [{ sentence, evidence: [from] }];
  });
}

/** One note per reason, with the first log line and the number of refusals. */
export function refusals({ evidence }: Pools): Note[] {
  const notes: Note[] = [];
  for (const { from, facts } of evidence.logs) {
    const byReason = new Map<Refusal, LogFact[]>();
    for (const fact of facts) {
      if (fact.kind !== "joinFailed" && fact.kind !== "refusedHere") continue;
      const alike = byReason.get(fact.refusal) ?? [];
      byReason.set(fact.refusal, alike);
      alike.push(fact);
    }
    for (const [reason, [first, ...more]] of byReason) {
      if (first === undefined || reason === "unreachable" || reason === "other") continue;
      notes.push({
        sentence: msg`Refused ${more.length + 1}{once|# times}: ${WORDS[reason]}. A refusal by itself doesn't merge pools.`,
        evidence: [
          msg`${from}, line ${first.line}: ${first.kind === "joinFailed" || first.kind === "refusedHere" ? first.text : ""}`,
        ],
      });
    }
  }
  return notes;
}
