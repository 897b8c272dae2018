/**
 * Derives from the report how to show the link between two datacenters: a colour (`tone`) and a word, such as "broken"
 * for fra and ams. The dashboard's picture and the side bar use it.
 *
 * A link is "good" only if something was seen to cross it. Without a problem and without such proof, it is "not
 * checked".
 */
import { t } from "../../base/message.ts";
import { hasNature } from "../kinds/problemKinds.ts";
import { leadershipOf, type Survey } from "../cluster/survey.ts";
import { placesOf } from "./places.ts";
import { hasProblem, toneOf, type Problem, type Report, type Tone } from "./report.ts";

type Ends = readonly [string, string];

export interface LinkMark {
  readonly tone: Tone;
  /** Such as `good`, `broken` or `not checked`. */
  readonly word: string;
  readonly problems: readonly Problem[];
  /** What has crossed a good link. */
  readonly proofs: readonly ("pings" | "requests" | "gossip")[];
}

export function linkMark(report: Report, ends: Ends): LinkMark {
  const problems = report.problems.filter((each) => isOnLink(each, ends));
  if (problems.length > 0) return { tone: toneOf(problems), word: wordFor(problems), problems, proofs: [] };

  if (report.accepted.some((each) => each.problems.some((problem) => isOnLink(problem, ends))))
    return { tone: "known", word: t`accepted`, problems, proofs: [] };

  const proofs = hasProblem(report, "silent") ? [] : proofsOf(report.survey, ends);
  return proofs.length > 0
    ? { tone: "well", word: t`good`, problems, proofs }
    : { tone: "doubt", word: t`not checked`, problems, proofs };
}

/** Whether the problem lies between two datacenters, rather than within one of them. */
function isOnLink(problem: Problem, ends: Ends): boolean {
  const { kind, subject, check } = problem;
  if (subject.kind === "datacenter")
    return (hasNature(problem, "cut") || kind === "packetLoss") && ends.includes(subject.name);
  return (
    subject.kind !== "members" && check !== "merges" && ends.every((end) => placesOf(subject).includes(end))
  );
}

function wordFor(problems: readonly Problem[]): string {
  const worst = problems.find(({ tone }) => tone !== "recovering");
  if (worst === undefined) return t`recovering`;
  if (worst.kind === "packetLoss") return t`packet loss`;
  return worst.status === "error" ? t`broken` : t`broken?`;
}

/**
 * What was seen to cross the link: a ping between servers at its two ends, a request from the observed datacenter to
 * the leader of the other one, or gossip that keeps the servers of both alive in the WAN pool.
 */
function proofsOf(survey: Survey, ends: Ends): LinkMark["proofs"] {
  const { wan, home = [] } = survey;
  const far = ends.filter((name) => !home.includes(name));
  const doBothRun = wan !== undefined && ends.every((name) => wan.alive.includes(name));

  const crossed = {
    pings: doBothRun && wan.passing.some((between) => ends.every((name) => between.includes(name))),
    requests: home.length === 1 && far.length === 1 && leadershipOf(far.join(), survey).proof === "reached",
    // With a third datacenter, gossip could go around the link.
    gossip: doBothRun && wan.alive.length === 2,
  };
  return (["pings", "requests", "gossip"] as const).filter((proof) => crossed[proof]);
}
