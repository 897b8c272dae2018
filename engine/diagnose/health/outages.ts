/**
 * An outage in a watched pool ends on evidence of a leader, not when enough servers run again: one that Autopilot has
 * removed comes back without a vote.
 */
import type { ServerSummary } from "../../view/pool/raft.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import type { Outage } from "../evidence/signals.ts";
import type { Finding } from "../model/finding.ts";

/** Some sources never show a leader. So an outage that was only inferred from a count ends when all servers run. */
export function isOver({ isConfirmed }: Outage, { leader, running, size }: ServerSummary): boolean {
  return leader === undefined ? !isConfirmed && running >= size : leader !== "";
}

function isOutageIn(cluster: string, { kind, subject }: Finding): boolean {
  return (kind === "quorumLost" || kind === "noLeader") && datacentersIn(subject).join() === cluster;
}

/** The outages that go on after an examination, at most one for each cluster. */
export function outagesAfter(
  before: readonly Outage[],
  findings: readonly Finding[],
  servers: readonly ServerSummary[],
): Outage[] {
  return servers.flatMap((summary) => {
    const { cluster, leader } = summary;
    const known = before.find((each) => each.cluster === cluster);
    const latest = findings.find((finding) => isOutageIn(cluster, finding)) ?? known;
    if (latest === undefined) return [];

    const isConfirmed = leader === "" || known?.isConfirmed === true;
    const outage = { cluster, id: latest.id, kind: latest.kind, isConfirmed };
    return isOver(outage, summary) ? [] : outage;
  });
}
