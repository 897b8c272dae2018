/** A request to a leader that fails is one problem, unless a wider trouble explains it. */
import { joinMessages, msg } from "../base/message.ts";
import { leadershipOf } from "../view/seen.ts";
import type { Leadership } from "../view/servers.ts";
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
    return other.kind === "doubt" && isCut(other) && overlap(one, other);
  if (other.finding?.kind !== "forwardingFails") return false;

  if (isCut(one)) return overlap(one, other);
  return isOutage(one) && other.subject?.kind === "link" && isAbout(one, other.subject.between[1]);
}

function isCut(reason: Reason): boolean {
  return reason.subject?.kind === "link" || (reason.finding?.kind === "wanUnreachable" && isOutage(reason));
}

function endsOf({ subject }: Reason): readonly string[] {
  if (subject?.kind === "link") return subject.between;
  return subject?.kind === "datacenter" ? [subject.name] : [];
}

function overlap(a: Reason, b: Reason): boolean {
  return liesWithin(a, b) || liesWithin(b, a);
}

/** The link from fra to ams lies within a trouble of that link, of all links of fra, or of all links of ams. */
function liesWithin(narrow: Reason, wide: Reason): boolean {
  return endsOf(wide).length > 0 && endsOf(wide).every((name) => endsOf(narrow).includes(name));
}

function gapOf(servers: Leadership, reasons: readonly Reason[], own: readonly string[]): Reason[] {
  const { cluster, leader, proof, failure } = servers;
  if (failure === undefined || leader === "") return [];

  const check = proof === "failed" || proof === "broken" ? "leader" : "servers";
  const isOnPath = (reason: Reason): boolean =>
    reason.subject?.kind === "link"
      ? endsOf(reason).includes(cluster)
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
      effect: { check, status: "unchecked" },
      step: [
        { text: msg`Check again in a minute. If it lasts, read the log of the agent, or of its proxy.` },
      ],
    },
  ];
}
