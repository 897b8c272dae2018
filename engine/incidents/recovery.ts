/** Whether a symptom is over. That it is missing from a report proves nothing: what showed it must have been read again. */
import { lastAnswerMs, RETURNED_WITHIN_MS } from "../view/members/poolFacts.ts";
import { hasNature, isKind, isLeftovers, isPeering, PROBLEMS } from "../view/kinds/problemKinds.ts";
import type { Check } from "../view/kinds/reportParts.ts";
import { placesOf } from "../view/report/places.ts";
import { hasProblem, type Problem, type Report } from "../view/report/report.ts";
import { leadershipOf, type Survey } from "../view/cluster/survey.ts";
import { areFollowersKnown, isLeaderRead, type Leadership } from "../view/pool/raft.ts";
import { stateOf } from "../view/pool/poolView.ts";
import { fateOf, unlistedDatacenters, type Headcount } from "./missing.ts";
import {
  arePlacedAlike,
  isOneTrouble,
  isOutage,
  isSame,
  isWaveKind,
  symptomOf,
  type Symptom,
} from "./symptom.ts";

export const FACTS = [
  "list",
  "wholeList",
  "gossip",
  "wan",
  "links",
  "rings",
  "leader",
  "followers",
  "requests",
  "peerings",
] as const;
type Fact = (typeof FACTS)[number];

/** Something that was read, whether good or bad. The datacenter is "" if it is about all of them. */
export type FactReading = readonly [fact: Fact, datacenter: string];

const NEEDED: Readonly<Record<Check, readonly Fact[]>> = {
  members: ["list", "wholeList", "gossip"],
  network: ["list", "gossip"],
  merges: ["list", "wholeList", "gossip"],
  rings: ["list", "rings"],
  servers: ["list", "leader", "followers"],
  leader: ["leader", "followers", "requests"],
  wan: ["wan", "links", "requests"],
};

/** What must be read again to end the problem: all that bears on it, and is being read while it shows. */
export function readingsBehind(
  { kind, finding, check, subject, status, live }: Problem,
  { survey }: Report,
): FactReading[] {
  if (status === "unchecked" && subject.kind === "source") return [];
  if (isPeering({ kind })) return [["peerings", ""]];

  const facts = [...NEEDED[finding === undefined ? check : PROBLEMS[kind].check], live?.view.info.poolType];
  // That a datacenter reaches no other is about all of them.
  const places = kind === "forwardingFails" && subject.kind !== "link" ? [] : placesOf(subject);
  return readingsIn(survey).filter(
    ([fact, place]) =>
      facts.includes(fact) && (place === "" || places.length === 0 || places.includes(place)),
  );
}

export function recoveryOf(
  symptom: Symptom & Headcount & { readonly needs: readonly FactReading[] },
  report: Report,
): "bad" | "unread" | "good" {
  const isSilent = hasProblem(report, "silent", "waiting");
  if (symptom.topic !== "blind" && isSilent) return "unread";
  if (isSilent || report.problems.some((problem) => keepsOpen(problem, symptom))) return "bad";
  // It goes on under the name of its cause.
  if (report.explained.some((problem) => isSame(symptom, symptomOf(problem)))) return "bad";
  if (doRequestsFail(symptom, report)) return "bad";

  const fate = fateOf(symptom, report);
  if (fate === "forgotten") return "unread";

  const current = readingsIn(report.survey);
  const gone = fate === "accounted" ? [] : unlistedDatacenters(symptom, report);
  const isRead = ([fact, place]: FactReading): boolean =>
    current.some(([other, at]) => other === fact && (place === "" || at === place)) || gone.includes(place);
  return symptom.needs.every(isRead) ? "good" : "unread";
}

/** A LAN pool waits this long for the answer to a ping. Source: memberlist config.go, DefaultLANConfig. */
const LATE_MS = 500;

