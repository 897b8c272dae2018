import { sideOfMembers } from "../../../../engine/diagnose/census/sides.ts";
import { openCase } from "../../../../engine/remediate/runbook/state/case.ts";
import { restartCommands } from "../../../../engine/remediate/runbook/commands/labelCommands.ts";
import type { RestartRound } from "../../../../engine/remediate/runbook/state/step.ts";
import { member, roster } from "../firewall/rosters.ts";

/** The Helm values that the runbook prints for the side `prod` of two merged rings of a product. */
export function helmValuesOf(system: string, round: RestartRound): string {
  const members = ["prod", "dev"].map((side, id) =>
    member({ id, name: `${side}-0`, ip: `10.1.0.${id + 1}`, port: 7946, system }),
  );
  const options = { firewallFormat: "nftables", findings: [], nowMs: 1 } as const;
  const sides = { a: sideOfMembers("prod", [0]), b: sideOfMembers("dev", [1]), apart: [] };
  const opened = openCase(roster(members, { kind: "ring" }), sides, options);
  if (!opened.ok) throw new Error(opened.error);
  const blocks = restartCommands(opened.value, round)
    .lines.join("\n")
    .split(/^(?=#)/m);
  return blocks.find((block) => block.includes("Helm values of prod")) ?? "";
}
