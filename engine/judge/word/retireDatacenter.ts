/**
 * Offers the commands that remove a dead datacenter's servers from the WAN pool, or those of a dead Nomad region.
 * `nextStep.ts` adds them to the report's advice: "If ams is gone for good, run this on a server of fra", followed by
 * `consul force-leave -wan srv-1.ams` for each server.
 *
 * The commands are offered only if all those servers are listed as failed, and nothing suggests that one still runs.
 */
import { msg } from "../../base/message.ts";
import { hasWanPool, PRODUCTS } from "../../base/products.ts";
import { asAlternative, type Step } from "../../view/kinds/reportParts.ts";
import { suspectedMerge, suspectedSplit, type Problem } from "../../view/report/report.ts";
import { leadershipOf, placeOf, type Survey } from "../../view/cluster/survey.ts";

/** The names that are safe to put into a command. Any other could be taken for an option, or would need quotes. */
export const PLAIN_NAME = /^\w[\w.-]*$/;

/**
 * Offers nothing while a merge or a split is suspected. The unreachable datacenter may then be running: as the other
 * side of the merge, or cut off on purpose to undo one.
 */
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
