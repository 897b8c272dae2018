/** The last guard for secrets: removes the exact values that a run was given from all text that it prints. */
import { existsSync } from "node:fs";
import { unescape } from "node:querystring";
import { hideValues } from "../base/hideSecrets.ts";
import { tokenIn } from "../base/secret.ts";
import { splitUrls } from "../base/shell.ts";
import { secretFiles } from "../io/files/secretFiles.ts";

const SECRET_VARIABLES = ["CONSUL_HTTP_TOKEN", "NOMAD_TOKEN", "SERF_RPC_AUTH", "LANEKEEPER_PAGERDUTY_KEY"];
const LOGIN_VARIABLES = ["CONSUL_HTTP_AUTH", "NOMAD_HTTP_AUTH"];
const URL_VARIABLE = /^(?:CONSUL_HTTP_ADDR|NOMAD_ADDR|LANEKEEPER_(?:WEBHOOK|HEARTBEAT)|HTTPS?_PROXY)$/i;
const SECRET_FILE_FLAG = /^--[\w-]*(?:key|token|auth)-file/;
const URL_LOGIN = /^(?:.*?:\/\/)?(?<login>[^:]*:(?!\/\/).+)@/;
/** Hiding a password such as `consul` everywhere would garble the answer, and so give the password away. */
const ORDINARY_WORD = /^(?:.{0,7}|[a-z]{8,15})$/;

/** Marks a generated script or a fix, which must be printed as it is: the guard reads text, not bytes. */
export function verbatim(text: string): Buffer {
  return Buffer.from(text);
}

export async function guardSecrets<T>(words: readonly string[], run: () => Promise<T>): Promise<T> {
  const secrets = new Set<string>();
  const add = (secret: string): void => {
    if (!ORDINARY_WORD.test(secret)) secrets.add(secret);
  };
  const logins = loginsIn(words);
  const hide = (text: string): string =>
    hideValues(
      logins.reduce((rest, login) => rest.replaceAll(`${login}@`, ""), text),
      [...secrets],
    );

  for (const name of SECRET_VARIABLES) add(tokenIn(process.env[name] ?? ""));
  logins.flatMap(secretsOfLogin).forEach(add);
  mistakenForFiles(words).forEach(add);

  secretFiles.on("read", add);
  const restorers = [process.stdout, process.stderr].map((stream) => filterText(stream, hide));
  try {
    return await run();
  } catch (error) {
    if (error instanceof Error) error.stack = hide(error.stack ?? error.message);
    throw error;
  } finally {
    secretFiles.off("read", add);
    for (const restore of restorers) restore();
  }
}

/** Each `name:password`, as it was written. A word with spaces is a log line, not an address. */
function loginsIn(words: readonly string[]): string[] {
  const urls = Object.entries(process.env).flatMap(([name, url = ""]) =>
    URL_VARIABLE.test(name) ? splitUrls(url) : [],
  );
  const addresses = [...words, ...urls].filter((word) => /^\S*(?::\/\/|$)/.test(word));
  return [
    ...addresses.flatMap((address) => URL_LOGIN.exec(address)?.groups?.["login"] ?? []),
    ...LOGIN_VARIABLES.flatMap((name) => process.env[name] || []),
  ];
}

function secretsOfLogin(login: string): string[] {
  const password = login.slice(login.indexOf(":") + 1);
  return [password, unescape(password), Buffer.from(unescape(login)).toString("base64")];
}

/** Values of secret-file flags that name no existing file: a user of `consul -token` may type `--token-file TOKEN`. */
function mistakenForFiles(words: readonly string[]): string[] {
  return words.flatMap((word, at) => {
    if (!SECRET_FILE_FLAG.test(word)) return [];
    const value = word.includes("=") ? word.slice(word.indexOf("=") + 1) : (words[at + 1] ?? "");
    return existsSync(value) ? [] : value.split("\n");
  });
}

/** Returns the function that takes the filter off again. */
function filterText(
  stream: { write: (chunk: string | Uint8Array) => boolean },
  filter: (text: string) => string,
): () => void {
  const { write } = stream;
  stream.write = (chunk, ...rest) =>
    write.call(stream, typeof chunk === "string" ? filter(chunk) : chunk, ...rest);
  return () => (stream.write = write);
}
