/** GM702: `rejoin_after_leave`, which makes an agent rejoin its previous cluster. */
import { msg, t } from "../../base/message.ts";
import { AGENT_KINDS, agentProductOf, raftProductOf } from "../../base/products.ts";
import { removeEntry } from "../fixes/edits.ts";
import type { Agent } from "../model/agent.ts";
import { known } from "../model/source.ts";
import type { Rule } from "../rule.ts";

export const rejoinAfterLeave: Rule = {
  code: "GM702",
  id: "rejoin-after-leave",
  summary: msg`The agent rejoins its previous cluster even after it has left`,
  severity: "information",
  scope: "agent",
  products: AGENT_KINDS,
  *check(agent, texts) {
    const key = agentProductOf(agent.product).settings.rejoin;
    const setting = agent.settings.scalar(key);
    if (setting === undefined || String(known(setting)) !== "true") return;
    yield {
      at: setting.at,
      // Most clusters of Nomad are in the default region.
      severity: agent.cluster.kind === "implicit" && agent.product !== "nomad" ? "warning" : "information",
      message: t`\`${setting.written}\` makes this agent rejoin its old members after a leave. Delete ${stateText(agent)} before you move it to another cluster.`,
      fix: { title: t`Remove ${setting.written}`, edits: [removeEntry(setting, texts)], isSafe: false },
    };
  },
};

function stateText({ product, settings }: Agent): string {
  if (product === "serf") return String(known(settings.scalar("snapshot_path")) ?? t`its snapshot`);
  const directory = known(settings.scalar("data_dir")) ?? "DATA_DIR";
  return `${String(directory)}${raftProductOf(product).files.subfolder}/serf`;
}
