/**
 * Adapts the advice in a report on a test cluster, which Lanekeeper runs itself, with built-in members or with real
 * agents. The usual steps are about hosts and firewalls, so they are replaced with steps that work there, such as
 * undoing the fault that the user has injected. The problems and their statuses stay the same.
 *
 * `makeReport` uses `hintsFor` before it makes the report, and `forTestCluster` afterwards.
 */
import type { Step } from "../../view/kinds/reportParts.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import type { TestClusterInfo } from "../../view/pool/testClusterInfo.ts";
import { stepInTestCluster } from "../../view/testCluster/testClusterSteps.ts";
import { withSource } from "./nextStep.ts";
import { msg } from "../../base/message.ts";
import type { Hints } from "../../view/report/inputs.ts";

export function hintsFor({ real }: TestClusterInfo): Hints {
  // Offers neither command: the force-leave script would go to the shell's own agent, and firewall rules are for real
  // hosts.
  const hints = { leaveAll: undefined, openPorts: undefined };
  if (real !== undefined) return hints;
  return { ...hints, leader: msg`built-in members have no Raft`, wan: msg`built-in members have no API` };
}

export function forTestCluster(report: Report, cluster: TestClusterInfo): Report {
  const [first] = report.problems;
  if (first === undefined) return report;

  const stepFor = (problem: Problem, usual: Step): Step => {
    // The usual step also works in a test cluster for a merge, for a server that isn't ready, and for what couldn't be
    // read.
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
