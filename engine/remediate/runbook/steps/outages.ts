/** The warnings about which side loses service during a step. */
import { listed, msg, type Message } from "../../../base/message.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import { otherSide, sideKinds } from "../state/case.ts";
import type { Journal } from "../state/journal.ts";
import { serversOf } from "../readings/raftChecks.ts";

/** Who loses service once gossip between the sides is blocked. */
export function isolationOutage({ case: runbookCase, survivor }: Journal): Message | undefined {
  const { kind, names, members } = runbookCase;
  if (kind === "raft") {
    const loser =
      survivor === undefined ? msg`the side that doesn't have the leader` : names[otherSide(survivor)];
    return msg`An outage of ${loser} begins with this step. As soon as 20 s after the rules, it can be without a leader. Its writes and its ordinary reads then fail until its Raft is recovered, five steps and several minutes later. Warn its users first.`;
  }
  if (kind === "federation")
    return msg`Requests from ${names.a} to ${names.b}, and back, fail from this step on.`;
  if (Object.values(sideKinds(runbookCase)).some((each) => each !== "consul")) return undefined;
  const [served, ...others] = new Set(
    members.filter(isServer).flatMap(({ side }) => (side === "apart" ? [] : [side])),
  );
  return served === undefined || others.length > 0
    ? undefined
    : msg`${names[otherSide(served)]} has no server in this pool. Its agents can't answer requests from this step on, until they join servers of their own.`;
}

/** A side with fewer than three servers has no quorum while one of them restarts. */
export function restartOutage(journal: Journal): Message | undefined {
  const small = (["a", "b"] as const).filter((side) => [1, 2].includes(serversOf({ journal }, side).length));
  return small.length === 0
    ? undefined
    : msg`With fewer than three servers, there is no leader while one restarts. Requests fail for some seconds in ${listed(small.map((side) => journal.case.names[side]))}.`;
}
