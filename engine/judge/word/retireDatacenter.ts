/**
 * Offers the commands that remove a dead datacenter's servers from Consul's WAN pool, or those of a dead Nomad region.
 * `nextStep.ts` adds them to the advice (a `Step`) at the end of a health report: "If ams is gone for good, run this on a
 * server of fra", followed by `consul force-leave -wan srv-1.ams` for each server.
 *
 * The commands are offered only for the problem `datacenterCut` (a datacenter can't be reached), only if all its servers are
 * listed as failed, and only if nothing suggests that one still runs. The `Survey` that is checked for this is a summary of
 * everything that was read of the cluster.
 */
import { msg } from "../../base/message.ts";
import { hasWanPool, PRODUCTS } from "../../base/products.ts";
import { asAlternative, type Step } from "../../view/kinds/reportParts.ts";
import { suspectedMerge, suspectedSplit, type Problem } from "../../view/report/report.ts";
import { leadershipOf, placeOf, type Survey } from "../../view/cluster/survey.ts";

/** The names that are safe to put into a command. Any other could be taken for an option, or would need quotes. */
export const PLAIN_NAME = /^\w[\w.-]*$/;

/**
 * The commands for `problem`, marked as an alternative to its main advice; empty if there are none.
 *
 * Nothing is offered while any of the report's `problems` suggests that two gossip pools have merged by accident, or that
 * one has split. The unreachable datacenter may then be running: it may belong to the other pool, or be blocked on purpose
 * to separate the two.
 */
export function remediesFor(problem: Problem, problems: readonly Problem[], survey: Survey): Step {
  if ((suspectedMerge({ problems }) ?? suspectedSplit({ problems })) !== undefined) return [];
  return asAlternative(toRetire(problem, survey));
}

function toRetire({ kind, finding, names }: Problem, survey: Survey): Step {
  const forceLeave = PRODUCTS[survey.kind].commands?.forceLeave;
  const servers = failedNames(finding);
  // Names in the WAN pool end with their datacenter, as in srv-1.ams.
  const datacenter = servers[0]?.split(".").at(-1);
  if (kind !== "datacenterCut" || forceLeave === undefined || datacenter === undefined) return [];

  const { running = 0, leader = "" } = leadershipOf(datacenter, survey);
  // `others` are the datacenters where the command could be run: those that the user pointed us at (`home`), or else all
  // whose members we have listed (`clusters`), except the dead one.
  const home = survey.home ?? survey.clusters;
  const others = home.filter((name) => name !== datacenter);
  // Whether we still get a current member list from inside that datacenter.
  const isAnswering =
    survey.lists?.some(
      (list) => (list.plane === "lan" || !hasWanPool(survey.kind)) && list.datacenter === datacenter,
    ) === true;
  // The datacenter may be running if one of its servers isn't listed as failed, is counted as running, leads, or answers.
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

/** The members that the diagnosis (`finding`) names and that are listed as failed, without those whose names are unsafe. */
function failedNames(finding: Problem["finding"]): readonly string[] {
  return finding?.brief?.failed?.filter((name) => PLAIN_NAME.test(name)) ?? [];
}
