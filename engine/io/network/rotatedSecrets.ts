/** Reads the files of a token and of certificates again. A watcher outlives both, and opens new connections all the while. */
import { tokenIn } from "../../base/secret.ts";
import type { HttpLogin, TlsFiles, TlsIdentity } from "../../view/requests/poolProtocol.ts";
import { wallMs } from "../clock.ts";
import { readAgain, secretFiles } from "../files/secretFiles.ts";
import { tlsProblem } from "./http/agentClient.ts";

/** Undefined if the file has none now. */
export async function readTokenAgain(file: string | undefined): Promise<string | undefined> {
  const token = tokenIn((await readAgain(file)) ?? "");
  if (!/^[\x21-\x7e]+$/.test(token)) return undefined;

  secretFiles.emit("read", token);
  return token;
}

export async function withCurrentToken(login: HttpLogin): Promise<HttpLogin> {
  const token = login.token && (await readTokenAgain(login.tokenFile));
  return token === undefined ? login : { ...login, token: new TextEncoder().encode(token) };
}

/** A certificate and its key aren't replaced at the same moment, so `known` stays until the new files fit together. */
export async function readTlsAgain(known: TlsIdentity, files: TlsFiles | undefined): Promise<TlsIdentity> {
  let tls = known;
  for (const [part, file] of Object.entries(files ?? {})) {
    const pem = await readAgain(file);
    if (pem !== undefined && pem !== tls[part as keyof TlsFiles]) tls = { ...tls, [part]: pem };
  }
  return tls === known || tlsProblem(tls, wallMs()) !== undefined ? known : tls;
}
