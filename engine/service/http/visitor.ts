/** Who has sent a request to the dashboard. It is for the record, and grants nothing: only the login does. */
import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import { escapeControlChars } from "../../base/controlChars.ts";
import { hideSecrets } from "../../base/hideSecrets.ts";
import { t } from "../../base/message.ts";
import { NAME_LENGTH_MAX } from "../../../webview/protocol.ts";
import type { PageAddress } from "./pageAddress.ts";

export interface Visitor {
  /** The account that a proxy has passed on. */
  readonly account: string | undefined;
  readonly ip: string;
}

/** Those of oauth2-proxy, of Authelia, and of nginx with `auth_request`. */
const ACCOUNT_HEADERS = [
  "x-forwarded-email",
  "x-forwarded-user",
  "remote-user",
  "x-auth-request-email",
  "x-auth-request-user",
];

export function visitorOf({ headers, socket }: IncomingMessage, { publicUrl }: PageAddress): Visitor {
  // Node reads a header as Latin-1, and proxies write UTF-8.
  const named = ACCOUNT_HEADERS.map((name) => Buffer.from(String(headers[name] ?? ""), "latin1").toString());
  const account = [basicUser(headers.authorization), ...named].map(cleanName).find((name) => name !== "");

  // A proxy appends the address that it saw. The browser may have made up those before it.
  const forwarded = String(headers["x-forwarded-for"]).split(",").at(-1)?.trim() ?? "";
  const ip = publicUrl !== undefined && isIP(forwarded) !== 0 ? forwarded : (socket.remoteAddress ?? "");
  return { account, ip: ip.replace(/^::ffff:(?=\d+\.)/, "") };
}

/** Such as "kim from 10.1.0.7". Undefined if there is neither an account nor a typed name. */
export function visitorText({ account, ip }: Visitor, typedName = ""): string | undefined {
  if (account !== undefined) return t`${account} from ${ip}`;
  const name = cleanName(typedName);
  return name === "" ? undefined : t`${name} (typed name) from ${ip}`;
}

/** A user without a password may be a token. */
function basicUser(authorization = ""): string {
  const login = Buffer.from(/^basic +(\S+)$/i.exec(authorization)?.[1] ?? "", "base64").toString();
  return /^([^:]+):./.exec(login)?.[1] ?? "";
}

function cleanName(name: string): string {
  return escapeControlChars(hideSecrets(name.trim()).slice(0, NAME_LENGTH_MAX));
}
