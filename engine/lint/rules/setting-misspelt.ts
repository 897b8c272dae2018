/** GM308: a name that isn't in the table of settings. */
import { either, msg, t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { wrongNameFixes } from "../fixes/moveSetting.ts";
import { keyLocation, writtenName, type Agent } from "../model/agent.ts";
import type { Rule, RuleReport, Texts } from "../rule.ts";
import { decidesPool, ruleOfName, wrongNamesOf, type WrongName } from "../settings/names.ts";
import { blockOf, nameOf } from "../settings/setting.ts";
import { SETTINGS } from "../settings/table.ts";
import { dependsOnVersion } from "../settings/versionBranches.ts";

export const settingMisspelt: Rule = {
  code: "GM308",
  id: "setting-misspelt",
  summary: msg`A setting is misspelled, in the wrong block, or unknown`,
  severity: "error",
  scope: "agent",
  *check(agent, texts) {
    yield* wrongNames(agent, texts);
    yield* namesOfOlderVersions(agent);
  },
};

function* wrongNames(agent: Agent, texts: Texts): Iterable<RuleReport> {
  const { product, isClosed } = agent;
  const { name } = PRODUCTS[product];

  for (const wrong of wrongNamesOf(agent)) {
    if (ruleOfName(product, wrong) !== "setting-misspelt") continue;
    const at = keyLocation(wrong.assignment);

    // Any other name may be right for an agent that is newer than the table.
    const isSure = wrong.kind === "misspelt" && decidesPool(product, wrong);
    if (!isSure && dependsOnVersion(texts.text(at.path), at.span)) {
      const message = t`Current versions of ${name} have no \`${writtenName(wrong.assignment)}\` here. The template writes it only for some versions.`;
      yield { at, severity: "information", message };
      continue;
    }

    yield {
      at,
      severity: isSure && isClosed ? "error" : "warning",
      message: messageOf(wrong, name),
      ...wrongNameFixes(wrong, agent, texts),
    };
  }
}

/** Only information, because the files don't show the agent's version. */
function* namesOfOlderVersions({ product, settings }: Agent): Iterable<RuleReport> {
  for (const setting of settings.all) {
    const { lastVersion } = SETTINGS[product].get(setting.key) ?? {};
    if (lastVersion === undefined || setting.from !== "file") continue;
    yield {
      at: keyLocation(setting),
      severity: "information",
      message: t`${PRODUCTS[product].name} ${lastVersion} is the last version with \`${writtenName(setting)}\`. Later ones won't start with it.`,
    };
  }
}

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
