/** Gives the report on a test cluster the steps that work there. What is wrong stays the same. */
import type { Step } from "../../view/kinds/reportParts.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import type { TestClusterInfo } from "../../view/pool/testClusterInfo.ts";
import { stepInTestCluster } from "../../view/testCluster/testClusterSteps.ts";
import { withSource } from "./nextStep.ts";
import { msg } from "../../base/message.ts";
import type { Hints } from "../../view/report/inputs.ts";

export function hintsFor({ real }: TestClusterInfo): Hints {
  // These commands write scripts for the shell's own agent, and rules for hosts.
  const hints = { leaveAll: undefined, openPorts: undefined };
  if (real !== undefined) return hints;
  return { ...hints, leader: msg`built-in members have no Raft`, wan: msg`built-in members have no API` };
}

export function forTestCluster(report: Report, cluster: TestClusterInfo): Report {
  const [first] = report.problems;
  if (first === undefined) return report;

  const stepFor = (problem: Problem, usual: Step): Step => {
    const { check, status, kind } = problem;
    const isAboutAccess = status === "unchecked" && kind !== "silent";
    if (check === "merges" || kind === "serverUnready" || isAboutAccess) return usual;

    return stepInTestCluster(cluster, problem).map((part) => withSource(part, {}));
  };

  return {
    ...report,
    step: stepFor(first, report.step),
    steps: new Map([...report.steps].map(([problem, usual]) => [problem, stepFor(problem, usual)])),
    shares: new Map([...report.shares].map(([id, share]) => [id, forTestCluster(share, cluster)])),
  };
}
