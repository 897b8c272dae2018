/** Reads the files that hold gossip keys and tokens. No error quotes their content. */
import { EventEmitter } from "node:events";
import { readFile, stat } from "node:fs/promises";
import path from "node:path";
import { t } from "../../base/message.ts";
import { hasLostBytes, LOST_BYTES } from "../../base/bytes.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { tokenIn, type Secret } from "../../base/secret.ts";
import { keysIn, parseKeyFile } from "../../protocol/wire/encryption.ts";
import { readStream, requireText } from "./decodeText.ts";
import { reasonOf } from "./fileReason.ts";

/** Passes each secret to the output guard, which can't read the file itself if it was a pipe. */
export const secretFiles = new EventEmitter<{ read: [secret: string]; empty: [file: string] }>();

const KEY_BYTES_MAX = 65_536;
/** Standard input is read once: a command may need the keys for several pools. */
const inputs = new WeakMap<object, Promise<Buffer>>();

/** `-` is standard input. */
export async function readKeyFile(file: string): Promise<Result<Secret[], string>> {
  const text = await readText(file, "key", file === "-" ? standardInput() : readFile(file));
  if (!text.ok) return text;
  for (const key of keysIn(text.value)) secretFiles.emit("read", key);
  const keys = parseKeyFile(text.value);
  return keys.ok ? keys : fail(`${file}: ${keys.error}`);
}

/** The keys that the file has now. None if it is a pipe, which can be read only once, or is being rewritten. */
export async function readKeysAgain(file: string | undefined): Promise<Secret[]> {
  if (file === undefined || !(await stat(file).catch(() => undefined))?.isFile()) return [];
  const keys = await readKeyFile(file);
  return keys.ok ? keys.value : [];
}

export async function readTokenFile(file: string, what = "token"): Promise<Result<string, string>> {
  const text = await readText(file, what, readFile(file));
  if (!text.ok) return text;
  const line = text.value.split("\n").findIndex(hasLostBytes) + 1;
  if (line > 0) return fail(t`${file}: line ${line}: ${LOST_BYTES}`);

  // A Serf auth key may be any text.
  const token = what === "token" ? tokenIn(text.value) : text.value.trim();
  if (token === "") secretFiles.emit("empty", file);
  else secretFiles.emit("read", token);
  return ok(token);
}

function standardInput(): Promise<Buffer> {
  const input = inputs.get(process.stdin) ?? readStream(process.stdin, KEY_BYTES_MAX);
  inputs.set(process.stdin, input);
  return input;
}

/** No colon follows the path, because the output guard would hide the word after `prod.token:`. */
async function readText(file: string, what: string, bytes: Promise<Buffer>): Promise<Result<string, string>> {
  try {
    return ok(requireText(await bytes));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT" && !path.isAbsolute(file)
      ? fail(t`cannot read the ${what} file: there is no such file. Give its path, not the secret itself`)
      : fail(t`cannot read the ${what} file ${file} (${reasonOf(error)})`);
  }
}

/** The present text of a file that was read before. Undefined if it is gone or empty, or was a pipe. */
export async function readAgain(file: string | undefined): Promise<string | undefined> {
  if (file === undefined) return undefined;
  try {
    return ((await stat(file)).isFile() && requireText(await readFile(file))) || undefined;
  } catch {
    return undefined;
  }
}
