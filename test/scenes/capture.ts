/** A capture is a folder with a scene's truth and evidence. README.md lists its files. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import type { CapturedApi } from "../support/agents/captured.ts";
import type { Gathered } from "./replay.ts";
import type { Source, Truth } from "./rules.ts";

export interface Capture extends Truth {
  /** The names of the files that `diagnose` gets. */
  readonly pastes: Partial<Record<Source, string>>;
  /** By IP address and route. */
  readonly http: Record<string, CapturedApi>;
  readonly gathered: Gathered;
  /** The values of `--accept`. Older captures have no background. */
  readonly accepted?: readonly string[];
}

export const CAPTURE_FILE = "capture.json";
export const ANSWERS_FILE = "answers.json";

export function readCapture(folder: string): Capture {
  return JSON.parse(readFileSync(path.join(folder, CAPTURE_FILE), "utf8")) as Capture;
}

/** The folder itself if it is a capture, or else the captures in it. */
export function findCaptures(folder: string): string[] {
  const names = readdirSync(folder).sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const folders = [folder, ...names.map((name) => path.join(folder, name))];
  return folders.filter((each) => existsSync(path.join(each, CAPTURE_FILE)));
}

/** What `diagnose` is asked: each output alone, the lists, a list with a log, and everything. */
export function pasteQuestions({ pastes }: Capture): { sources: Source[]; files: string[] }[] {
  const all = Object.keys(pastes) as Source[];
  const sets = all.map((source) => [source]);
  if (all.includes("peers")) sets.push(["detailed", "peers"]);
  sets.push(["members", "log"]);
  if (all.length > 2) sets.push(all);
  return sets.map((sources) => ({ sources, files: sources.flatMap((source) => pastes[source] ?? []) }));
}
