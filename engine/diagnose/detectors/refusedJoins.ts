/** A refused join merges nothing, but shows that an agent has another pool in its join list. */
import { withoutPort } from "../../base/hostPort.ts";
import { listed, msg } from "../../base/message.ts";
import type { AgentLog, Refusal } from "../evidence/logFact.ts";
import { factsOf, type FactOf } from "../evidence/memberEvents.ts";
import { aboutNames } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import type { Detection } from "../model/finding.ts";
import { grouped } from "../model/pools.ts";

/** Reasons that show another pool. An unreachable agent may be one of this pool that starts late. */
const OF_ANOTHER_POOL: readonly Refusal[] = [
  "wrongDatacenter",
  "wrongSegment",
  "addressNotAllowed",
  "encryption",
  "label",
];

/** memberlist says this of every connection that isn't encrypted, HTTP too. Source: net.go, readStream. */
const ANY_CONNECTION = /remote state is not encrypted/i;

export const refusedJoins: Detector = {
  *inLog(log) {
    const isForeign = ({ refusal }: Refused): boolean => OF_ANOTHER_POOL.includes(refusal);
    // 10.2.0.1 tried to join this agent.
    const incoming = factsOf(log, "refusedHere").filter((fact) => isForeign(fact) && fact.from !== "");
    for (const { refused, addresses } of byReason(incoming, ({ from }) => withoutPort(from)))
      yield refusedHere(log, refused, addresses);

    // This agent tried to join 10.2.0.1.
    const outgoing = factsOf(log, "joinFailed").filter((fact) => isForeign(fact) && fact.address !== "");
    for (const { refused, addresses: targets } of byReason(outgoing, ({ address }) => address))
      yield {
        ...refusedJoin(log, refused, targets),
        sentence:
          refused[0]?.refusal === "encryption"
            ? msg`This agent can't join ${listed(targets)}: their gossip keys differ, or only one has a key.`
            : msg`This agent tried to join ${listed(targets)} and was refused: ${targets.length}{the address leads|the addresses lead} to another pool.`,
      };
  },
};

type Refused = FactOf<"joinFailed" | "refusedHere">;

/** Separates the addresses that were first refused for their keys from all others. */
function* byReason<Fact extends Refused>(facts: readonly Fact[], addressOf: (fact: Fact) => string) {
  const byAddress = grouped(facts, addressOf);
  const reasonOf = (fact: Fact): string =>
    byAddress.get(addressOf(fact))?.[0]?.refusal === "encryption" ? "keys" : "other";
  for (const refused of grouped(facts, reasonOf).values())
    yield { refused, addresses: [...new Set(refused.map(addressOf))] };
}

function refusedHere(log: AgentLog, refused: readonly Refused[], senders: readonly string[]): Detection {
  if (refused.every(({ text }) => ANY_CONNECTION.test(text)))
    return {
      ...refusedJoin(log, refused, senders),
      certainty: "possible",
      sentence: msg`Unencrypted connections from ${listed(senders)} reach the gossip port. They come from an agent without the key, or from a health check or scraper.`,
      checks: [msg`run \`ss -tnp\` on ${senders[0] ?? ""} to see which program connects`],
      mayBe: "scraper",
    };

  const found = refusedJoin(log, refused, senders);
  if (log.product === "ring")
    return {
      ...found,
      sentence: msg`A member at ${listed(senders)} sends gossip to this pool and is refused. It has a member of this pool in its join addresses, or still in its list.`,
    };

  if (refused[0]?.refusal === "encryption")
    return {
      ...found,
      sentence: msg`This agent refuses ${listed(senders)}: their gossip keys differ, or only one has a key.`,
    };

  const sentence =
    senders.length === 1
      ? msg`An agent at ${listed(senders)} tries to join this pool and is refused. It has a member of this pool in its join list, or another gossip key.`
      : msg`Agents at ${listed(senders)} try to join this pool and are refused. They have a member of this pool in their join lists, or another gossip key.`;
  return { ...found, sentence };
}

function refusedJoin(
  { from, reporter, product }: AgentLog,
  refused: readonly Refused[],
  [address = ""]: readonly string[],
): Omit<Detection, "sentence"> {
  const isAboutKeys = product !== "ring" && refused[0]?.refusal === "encryption";
  return {
    id: `join/${reporter || from}/${address}`,
    kind: "foreignJoin",
    subject: aboutNames([reporter]),
    certainty: "likely",
    evidence: [...grouped(refused, ({ text }) => text)]
      .slice(0, 5)
      .map(([text, same]) => msg`${from}, line ${same[0]?.line ?? 0}: ${text}, ${same.length}{once|# times}`),
    checks: [
      isAboutKeys
        ? msg`compare the gossip keys of both`
        : msg`look at the join addresses of the member that asks, and compare the gossip keys or labels of both`,
    ],
    mayBe: isAboutKeys ? "otherKey" : undefined,
    sinceMs: refused[0]?.atMs,
  };
}