/**
 * Since when a slow or flapping member has been alive without a suspicion, if that is a while ago. Its finding counts the last
 * ten minutes, and so outlasts the repair. Screens call that time recovering, but the incident stays open.
 */
export function steadySinceMs(problem: Problem | undefined): number | undefined {
  if (problem?.live === undefined) return undefined;
  const { view, finding } = problem.live;
  if (finding.kind !== "flapping" && finding.kind !== "slowMember") return undefined;

  const { state, stateSinceMs, rttMs } = view.columns;
  const isAnyUnwell = finding.members.some(
    (id) => stateOf(state[id]) !== "alive" || (rttMs[id] ?? 0) > LATE_MS,
  );
  const sinceMs = Math.max(...finding.members.map((id) => stateSinceMs[id] ?? 0));

  // If the finding came without further suspicions, their absence proves nothing.
  const wasSuspected = finding.kind === "flapping" ? sinceMs > 0 : sinceMs >= finding.sinceMs;
  return !isAnyUnwell && wasSuspected && lastAnswerMs(view) - sinceMs >= RETURNED_WITHIN_MS
    ? sinceMs
    : undefined;
}

/** The symptom itself, or a weaker sign of it: the merge is still possible, or the slow member has now failed. */
function keepsOpen(problem: Problem, symptom: Symptom): boolean {
  if (isLeftovers(problem) && problem.status !== "error") return false;

  const other = symptomOf(problem);
  if (isSame(symptom, other)) return true;
  if (hasNature(problem, "merge")) return isOneTrouble(symptom, other);
  if (problem.status === "error" || symptom.topic === "blind") return false;

  // A request to the leader has just failed.
  if (problem.status === "unchecked")
    return problem.subject.kind === "datacenter" && isOutage(symptom) && arePlacedAlike(symptom, other);
  if (problem.kind === "question") return symptom.topic === "merge";
  if (isKind(problem, "returned", "unsteady") || !isOneTrouble(symptom, other)) return false;

  // The clients of a wave stay listed for days after they were replaced.
  if (isWaveKind(symptom.kind)) return false;
  if (other.kind === symptom.kind) return true;
  if (isOutage(symptom)) return isOutage(other);
  return problem.finding === undefined && symptom.names.every((name) => other.names.includes(name));
}

/** The cut may have got another name, such as that no other datacenter is reached. */
function doRequestsFail({ subject, harms }: Symptom, { survey }: Report): boolean {
  const far = subject.kind === "link" && harms.includes("cut") ? subject.between[1] : undefined;
  return far !== undefined && leadershipOf(far, survey).proof === "broken";
}

function readingsIn(survey: Survey): FactReading[] {
  const { lists = [], links, rings, servers } = survey;
  const ofAll = {
    wan: lists.some(({ poolType }) => poolType === "wan"),
    links: links !== undefined && links.passing + links.failing > 0,
    rings: rings === "read" && survey.hasLoneIngester !== true,
    peerings: servers.some(({ peerings }) => peerings !== undefined),
  };
  return [
    ...readAt("", ofAll),
    ...lists
      .filter(({ poolType }) => poolType === "lan")
      .flatMap((each) =>
        readAt(each.datacenter, { list: true, wholeList: each.isWhole, gossip: each.isByGossip }),
      ),
    ...[...new Set(servers.map(({ cluster }) => cluster))].flatMap((name) =>
      ofServers(leadershipOf(name, survey)),
    ),
  ];
}

function ofServers(servers: Leadership): FactReading[] {
  const { cluster, proof } = servers;
  return readAt(cluster, {
    leader: isLeaderRead(servers),
    followers: areFollowersKnown(servers),
    requests: proof === "reached" || proof === "broken",
  });
}

function readAt(datacenter: string, facts: Partial<Record<Fact, boolean>>): FactReading[] {
  return FACTS.filter((fact) => facts[fact]).map((fact) => [fact, datacenter]);
}
