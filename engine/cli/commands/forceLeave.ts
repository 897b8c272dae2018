/**
 * `lanekeeper force-leave`: prints the command for one member or for each failed client, or a script for each side.
 * Exit codes: 0 written, 1 no member may be removed, 2 wrong use.
 */
import { existsSync } from "node:fs";
import { quoteIfNeeded } from "../../base/shell.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { t, textOf } from "../../base/message.ts";
import { placed, type Roster } from "../../remediate/firewall/roster.ts";
import {
  membersAgainstRest,
  splitMembers,
  type SideKey,
  type SidesRule,
} from "../../diagnose/census/sides.ts";
import { namesText, unreadRows } from "../../remediate/firewall/refusal.ts";
import { RUN } from "../../diagnose/model/checks.ts";
import { RING_WAY } from "../../diagnose/steps/steps.ts";
import { forceLeaveFiles } from "../../remediate/forceLeave/forceLeaveScript.ts";
import { notForTestCluster, requestForceLeave } from "../../remediate/forceLeave/leaveRequest.ts";
import { LEAVE_FORMATS, type LeaveFormat } from "../../remediate/forceLeave/leaveFormats.ts";
import { generatedFilesIn } from "../../io/files/generatedFiles.ts";
import { writeFiles } from "../../io/files/writeFiles.ts";
import { parseFilter } from "../../view/members/filter.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import {
  forgottenText,
  readRoster,
  readSides,
  withNamedSource,
  withSources,
  type RosterOptions,
  type RosterSource,
} from "../input/rosterSource.ts";
import { clusterNames } from "../../service/watch/namedClusters.ts";
import { warn } from "../../io/log.ts";
import { exitWith, type CommandProblem } from "../terminal.ts";
import { Option, type Command } from "commander";
import {
  apiOptions,
  askServersOption,
  bothSidesOptions,
  cidrOption,
  onePoolOption,
  SAME_AS_FROM,
} from "../options.ts";
import { verbatim } from "../secretGuard.ts";
import { forceLeaveMember } from "./forceLeaveMember.ts";

export interface ForceLeaveOptions extends Omit<RosterOptions, "from"> {
  /** One source, or one of each side. Not needed if an API is asked. */
  readonly from?: readonly string[];
  readonly a?: string;
  readonly b?: string;
  readonly assign: readonly string[];
  readonly failed?: boolean;
  readonly filter?: string;
  readonly format?: LeaveFormat;
  readonly output?: string;
  readonly batchSize: string;
  readonly pause: string;
}

export function addCommand(program: Command): void {
  apiOptions(bothSidesOptions(program.command("force-leave")))
    .description(
      "print the commands that remove failed members, or a script for each of two sides; runs none",
    )
    .argument("[name]", "the failed member; leave it out with --failed, --a and --b, or --filter")
    .argument("[source...]", SAME_AS_FROM)
    .addOption(
      new Option("--failed", "print one command for each failed client, by datacenter").conflicts([
        "a",
        "b",
        "filter",
        "format",
        "output",
      ]),
    )
    .addOption(cidrOption("with --failed and a gossip address: IP ranges of members that may be asked too"))
    .addOption(askServersOption())
    .addOption(onePoolOption())
    .option("--a <side>", "side A: a datacenter, IP ranges, or names such as 'dev-*'")
    .option("--b <side>", "side B, in the same way")
    .option(
      "--filter <filter>",
      "instead of naming sides: force-leave the members that match, such as 'state:failed dc:dc2'",
    )
    .addOption(
      new Option("--format <format>", "format of the commands (default: fits the product)").choices([
        ...LEAVE_FORMATS,
      ]),
    )
    .option("-o, --output <folder>", "folder for one script per side (default: print them)")
    .option("--batch-size <number>", "members to force-leave before each pause", "5")
    .option("--pause <seconds>", "length of each pause, in seconds", "10")
    .action(async (name: string | undefined, sources: string[], options: ForceLeaveOptions) => {
      process.exitCode = await runForceLeave(name === undefined ? [] : [name, ...sources], options);
    });
}

async function runForceLeave(words: readonly string[], given: ForceLeaveOptions): Promise<number> {
  if (given.failed === true) return cleanUp(words, given);

  // Only --failed needs to know the servers, to tell them from clients.
  const { askServers: _askServers, ...options } = given;
  const isScript = (given.a ?? given.b ?? given.filter) !== undefined;
  const [name, ...sources] = words;
  if (isScript) return withNamedSource(await withSources(words, options), forceLeave);
  if (name === undefined || !(await areSources(sources, given)))
    return exitWith(
      2,
      `name one member, and then a named cluster, a URL, HOST:PORT or an existing file: ${FOR_ONE}. For more members, use --failed, or --a and --b`,
    );
  if ((given.output ?? given.format) !== undefined)
    return exitWith(
      2,
      `--output and --format are for scripts. Leave them out, or use --filter ${quoteIfNeeded(name)}`,
    );
  return withNamedSource(await withSources(sources, options), (each) => forceLeaveMember(name, each));
}

async function cleanUp(words: readonly string[], given: ForceLeaveOptions): Promise<number> {
  if (!(await areSources(words, given)))
    return exitWith(
      2,
      `--failed takes a named cluster, a URL or HOST:PORT, and no names of members. For one member, use ${FOR_ONE}`,
    );

  const { forceLeaveFailed } = await import("./forceLeaveFailed.ts");
  return withNamedSource(await withSources(words, given), forceLeaveFailed);
}

