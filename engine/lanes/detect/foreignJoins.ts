/** A refused join that names somebody: an agent of one pool has the address of another in its join list. */
import type { AgentLog, LogFact, Refusal } from "../../evidence/logFact.ts";
import type { Finding } from "../finding.ts";
import type { Pools } from "../pools.ts";
import { listed } from "../words.ts";

/** Reasons that tell pools apart. Who is merely unreachable may be an own agent that comes up late. */
const OF_ANOTHER_POOL: readonly Refusal[] = [
  "wrongDatacenter",
  "wrongSegment",
  "addressNotAllowed",
  "encryption",
  "label",
];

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
        ? `A member at ${listed(places)} sends gossip to this pool and is refused. It has a member of this pool in its \`join_members\` or peers, or still in its list.`
        : places.length === 1
          ? `An agent at ${listed(places)} tries to join this pool and is refused. It has a member of this pool in its join list, or another gossip key.`
          : `Agents at ${listed(places)} try to join this pool and are refused. They have a member of this pool in their join lists, or another gossip key.`,
    evidence: refusedTexts(log, here),
    place: places[0] ?? "",
  });
  yield here.every(({ text }) => ANY_CONNECTION.test(text))
    ? {
        ...found,
        certainty: "possible",
        sentence: `Unencrypted connections from ${listed(places)} reach the gossip port. They come from an agent without the key, or from a health check or scraper.`,
        toBeCertain: `run \`ss -tnp\` on ${places[0] ?? ""} to see which program connects`,
        step: "findSender",
      }
    : found;
}

/** memberlist says this of every connection that doesn't begin as an encrypted one, HTTP too. Source: net.go, readStream. */
const ANY_CONNECTION = /remote state is not encrypted/i;

/** The first of each kind: they may name several datacenters. */
function refusedTexts({ from }: AgentLog, refused: readonly Refused[]): string[] {
  const first = new Map([...refused].reverse().map((fact) => [fact.text, fact]));
  return [...first.values()]
    .sort((a, b) => a.line - b.line)
    .slice(0, 5)
    .map(({ text, line }) => {
      const times = refused.filter((fact) => fact.text === text).length;
      return `${from}, line ${line}: ${text}, ${times === 1 ? "once" : `${times} times`}`;
    });
}

/** This agent tries to join others. */
function* asking(log: AgentLog, refused: readonly Refused[]): Generator<Finding> {
  const there = refused.flatMap((fact) => (fact.kind === "joinFailed" && fact.address !== "" ? [fact] : []));
  const [first] = there;
  if (first === undefined) return;
  const places = [...new Set(there.map(({ address }) => address))];
  yield finding(log, first, {
    sentence: `This agent's join list has ${listed(places)}, which refuses it. This is a member of another pool, or one with another gossip key.`,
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
    id: `join/${log.teller === "" ? log.from : log.teller}/${place}`,
    kind: "foreignJoin",
    certainty: "likely",
    sentence,
    evidence,
    toBeCertain:
      log.product === "ring"
        ? "look at the join addresses and the `cluster_label` of the member that asks, and at its page /memberlist"
        : isOfKeys
          ? "compare the gossip keys of both"
          : "look at retry_join, start_join and `-join` of the agent that asks, and compare the gossip keys of both",
    step: log.product === "ring" ? "removeRingJoin" : isOfKeys ? "compareKeys" : "removeJoin",
    members: [],
    sinceMs: atMs,
  };
}
