/**
 * Chooses the proxy for a URL from HTTP_PROXY, HTTPS_PROXY and NO_PROXY, for `HttpClient` and webhooks. The rules are
 * Go's, so that a request takes the same route as one from `consul` or `nomad`. Source: golang.org/x/net, httpproxy.
 *
 * For example, with HTTPS_PROXY=proxy.example:3128 and NO_PROXY=10.0.0.0/8, a request to https://consul.example uses
 * the proxy, and one to https://10.1.0.4:8501 doesn't. Loopback addresses never use it.
 */
import { Agent, type AgentOptions } from "node:http";
import { Agent as TlsAgent } from "node:https";
import { unescape } from "node:querystring";
import { cidrContains, isLoopback, networkBase, parseHostPort, parseIp } from "../../../base/address.ts";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { SOCKS_PORT } from "../../../base/via.ts";
import type { Environment } from "../access/logins.ts";
import { machineTrust } from "./machineCas.ts";
import { agentThrough, SocksTunnel } from "../transport/tunnel.ts";

/**
 * Forces certificate verification; pass it to every TLS connection. Node's default follows
 * NODE_TLS_REJECT_UNAUTHORIZED, which any other VS Code extension in the same process can set.
 */
export const VERIFIED = { rejectUnauthorized: true } as const;

/**
 * The Node HTTP agent for requests to `url`, direct or through the proxy. Put the server's TLS options on each request,
 * not in `options`, where they would apply to the proxy. The error is a sentence that names the malformed variable.
 */
export function agentFor(
  url: URL,
  options: AgentOptions = {},
  environment: Environment = process.env,
): Result<Promise<Agent>, string> {
  const proxy = proxyFor(url, environment);
  return proxy.ok ? ok(newAgent(proxy.value, url.protocol === "https:", options)) : proxy;
}

async function newAgent(proxy: URL | undefined, isTls: boolean, options: AgentOptions): Promise<Agent> {
  // Drop the signal: if it is already aborted, Node's agents fail the socket before it has an error listener.
  const direct = { ...options, signal: undefined };
  if (proxy === undefined) return isTls ? new TlsAgent(direct) : new Agent(direct);
  if (proxy.protocol.startsWith("socks")) return agentThrough(socksOf(proxy), isTls, options);

  const ProxyAgent = isTls
    ? (await import("https-proxy-agent")).HttpsProxyAgent
    : (await import("http-proxy-agent")).HttpProxyAgent;
  return new ProxyAgent(proxy, {
    ...options,
    ...VERIFIED,
    ...(proxy.protocol === "https:" && machineTrust()),
  });
}

/**
 * The proxy's URL, or undefined if `url` is reached directly. The proxy's URL may contain a password: show only its
 * `host`.
 */
export function proxyFor(url: URL, environment: Environment = process.env): Result<URL | undefined, string> {
  const read = (name: string): string => environment[name] || (environment[name.toLowerCase()] ?? "");
  const name = url.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
  const text = read(name).trim();
  if (text === "" || url.protocol === "unix:" || isLoopback(url.hostname)) return ok(undefined);
  const exceptions = read("NO_PROXY").toLowerCase().split(",");
  if (exceptions.some((entry) => covers(entry.trim(), url))) return ok(undefined);
  const whole = text.includes("://") ? text : `http://${text}`;
  return /^(?:https?|socks5h?):\/\/[^/]/i.test(whole) && URL.canParse(whole)
    ? ok(new URL(whole))
    : fail(t`${name} isn't the address of a proxy, such as http://proxy.example:3128.`);
}

function socksOf({ hostname, port, username, password }: URL): SocksTunnel {
  return new SocksTunnel(
    { kind: "socks5", host: hostname.replace(/^\[|\]$/g, ""), port: Number(port || SOCKS_PORT) },
    { userId: unescape(username), password: unescape(password) },
  );
}

/**
 * Whether one entry of NO_PROXY matches `url`. An entry is `*`, a range, or a host with an optional port. A host name
 * also matches its subdomains.
 */
function covers(entry: string, url: URL): boolean {
  if (entry === "*") return true;
  const ip = parseIp(url.hostname);
  const [, base = "", bits] = /^(.+)\/(\d{1,3})$/.exec(entry) ?? [];
  const inRange = parseIp(base);
  if (inRange.ok) {
    const prefixBits = Number(bits);
    return ip.ok && cidrContains({ base: networkBase(inRange.value, prefixBits), prefixBits }, ip.value);
  }
  const port = Number(url.port || (url.protocol === "https:" ? 443 : 80));
  const named = parseHostPort(entry.replace(/^\*\./, "."), port);
  if (!named.ok || named.value.port !== port) return false;
  const { host } = named.value;
  const namedIp = parseIp(host);
  if (ip.ok) return namedIp.ok && namedIp.value === ip.value;
  return url.hostname === host || url.hostname.endsWith(host.startsWith(".") ? host : `.${host}`);
}
