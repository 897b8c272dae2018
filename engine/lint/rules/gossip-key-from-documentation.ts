/** GM407: a gossip key that is published in documentation. */
import { msg, t } from "../../base/message.ts";
import type { Rule } from "../rule.ts";

export const gossipKeyFromDocumentation: Rule = {
  code: "GM407",
  id: "gossip-key-from-documentation",
  summary: msg`The gossip key is copied from public documentation`,
  severity: "warning",
  scope: "agent",
  *check(agent) {
    if (agent.key?.kind !== "literal" || !agent.key.isPublished) return;
    yield {
      at: agent.key.setting.at,
      message: t`This gossip key is public: it is printed in documentation, and other clusters use it too. Create your own.`,
    };
  },
};
