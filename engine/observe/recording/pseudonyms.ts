/**
 * Maps each text to a stable pseudonym that can't be reversed: a hash with a salt that is never stored. Texts
 * that reveal nothing are kept: ports, versions, and the tag keys and roles of Consul, Nomad and Serf.
 */
import { sha256 } from "@noble/hashes/sha2.js";
import { parseHostPort, parseIp } from "../../base/address.ts";
import { bytesFromText, concatBytes, hexFromBytes } from "../../base/bytes.ts";

/** Source: the tags that consul, nomad and serf set. */
const KEPT = new Set([
  ...["role", "dc", "datacenter", "region", "segment", "build", "vsn", "vsn_min", "vsn_max", "id", "port"],
  ...["raft_vsn", "wan_join_port", "bootstrap", "expect", "nonvoter", "read_replica", "use_tls", "acls"],
  ...["ft_fs", "ft_si", "ft_ns", "ap", "grpc_port", "grpc_tls_port", "rpc_addr", "mode", "consul", "node"],
  ...["nomad", "<default>", "true", "false"],
]);
/**
 * Matches a software version. The pattern is strict because a longer number could be an account or phone number, and an
 * unknown suffix could name a location.
 */
const VERSION = /^v?\d{1,2}(\.\d{1,3}){1,2}(-(dev|alpha|beta|rc)\d{0,2})?(\+ent)?(:([0-9a-f]{6,40})?)?$/;
const NUMBER = /^\d{1,5}$/;
const IPV4_LENGTH_MAX = "255.255.255.255".length;

export class Pseudonyms {
  private readonly known = new Map<string, string>();
  private readonly taken = new Set<string>();

  constructor(private readonly salt: Uint8Array) {}

  /** The pseudonym of a name, an address or a datacenter; always a different text. */
  of(text: string): string {
    if (text === "") return "";
    const known = this.known.get(text);
    if (known !== undefined) return known;
    if (parseIp(text).ok) return this.remember(text, (attempt) => this.ip(text, attempt));
    const dot = /[:/ ]/.test(text) ? -1 : nameEnd(text);
    if (dot > 0) return this.dotted(text, dot);
    return this.remember(text, (attempt) => `x${this.digest(text, attempt).slice(0, 8)}`);
  }

  /**
   * Keeps the form `node.datacenter`, so that a WAN pool is still recognisable; the node may be an address.
   */
  private dotted(text: string, firstDot: number): string {
    const ends: string[] = [];
    let name = text;
    for (let dot = firstDot; dot > 0; dot = nameEnd(name)) {
      ends.push(this.of(name.slice(dot + 1)));
      name = name.slice(0, dot);
      if (name.length <= IPV4_LENGTH_MAX && parseIp(name).ok) break;
    }
    const form = [this.of(name), ...ends.reverse()].join(".");
    this.known.set(text, form);
    return form;
  }

  /** The pseudonym of a tag's key or value; well-known words, numbers and versions stay. */
  ofTag(text: string): string {
    // Even if a host is called "consul", that role must stay, or no member would be a server.
    if (KEPT.has(text)) return text;
    if (this.known.has(text)) return this.of(text);
    const isPlain = NUMBER.test(text) || (VERSION.test(text) && !parseIp(text).ok);
    return isPlain ? text : this.of(text);
  }

  /** The pseudonym of `ip:port`, `host:port` or a URL; scheme and port stay. */
  ofAddress(text: string): string {
    const [, scheme = "", rest = text] = /^(https?:\/\/)?(.*)$/.exec(text) ?? [];
    const [hostPort = ""] = rest.split("/");
    const parsed = parseHostPort(hostPort, 0);
    if (!parsed.ok) return this.of(text);
    const { host, port } = parsed.value;
    const shown = this.of(host);
    const portSuffix = port === 0 ? "" : `:${port}`;
    return `${scheme}${shown.includes(":") ? `[${shown}]` : shown}${portSuffix}`;
  }

  /** The pseudonym that a text already has, if any. */
  find(text: string): string | undefined {
    return this.known.get(text);
  }

  get originals(): Iterable<string> {
    return this.known.keys();
  }

  private remember(text: string, make: (attempt: number) => string): string {
    let attempt = 0;
    while (this.taken.has(make(attempt)) && attempt < 100) attempt += 1;
    const made = make(attempt);
    this.taken.add(made);
    this.known.set(text, made);
    return made;
  }

  /** Maps IPv4 into 240.0.0.0/4, which nobody routes, and IPv6 into 100::/64, which everybody discards. */
  private ip(text: string, attempt: number): string {
    const digest = this.digest(text, attempt);
    const byte = (at: number): number => Number.parseInt(digest.slice(2 * at, 2 * at + 2), 16);
    if (!text.includes(":")) return [240 + (byte(0) & 15), byte(1), byte(2), byte(3)].join(".");
    return `100::${digest.slice(0, 4)}:${digest.slice(4, 8)}:${digest.slice(8, 12)}:${digest.slice(12, 16)}`;
  }

  private digest(text: string, attempt: number): string {
    return hexFromBytes(sha256(concatBytes([this.salt, bytesFromText(`${attempt}/${text}`)])));
  }
}

/** Position of the last dot that has text on both sides; 0 or less if there is none. */
function nameEnd(text: string): number {
  const dot = text.lastIndexOf(".");
  return dot < text.length - 1 ? dot : -1;
}
