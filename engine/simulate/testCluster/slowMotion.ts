/** Gossip crosses a small pool in a fraction of a second. This slows one suspicion down, so that people can follow it. */
import type { ClusterAgent } from "./agent.ts";
import type { Cluster } from "./cluster.ts";

const HOLD_MS = 2_000;
/** Nearly stopped, because a clock's rate can't be 0. */
const HELD_CLOCK_RATE = 0.001;

/**
 * Stops the time of the suspect's pool for a moment whenever a member begins or ceases to suspect it. Ends when
 * all have heard the refutation, or when the suspect has failed.
 */
export function followSuspicion(cluster: Cluster, suspect: ClusterAgent): void {
  const pool = cluster.agents.filter(({ lanPool }) => lanPool === suspect.lanPool);
  const suspecting = new Set<ClusterAgent>();
  let isHeld = false;

  function setHeld(held: boolean): void {
    isHeld = held;
    // A member that wakes up reads its packets at once, and may stop the time again before the next one wakes.
    for (const { nodes, state } of pool) {
      nodes.get("lan")?.setPaused(isHeld || state === "paused");
      nodes.get("lan")?.setClockRate(isHeld ? HELD_CLOCK_RATE : 1);
    }
  }

  const end = cluster.onEvent((agent, _plane, heard) => {
    if (heard.kind === "memberFailed" && heard.member.name === suspect.name) return end();
    if (heard.kind !== "swim") return;
    const { event } = heard;
    if (event.kind === "memberSuspected" && event.name === suspect.name) suspecting.add(agent);
    else if (event.kind === "memberRefuted" && event.name === suspect.name) suspecting.delete(agent);
    else return;

    if (suspecting.size === 0) return end();
    if (!isHeld) cluster.runtime.after(HOLD_MS, () => setHeld(false));
    setHeld(true);
  });
}
