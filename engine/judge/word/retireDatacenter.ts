/** Retiring a datacenter, which a step offers only while the whole report allows it. */
import { msg } from "../../base/message.ts";
import { hasWanPool, PRODUCTS } from "../../base/products.ts";
import { asAlternative, type Step } from "../../view/kinds/reportParts.ts";
import { suspectedMerge, suspectedSplit, type Problem } from "../../view/report/report.ts";
import { leadershipOf, placeOf, type Survey } from "../../view/cluster/survey.ts";

/** Any other name could be taken for an option, or needs quotes. */
export const PLAIN_NAME = /^\w[\w.-]*$/;

/** A split may be a separation, and during a merge the datacenter may be the other side. */
export function remediesFor(problem: Problem, problems: readonly Problem[], survey: Survey): Step {
  if ((suspectedMerge({ problems }) ?? suspectedSplit({ problems })) !== undefined) return [];
  return asAlternative(toRetire(problem, survey));
}

function toRetire({ kind, finding, names }: Problem, survey: Survey): Step {
  const forceLeave = PRODUCTS[survey.kind].commands?.forceLeave;
  const servers = failedNames(finding);
  const datacenter = servers[0]?.split(".").at(-1);
  if (kind !== "datacenterCut" || forceLeave === undefined || datacenter === undefined) return [];

  const { running = 0, leader = "" } = leadershipOf(datacenter, survey);
  const home = survey.home ?? survey.clusters;
  const others = home.filter((name) => name !== datacenter);
  const isAnswering =
    survey.lists?.some(
      (list) => (list.poolType === "lan" || !hasWanPool(survey.kind)) && list.datacenter === datacenter,
    ) === true;
  const mayRun = servers.length < names.length || running > 0 || leader !== "" || isAnswering;
  if (mayRun || others.length === 0) return [];

  const place = placeOf({ clusters: others.slice(0, 1) });
  return [
    hasWanPool(survey.kind)
      ? {
          text: msg`If ${datacenter} is gone for good, run this on a server of ${place} (Consul 1.11 or later):`,
          commands: servers.map((name) => [forceLeave, "-wan", name].join(" ")),
        }
      : {
          text: msg`If ${datacenter} is gone for good, run this on a server of ${place}:`,
          commands: servers.map((name) => `${forceLeave} ${name}`),
        },
  ];
}

function failedNames(finding: Problem["finding"]): readonly string[] {
  return finding?.brief?.failed?.filter((name) => PLAIN_NAME.test(name)) ?? [];
}
