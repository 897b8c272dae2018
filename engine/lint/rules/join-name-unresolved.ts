/** GM213: a join address whose name doesn't resolve. */
import { msg, t } from "../../base/message.ts";
import type { Rule } from "../rule.ts";

export const joinNameUnresolved: Rule = {
  code: "GM213",
  id: "join-name-unresolved",
  summary: msg`A join address doesn't resolve`,
  severity: "warning",
  scope: "joins",
  *check({ joins }, { settings }) {
    for (const { target, at, text } of joins) {
      if (target.kind !== "host" || !target.isName) continue;
      // Names with this ending never have an address. Source: RFC 6761.
      const isNever = target.host.endsWith(".invalid");
      if (!isNever && settings.resolved?.get(target.host)?.length !== 0) continue;
      yield {
        at,
        message: t`\`${text}\` doesn't resolve to an address, so the agent can't join it. Correct the name, or create its DNS record.`,
      };
    }
  },
};
