/** Reads standard input and pipes, such as the output of `helm template`, as files of the workspace. */
import { createReadStream } from "node:fs";
import path from "node:path";
import type { Readable } from "node:stream";
import { NOT_TEXT, readStream } from "../../../io/files/decodeText.ts";
import { reasonOf } from "../../../io/files/fileReason.ts";
import { decodeConfig, statOf, type Workspace } from "../../../io/files/workspaceFiles.ts";
import { mayMatter } from "../../../lint/session.ts";
import { endingByContent } from "../../../lint/sources/readFacts.ts";

/** Enough for all workloads and ConfigMaps of a large cluster. */
const MEBIBYTES_MAX = 32;

export function isPiped(place: string): boolean {
  return isStdin(place) || statOf(place)?.isFIFO() === true || partsOf(place).environment !== undefined;
}

/** `prod=-` and `prod=<(…)` give the input an environment, unless a file has that very name. */
function partsOf(place: string): { readonly environment?: string | undefined; readonly input: string } {
  const [, environment, input = place] = (statOf(place) ? null : /^(\w[\w-]*)=(.+)$/.exec(place)) ?? [];
  return { environment, input };
}

function isStdin(place: string): boolean {
  return place === "-" || place === "/dev/stdin";
}

/**
 * Adds one file for each of the places. With `stdinFilename`, standard input replaces the file of that name,
 * since an editor may send an unsaved text.
 */
export async function withPipedInput(
  workspace: Workspace,
  places: readonly string[],
  stdin: Readable,
  stdinFilename = "",
): Promise<Workspace> {
  const texts = new Map(workspace.texts);
  const named = new Set(workspace.named);
  const unreadable = [...workspace.unreadable];

  for (const [index, argument] of [...new Set(places)].entries()) {
    const { environment, input: place } = partsOf(argument);
    const pipeName = !isStdin(place) && mayMatter(place) ? place : "";
    const givenName = isStdin(place) ? stdinFilename : pipeName;

    const read = await readText(isStdin(place) ? stdin : createReadStream(place));
    const text = "text" in read ? read.text : "";

    const stem = isStdin(place) ? "stdin" : `pipe-${index + 1}`;
    const file = givenName || (text === "" ? stem : `${stem}.${endingByContent(text)}`);
    const inRoot = path.relative(workspace.root, path.resolve(file)).split(path.sep).join("/");
    const name =
      environment === undefined
        ? inRoot
        : `environments/${environment}/${inRoot.replace(/^(?:\.\.\/)+/, "")}`;

    if ("reason" in read) unreadable.push({ path: name, reason: read.reason });
    else if (givenName === "" && text.trim() === "")
      unreadable.push({ path: name, reason: "it is empty. Check the command that should print it" });
    else {
      texts.set(name, text);
      named.add(name);
    }
  }

  return { ...workspace, texts, named, unreadable };
}

async function readText(stream: Readable): Promise<{ readonly text: string } | { readonly reason: string }> {
  const bytesMax = MEBIBYTES_MAX * 1_048_576;
  try {
    const bytes = await readStream(stream, bytesMax);
    if (bytes.length > bytesMax) return { reason: `larger than ${MEBIBYTES_MAX} MiB` };
    const text = decodeConfig(bytes);
    return text === undefined ? { reason: NOT_TEXT } : { text };
  } catch (cause) {
    return { reason: reasonOf(cause) };
  }
}
