/** GM1003: a label that is sent and never checked. */
import { msg, t } from "../../base/message.ts";
import { setValue } from "../fixes/edits.ts";
import { clusterLabel } from "../model/memberlistSystem.ts";
import { known } from "../model/source.ts";
import type { Rule } from "../rule.ts";

export const memberlistLabelVerificationOff: Rule = {
  code: "GM1003",
  id: "memberlist-label-verification-off",
  summary: msg`Cluster labels aren't verified`,
  severity: "warning",
  scope: "agent",
  products: ["memberlist"],
  *check(agent, texts) {
    const setting = agent.settings.scalar("cluster_label_verification_disabled");
    if (setting === undefined || String(known(setting)) !== "true") return;
    yield {
      at: setting.at,
      message: t`\`${setting.written}\` lets in members with any label. Use it only while you roll out a label.`,
      ...(clusterLabel(agent) === undefined
        ? {}
        : {
            fix: {
              title: t`Verify labels again (round 3 of 3)`,
              edits: [setValue(setting, false, texts)],
              isSafe: false,
            },
          }),
    };
  },
};
