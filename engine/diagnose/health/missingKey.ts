/** A member whose gossip key differs from the pool's, usually because it missed a key rotation. */
import { groupBy } from "../../base/collections.ts";
import { msg, type Message } from "../../base/message.ts";
import { assignBlame } from "./blame.ts";
import type { Found } from "./cause.ts";
import { isUnanswered, type Tally } from "./tally.ts";

export function missingKey(tally: Tally): Found[] {
  const found = (member: string, evidence: Message): Found => ({
    kind: "missingKey",
    certainty: "likely",
    members: [member],
    sentence: msg`${tally.described([member])} doesn't have the same gossip keys as the rest of the pool.`,
    evidence: [evidence],
    toBeCertain: msg`Compare the keys that are installed on it with those of another member. If they
      match, check that UDP reaches it.`,
  });
  const { culprits } = assignBlame(tally.all("undecryptable"), tally.members.size);
  if (culprits.length > 0) {
    return culprits.map(({ member, accusers, accused }) =>
      found(
        member,
        accused.length > 0
          ? msg`${tally.names([member])} can't decrypt the messages of ${tally.names(accused)}.`
          : msg`${tally.names(accusers)} can't decrypt the messages of ${tally.names([member])}.`,
      ),
    );
  }
  // While a key is being installed or removed, a member may refuse it without any harm.
  const refusing = tally
    .all("keyRefused")
    .filter(({ member }) => tally.isDoubted(member) && tally.othersAnswering([member], "udp") > 0);
  if (refusing.length > 0)
    return refusing.map(({ member }) =>
      found(member, msg`It refuses the gossip key that other members accept.`),
    );
  const [most = [], ...others] = [...groupBy(tally.all("primaryKey"), ({ key }) => key).values()]
    .map((uses) => [...new Set(uses.map(({ member }) => member))])
    .sort((a, b) => b.length - a.length);
  return others
    .filter((users) => users.length < most.length)
    .flat()
    .filter((member) => !most.includes(member))
    .flatMap((member) => {
      const evidence = cutOffEvidence(tally, member, most);
      return evidence === undefined ? [] : [found(member, evidence)];
    });
}

/** What shows that `most` can't reach the member. Another key alone proves nothing: it is normal during a rotation. */
function cutOffEvidence(tally: Tally, member: string, most: readonly string[]): Message | undefined {
  if (tally.all("list").some(({ reporter, failed }) => most.includes(reporter) && failed.includes(member)))
    return msg`It answers with another key than ${tally.names(most)}, and is listed as failed.`;
  const pings = tally.all("probe").filter(({ from, to }) => most.includes(from) && to === member);
  return pings.length >= 3 && pings.every(isUnanswered)
    ? msg`It answers with another key than ${tally.names(most)}, and answers none of their pings.`
    : undefined;
}
