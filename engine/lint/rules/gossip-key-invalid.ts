/** GM406: a key that no agent can use. */
import { msg, t } from "../../base/message.ts";
import { agentProductOf } from "../../base/products.ts";
import type { Fix } from "../finding.ts";
import { rename } from "../fixes/edits.ts";
import { keyLocation, type Agent } from "../model/agent.ts";
import type { Assignment } from "../model/assignments.ts";
import type { Rule, Texts } from "../rule.ts";
import { ruleOfName, wrongNamesOf } from "../settings/names.ts";

export const gossipKeyInvalid: Rule = {
  code: "GM406",
  id: "gossip-key-invalid",
  summary: msg`The gossip key is invalid, or has the name of another product's setting`,
  severity: "error",
  scope: "agent",
  *check(agent, texts) {
    const { key } = agent;
    if (key?.kind === "literal" && key.problem !== undefined) {
      yield {
        at: key.setting.at,
        severity: key.isPlaceholderWord ? "information" : "error",
        message: key.isPlaceholderWord
          ? t`Placeholder instead of a gossip key. Fill in the key.`
          : t`Gossip key ${key.problem}.`,
      };
    }

    const right = agentProductOf(agent.product).settings.gossipKey;
    for (const wrong of wrongNamesOf(agent)) {
      if (ruleOfName(agent.product, wrong) !== "gossip-key-invalid") continue;
      const { assignment } = wrong;
      yield {
        at: keyLocation(assignment),
        message: t`The gossip key is in \`${assignment.written}\`, which ${agentProductOf(agent.product).name} doesn't read. Put it in \`${right}\`.`,
        ...fixOf(assignment, agent, texts),
      };
    }
  },
};

/** No fix if the key must move into a block. */
function fixOf(assignment: Assignment, { product, settings }: Agent, texts: Texts): { fix?: Fix } {
  const right = agentProductOf(product).settings.gossipKey;
  // If both keys are set, the later one would win, and it is unknown which one the servers use.
  if (settings.history(assignment.key).length > 1 || right.includes(".")) return {};
  const edits = [rename(assignment, right, texts, "encrypt")];
  return { fix: { title: t`Rename it to ${right}`, edits, isSafe: true, reveals: "any" } };
}
