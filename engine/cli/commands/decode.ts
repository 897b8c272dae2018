/** `lanekeeper decode`: prints what a captured payload says. Exit codes: 0 read, 1 not readable, 2 wrong use. */
import { jsonText } from "../../base/json.ts";
import { reasonOf } from "../../io/files/fileReason.ts";
import { readFile } from "node:fs/promises";
import type { Readable, Writable } from "node:stream";
import { fail, ok, type Result } from "../../base/result.ts";
import { NodeAead } from "../../io/network/gossip/aead.ts";
import { decodeToJson, type DescribedMessage, type Description } from "../../protocol/wire/describe.ts";
import type { WireError } from "../../protocol/wire/error.ts";
import { Keyring } from "../../protocol/wire/encryption.ts";
import { readStream } from "../../io/files/decodeText.ts";
import type { Command } from "commander";
import { formatOption, keyFileOption, labelOption } from "../options.ts";
import { readKeyFile } from "../../io/files/secretFiles.ts";
import type { StandardStreams } from "../../io/log.ts";

export interface DecodeArguments {
  /** A path, or `-` for standard input. */
  readonly file: string;
  /** The file holds one direction of a TCP connection, not a datagram. */
  readonly stream: boolean;
  readonly keyFile?: string | undefined;
  readonly label?: string | undefined;
  readonly format: "json" | "text";
}

/** More than any payload that our readers accept. */
const INPUT_BYTES_MAX = 64 * 1_048_576;

export function addCommand(program: Command): void {
  program
    .command("decode")
    .argument("<file>", "file with the captured payload, or - for standard input")
    .description("decode a captured gossip payload")
    .option("--stream", "the file has one direction of a TCP connection instead of a datagram", false)
    .addOption(keyFileOption())
    .addOption(labelOption())
    .addOption(formatOption(["json", "text"]))
    .action(async (file: string, options: Omit<DecodeArguments, "file">) => {
      process.exitCode = await runDecode({ file, ...options });
    });
}

/** Runs the command and returns its exit code; never throws because of what a file holds. */
export async function runDecode(
  args: DecodeArguments,
  { stdin, stdout, stderr }: StandardStreams = process,
): Promise<number> {
  const keyring = await readKeyring(args.keyFile);
  if (!keyring.ok) return misuse(stderr, keyring.error);
  const bytes = await readInput(args.file, stdin);
  if (!bytes.ok) return misuse(stderr, bytes.error);
  const options = { stream: args.stream, label: args.label ?? "" };
  const description = decodeToJson(
    bytes.value,
    keyring.value === undefined ? options : { ...options, keyring: keyring.value },
  );
  stdout.write(`${args.format === "json" ? jsonText(description) : asText(description)}\n`);
  return "error" in description ? 1 : 0;
}

function misuse(stderr: Writable, message: string): 2 {
  stderr.write(`lanekeeper decode: ${message}\n`);
  return 2;
}

async function readKeyring(keyFile: string | undefined): Promise<Result<Keyring | undefined, string>> {
  if (keyFile === undefined) return ok(undefined);
  const keys = await readKeyFile(keyFile);
  return keys.ok ? ok(new Keyring(new NodeAead(), keys.value)) : keys;
}

async function readInput(file: string, stdin: Readable): Promise<Result<Uint8Array, string>> {
  try {
    const bytes = file === "-" ? await readStream(stdin, INPUT_BYTES_MAX) : await readFile(file);
    if (bytes.length <= INPUT_BYTES_MAX) return ok(new Uint8Array(bytes));
  } catch (cause) {
    return fail(`cannot read ${file === "-" ? "standard input" : file}: ${reasonOf(cause)}`);
  }
  return fail(`the input is longer than ${INPUT_BYTES_MAX} bytes, so it isn't a gossip payload`);
}

function asText(description: Description): string {
  if ("error" in description) return notReadable(description.error);
  const layers = description.framing.map(({ layer, ...rest }) => `${layer} ${jsonText(rest)}`);
  return [...layers, ...description.messages.map(messageText)].join("\n");
}

function notReadable({ layer, offset, message }: WireError): string {
  return `not readable: ${layer}, byte ${offset}: ${message}`;
}

function messageText({ type, ...fields }: DescribedMessage): string {
  return `${type} ${jsonText(fields, 2)}`;
}
