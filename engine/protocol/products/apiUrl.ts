/**
 * Parses the address of an HTTP API as people write it: `10.1.0.4`, `consul.example:8500`,
 * `https://consul.example/x`.
 */
import { parseHostPort } from "../../base/address.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { t } from "../../base/message.ts";
import { CONSUL } from "../../base/products.ts";

export interface ApiUrl {
  /** Without a trailing slash. */
  readonly url: string;
  readonly host: string;
  readonly port: number;
}

/** An address without its login, so that it can be shown. */
export interface BareUrl {
  readonly text: string;
  /** `name:password`; "" if the address has none. */
  readonly login: string;
}

/** Splits the login off `https://name:password@consul.example`. The error never quotes it. */
export function splitLogin(text: string): Result<BareUrl, string> {
  const [scheme = ""] = /^\s*(?:[a-z]+:\/\/)?/i.exec(text) ?? [];
  const rest = text.slice(scheme.length);
  const at = rest.lastIndexOf("@");
  if (at < 0 || /^\s*unix:/i.test(scheme)) return ok({ text, login: "" });
  const written = rest.slice(0, at);
  const decoded = /[/?#]/.test(written) ? undefined : percentDecoded(written);
  return decoded === undefined
    ? fail(
        t`The login in the address can't be read. Write / as %2F, ? as %3F, # as %23 and % as %25 in a password`,
      )
    : ok({ text: scheme + rest.slice(at + 1), login: decoded.includes(":") ? decoded : `${decoded}:` });
}

export function withoutLogin(url: string): string {
  const bare = splitLogin(url);
  return bare.ok ? bare.value.text : "";
}

function percentDecoded(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined;
  }
}

/**
 * With `isTlsAsked` the scheme is `https` even if `http://` is written, so that a token is never sent in
 * plain text.
 */
export function parseApiUrl(
  text: string,
  isTlsAsked = false,
  usual = CONSUL.api.ports,
): Result<ApiUrl, string> {
  // Node would end the host at a backslash, and ask port 80 of what stands before it.
  const match = /^(?:([a-z]+):\/\/)?([^/\\?#]+)(\/[^?#]*)?$/i.exec(text.trim());
  if (match === null) return fail(t`"${text}" is no address of an HTTP API, such as http://10.1.0.4:8500`);

  const [, scheme = "http", authority = "", path = ""] = match;
  const written = scheme.toLowerCase();
  if (written !== "http" && written !== "https")
    return fail(t`"${scheme}://" is not read; write http:// or https://`);
  if (authority.includes("@"))
    return fail(
      t`A name or password does not belong into the address: set CONSUL_HTTP_AUTH or NOMAD_HTTP_AUTH; the token is asked for by itself`,
    );

  const usedScheme = isTlsAsked ? "https" : written;
  // As in Go, `:8500` is on this machine.
  const parsed = parseHostPort(
    /^:\d+$/.test(authority) ? `127.0.0.1${authority}` : authority,
    usual[usedScheme],
  );
  if (!parsed.ok) return parsed;

  const { host, port } = parsed.value;
  const shownHost = host.includes(":") ? `[${host}]` : host;
  return ok({ url: `${usedScheme}://${shownHost}:${port}${path.replace(/\/+$/, "")}`, host, port });
}
