/** GM406: a key that no agent can use. */
import { msg, t } from "../../base/message.ts";
import { rename } from "../fixes/edits.ts";
import type { Fix } from "../finding.ts";
import { keyLocation, type Agent, type GossipProduct } from "../model/agent.ts";
import type { Assignment } from "../model/assignments.ts";
import type { Rule, Texts } from "../rule.ts";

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
    const { wrong, right } = NAMES[agent.product];
    for (const assignment of wrong === undefined ? [] : agent.settings.history(wrong)) {
      yield {
        at: keyLocation(assignment),
        message: t`The gossip key is in \`${assignment.written}\`, which ${agent.product} doesn't read. Put it in \`${right}\`.`,
        ...fixOf(assignment, agent, texts),
      };
    }
  },
};

/** The name of each product's key setting, and the wrong one that people take from another product. */
const NAMES: Readonly<Record<GossipProduct, { wrong?: string; right: string }>> = {
  consul: { wrong: "encrypt_key", right: "encrypt" },
  serf: { wrong: "encrypt", right: "encrypt_key" },
  nomad: { wrong: "encrypt", right: "server.encrypt" },
  memberlist: { right: "" },
};

/** No fix for Nomad: its key must move into another block. */
function fixOf(assignment: Assignment, { product, settings }: Agent, texts: Texts): { fix?: Fix } {
  const { wrong, right } = NAMES[product];
  // If both keys are set, the later one would win, and it is unknown which one the servers use.
  if (settings.history(wrong ?? "").length > 1 || product === "nomad") return {};
  const edits = [rename(assignment, right, texts, "encrypt")];
  return { fix: { title: t`Rename it to ${right}`, edits, isSafe: true, reveals: "any" } };
}
