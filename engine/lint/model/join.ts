/** One entry of a join list: an address that an agent contacts to enter its pool. */
import { memoizeByText } from "../../base/collections.ts";
import { withoutPort } from "../../base/hostPort.ts";
import { t } from "../../base/message.ts";
import type { ListItem } from "./assignments.ts";
import { looksLikeAutoJoin, readAutoJoin, type AutoJoin } from "./autoJoin.ts";
import { canonicalHost, ipOfHost } from "./host.ts";
import { isPlaceholderAddress, isSockaddrTemplate } from "./placeholder.ts";
import type { SettingLocation, Location } from "./source.ts";

export type JoinTarget =
  /** `host` canonical as in `AgentAddress`; the port as written. */
  | {
      readonly kind: "host";
      readonly host: string;
      readonly isName: boolean;
      readonly port: number | undefined;
    }
  /** A go-discover string, `provider=aws …`. */
  | { readonly kind: "autoJoin"; readonly autoJoin: AutoJoin }
  /** An entry that no agent can join. `repair` is what to write instead, if that is certain. */
  | {
      readonly kind: "malformed";
      readonly reason: string;
      readonly severity: "error" | "warning";
      readonly repair?: readonly string[];
    }
  /** A placeholder; its port may be known all the same. */
  | { readonly kind: "unknown"; readonly port: number | undefined };

/** lan, wan: gossip. rpc: the server list of a Nomad client, which talks RPC and joins no pool. */
export type JoinList = "lan" | "wan" | "rpc";

export interface Join extends SettingLocation {
  readonly list: JoinList;
  /** `command` is `consul join A`, which runs once. */
  readonly source: "setting" | "flag" | "command";
  /** As in the file, quotes and escapes removed. */
  readonly text: string;
  readonly target: JoinTarget;
  /** The whole list with its brackets; undefined if the entry is not in a list. */
  readonly inList: Location | undefined;
}

/**
 * Reads an item of a join list. `mustBeList`: the product requires a list here, but the file has a scalar.
 */
export function readJoin({ value, inList, from }: ListItem, list: JoinList, mustBeList: boolean): Join {
  const source = from === "flag" || from === "command" ? from : "setting";
  const { at, entry, written } = value;
  const text = value.known ? String(value.value) : value.text;
  const target = targetOf(value, text, list, mustBeList);
  return { at, entry, written, list, source, text, inList, target };
}

/** memberlist also takes `NAME/HOST:PORT`. A range or a URL has a slash too. Source: memberlist resolveAddr. */
function withoutNodeName(text: string): string {
  const [, name, address = ""] = /^([\w.-]+)\/([^/]+)$/.exec(text) ?? [];
  return name === undefined || /^[\d.]+$/.test(name) || /^\d+$/.test(address) ? text : address;
}

function targetOf(value: ListItem["value"], text: string, list: JoinList, mustBeList: boolean): JoinTarget {
  if (!value.known) {
    if (looksLikeAutoJoin(text)) return { kind: "autoJoin", autoJoin: readAutoJoin(text) };
    return { kind: "unknown", port: portAfterTag(text) };
  }
  if (isPlaceholderAddress(text)) return { kind: "unknown", port: portAfterTag(text) };
  if (typeof value.value !== "string") {
    return {
      kind: "malformed",
      severity: "error",
      reason: t`is a ${typeof value.value}, not a list of addresses`,
    };
  }
  if (mustBeList) return notAList(text);
  if (looksLikeAutoJoin(text)) return { kind: "autoJoin", autoJoin: readAutoJoin(text) };
  return readJoinAddress(list === "rpc" ? text : withoutNodeName(text));
}

function notAList(text: string): JoinTarget {
  const repair = looksLikeAutoJoin(text) ? [text] : addressesIn(text);
  return {
    kind: "malformed",
    severity: "error",
    reason: t`is a string. This setting needs a list of addresses`,
    ...(repair === undefined ? {} : { repair }),
  };
}

/** The literal port behind a template tag, as in `{{ seed }}:8302`. */
function portAfterTag(text: string): number | undefined {
  const port = /[\]})>_A-Za-z0-9]:(\d{1,5})$/.exec(text)?.[1];
  return port === undefined ? undefined : Number(port);
}

/** The port that the entry names, even if its host is unknown. */
export function portOf({ target }: Join): number | undefined {
  return target.kind === "host" || target.kind === "unknown" ? target.port : undefined;
}

/** Where the entry's port is written. A template may add it to an address from elsewhere. */
export function portLocation(join: Join): Location {
  const { ending } = join.at;
  return ending === undefined || portOf(join) === undefined ? join.at : { ...ending, isIndirect: true };
}

/**
 * Reads `host` or `host:port` as memberlist would, and says what is wrong with it. Source: memberlist
 * resolveAddr.
 */
export const readJoinAddress = memoizeByText(20_000, (text): JoinTarget => {
  const trimmed = text.trim();
  return problemOf(trimmed) ?? split(trimmed);
});

/** Ports that people append to a bare IPv6 address by mistake. */
const KNOWN_PORTS = /^(?<host>.+):(?<port>830[0-2]|850[0-3]|8600|464[6-8]|7946|7373|8[34]0[1-2]|930[1-2])$/;

