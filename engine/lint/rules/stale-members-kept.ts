/** GM703: failed members and their addresses are kept for a long time. */
import { msg, t } from "../../base/message.ts";
import { agentProductOf } from "../../base/products.ts";
import { parseGoDurationMs } from "../../base/time.ts";
import { removeEntry } from "../fixes/edits.ts";
import type { Agent } from "../model/agent.ts";
import { gossipAddress } from "../model/gossip.ts";
import { isSockaddrTemplate } from "../model/placeholder.ts";
import { known } from "../model/source.ts";
import type { Rule, RuleReport, Texts } from "../rule.ts";

const HOUR_MS = 3_600_000;
const TIMEOUTS = ["reconnect_timeout", "reconnect_timeout_wan"];

export const staleMembersKept: Rule = {
  code: "GM703",
  id: "stale-members-kept",
  summary: msg`Failed members stay in the pool for a long time`,
  severity: "information",
  scope: "agent",
  products: ["consul", "serf"],
  *check(agent, texts) {
    const { product } = agent;
    yield* longTimeouts(agent, agentProductOf(product).keptHours, texts);
    if (product === "consul" && agent.isServer === false && comesAndGoes(agent))
      yield* silentLeaves(agent, texts);
  },
};

function* longTimeouts({ settings }: Agent, hoursMax: number, texts: Texts): Iterable<RuleReport> {
  for (const key of TIMEOUTS) {
    const setting = settings.scalar(key);
    const text = String(known(setting) ?? "");
    const timeoutMs = parseGoDurationMs(text);
    if (setting === undefined || timeoutMs === undefined || timeoutMs <= hoursMax * HOUR_MS) continue;
    yield {
      at: setting.at,
      message: t`\`${setting.written}\` keeps failed members for ${text}. If one of their addresses is reused in another cluster, the two merge. Use the default.`,
      fix: { title: t`Remove ${setting.written}`, edits: [removeEntry(setting, texts)], isSafe: false },
    };
  }
}

/** Whether its address changes, because a cloud provider or the network assigns it. */
function comesAndGoes(agent: Agent): boolean {
  const address = gossipAddress(agent);
  const text = address?.known === true ? address.value : (address?.text ?? "");
  return isSockaddrTemplate(text) || agent.joins.some(({ target }) => target.kind === "autoJoin");
}

function* silentLeaves({ settings }: Agent, texts: Texts): Iterable<RuleReport> {
  for (const [key, silent] of [
    ["leave_on_terminate", "false"],
    ["skip_leave_on_interrupt", "true"],
  ] as const) {
    const setting = settings.scalar(key);
    if (setting === undefined || String(known(setting)) !== silent) continue;
    yield {
      at: setting.at,
      message: t`\`${setting.written} = ${silent}\` keeps stopped clients in the list as failed. If one of their addresses is reused in another cluster, the two merge. Use the default.`,
      fix: { title: t`Remove ${setting.written}`, edits: [removeEntry(setting, texts)], isSafe: false },
    };
  }
}
