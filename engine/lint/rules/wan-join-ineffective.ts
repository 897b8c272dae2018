/** GM203: WAN joins of an agent that has no WAN pool. */
import { msg, t } from "../../base/message.ts";
import { removeEntry, setValue } from "../fixes/edits.ts";
import type { Fix } from "../finding.ts";
import { keyLocation, whyNoWanPool, type Agent } from "../model/agent.ts";
import type { Join } from "../model/join.ts";
import { known } from "../model/source.ts";
import type { Rule, Texts } from "../rule.ts";

export const wanJoinIneffective: Rule = {
  code: "GM203",
  id: "wan-join-ineffective",
  summary: msg`WAN join addresses have no effect on this agent`,
  severity: "warning",
  scope: "agent",
  products: ["consul"],
  *check(agent, texts) {
    const reason = whyNoWanPool(agent);
    if (reason === undefined) return;

    const seen = new Set<string>();
    for (const join of agent.joins.filter(({ list }) => list === "wan")) {
      const key = `${join.written} ${join.at.path}`;
      // A template that computes the whole list may leave it empty.
      const isComputed =
        join.target.kind === "unknown" && join.source === "setting" && join.inList === undefined;
      if (seen.has(key) || isComputed) continue;
      seen.add(key);

      const fix = fixOf(join, agent, texts);
      const mayBeShared =
        agent.isServer === false &&
        join.source === "setting" &&
        agent.serverSetting?.at.path !== join.at.path;
      const advice = mayBeShared ? t`Keep it if a server reads this file too` : fix.title;
      const message = t`\`${join.written}\` joins nothing: ${reason}. ${advice}.`;
      yield { at: keyLocation(join), message, fix };
    }
  },
};

/** A file with `bootstrap_expect` was meant for a server. */
function fixOf(join: Join, { serverSetting, bootstrapExpect }: Agent, texts: Texts): Fix {
  if (bootstrapExpect !== undefined && known(serverSetting) === false && serverSetting !== undefined) {
    return {
      title: t`Make this agent a server`,
      edits: [setValue(serverSetting, true, texts)],
      isSafe: false,
    };
  }
  return { title: t`Remove ${join.written}`, edits: [removeEntry(join, texts)], isSafe: false };
}