/** After `force-leave n1 n2`, n2 must not be looked up as a host. */
async function areSources(words: readonly string[], options: ForceLeaveOptions): Promise<boolean> {
  const others = words.filter((word) => !/:|^-$/.test(word) && !existsSync(word));
  const names = others.length === 0 ? [] : await clusterNames(options);
  return others.every((word) => names.includes(word));
}

const FOR_ONE = "`lanekeeper force-leave NAME [SOURCE]`";

export async function forceLeave(options: ForceLeaveOptions): Promise<number> {
  const batchSize = Number(options.batchSize);
  const pauseSeconds = Number(options.pause);
  if (!Number.isInteger(batchSize) || batchSize < 1)
    return exitWith(2, "--batch-size needs a number above 0");
  if (!Number.isInteger(pauseSeconds) || pauseSeconds < 0)
    return exitWith(2, "--pause needs a number of seconds");

  const source = await readSource(options);
  if (!source.ok) return exitWith(2, source.error);

  const { roster, view } = source.value;
  if (roster.kind === "ring") return exitWith(1, RING_WAY);
  if (roster.exceededLimit !== undefined)
    warn(t`note: ${roster.exceededLimit.message} These commands don't force-leave those: ${RUN.allNames}`);
  else if (roster.isPartial === true)
    warn(
      t`note: ACLs hide members from this list, and these commands don't force-leave hidden members: ${RUN.allNames}`,
    );
  const unread = unreadRows(roster);
  if (unread !== undefined) return exitWith(1, t`${unread.message} ${unread.advice}`);

  const sides = sidesRule(roster, view, options);
  if (!sides.ok) return exitWith(sides.error.code, sides.error.text);
  const split = splitMembers(roster.members, sides.value);
  const undecided = [...split.unassigned, ...split.contested];
  if (undecided.length > 0)
    return exitWith(
      1,
      t`These have no side: ${namesText(undecided)}. ${forgottenText(undecided)}Name one with --assign NAME=a, NAME=b or NAME=apart.`,
    );
  const isOneSided = options.filter !== undefined;
  const empty = (["a", "b"] as const).find((key) => split[key].length === 0);
  if (empty !== undefined) return exitWith(1, emptyText(isOneSided, empty, sides.value[empty].name));

  const { plan, sets, obstacle } = requestForceLeave(source.value, sides.value, { batchSize, pauseSeconds });
  for (const { sideName, targets, refused } of sets) {
    warn(
      `${plan.isCleanUp ? roster.name : sideName}: ${targets.length} to force-leave, ${refused.length} left out`,
    );
    for (const { name, reason } of refused.slice(0, 20)) warn(`  left out: ${name}: ${textOf(reason)}`);
  }
  if (obstacle !== "") return exitWith(1, obstacle);

  // The notes are at the top of each script too, but a script that goes into a file may be run unread.
  const forTestCluster = roster.testCluster === undefined ? [] : [notForTestCluster(roster.testCluster)];
  for (const note of new Set([...forTestCluster, ...plan.notes])) warn(note);
  if (isOneSided && split.b.length === 1) warn(`note: for one member, ${FOR_ONE} prints just the command`);

  const files = sets.map((set) => forceLeaveFiles(plan, set, options.format));
  if (options.output === undefined) {
    for (const [{ name, text }] of files)
      process.stdout.write(verbatim(`${files.length > 1 ? `# ---- ${name}\n` : ""}${text}`));
  } else {
    const outputs = generatedFilesIn(options.output, files.flat());
    const written = writeFiles(outputs, { createFolders: true });
    if (!written.ok) return exitWith(2, written.error.message);
    warn(`wrote ${outputs.map(({ path }) => path).join(", ")}`);
  }

  return sets.some(({ targets }) => targets.length > 0) ? 0 : 1;
}

async function readSource(options: ForceLeaveOptions): Promise<Result<RosterSource, string>> {
  const { from: [first, ...others] = [], ...access } = options;
  const source = await readRoster(first === undefined ? access : { ...access, from: first });
  if (!source.ok) return source;
  const rosters: Roster[] = [];
  for (const from of others) {
    const other = await readRoster({ ...access, from });
    if (!other.ok) return other;
    rosters.push(other.value.roster);
  }
  return ok({ ...source.value, roster: placed(source.value.roster, rosters) });
}

/** An empty side is refused: after a mistyped name, every other member would be force-left. */
function emptyText(isOneSided: boolean, side: SideKey, name: string): string {
  if (!isOneSided) return `side "${name}" has no members; \`lanekeeper observe\` shows the datacenters`;
  return side === "b"
    ? `no member matches "${name}"; write a condition like state:failed`
    : `all members match "${name}", so no member would be left to run the commands`;
}

/** The two named sides, or the members that match `--filter` against all others. */
function sidesRule(
  roster: Roster,
  view: PoolView | undefined,
  options: ForceLeaveOptions,
): Result<SidesRule, CommandProblem> {
  const wrong = (text: string): Result<never, CommandProblem> => fail({ code: 2, text });
  const { a, b, filter: text } = options;
  if (text === undefined) {
    if (a === undefined || b === undefined)
      return wrong("name both sides with --a and --b, or members with --filter");
    return readSides(roster, { a, b, assign: options.assign });
  }

  if (view === undefined)
    return wrong(
      `--filter needs a live pool. With a file, name one member (${FOR_ONE}), or the sides with --a and --b`,
    );
  const filter = parseFilter(text);
  const [problem] = filter.problems;
  if (problem !== undefined) return wrong(`--filter: ${problem}`);
  if (filter.isEmpty) return wrong("--filter is empty");

  return ok(
    membersAgainstRest(
      text,
      roster.members.map(({ id }) => id).filter((id) => filter.matches(view, id)),
    ),
  );
}
