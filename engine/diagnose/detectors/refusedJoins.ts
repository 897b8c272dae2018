/** A join that an agent refused. Usually one agent has a wrong setting; otherwise the address is another pool's. */
import { hostIn } from "../../base/hostPort.ts";
import { memoize } from "../../base/collections.ts";
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { isMismatch, refusalOf } from "../catalog/facts.ts";
import { matchCauses } from "../catalog/causes.ts";
import type { Evidence } from "../evidence/evidence.ts";
import { failedWith } from "../evidence/failure.ts";
import type { AgentLog, Refusal } from "../evidence/logFact.ts";
import { factsOf, type FactOf } from "../evidence/memberEvents.ts";
import { aboutNames } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import type { Detection } from "../model/finding.ts";
import { grouped } from "../model/pools.ts";
import { sentenceOf } from "../steps/placeholders.ts";

/** memberlist says this of every connection that isn't encrypted, HTTP too. Source: net.go, readStream. */
const ANY_CONNECTION = /remote state is not encrypted/i;

export const refusedJoins: Detector = {
  *inLog(log, { evidence }) {
    const past = pastRefusals(evidence);
    const isOpen = ({ refusal }: Refused): boolean => isMismatch(refusal) && !past.includes(refusal);

    // 10.2.0.1 tried to join this agent.
    const incoming = factsOf(log, "refusedHere").filter((fact) => isOpen(fact) && fact.from !== "");
    const lacksLeader = failedWith(evidence.failures, "noLeader").some(({ isCurrent }) => isCurrent);
    for (const { refused, addresses } of byReason(incoming, ({ from }) => hostIn(from))) {
      // A server with a wrong key keeps trying. So one refusal in a whole log isn't why there is no leader.
      const isAside = lacksLeader && log.hasStart && refused.length === 1;
      yield { ...refusedHere(log, refused, addresses), ...(isAside && { certainty: "possible" }) };
    }

    // This agent tried to join 10.2.0.1.
    const outgoing = factsOf(log, "joinFailed").filter((fact) => isOpen(fact) && fact.address !== "");
    for (const { refused, addresses: targets } of byReason(outgoing, ({ address }) => address))
      yield {
        ...refusedJoin(log, refused, targets),
        sentence: joinMessages([msg`This agent can't join ${listed(targets)}.`, whyRefused(refused)]),
      };
  },
};

type Refused = FactOf<"joinFailed" | "refusedHere">;

/** The reasons whose messages are all over. */
const pastRefusals = memoize(({ warnings }: Evidence): Refusal[] =>
  [...Map.groupBy(warnings, ({ first }) => refusalOf(first.text))]
    .filter(([, alike]) => alike.every(({ end }) => end !== undefined))
    .map(([refusal]) => refusal),
);

/** The catalog's sentence for the reason in the first line. */
function whyRefused([first]: readonly Refused[]): Message {
  if (first?.refusal === "encryption") return msg`Their gossip keys differ, or only one has a key.`;
  if (first?.refusal === "label") return msg`Their cluster labels differ.`;

  const [cause] = matchCauses(first?.text ?? "");
  return cause === undefined ? "" : sentenceOf(cause.of.means, (name) => cause.names[name] ?? "");
}

/** Groups the addresses by the reason for which each was first refused. */
function* byReason<Fact extends Refused>(facts: readonly Fact[], addressOf: (fact: Fact) => string) {
  const byAddress = grouped(facts, addressOf);
  const reasonOf = (fact: Fact): string => byAddress.get(addressOf(fact))?.[0]?.refusal ?? "";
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
      otherExplanation: "scraper",
    };

  const found = refusedJoin(log, refused, senders);
  if (log.product === "ring")
    return {
      ...found,
      sentence: msg`A member at ${listed(senders)} sends gossip to this pool and is refused. It has a member of this pool in its join addresses, or still in its list.`,
    };

  const sentence = joinMessages([msg`This agent refuses ${listed(senders)}.`, whyRefused(refused)]);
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
        : msg`look at the join addresses of the member that asks, and compare the settings of both`,
    ],
    otherExplanation: isAboutKeys ? "otherKey" : undefined,
    refusedFor: matchCauses(refused[0]?.text ?? "")[0]?.of.id,
    sinceMs: refused[0]?.atMs,
  };
}
