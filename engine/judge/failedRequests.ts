/** A request to a leader that fails is one problem, unless a wider trouble explains it. */
import { joinMessages, msg } from "../base/message.ts";
import { leadershipOf } from "../view/seen.ts";
import type { Leadership } from "../view/servers.ts";
import { areOneCut } from "../view/subject.ts";
import { isAbout, type Gathered, type Reason } from "./reason.ts";
import { isOutage } from "./severity.ts";

export function withFailedRequests({ reasons, seen }: Gathered): Gathered {
  const kept = reasons.filter((reason) => !reasons.some((other) => explains(other, reason)));
  const names = [...new Set(seen.servers.map(({ cluster }) => cluster))];
  const gaps = names.flatMap((name) => gapOf(leadershipOf(name, seen), kept, seen.clusters));
  return { reasons: [...kept, ...gaps], seen };
}

/** A datacenter that is cut off or down explains the requests to it. They in turn settle a doubt about that link. */
function explains(one: Reason, other: Reason): boolean {
  if (one.kind !== "problem") return false;
  if (one.finding?.kind === "forwardingFails")
    return other.kind === "doubt" && isCut(other) && areOneCut(one.subject, other.subject);
  if (other.finding?.kind !== "forwardingFails") return false;

  if (isCut(one)) return areOneCut(one.subject, other.subject);
  return isOutage(one) && other.subject?.kind === "link" && isAbout(one, other.subject.between[1]);
}

function isCut(reason: Reason): boolean {
  return reason.subject?.kind === "link" || (reason.finding?.kind === "wanUnreachable" && isOutage(reason));
}

function gapOf(servers: Leadership, reasons: readonly Reason[], own: readonly string[]): Reason[] {
  const { cluster, leader, proof, failure } = servers;
  if (failure === undefined || leader === "") return [];

  const check = proof === "failed" || proof === "broken" ? "leader" : "servers";
  const isOnPath = (reason: Reason): boolean =>
    reason.subject?.kind === "link"
      ? reason.subject.between.includes(cluster)
      : [cluster, ...own].some((name) => isAbout(reason, name));
  const isTold = (reason: Reason): boolean =>
    reason.kind === "gap"
      ? own.includes(cluster) && reason.effect?.check === check
      : isOutage(reason) && isOnPath(reason);
  if (reasons.some(isTold)) return [];

  const place = cluster || msg`the cluster`;
  const what =
    check === "leader"
      ? msg`A request to the leader of ${place} failed.`
      : msg`The health of the servers of ${place} wasn't read.`;
  return [
    {
      kind: "gap",
      subject: { kind: "datacenter", name: cluster },
      sentence: joinMessages([what, failure]),
      label: msg`failed requests to ${place}`,
      effect: { check, status: "unchecked" },
      step: [
        { text: msg`Check again in a minute. If it lasts, read the log of the agent, or of its proxy.` },
      ],
    },
  ];
}
