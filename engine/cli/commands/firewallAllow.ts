/** `lanekeeper firewall --allow`: prints the ports that a cluster needs, and the rules that open them. */
import { existsSync } from "node:fs";
import { paragraph, script, table, title, warning, type Document } from "../../base/document.ts";
import { t } from "../../base/message.ts";
import { fail, type Result } from "../../base/result.ts";
import { toTerminal } from "../../base/terminal.ts";
import { generatedFilesIn } from "../../io/files/generatedFiles.ts";
import { writeFiles } from "../../io/files/writeFiles.ts";
import type { GossipProduct } from "../../lint/model/agent.ts";
import { allowSheet, type AllowSheet, type HostRules } from "../../remediate/firewall/allow/allowSheet.ts";
import type { AllowedSources, Layout } from "../../remediate/firewall/allow/layout.ts";
import { liveLayout } from "../../remediate/firewall/allow/liveLayout.ts";
import { parseSources } from "../../remediate/firewall/allow/sources.ts";
import { commentText, fingerprint } from "../../remediate/firewall/plainText.ts";
import { ALLOW_FORMATS } from "../../view/commandSheet.ts";
import { hasOpenRunbook } from "../input/openRunbook.ts";
import { readCluster, type ClusterOptions } from "../input/readCluster.ts";
import { sourcesOf } from "../input/rosterSource.ts";
import { exitWith, terminalOf, warn, type CommandProblem } from "../terminal.ts";

export interface AllowOptions extends ClusterOptions {
  readonly allowFrom?: readonly string[];
  readonly product?: GossipProduct;
  /** Undefined if only the table is wanted. */
  readonly firewallFormat: string | undefined;
  readonly output?: string;
}

const FORMATS = ALLOW_FORMATS.join("|");

export async function firewallAllow(options: AllowOptions): Promise<number> {
  const { firewallFormat, output, allowFrom = [] } = options;
  const format = ALLOW_FORMATS.find((id) => id === firewallFormat);
  if (format === undefined && (firewallFormat ?? output) !== undefined)
    return exitWith(2, t`--allow writes rules for a host's firewall. Use --format ${FORMATS}.`);

  const sources = parseSources(allowFrom);
  if (!sources.ok) return exitWith(2, `--allow-from: ${sources.error}`);
  const layout = await readLayout(options, sources.value);
  if (!layout.ok) return exitWith(layout.error.code, layout.error.text);
  const sheet = allowSheet(layout.value, sources.value, format);
  if (!sheet.ok) return exitWith(2, sheet.error);

  if (await hasOpenRunbook())
    warn(t`./unmix has an open runbook. If it is about this cluster, finish it before you open ports.`);

  const { groups } = sheet.value;
  if (output !== undefined) {
    const files = generatedFilesIn(output, groups.flatMap(filesOf));
    const written = writeFiles(files, { createFolders: true });
    if (!written.ok) return exitWith(2, written.error.message);
    warn(`wrote ${files.map(({ path }) => path).join(", ")}`);
  }

  const document = [
    ...documentOf({ ...sheet.value, groups: output === undefined ? groups : [] }),
    paragraph(
      format === undefined
        ? t`For the rules, add --format ${FORMATS}.`
        : t`For another firewall, use --format ${FORMATS}.`,
    ),
  ];
  process.stdout.write(toTerminal(document, terminalOf(process.stdout)));
  return 0;
}

async function readLayout(
  options: AllowOptions,
  sources: AllowedSources,
): Promise<Result<Layout, CommandProblem>> {
  const paths = sourcesOf(options);
  if (paths.length > 0 && paths.every((path) => existsSync(path))) {
    const { readConfigLayout } = await import("../input/configLayout.ts");
    const layout = await readConfigLayout(paths, sources, options.product);
    return layout.ok ? layout : fail({ code: 2, text: layout.error });
  }

  const cluster = await readCluster(options);
  if (!cluster.ok) return fail({ code: 2, text: cluster.error });
  const layout = liveLayout(cluster.value.whole, cluster.value.report, sources);
  return layout.ok ? layout : fail({ code: 1, text: layout.error });
}

function documentOf({ summary, table: ports, warnings, groups, notes }: AllowSheet): Document {
  return [
    title(summary),
    table(
      ports.head.map((name) => name.toUpperCase()),
      ports.rows,
    ),
    warning(...warnings),
    ...groups.flatMap(({ where, lines, undo }) => [
      [title(`${where}:`), script(lines)],
      [paragraph(t`To undo that:`), script(undo)],
    ]),
    paragraph(...notes),
  ];
}

/**
 * `allow-fra-servers.sh` and its undo. Their first comment marks them as generated. The undo's name has a fingerprint,
 * so that new rules don't overwrite the undo of older ones that are still in place.
 */
function filesOf({ datacenter, role, where, lines, undo }: HostRules): { name: string; text: string }[] {
  const hosts = datacenter === "" ? role : `${encodeURIComponent(datacenter)}-${role}`;
  const undoName = `undo-${hosts}-${fingerprint(undo.join())}.sh`;
  const about = `Lanekeeper rule set that opens ports. ${commentText(where)}.`;
  const textOf = (comment: string, commands: readonly string[]): string =>
    `${["#!/bin/sh", `# ${comment}`, "set -e", ...commands].join("\n")}\n`;

  return [
    { name: `allow-${hosts}.sh`, text: textOf(`${about} To undo it, run ${undoName}.`, lines) },
    { name: undoName, text: textOf(`Removes the ${about}`, undo) },
  ];
}
