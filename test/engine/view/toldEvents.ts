/** Events of members, written in one line, and the suspicions that they leave. */
import { NO_EVENTS, type PoolEvent } from "../../../engine/view/pool/event.ts";
import { recentSuspicions, type RecentSuspicion } from "../../../engine/view/cluster/recentSuspicions.ts";
import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
import { SAMPLE_MS } from "../../webview/samplePool.ts";

/** `0 a-c1 Suspected a-s1, 2 a-c1 Refuted`: seconds after `SAMPLE_MS`, member, kind, and the accuser if it is known. */
export function eventsOf(line: string): PoolEvent[] {
  return line.split(", ").map((words) => {
    const [seconds, member = "", kind, accuser] = words.split(" ");
    return {
      atMs: SAMPLE_MS + 1_000 * Number(seconds),
      kind: `member${kind}` as PoolEvent["kind"],
      member,
      ...(accuser ? { by: accuser, isAccusation: true } : { by: "10.1.0.0:8301" }),
      incarnation: 1,
      detail: "",
    };
  });
}

/** Each of these members has just refuted a suspicion by `accuser`. */
export function refutedIn(whole: WholeCluster, members: string, accuser: string): RecentSuspicion[] {
  const events = members
    .split(" ")
    .flatMap((name) => eventsOf(`-9 ${name} Suspected ${accuser}, -7 ${name} Refuted`));
  return recentSuspicions(whole, () => ({ ...NO_EVENTS, events }));
}
