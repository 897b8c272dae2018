/** Tells the user how to get the joins checked that the files alone don't show. */
import { t } from "../../base/message.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { gapsOf, type LintCoverage } from "../coverage.ts";
import { folderOf, KUSTOMIZATION } from "../fileNames.ts";
import type { Fleet } from "../model/fleet.ts";

const COMMANDS_MAX = 6;

/** The one command that would check the rest, if there is one. */
export function renderAdvice(coverage: LintCoverage, fleet: Fleet, command: "lint" | "rehearse"): string[] {
  const gaps = gapsOf(coverage).filter(({ isSkipped }) => isSkipped !== true);
  const paths = [...new Set(gaps.map(({ at }) => at.path))];
  const renderers = [
    ...new Set(paths.flatMap((path) => rendererOf(fleet.shownPath(path), fleet.text(path)) ?? [])),
  ];
  // All outputs go to one run, because a merge shows only between them.
  const pipes = renderers.slice(0, COMMANDS_MAX).map((renderer) => `<(${renderer})`);
  if (renderers.length > COMMANDS_MAX) pipes.push("…");
  if (renderers.length === 0 && paths.some((path) => /\.(?:tf|tftpl|tfvars)$/.test(path)))
    pipes.push(...plansOf(coverage));
  return pipes.length === 0 ? [] : [t`To check the rest: ${`lanekeeper ${command} ${pipes.join(" ")}`}`];
}

/** One plan for each environment that Terraform's files name. A single one has nothing to merge with. */
function plansOf({ terraformEnvironments: names }: LintCoverage): string[] {
  return names.length < 2
    ? []
    : names.map((name) => `${name}=<(terraform show -json ${name.toUpperCase()}_PLAN)`);
}

/** The command that prints the file's settings as an agent gets them. */
function rendererOf(path: string, text: string): string | undefined {
  const file = quoteIfNeeded(path);
  const folder = quoteIfNeeded(folderOf(path) || ".");
  if (KUSTOMIZATION.test(path)) return `kustomize build ${folder}`;
  if (/(?:^|\/)main\.jsonnet$/.test(path)) return `tk show --dangerous-allow-redirect ${folder}`;
  if (path.endsWith(".libsonnet")) return "tk show --dangerous-allow-redirect ENVIRONMENT";
  if (path.endsWith(".jsonnet")) return `jsonnet ${file}`;
  const chart = /^(?:(.*)\/)?templates\//.exec(path);
  if (chart !== null && /\.(?:Values|Release)\b/.test(text))
    return `helm template ${quoteIfNeeded(chart[1] ?? ".")}`;
  if (!/\.ya?ml$/.test(path)) return undefined;
  if (/^services:/m.test(text))
    return /\$[{\w]|^ *(?:extends|include):/m.test(text) ? `docker compose -f ${file} config` : undefined;
  if (/^releases:/m.test(text)) return `helmfile -f ${file} template`;
  if (/^kind: *(?:HelmRelease|Application)/m.test(text)) return "kubectl get cm,sts,deploy,ds,svc -A -o yaml";
  return /values[^/]*$|(?:^|\/)values\//.test(path) ? `helm template RELEASE CHART -f ${file}` : undefined;
}
