/**
 * How a browser talks to `lanekeeper dashboard`:
 *
 *     GET  challenge    a random text, new in each run
 *     POST login        `{ nonce }`, answered by a `Welcome`
 *     POST updates      a `PageName`, answered by what that page hasn't been sent yet
 *     POST messages     a `PageName` with a `message`, answered by its reply
 *
 * Each POST has the pass in a header: the challenge, signed with a key. That is the file's secret, the key that a link
 * was exchanged for, or for one `login` the link's code. No key travels, so whoever takes the port while Lanekeeper is
 * down gets nothing from an open page that would serve in the next run. All texts here stay English.
 */
import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

/** Not `Authorization`, which a proxy may need for its own accounts. */
export const PASS_HEADER = "x-lanekeeper-pass";

/** The answer to a wrong pass. Other refusals begin with "Lanekeeper". */
export const LOG_IN_FIRST = "Log in first.";

export interface Welcome {
  /** Shows that the server has the key too. */
  readonly proof: string;
  /** The answer to a link's code: the key to keep, masked with that code. */
  readonly maskedKey?: string;
  /** The account that a proxy has passed on. */
  readonly account?: string | undefined;
  /** Of the page's code. A page that has another one loads itself anew. */
  readonly version: string;
  readonly clusters: readonly string[];
}

export interface PageName {
  /** Random. A page that the server doesn't know gets everything from the start. */
  readonly page: string;
  /** Absent on the first page. */
  readonly cluster?: string | undefined;
}

/** The script of the first page, that of a cluster's pages, and the styles of both. */
export const CODE_FILES = ["wall.js", "dashboard.js", "dashboard.css"] as const;
export type CodeName = (typeof CODE_FILES)[number];

export function codeFile(version: string, name: CodeName): string {
  return name.replace(".", `-${version}.`);
}

export function passFor(secret: string, challenge: string): string {
  return signed(secret, `pass ${challenge}`);
}

export function proofFor(secret: string, nonce: string): string {
  return signed(secret, `proof ${nonce}`);
}

/** The key of the browsers that came by a link. It doesn't reveal the secret. */
export function linkKeyFor(secret: string): string {
  return signed(secret, "link key");
}

/** Encrypts a key with a code that is used once. A second call decrypts it. */
export function masked(key: string, code: string): string {
  const mask = hexToBytes(signed(code, "mask"));
  return bytesToHex(hexToBytes(key).map((byte, at) => byte ^ (mask[at] ?? 0)));
}

/** Browsers offer no `crypto.subtle` to a page without TLS. */
function signed(secret: string, text: string): string {
  return bytesToHex(hmac(sha256, utf8ToBytes(secret), utf8ToBytes(text)));
}
