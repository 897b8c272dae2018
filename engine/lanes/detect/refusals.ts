/** Notes on what is no mix: joins that were refused, and Lanekeeper's own members. */
import type { LogFact, Refusal } from "../../evidence/logFact.ts";
import type { Pools } from "../pools.ts";
import { namedAll } from "../words.ts";

export interface Note {
  readonly sentence: string;
  readonly evidence: readonly string[];
}

const WORDS: Readonly<Record<Refusal, string>> = {
  wrongDatacenter: "the datacenters differ",
  wrongSegment: "the network segments or partitions differ",
  notServer: "a WAN pool accepts only servers",
  conflictingId: "the pool would have had a node ID twice",
  encryption: "the gossip keys differ, or one side has none",
  addressNotAllowed: "the address is outside of the allowed ranges",
  notWanMember: "a client cannot join a WAN pool",
  label: "the memberlist labels differ, or one side has none",
  unreachable: "no answer from there",
  other: "another reason",
};

/** Members that are Lanekeeper itself: of this window, another one or another machine. */
export function observers({ pools }: Pools): Note[] {
  return pools.flatMap(({ from, members }) => {
    const own = members.filter(({ agent }) => agent.isObserver);
    if (own.length === 0) return [];
    const sentence = `${namedAll(own)} ${own.length === 1 ? "is" : "are"} Lanekeeper, joined as a member from a window of VS Code or a terminal, here or on another machine. It leaves when you stop observing.`;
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
        sentence: `Refused ${more.length === 0 ? "once" : `${more.length + 1} times`}: ${WORDS[reason]}. A refusal by itself doesn't merge pools.`,
        evidence: [
          `${from}, line ${first.line}: ${first.kind === "joinFailed" || first.kind === "refusedHere" ? first.text : ""}`,
        ],
      });
    }
  }
  return notes;
}
