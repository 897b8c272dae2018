/** A member whose gossip key differs from the pool's, usually because it missed a key rotation. */
import { msg, type Message } from "../../base/message.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import type { NamedDetection } from "../model/detector.ts";
import { assignBlame } from "./blame.ts";
import { isUnanswered, type Tally } from "../model/tally.ts";

interface Suspect {
  readonly member: string;
  readonly evidence: Message;
}

export function missingKey(tally: Tally): NamedDetection[] {
  // Only the most direct sign counts: a weaker one may point at the other end of the same trouble.
  const signs = [failsToDecrypt(tally), refusesOurKey(tally), usesOtherKey(tally)];
  const suspects = signs.find(({ length }) => length > 0) ?? [];

  return suspects
    .sort((a, b) => compareNames(a.member, b.member))
    .map(({ member, evidence }) => ({
      kind: "missingKey",
      certainty: "likely",
      members: [member],
      sentence: msg`${tally.described([member])} doesn't have the same gossip keys as the rest of the pool.`,
      evidence: [evidence],
      toBeCertain: msg`Compare the keys that are installed on it with those of another member. If they
      match, check that UDP reaches it.`,
    }));
}

/** The logs have "No installed keys could decrypt the message", and web-3 is always at one end. */
function failsToDecrypt(tally: Tally): Suspect[] {
  const { culprits } = assignBlame(tally.all("undecryptable"), tally.members.size);
  return culprits.map(({ member, accusers, accused }) => {
    const readers = accused.length > 0 ? [member] : accusers;
    const senders = accused.length > 0 ? accused : [member];
    return {
      member,
      evidence: msg`${tally.names(readers)} can't decrypt the messages of ${tally.names(senders)}.`,
    };
  });
}

/** web-3 refuses our key, and the pool suspects it. A refusal alone is normal while a key is being installed. */
function refusesOurKey(tally: Tally): Suspect[] {
  return tally
    .all("keyRefused")
    .filter(({ member }) => tally.isDoubted(member) && tally.othersAnswering([member], "udp") > 0)
    .map(({ member }) => ({ member, evidence: msg`It refuses the gossip key that other members accept.` }));
}

/** web-3 answers with the old key. Most members use the new one, and can't reach it. */
function usesOtherKey(tally: Tally): Suspect[] {
  const [most = [], ...others] = [...Map.groupBy(tally.all("primaryKey"), ({ key }) => key).values()]
    .map((uses) => [...new Set(uses.map(({ member }) => member))])
    .sort((a, b) => b.length - a.length);
  const minority = others.flatMap((users) => (users.length < most.length ? users : []));

  return minority.flatMap((member) => {
    const evidence = most.includes(member) ? undefined : cutOffEvidence(tally, member, most);
    return evidence === undefined ? [] : { member, evidence };
  });
}

/** What shows that `most` can't reach the member. Another key alone proves nothing: it is normal during a rotation. */
function cutOffEvidence(tally: Tally, member: string, most: readonly string[]): Message | undefined {
  if (tally.all("list").some(({ reporter, failed }) => most.includes(reporter) && failed.includes(member)))
    return msg`It answers with another key than ${tally.names(most)}, and is listed as failed.`;
  // Autopilot soon marks a failed server as left.
  if (tally.members.get(member)?.state === "left")
    return msg`It answers with another key than ${tally.names(most)}, and is listed as left.`;

  const pings = tally.all("probe").filter(({ from, to }) => most.includes(from) && to === member);
  return pings.length >= 3 && pings.every(isUnanswered)
    ? msg`It answers with another key than ${tally.names(most)}, and answers none of their pings.`
    : undefined;
}