function problemOf(text: string): JoinTarget | undefined {
  if (text === "") return malformed(t`is empty`);
  // Nomad runs the command and joins what it prints. Source: nomad command/agent/retry_join.go, autoDiscover.
  if (text.startsWith("exec=")) return { kind: "unknown", port: undefined };
  if (isSockaddrTemplate(text)) {
    // `math` computes another host's address from this one's.
    if (/\|\s*math\b/.test(text)) return { kind: "unknown", port: undefined };
    return {
      kind: "malformed",
      severity: "warning",
      reason: t`is an address of this host, so the agent joins itself`,
    };
  }

  if (text.includes("?")) return malformed(t`has a query; it must be HOST or HOST:PORT`);
  const bare = text.replace(/^[a-z][a-z0-9+.-]*:\/\//i, "").replace(/\/+$/, "");
  if (bare !== text && !bare.includes("/"))
    return malformed(t`has a URL scheme or a slash; it must be HOST or HOST:PORT`, [bare]);
  if (text.includes("/")) return malformed(t`has a path; it must be HOST or HOST:PORT`);

  if (looksLikeAutoJoin(text.toLowerCase()))
    return malformed(t`isn't a valid auto-join string. Write \`provider=\` in lower case`);
  if (/[\s,;]/.test(text))
    return malformed(t`has several words. Write one address per entry`, addressesIn(text));
  return colonProblem(text);
}

/**
 * Splits a string that holds several addresses. Undefined if that is ambiguous, as with a note after an
 * address or a word with `=`.
 */
export function addressesIn(text: string): readonly string[] | undefined {
  const parts = text.split(/[\s,;]+/).filter((part) => part !== "");
  const hosts = parts.map(withoutPort);
  if (hosts.every((host) => ipOfHost(host) !== undefined)) return parts;
  const areNames = hosts.every((host) => /^[a-z0-9](?:[a-z0-9._-]*[a-z0-9])?$/i.test(host));
  const hasCommas = /^[^\s,;]+(?:\s*[,;]\s*[^\s,;]+)*$/.test(text);
  const areAlike = hasCommas || [/\./, /\d/].some((pattern) => hosts.every((host) => pattern.test(host)));
  const hasIp = hosts.some((host) => ipOfHost(host) !== undefined);
  return areNames && (parts.length === 1 || (areAlike && !hasIp)) ? parts : undefined;
}

function colonProblem(text: string): JoinTarget | undefined {
  if (/[^:]:$/.test(text)) return malformed(t`ends with a colon but has no port`, [text.slice(0, -1)]);
  if (text.startsWith("[") !== text.includes("]")) {
    const host = text.replace(/[[\]]/g, "").replace(/:\d{4,5}$/, "");
    const port = /\]:(\d+)$/.exec(text)?.[1];
    const repair = port === undefined ? `[${host}]` : `[${host}]:${port}`;
    return malformed(t`has one bracket only`, ipOfHost(host) !== undefined ? [repair] : undefined);
  }

  const groups = text.split(":").length;
  if (groups > 2 && !text.startsWith("[")) {
    const { host, port } = KNOWN_PORTS.exec(text)?.groups ?? {};
    if (host !== undefined && port !== undefined && ipOfHost(host) !== undefined) {
      return malformed(t`is read as an IPv6 address without a port. Put the address in brackets`, [
        `[${host}]:${port}`,
      ]);
    }
    return ipOfHost(text) !== undefined
      ? undefined
      : malformed(t`has several colons but isn't an IPv6 address`);
  }

  return portProblem(text) ?? ipv4Problem(text);
}

function portProblem(text: string): JoinTarget | undefined {
  const port = /^(?:\[[^\]]*\]|[^:[]*):(.+)$/.exec(text)?.[1];
  if (port === undefined) return undefined;
  // What follows the colon is then a password.
  if (port.includes("@")) return malformed(t`has a user and a password, which a join address can't have`);
  if (!/^\d+$/.test(port)) return malformed(t`has the port "${port}", which isn't a number`);
  if (Number(port) < 1 || Number(port) > 65_535)
    return malformed(t`has the port ${port}. Ports range from 1 to 65535`);
  return undefined;
}

function ipv4Problem(text: string): JoinTarget | undefined {
  const host = withoutPort(text);
  const looksLikeIpv4 = /^\d+(?:\.\d+)+$/.test(host);
  return looksLikeIpv4 && ipOfHost(host) === undefined
    ? malformed(t`looks like an IPv4 address but isn't valid`)
    : undefined;
}

function split(text: string): JoinTarget {
  if (ipOfHost(text) !== undefined) return { kind: "host", ...canonicalHost(text), port: undefined };
  const match = /^(\[[^\]]+\]|[^:]+):(\d+)$/.exec(text);
  const host = match?.[1] ?? text;
  return {
    kind: "host",
    ...canonicalHost(host),
    port: match?.[2] === undefined ? undefined : Number(match[2]),
  };
}

function malformed(reason: string, repair?: readonly string[]): JoinTarget {
  return { kind: "malformed", severity: "error", reason, ...(repair === undefined ? {} : { repair }) };
}
