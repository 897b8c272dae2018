/** GM308: a name that isn't in the table of settings. */
import { either, msg, t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { wrongFlagFix, wrongNameFixes } from "../fixes/moveSetting.ts";
import { keyLocation, programName, writtenName, type Agent } from "../model/agent.ts";
import type { Location } from "../model/source.ts";
import type { Rule, RuleReport, Texts } from "../rule.ts";
import { flagOf, meantFlag } from "../settings/flags.ts";
import { decidesPool, ruleOfName, wrongNamesOf, type WrongName } from "../settings/names.ts";
import { blockOf, nameOf } from "../settings/setting.ts";
import { refusesUnknownName } from "../settings/strictness.ts";
import { SETTINGS } from "../settings/table.ts";
import { dependsOnVersion } from "../settings/versionBranches.ts";
import { droppedNames, droppedReport, isOlderThanTable } from "../settings/versions.ts";
import { WRONG_FLAG } from "../sources/commandLine.ts";

export const settingMisspelt: Rule = {
  code: "GM308",
  id: "setting-misspelt",
  summary: msg`A setting or flag is misspelled, in the wrong block, or unknown`,
  severity: "error",
  scope: "agent",
  *check(agent, texts) {
    yield* wrongNames(agent, texts);
    yield* namesOfOlderVersions(agent);
    yield* wrongFlags(agent, texts);
  },
};

function* wrongNames(agent: Agent, texts: Texts): Iterable<RuleReport> {
  const { product, isClosed } = agent;
  const name = programName(agent);

  for (const wrong of wrongNamesOf(agent)) {
    if (ruleOfName(product, wrong) !== "setting-misspelt") continue;
    const at = keyLocation(wrong.assignment);

    // The versions for which a template writes a name may have it, but no version has `datacentre`.
    const isPoolTypo = wrong.kind === "misspelt" && decidesPool(product, wrong);
    if (!isPoolTypo && dependsOnVersion(texts.text(at.path), at.span)) {
      yield versionReport(at, writtenName(wrong.assignment), name);
      continue;
    }

    // A role or a module may convert the name before the agent reads it.
    const isRead = wrong.assignment.isVerbatim === true || (isPoolTypo && isClosed);
    yield {
      at,
      severity: isRead && stopsAgent(wrong, agent) ? "error" : "warning",
      message: messageOf(wrong, name),
      ...wrongNameFixes(wrong, agent, texts),
    };
  }
}

/** Other kinds of names may be right for an agent that is newer than the table. */
function stopsAgent({ kind, assignment }: WrongName, agent: Agent): boolean {
  const isKnownSetting = kind === "misspelt" || kind === "misplaced" || kind === "removed";
  return isKnownSetting && !isOlderThanTable(agent) && refusesUnknownName(agent.product, assignment.key);
}

function* namesOfOlderVersions(agent: Agent): Iterable<RuleReport> {
  for (const dropped of droppedNames(agent)) {
    const successor = SETTINGS[agent.product].get(dropped.setting.key)?.replacedBy;
    const advice = successor === undefined ? t`Remove it.` : t`Move it into \`${blockOf(successor)}\`.`;
    yield droppedReport(agent, dropped, t`with \`${writtenName(dropped.setting)}\` here. ${advice}`);
  }
}

function* wrongFlags(agent: Agent, texts: Texts): Iterable<RuleReport> {
  const { product, settings } = agent;
  const { name } = PRODUCTS[product];
  const severity = isOlderThanTable(agent) ? "warning" : "error";

  for (const wrong of settings.history(WRONG_FLAG)) {
    const { written } = wrong;
    const at = keyLocation(wrong);
    const meant = meantFlag(product, written.slice(1));
    const isRemoved = flagOf(product, written.slice(1)) !== undefined;

    if (dependsOnVersion(texts.text(at.path), at.span)) yield versionReport(at, written, name);
    else if (meant === undefined)
      yield {
        at,
        severity: "warning",
        message: t`\`${written}\` isn't a known flag of ${name}. Check it against \`${product} agent -help\`.`,
      };
    else if (isRemoved)
      yield {
        at,
        severity,
        message: t`Current versions of ${name} no longer have \`${written}\`. Use \`-${meant}\`.`,
      };
    else
      yield {
        at,
        severity,
        message: t`${name} has no flag \`${written}\`. Did you mean \`-${meant}\`?`,
        ...wrongFlagFix(wrong, product, meant, texts),
      };
  }
}

function versionReport(at: Location, written: string, product: string): RuleReport {
  const message = t`Current versions of ${product} have no \`${written}\` here. The template writes it only for some versions.`;
  return { at, severity: "information", message };
}

function messageOf({ kind, assignment, meant, opposite = "" }: WrongName, product: string): string {
  const written = writtenName(assignment);
  const [first = ""] = meant;
  const choices = (partOf: (path: string) => string) =>
    either(meant.slice(0, 4).map((path) => `\`${partOf(path)}\``));

  switch (kind) {
    case "misspelt":
    case "similar":
    case "foreignKey":
      return t`${product} has no setting \`${written}\`. Did you mean ${choices(nameOf)}?`;
    case "misplaced":
      return blockOf(first) === ""
        ? t`${product} has no setting \`${written}\` in this block. Move it to the top level.`
        : t`${product} has no setting \`${written}\` here. It belongs in ${choices(blockOf)}.`;
    case "removed":
      return t`${product} no longer has \`${written}\`, and won't start with it. Use \`${first}\`.`;
    case "opposite":
      return t`${product} has no setting \`${written}\`. It has \`${opposite}\`, which means the opposite.`;
    case "unknown":
      return t`\`${written}\` isn't a known setting of ${product} in this place. Check it against the documentation of your version.`;
  }
}
