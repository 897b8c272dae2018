/** GM301: datacenter names that Consul rejects or rewrites. */
import { msg, t } from "../../base/message.ts";
import { setValue } from "../fixes/edits.ts";
import { isPlaceholderName } from "../model/placeholder.ts";
import type { Known } from "../model/source.ts";
import type { Rule, RuleReport, Texts } from "../rule.ts";

export const datacenterNameForm: Rule = {
  code: "GM301",
  id: "datacenter-name-form",
  summary: msg`Consul rejects or rewrites this datacenter name`,
  severity: "error",
  scope: "agent",
  products: ["consul"],
  *check(agent, texts) {
    for (const key of ["datacenter", "primary_datacenter", "acl_datacenter"]) {
      const setting = agent.settings.scalar(key);
      if (setting?.known !== true || typeof setting.value !== "string") continue;
      const report = check({ ...setting, value: setting.value }, texts);
      if (report !== undefined) yield report;
    }
  },
};

/** Source: consul agent/config/builder.go, validateBasicName. */
function check(setting: Known<string>, texts: Texts): RuleReport | undefined {
  const { value: name, at } = setting;
  if (name === "" || isPlaceholderName(name)) return undefined;

  const lower = name.toLowerCase();
  if (!/^[a-z0-9_-]+$/.test(lower)) {
    const legal = lower.replace(/[^a-z0-9_-]+/g, "-");
    return {
      at,
      message: t`Datacenter name "${name}" isn't valid, so Consul doesn't start. Use only letters, digits, "-" and "_".`,
      fix: { title: t`Rename it to "${legal}"`, edits: [setValue(setting, legal, texts)], isSafe: false },
    };
  }

  if (lower === name) return undefined;
  return {
    at,
    severity: "information",
    message: t`Consul changes the datacenter name "${name}" to "${lower}". Write "${lower}".`,
    fix: { title: t`Write "${lower}"`, edits: [setValue(setting, lower, texts)], isSafe: true },
  };
}
