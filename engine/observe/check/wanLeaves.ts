/**
 * Which Consul servers have begun to shut down. They leave the WAN pool first, and the LAN pool at most 13 s later. But one
 * that returns soon after Autopilot has forced it out can stay "leaving" in the WAN pool while it works. Only time tells
 * the two apart. Source: consul server.go, Leave.
 */
import type { Instant } from "../../base/time.ts";
import { ViewReader } from "../../diagnose/evidence/fromView.ts";
import type { Member } from "../../diagnose/evidence/member.ts";
import { SETTLED_MS } from "../../view/members/timings.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";

export class WanLeaves {
  private leavingSince = new Map<string, Instant>();

  /** Takes the next reading, and returns their node IDs. */
  update(now: Instant, { pools }: WholeCluster): string[] {
    const servers = pools.slice(1).flatMap(({ view }) => new ViewReader().members(view));
    const leaving = idsIn("leaving", servers);
    this.leavingSince = new Map(leaving.map((id) => [id, this.leavingSince.get(id) ?? now]));

    const fresh = [...this.leavingSince].flatMap(([id, since]) => (now - since < SETTLED_MS ? id : []));
    return [...fresh, ...idsIn("left", servers)];
  }
}

/** A renamed server keeps its ID, so its old name says nothing. */
function idsIn(state: Member["state"], servers: readonly Member[]): string[] {
  const idsOf = (wanted: Member["state"]): string[] =>
    servers.filter((server) => server.state === wanted).map(({ agent }) => agent.nodeId);

  const alive = idsOf("alive");
  return idsOf(state).filter((id) => !alive.includes(id));
}
