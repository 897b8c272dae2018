/** Runs the commands that a text advises for saving data, and looks into the snapshots that they write. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { textOf, type Message } from "../../engine/base/message.ts";
import { eventually } from "../support/agents/agents.ts";
import type { Driven } from "./drive.ts";
import { complaints } from "./generated.ts";

/** Raft's answer until something is written after a change of its peers. */
export const NOT_NOW = "cannot take snapshot now";
const TRIES_MS = 30_000;

/** Runs the first command in backticks that has these words, as printed. */
export async function runAsAdvised(
  { lab, env }: Driven,
  host: string,
  advice: Message,
  words: string,
): Promise<void> {
  const quoted = textOf(advice)
    .split("`")
    .filter((_, index) => index % 2 === 1);
  const command = quoted.find((each) => each.includes(words));
  if (command === undefined) throw new Error(`no ${words} in: ${textOf(advice)}`);
  const [complaint] = complaints([await lab.exec(host, "sh", ["-c", command], env(host))]);
  if (complaint !== undefined) throw new Error(`${command} on ${host}: ${complaint}`);
}

/** Saves a server's data as the advice says. Returns the contents of the snapshot, or else of Raft's log. */
export async function saveAsAdvised(driven: Driven, host: string, advice: Message): Promise<string> {
  const folder = path.join(driven.lab.folder, host);
  const before = readdirSync(folder);
  await runAsAdvised(driven, host, advice, "cp -a");
  const end = Date.now() + TRIES_MS;
  const outcome = await eventually(`a snapshot on ${host}`, async () => {
    try {
      await runAsAdvised(driven, host, advice, "snapshot save");
      return "saved";
    } catch (error) {
      if (String(error).includes(NOT_NOW)) return Date.now() > end && "refused";
      throw error;
    }
  });
  if (outcome === "refused") return logContents(copyOn(driven, host));
  const [written = ""] = readdirSync(folder).filter(
    (name) => !before.includes(name) && name.endsWith(".snap"),
  );
  return snapshotContents(path.join(folder, written));
}

/** The first copy of Raft's folder on a server. */
export function copyOn({ env }: Driven, host: string): string {
  const data = env(host)["DATA_DIR"] ?? "";
  const folder = existsSync(path.join(data, "server")) ? path.join(data, "server") : data;
  return path.join(folder, readdirSync(folder).find((name) => name.startsWith("raft.copy-")) ?? "no copy");
}

/** The file on the host whose name ends like this. */
export function fileOn({ lab }: Driven, host: string, ending: string): string {
  const folder = path.join(lab.folder, host);
  const name = readdirSync(folder).find((each) => each.endsWith(ending));
  if (name === undefined) throw new Error(`no file on ${host} ends in ${ending}`);
  return path.join(folder, name);
}

/** A snapshot is a compressed tar archive, in which keys and names are plain text. */
export function snapshotContents(file: string): string {
  return gunzipSync(readFileSync(file)).toString("latin1");
}

/** In Raft's log too, keys are plain text. Newer versions of Consul keep it in the folder `wal`. */
export function logContents(raftFolder: string): string {
  const files = readdirSync(raftFolder, { recursive: true, encoding: "utf8" }).filter(
    (name) => name === "raft.db" || name.endsWith(".wal"),
  );
  if (files.length === 0) throw new Error(`no Raft log in ${raftFolder}`);
  return files.map((name) => readFileSync(path.join(raftFolder, name), "latin1")).join("");
}
