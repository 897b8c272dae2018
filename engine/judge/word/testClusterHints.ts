/**
 * Adapts the advice in a health report on a test cluster, which Lanekeeper runs itself, either with members that are built
 * into it or with `real` agents. The usual advice (a `Step`) is about hosts and firewalls, so it is replaced with advice
 * that works there, such as undoing the fault that the user has injected. The problems and their statuses stay the same.
 * `makeReport` uses `hintsFor` before it makes the report, and `forTestCluster` afterwards. `Hints` are commands and phrases
 * that the report may use.
 */
import type { Step } from "../../view/kinds/reportParts.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import type { TestClusterInfo } from "../../view/pool/testClusterInfo.ts";
import { stepInTestCluster } from "../../view/testCluster/testClusterSteps.ts";
import { withSource } from "./nextStep.ts";
import { msg } from "../../base/message.ts";
import type { Hints } from "../../view/report/inputs.ts";

export function hintsFor({ real }: TestClusterInfo): Hints {
  // Offer neither the command that removes all failed members, nor the one that opens ports. The first would act on
  // whichever agent the user's shell points to, and firewall rules are for real hosts.
  const hints = { leaveAll: undefined, openPorts: undefined };
  if (real !== undefined) return hints;
  return { ...hints, leader: msg`built-in members have no Raft`, wan: msg`built-in members have no API` };
}

export function forTestCluster(report: Report, cluster: TestClusterInfo): Report {
  const [first] = report.problems;
  if (first === undefined) return report;

  const stepFor = (problem: Problem, usual: Step): Step => {
    // The usual step also works in a test cluster for two pools that have merged, for a server that isn't ready, and for
    // what couldn't be read, unless nothing answers at all (`silent`). A slow machine has a step of its own.
    const { check, status, kind } = problem;
    const isAboutAccess = status === "unchecked" && kind !== "silent";
    const isMachineSlow = kind === "thisMachine" && problem.finding === undefined;
    if (isMachineSlow || check === "merges" || kind === "serverUnready" || isAboutAccess) return usual;

    return stepInTestCluster(cluster, problem).map((part) => withSource(part, {}));
  };

  return {
    ...report,
    step: stepFor(first, report.step),
    steps: new Map([...report.steps].map(([problem, usual]) => [problem, stepFor(problem, usual)])),
    // `shares` are the reports on the cluster's single pools.
    shares: new Map([...report.shares].map(([id, share]) => [id, forTestCluster(share, cluster)])),
  };
}
