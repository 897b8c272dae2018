/** Conditions that a running test cluster can wait for. Each reads every member's own table. */
import type { SerfEvent } from "../../protocol/serf/events.ts";
import type { SerfNode } from "../../protocol/serf/node.ts";
import type { ClusterAgent } from "./agent.ts";
import type { Cluster } from "./cluster.ts";

/** Whether some member suspects another. */
export function isSomebodySuspect(cluster: Cluster): boolean {
  return running(cluster).some(({ nodes }) => (nodes.get("lan")?.node.swim.suspectCount ?? 0) > 0);
}

/** Whether some agents are gone, and every running member knows: it lists them as failed or left, or not at all. */
export function isDepartureKnown(cluster: Cluster): boolean {
  const gone = cluster.agents.filter(({ isThere }) => !isThere);
  return (
    gone.length > 0 &&
    running(cluster).every((viewer) =>
      gone.every(({ name }) => {
        const status = viewer.nodes.get("lan")?.node.members.find(name)?.status;
        return status === undefined || status === "failed" || status === "left";
      }),
    )
  );
}

/** All members of each pool list the same members in the same state. */
export function isConverged(cluster: Cluster): boolean {
  for (const { running: members } of cluster.pools.values()) {
    const [first, ...others] = members.map(({ node }) => node);
    if (first === undefined) continue;
    const isSame = ({ swim, members: rows }: SerfNode): boolean =>
      first.swim.agreesWith(swim) && first.members.agreesWith(rows);
    if (!others.every(isSame)) return false;
  }
  return true;
}

/** Simulated ms between two checks, per member: a check takes longer in a larger cluster. */
const CHECK_MS_PER_MEMBER = 0.1;

/**
 * Wraps a condition so that it is checked only after a membership change, and less often in large clusters.
 */
export function throttleCondition(
  cluster: Cluster,
  isSo: (cluster: Cluster) => boolean,
): { isSo(): boolean; end(): void } {
  let hasChanged = true;
  let lookedAt = -Infinity;
  let answer = false;
  const end = cluster.onEvent((_agent, _plane, event) => (hasChanged ||= isMembershipChange(event)));

  return {
    end,
    isSo: () => {
      const { now } = cluster.runtime;
      if (!hasChanged || now - lookedAt < CHECK_MS_PER_MEMBER * cluster.agents.length) return answer;

      hasChanged = false;
      lookedAt = now;
      answer = isSo(cluster);
      return answer;
    },
  };
}

/** Answered probes change nothing, and they are nearly all events. */
function isMembershipChange(event: SerfEvent): boolean {
  if (event.kind === "swim") return event.event.kind !== "probeFinished";
  return event.kind !== "coordinateHeard";
}

function running({ agents }: Cluster): ClusterAgent[] {
  return agents.filter(({ state }) => state === "running");
}
