/** Reads the arguments of `diagnose` and `explain`: files, archives, folders of logs, standard input. */
import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { fail, ok, type Result } from "../../base/result.ts";
import type { ReadText } from "../../diagnose/answer/diagnosis.ts";
import { readGiven } from "../../io/files/debugArchive.ts";
import { reasonOf } from "../../io/files/fileReason.ts";
import { isPipe, openText, UnreadableText, type Bytes } from "../../io/files/readText.ts";
import { START_FILES } from "../../protocol/products/dataFolder.ts";
import { showProgress } from "../progress.ts";

/** `consul.log`, `consul.log.2.gz`, `consul.log-20260301`, `syslog.1`, `members.txt` */
const TEXT_FILE = /(?:\.log|\.txt|^syslog|^messages)(?:[.-][\d-]+)?(?:\.gz)?$/;

/** Replaces each folder by the logs in it. A folder without any stays, as does an agent's data folder. */
export function expandLogFolders(places: readonly string[]): string[] {
  return places.flatMap((place) => {
    const isDataFolder = Object.keys(START_FILES).some((name) => existsSync(path.join(place, name)));
    const logs = isDataFolder ? [] : listFolder(place).filter((name) => TEXT_FILE.test(name));
    return logs.length === 0 ? [place] : logs.sort().map((name) => path.join(place, name));
  });
}

/** The names of the files in a folder; empty on an error, which is reported later, when `place` is read. */
function listFolder(place: string): string[] {
  try {
    const entries = place === "-" ? [] : readdirSync(place, { withFileTypes: true });
    return entries
      .filter((entry) => !entry.isDirectory() && !isPipe(path.join(place, entry.name)))
      .map(({ name }) => name);
  } catch {
    return [];
  }
}

/** Reads the files; `-` is standard input. Takes `streams` because Node opens stdin on first access. */
export async function readTexts(
  files: readonly string[],
  streams: { readonly stdin: Bytes },
): Promise<Result<ReadText[], string>> {
  const texts: ReadText[] = [];
  for (const file of files) {
    const name = file === "-" ? "standard input" : file;
    try {
      const bytes = file === "-" ? withProgress(streams.stdin, name, 0) : openFile(file);
      texts.push({ name, argument: file, ...(await readGiven(name, bytes)) });
    } catch (cause) {
      return fail(
        `cannot read ${name}: ${cause instanceof UnreadableText ? cause.message : reasonOf(cause)}`,
      );
    }
  }
  return ok(texts);
}

function openFile(file: string): Bytes {
  const found = statSync(file);
  if (!found.isDirectory()) return withProgress(openText(file), file, found.size);
  // Throws if the folder can't be listed, so that a missing permission is reported as such.
  readdirSync(file);
  throw new UnreadableText("it is a folder without *.log files. Name the files to read");
}

/** `sizeBytes` is 0 for a pipe. */
async function* withProgress(bytes: Bytes, name: string, sizeBytes: number): AsyncGenerator<Uint8Array> {
  const inMb = (count: number): number => Math.round(count / 1e6);
  let readBytes = 0;
  for await (const part of bytes) {
    readBytes += part.length;
    showProgress(`${inMb(readBytes)}${sizeBytes > 0 ? ` of ${inMb(sizeBytes)}` : ""} MB read of ${name}`);
    yield part;
  }
}
