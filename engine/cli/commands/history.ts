/**
 * `lanekeeper history CLUSTER`: lists what a cluster's watchers have seen. It contacts nobody, and judges nothing. Exit codes:
 * 0 listed, 2 wrong use, or no history.
 */
import type { Command } from "commander";
import { escapeControlChars } from "../../base/controlChars.ts";
import { jsonText } from "../../base/json.ts";
import { t, textOf } from "../../base/message.ts";
import { HISTORY_MS, historySentence, historyText, type ClusterHistory } from "../../incidents/history.ts";
import type { JournalEntry } from "../../incidents/journal.ts";
import { FolderStore } from "../../io/files/stateFolder.ts";
import type { StoredParts } from "../../observe/monitor/store.ts";
import { eventSentence } from "../../view/text/eventWords.ts";
import { momentText } from "../../view/text/formatting.ts";
import { HistoryFolder } from "../../service/state/historyFolder.ts";
import { findKept, parseDuration, type KeptOptions } from "../input/keptArguments.ts";
import { clustersFileOption, formatOption, stateDirOption } from "../options.ts";
import { eventJson } from "../poolOutput.ts";
import { streams, warn } from "../../io/log.ts";
import { exitWith } from "../terminal.ts";

interface HistoryOptions extends KeptOptions {
  /** In ms. */
  readonly since?: number;
  readonly format: "text" | "json";
  readonly verbose?: boolean;
}

export function addCommand(program: Command): void {
  program
    .command("history")
    .argument("<cluster>", "a cluster's name, or one of its watcher's addresses")
    .description("list a cluster's incidents and elections, and the times in which nobody watched it")
    .option(
      "--since <duration>",
      "how far to look back, such as 12h (default: 7d, all that is kept)",
      parseDuration,
    )
    .option("--verbose", "also list the members' events")
    .addOption(formatOption())
    .addOption(stateDirOption())
    .addOption(clustersFileOption())
    .action(async (cluster: string, options: HistoryOptions) => {
      process.exitCode = await printHistory(cluster, options);
    });
}

async function printHistory(cluster: string, options: HistoryOptions): Promise<number> {
  const kept = await findKept(cluster, options);
  if (!kept.ok) return exitWith(2, kept.error);

  const { since = HISTORY_MS, format, verbose = false } = options;
  if (since > HISTORY_MS) warn(t`only the last seven days are kept`);
  const { folder } = kept.value;
  const store = new FolderStore<StoredParts>(folder, { mayWrite: () => false, warn });
  const read = new HistoryFolder(folder, store).read(
    Math.min(since, HISTORY_MS),
    Date.now(),
    verbose ? Infinity : 0,
  );
  if (!read.ok) return exitWith(2, read.error);

  const lines = format === "json" ? [jsonText(historyJson(read.value, verbose))] : linesOf(read.value);
  streams().stdout.write(`${lines.join("\n")}\n`);
  return 0;
}

/** The summary comes last, because a terminal shows the end. */
function linesOf(history: ClusterHistory): string[] {
  const { entries, events, eventsFromMs, toMs } = history;
  const rows = [
    ...entries.map((entry) => ({ atMs: entry.fromMs, text: textOf(historyText(entry)) })),
    ...(eventsFromMs === undefined
      ? []
      : [{ atMs: eventsFromMs, text: t`Earlier events are no longer kept` }]),
    ...events.map((event) => ({
      atMs: event.atMs,
      text: `  ${eventSentence(event)}`,
    })),
  ].sort((a, b) => a.atMs - b.atMs);

  const width = momentText(rows[0]?.atMs ?? toMs, toMs).length;
  const lines = rows.map(
    ({ atMs, text }) => `${momentText(atMs, toMs).padStart(width)}  ${escapeControlChars(text)}`,
  );
  return [...lines, ...(lines.length > 0 ? [""] : []), textOf(historySentence(history))];
}

function historyJson(history: ClusterHistory, hasEvents: boolean): object {
  const { fromMs, toMs, entries, events, eventsFromMs = fromMs } = history;
  return {
    version: 1,
    from: isoText(fromMs),
    to: isoText(toMs),
    summary: textOf(historySentence(history)),
    entries: entries.map(entryJson),
    ...(hasEvents && { eventsFrom: isoText(eventsFromMs), events: events.map(eventJson) }),
  };
}

function entryJson(entry: JournalEntry): object {
  const common = { kind: entry.kind, from: isoText(entry.fromMs), text: textOf(historyText(entry)) };
  if (entry.kind === "leader" || entry.kind === "undelivered") return common;
  if (entry.kind === "unwatched") return { ...common, to: isoText(entry.toMs) };

  const { incident, state, isOutage, sentence, toMs } = entry;
  const hasEnded = toMs !== undefined && (state === "over" || state === "recovering");
  return {
    ...common,
    ...(hasEnded && { to: isoText(toMs) }),
    incident,
    state,
    isOutage,
    sentence: textOf(sentence),
  };
}

function isoText(atMs: number): string {
  return new Date(atMs).toISOString();
}
