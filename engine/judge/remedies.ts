/** What a step offers only while the whole report allows it: rules that open a port, and retiring a datacenter. */
import { msg } from "../base/message.ts";
import { hasWanPool, PRODUCTS } from "../base/products.ts";
import type { Hints } from "../view/report/inputs.ts";
import { asAlternative, type Step } from "../view/report/parts.ts";
import { suspectedMerge, suspectedSplit, type Problem } from "../view/report/report.ts";
import { leadershipOf, placeOf, type Seen } from "../view/seen.ts";

/** Any other name could be taken for an option, or needs quotes. */
export const PLAIN_NAME = /^\w[\w.-]*$/;

/** A split may be a separation, and during a merge the rules would admit the other side. */
export function remediesFor(problem: Problem, problems: readonly Problem[], seen: Seen, hints: Hints): Step {
  if ((suspectedMerge({ problems }) ?? suspectedSplit({ problems })) !== undefined) return [];
  return asAlternative([...toOpenPorts(problem, hints), ...toRetire(problem, seen)]);
}

function toOpenPorts({ kind, finding, step }: Problem, { openPorts }: Hints): Step {
  const mayBeBlocked = finding?.brief?.mayBeBlocked ?? (kind === "offWan" && step !== undefined);
  if (!mayBeBlocked || openPorts === undefined) return [];

  // The members behind a broken link are listed as failed, and those are admitted only by name.
  const members = failedNames(finding);
  const named = members.length === 0 ? "" : ` --allow-from ${members.join(",")}`;
  return [
    { text: msg`For the hosts' own firewalls:`, commands: [openPorts + named], opensPortsFor: members },
  ];
}

function toRetire({ kind, finding, names }: Problem, seen: Seen): Step {
  const forceLeave = PRODUCTS[seen.kind].commands?.forceLeave;
  const servers = failedNames(finding);
  const datacenter = servers[0]?.split(".").at(-1);
  if (kind !== "datacenterCut" || forceLeave === undefined || datacenter === undefined) return [];

  const { running = 0, leader = "" } = leadershipOf(datacenter, seen);
  const home = seen.home ?? seen.clusters;
  const others = home.filter((name) => name !== datacenter);
  const isAnswering =
    seen.lists?.some(
      (list) => (list.poolType === "lan" || !hasWanPool(seen.kind)) && list.datacenter === datacenter,
    ) === true;
  const mayRun = servers.length < names.length || running > 0 || leader !== "" || isAnswering;
  if (mayRun || others.length === 0) return [];

  const place = placeOf({ clusters: others.slice(0, 1) });
  return [
    hasWanPool(seen.kind)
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
