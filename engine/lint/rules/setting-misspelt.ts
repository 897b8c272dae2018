/** GM308: a name that isn't in the table of settings. */
import { either, msg, t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { wrongNameFixes } from "../fixes/moveSetting.ts";
import { keyLocation, writtenName } from "../model/agent.ts";
import type { Rule } from "../rule.ts";
import { decidesPool, ruleOfName, wrongNamesOf, type WrongName } from "../settings/names.ts";
import { blockOf, nameOf } from "../settings/setting.ts";

export const settingMisspelt: Rule = {
  code: "GM308",
  id: "setting-misspelt",
  summary: msg`A setting is misspelled, in the wrong block, or unknown`,
  severity: "error",
  scope: "agent",
  *check(agent, texts) {
    const { product, isClosed } = agent;
    for (const wrong of wrongNamesOf(agent)) {
      if (ruleOfName(product, wrong) !== "setting-misspelt") continue;

      // Any other name may be right for an agent that is newer than the table.
      const isSure = isClosed && wrong.kind === "misspelt" && decidesPool(product, wrong);
      yield {
        at: keyLocation(wrong.assignment),
        severity: isSure ? "error" : "warning",
        message: messageOf(wrong, PRODUCTS[product].name),
        ...wrongNameFixes(wrong, agent, texts),
      };
    }
  },
};

function messageOf({ kind, assignment, meant }: WrongName, product: string): string {
  const written = writtenName(assignment);
  const [first = ""] = meant;
  const choices = (partOf: (path: string) => string) =>
    either(meant.slice(0, 4).map((path) => `\`${partOf(path)}\``));

  switch (kind) {
    case "misspelt":
    case "foreignKey":
      return t`${product} has no setting \`${written}\`. Did you mean ${choices(nameOf)}?`;
    case "misplaced":
      return blockOf(first) === ""
        ? t`${product} has no setting \`${written}\` in this block. Move it to the top level.`
        : t`${product} has no setting \`${written}\` here. It belongs in ${choices(blockOf)}.`;
    case "removed":
      return t`${product} no longer has \`${written}\`, and won't start with it. Use \`${first}\`.`;
    case "unknown":
      return t`\`${written}\` isn't a known setting of ${product} in this place. Check it against the documentation of your version.`;
  }
}
