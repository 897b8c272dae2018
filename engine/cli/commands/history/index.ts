/**
 * `lanekeeper history CLUSTER`: prints the journal that a cluster's watchers have written. It contacts nobody, and judges
 * nothing. Exit codes: 0 printed, 2 wrong use, or no such cluster or incident.
 */
import { InvalidArgumentError, type Command } from "commander";
import { once } from "node:events";
import { jsonText } from "../../../base/json.ts";
import { msg, t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { toTerminal } from "../../../base/terminal.ts";
import { isoMs, parseGoDurationMs, utcMs } from "../../../base/time.ts";
import { JOURNAL_MS, nowIn, type JournalLog } from "../../../incidents/past/journalLog.ts";
import { hasId } from "../../../incidents/past/pastIncidents.ts";
import { incidentDocument, incidentMarkdown } from "../../../incidents/past/pastWords.ts";
import { readJournal } from "../../../incidents/past/readJournal.ts";
import { streams, warn } from "../../../io/log.ts";
import { clustersFolder, storedNames } from "../../../service/state/folderIndex.ts";
import { readWatchersLog } from "../../../service/state/historyFolder.ts";
import { compareNames } from "../../../view/text/nameOrder.ts";
import { findKept, parseDuration, type KeptOptions } from "../../input/keptArguments.ts";
import { clustersFileOption, formatOption, stateDirOption } from "../../options.ts";
import { exitWith, terminalOf } from "../../terminal.ts";
import { historyLines, momentWithDay, type ShownPast } from "./historyLines.ts";

interface HistoryOptions extends KeptOptions {
  readonly all?: boolean;
  readonly since?: Moment;
  readonly until?: Moment;
  readonly incident?: string;
  readonly format: "text" | "json" | "markdown";
  readonly verbose?: boolean;
}

type Moment = { readonly agoMs: number } | { readonly atMs: number; readonly isDay: boolean };

/** Output is written in parts of this many characters, since a week of events has tens of millions. */
const PART_LENGTH = 65_536;

/** It needs much of the engine, for the form of `observe`'s events. */
const loadJson = () => import("./historyJson.ts");

export function addCommand(program: Command): void {
  program
    .command("history")
    .argument("[cluster]", "a cluster's name, or one of its watcher's addresses")
    .description("list a cluster's incidents and elections, and the times in which nobody watched it")
    .option("--all", "list every cluster that a watcher has stored")
    .option(
      "--since <time>",
      "where to begin, such as 12h or 2027-01-08 (default: 7d, all that is kept)",
      parseMoment,
    )
    .option("--until <time>", "where to end, such as 2h or '2027-01-08 18:00' (default: now)", parseMoment)
    .option("--incident <id>", "print one incident, from its first sign to its end")
    .option("--verbose", "also list the members' events")
    .addOption(formatOption(["text", "json", "markdown"]))
    .addOption(stateDirOption())
    .addOption(clustersFileOption())
    .action(async (cluster: string | undefined, options: HistoryOptions) => {
      const printed = await printHistory(cluster, options);
      process.exitCode = printed.ok ? 0 : exitWith(2, printed.error);
    });
}

const LOCAL_TIME = /^(\d{4})-(\d\d)-(\d\d)(?:[T ](\d\d):(\d\d)(?::(\d\d))?)?$/;

/** A duration before now, a date or time in the reader's zone, or a time with its zone. */
function parseMoment(text: string): Moment {
  const exactMs = isoMs(text.replace(" ", "T").replace(/(T\d\d:\d\d)(?=Z|[+-])/, "$1:00"));
  if (exactMs !== undefined) return { atMs: exactMs, isDay: false };

  const local = LOCAL_TIME.exec(text);
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = (local ?? [])
    .slice(1)
    .map((part: string | undefined) => Number(part ?? 0));
  if (utcMs([year, month, day], [hour, minute, second]) !== undefined)
    return {
      atMs: new Date(year, month - 1, day, hour, minute, second).getTime(),
      isDay: local?.[4] === undefined,
    };

  if (/^[\d.]+d/.test(text) || parseGoDurationMs(text) !== undefined) return { agoMs: parseDuration(text) };
  throw new InvalidArgumentError(
    "Give a duration such as 12h or 2d, or a time such as 2027-01-08 or '2027-01-08 18:00'.",
  );
}

async function printHistory(
  cluster: string | undefined,
  options: HistoryOptions,
): Promise<Result<void, string>> {
  const { all = false, incident, format } = options;
  if (cluster === undefined ? !all && incident === undefined : all)
    return fail(t`name one cluster, or give --all`);
  if (format === "markdown" && incident === undefined) return fail(t`--format markdown needs --incident ID`);

  const root = clustersFolder(options.stateDir);
  const names = cluster === undefined ? storedNames(root).sort(compareNames) : [cluster];
  if (names.length === 0)
    return fail(t`${root} has no cluster. For a watcher with another folder, add its --state-dir.`);
  if (incident !== undefined) return printIncident(names, incident, options);

  for (const [at, name] of names.entries()) {
    const log = await logOf(name, options);
    const shown = log.ok ? pastOf(name, log.value, options) : log;
    if (!shown.ok) return shown;

    const { verbose = false } = options;
    if (format === "json") await print((await loadJson()).historyJson(shown.value, verbose));
    else await print(historyLines(shown.value, verbose), all ? `${at === 0 ? "" : "\n"}== ${name} ==\n` : "");
  }
  return ok(undefined);
}

async function logOf(cluster: string, options: KeptOptions): Promise<Result<JournalLog, string>> {
  const kept = await findKept(cluster, options);
  return kept.ok ? readWatchersLog(kept.value.folder) : kept;
}

function pastOf(
  cluster: string,
  log: JournalLog,
  { since, until }: Partial<HistoryOptions>,
): Result<ShownPast, string> {
  const nowMs = nowIn(log, Date.now());
  const msOf = (moment: Moment): number => ("agoMs" in moment ? nowMs - moment.agoMs : moment.atMs);
  const wantedMs = msOf(since ?? { agoMs: JOURNAL_MS });
  if (wantedMs < nowMs - JOURNAL_MS) warn(t`only the last seven days are kept`);

  const fromMs = Math.max(wantedMs, nowMs - JOURNAL_MS);
  const toMs =
    until === undefined
      ? nowMs
      : Math.min(nowMs, "isDay" in until && until.isDay ? endOfDay(until.atMs) : msOf(until));
  if (fromMs >= toMs)
    return fail(t`there is no time from ${momentWithDay(fromMs)} until ${momentWithDay(toMs)}`);

  const time =
    toMs === nowMs ? undefined : msg`the time from ${momentWithDay(fromMs)} to ${momentWithDay(toMs)}`;
  return ok({ cluster, log, past: readJournal(log, { fromMs, toMs }), time });
}

function endOfDay(dayMs: number): number {
  return new Date(dayMs).setHours(24);
}

async function printIncident(
  names: readonly string[],
  id: string,
  options: HistoryOptions,
): Promise<Result<void, string>> {
  for (const name of names) {
    const log = await logOf(name, options);
    const shown = log.ok ? pastOf(name, log.value, {}) : log;
    if (!shown.ok) return shown;

    const { past } = shown.value;
    const incident = past.incidents.find((each) => hasId(each, id));
    if (incident === undefined) continue;
    const { incidentJson } = await loadJson();
    const texts = {
      text: () => toTerminal(incidentDocument(incident, past), terminalOf(streams().stdout)),
      markdown: () => incidentMarkdown(incident, past),
      json: () => `${jsonText({ version: 1, cluster: name, ...incidentJson(incident, past) })}\n`,
    };
    return ok(await print([texts[options.format]()]));
  }
  return fail(
    t`the last seven days have no incident ${id}. Without --incident, history lists them with their IDs.`,
  );
}

async function print(texts: Iterable<string>, heading = ""): Promise<void> {
  const { stdout } = streams();
  let part = heading;
  for (const text of texts) {
    part += text;
    if (part.length < PART_LENGTH) continue;
    if (!stdout.write(part)) await once(stdout, "drain");
    part = "";
  }
  stdout.write(part);
}
