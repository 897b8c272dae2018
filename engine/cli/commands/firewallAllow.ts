/** `lanekeeper firewall --allow`: prints the ports that a cluster needs, and the rules that open them. */
import { existsSync } from "node:fs";
import { paragraph, script, table, title, warning, type Document } from "../../base/document.ts";
import { t } from "../../base/message.ts";
import { fail, type Result } from "../../base/result.ts";
import { toTerminal } from "../../base/terminal.ts";
import { generatedFilesIn } from "../../io/files/generatedFiles.ts";
import { writeFiles } from "../../io/files/writeFiles.ts";
import { addressTowards } from "../../io/network/transport/addresses.ts";
import type { GossipProduct } from "../../lint/model/agent.ts";
import {
  allowSheet,
  type AllowSheet,
  type HostAcceptRules,
} from "../../remediate/firewall/allow/allowSheet.ts";
import { liveSheet, type Wanted } from "../../remediate/firewall/allow/liveSheet.ts";
import { parseSources } from "../../remediate/firewall/allow/sources.ts";
import { commentText, fingerprint } from "../../remediate/firewall/plainText.ts";
import { parsePath } from "../../view/kinds/closedPath.ts";
import { ALLOW_FORMATS } from "../../view/separation/commandSheet.ts";
import { hasOpenRunbook } from "../../service/advice/openRunbook.ts";
import { readCluster, type ReadClusterOptions } from "../input/readCluster.ts";
import { sourcesOf } from "../input/rosterSource.ts";
import { warn } from "../../io/log.ts";
import { exitWith, terminalOf, type CommandProblem } from "../terminal.ts";

export interface AllowOptions extends ReadClusterOptions {
  readonly allowFrom?: readonly string[];
  readonly only?: string;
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
  const only = options.only === undefined ? undefined : parsePath(options.only);
  if (only?.ok === false) return exitWith(2, `--only: ${only.error}`);
  const sheet = await readSheet(options, { sources: sources.value, only: only?.value, format });
  if (!sheet.ok) return exitWith(sheet.error.code, sheet.error.text);

  if (await hasOpenRunbook())
    warn(t`./unmix has an open runbook. If it is about this cluster, finish it before you open ports.`);

  const { groups } = sheet.value;
  if (output !== undefined) {
    const files = generatedFilesIn(output, groups.flatMap(filesOf));
    const written = writeFiles(files, { createFolders: true });
    if (!written.ok) return exitWith(2, written.error.message);
    warn(`wrote ${files.map(({ path }) => path).join(", ")}`);
  }

  const blocksOf = process.stdout.isTTY ? rulesToRead : scriptsToRun;
  const document = [
    ...documentOf(sheet.value, output === undefined ? blocksOf(groups) : []),
    paragraph(
      format === undefined
        ? t`For the rules, add --format ${FORMATS}.`
        : t`For another firewall, use --format ${FORMATS}.`,
    ),
  ];
  process.stdout.write(toTerminal(document, terminalOf(process.stdout)));
  return 0;
}

async function readSheet(options: AllowOptions, wanted: Wanted): Promise<Result<AllowSheet, CommandProblem>> {
  const paths = sourcesOf(options);
  if (paths.length > 0 && paths.every((path) => existsSync(path))) {
    if (wanted.only !== undefined) return fail({ code: 2, text: t`--only needs a live cluster.` });

    const { readConfigLayout } = await import("../input/configLayout.ts");
    const layout = await readConfigLayout(paths, wanted.sources, options.product);
    const sheet = layout.ok ? allowSheet(layout.value, wanted.sources, wanted.format) : layout;
    return sheet.ok ? sheet : fail({ code: 2, text: sheet.error });
  }

  const cluster = await readCluster(options);
  if (!cluster.ok) return fail({ code: 2, text: cluster.error });
  const sheet = await liveSheet({ ...cluster.value, addressTowards }, wanted);
  return sheet.ok ? sheet : fail({ code: sheet.error.isRefused ? 1 : 2, text: sheet.error.text });
}

function documentOf({ summary, table: ports, warnings, notes }: AllowSheet, rules: Document): Document {
  return [
    title(summary),
    ports === undefined
      ? []
      : table(
          ports.head.map((name) => name.toUpperCase()),
          ports.rows,
        ),
    warning(...warnings),
    ...rules,
    paragraph(...notes),
  ];
}

/** The bare rules of each kind of host. Their script is many times as long, and would scroll them off the screen. */
function rulesToRead(groups: readonly HostAcceptRules[]): Document {
  if (groups.length === 0) return [];
  return [
    ...groups.map(({ where, plain }) => [
      title(`${where}:`),
      ...plain.flatMap(({ place, lines }) => [paragraph(place && `${place}:`), script(lines, "text")]),
    ]),
    paragraph(
      t`To apply these rules safely, add \`-o FOLDER\`, and run the scripts that it writes. They check that no other rule still drops the packets, and each has its undo.`,
    ),
  ];
}

function scriptsToRun(groups: readonly HostAcceptRules[]): Document {
  return groups.flatMap(({ where, lines, undo }) => [
    [title(`${where}:`), script(lines)],
    [paragraph(t`To undo that:`), script(undo)],
  ]);
}

/**
 * `allow-fra-servers.sh` and its undo. Their first comment marks them as generated. The undo's name has a fingerprint,
 * so that new rules don't overwrite the undo of older ones that are still in place.
 */
function filesOf({ name: hosts, where, lines, undo }: HostAcceptRules): { name: string; text: string }[] {
  const undoName = `undo-${hosts}-${fingerprint(undo.join())}.sh`;
  const about = `Lanekeeper rule set that opens ports. ${commentText(where)}.`;
  const textOf = (comment: string, commands: readonly string[]): string =>
    `${["#!/bin/sh", `# ${comment}`, "set -e", ...commands].join("\n")}\n`;

  return [
    { name: `allow-${hosts}.sh`, text: textOf(`${about} To undo it, run ${undoName}.`, lines) },
    { name: undoName, text: textOf(`Removes the ${about}`, undo) },
  ];
}
