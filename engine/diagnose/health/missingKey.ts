/** A member whose gossip key differs from the pool's, usually because it missed a key rotation. */
import { msg, type Message } from "../../base/message.ts";
import { assignBlame } from "./blame.ts";
import type { Found } from "./cause.ts";
import { groupBy, type Tally } from "./tally.ts";

export function missingKey(tally: Tally): Found[] {
  const found = (member: string, evidence: Message): Found => ({
    kind: "missingKey",
    certainty: "likely",
    members: [member],
    sentence: msg`${tally.described([member])} doesn't have the same gossip keys as the rest of the pool.`,
    evidence: [evidence],
    toBeCertain: msg`Compare the keys that are installed on it with those of another member.`,
    firstStep: keyAdvice(tally, tally.names([member])),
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
  const [most = [], ...others] = [...groupBy(tally.all("primaryKey"), ({ key }) => key).values()]
    .map((uses) => [...new Set(uses.map(({ member }) => member))])
    .sort((a, b) => b.length - a.length);
  // During a rotation, members use different keys without any harm.
  const isCutOff = (member: string): boolean =>
    tally.all("list").some(({ reporter, failed }) => most.includes(reporter) && failed.includes(member));
  return others
    .filter((users) => users.length < most.length)
    .flat()
    .filter((member) => !most.includes(member) && isCutOff(member))
    .map((member) =>
      found(member, msg`It answers with another key than ${tally.names(most)}, and is listed as failed.`),
    );
}

function keyAdvice({ pool }: Tally, name: Message): Message {
  return pool.kind === "consul" || pool.kind === "nomad"
    ? msg`Stop ${name}, move the keyring files out of its data directory, and start it with the pool's
        current key. An agent ignores \`encrypt\` while it has a keyring file.`
    : msg`Put the pool's current key into the keyring file or configuration of ${name}, and restart it.`;
}
