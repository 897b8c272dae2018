import { clusterSides } from "../../../../engine/diagnose/census/sides.ts";
import { openCase } from "../../../../engine/remediate/runbook/case.ts";
import { restartCommands } from "../../../../engine/remediate/runbook/labelCommands.ts";
import type { RestartRound } from "../../../../engine/remediate/runbook/step.ts";
import { member, roster } from "../firewall/rosters.ts";

/** The Helm values that the runbook prints for the side `prod` of two merged rings of a product. */
export function helmValuesOf(system: string, round: RestartRound): string {
  const members = ["prod", "dev"].map((datacenter, id) =>
    member({ id, name: `${datacenter}-0`, ip: `10.1.0.${id + 1}`, port: 7946, datacenter, system }),
  );
  const options = { firewallFormat: "nftables", findings: [], nowMs: 1 } as const;
  const opened = openCase(roster(members, { kind: "ring" }), clusterSides(["prod"], ["dev"]), options);
  if (!opened.ok) throw new Error(opened.error);
  const blocks = restartCommands(opened.value, round)
    .lines.join("\n")
    .split(/^(?=#)/m);
  return blocks.find((block) => block.includes("Helm values of prod")) ?? "";
}
