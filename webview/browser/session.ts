/** A browser's login at `lanekeeper dashboard`, and its requests. All texts here stay English. */
import { bytesToHex } from "@noble/hashes/utils.js";
import { LOG_IN_FIRST, masked, PASS_HEADER, passFor, proofFor, type Welcome } from "./contract.ts";
import { readTypedJson } from "./typedJson.ts";

/** Unlike a cookie, this storage belongs to one port. Behind a proxy, each path has a dashboard of its own. */
const SECRET_KEY = `lanekeeper login ${location.pathname}`;
/** A process that hangs must not look alive. */
const PATIENCE_MS = 10_000;

/** The server has answered, and doesn't admit this browser. */
export class LoginRefusal extends Error {}

/** A proxy in front of Lanekeeper wants a new sign-in, which only loading the page can renew. */
export class ProxySignIn extends Error {}

let pass = "";
/** For a browser that stores nothing. */
let remembered: string | undefined;

export function randomText(): string {
  return bytesToHex(crypto.getRandomValues(new Uint8Array(16)));
}

export function storedSecret(): string | undefined {
  try {
    return localStorage.getItem(SECRET_KEY) ?? remembered;
  } catch {
    return remembered;
  }
}

/** Stores the secret if it is right. For a link's code, it stores the key that it gets in exchange. */
export async function logIn(secret: string): Promise<Welcome> {
  const nonce = randomText();
  const challenge = String(await request("challenge"));
  pass = passFor(secret, challenge);
  const welcome = (await post("login", { nonce }).catch(async (error: unknown) => {
    throw challenge === (await request("challenge")) ? error : new Error("Lanekeeper has just restarted.");
  })) as Welcome;
  if (welcome.proof !== proofFor(secret, nonce)) throw new LoginRefusal();

  remembered = welcome.maskedKey === undefined ? secret : masked(welcome.maskedKey, secret);
  pass = passFor(remembered, challenge);
  try {
    localStorage.setItem(SECRET_KEY, remembered);
  } catch {
    // The login then lasts while this page is open.
  }
  return welcome;
}

export function post(route: string, body: object): Promise<unknown> {
  const headers = { [PASS_HEADER]: pass, "content-type": "application/json" };
  return request(route, { method: "POST", headers, body: JSON.stringify(body) });
}

async function request(route: string, options: RequestInit = {}): Promise<unknown> {
  const response = await fetch(route, {
    ...options,
    redirect: "manual",
    signal: AbortSignal.timeout(PATIENCE_MS),
  });
  const text = await response.text();
  if (response.ok) return readTypedJson(text);
  if (text.startsWith(LOG_IN_FIRST)) throw new LoginRefusal();
  if (text.startsWith("Lanekeeper")) throw new LoginRefusal(text);

  // A proxy's error ends no login.
  const wantsSignIn = response.type === "opaqueredirect" || [401, 403].includes(response.status);
  throw wantsSignIn ? new ProxySignIn() : new Error(response.statusText);
}
