/**
 * One entry of `clusters.yaml`: a cluster's addresses, and the options for connecting to it. Its keys are the names of
 * the long options. It names the files of secrets, and holds none. No fault repeats a value, which may be a secret.
 */
import { existsSync } from "node:fs";
import path from "node:path";
import { parseCidr, parseHostPort } from "../../../base/address.ts";
import { looksLikeIp } from "../../../base/hostPort.ts";
import { msg, series, t } from "../../../base/message.ts";
import { PRODUCTS } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { quoteIfNeeded, splitList } from "../../../base/shell.ts";
import { parseVia } from "../../../base/via.ts";
import { splitMember } from "../../../observe/client/connection/tunnels.ts";
import { parseKubeTarget } from "../../../observe/client/kubernetes/kubeTarget.ts";
import { parseApiUrl } from "../../../protocol/products/apiUrl.ts";
import type { ClusterId } from "../../../view/pool/clusterIds.ts";
import type { AttachRequest } from "../../../view/requests/poolProtocol.ts";
import { homeFolder } from "../../files/stateFolder.ts";
import { apiOf } from "./apiAccess.ts";
import { parseClusterAccess, requestsOf, type PoolAccess } from "./clusterAccess.ts";

export interface ClusterEntry extends Partial<
  Omit<PoolAccess, "http" | "rpc" | "isUnpaired" | "commandApis" | "mcpPools" | "named">
> {
  /** The first URL and the first gossip address are read. The others are their fallbacks. */
  readonly addresses?: readonly string[];
  /** False if every address is read. Nothing else tells how many Alertmanagers there should be. */
  readonly spares?: boolean;
  /** These four are what `connect` has seen of the cluster. Each address must prove it by them. See `ClusterIdentity`. */
  readonly clusterId?: ClusterId;
  readonly datacenter?: string;
  readonly servers?: readonly string[];
  readonly members?: readonly string[];
}

/** Gets the items of a value, and the folder of the file. The error says what to write. */
type Reader<Value> = (items: readonly string[], folder: string) => Result<Value, string>;

type Keys = {
  readonly [Field in keyof ClusterEntry]-?: readonly [key: string, read: Reader<ClusterEntry[Field]>];
};

/** An ACL token, or a gossip key in base64. */
const SECRET = /^(?:[\da-f]{8}-[\da-f-]{27}|[A-Za-z\d+/]{22,43}={1,2})$/i;

/** In the order in which they are written. */
export const ENTRY_KEYS: Keys = {
  addresses: ["addresses", list(addressFault)],
  kube: ["kube", text((value) => faultUnless(parseKubeTarget(value).ok, t`write NAMESPACE[/SELECTOR]`))],
  kubeContext: ["kube-context", text()],
  via: ["via", text((value) => faultUnless(parseVia(value).ok, t`write ssh://HOST or socks5://HOST:PORT`))],
  cidr: ["cidr", list((value) => faultUnless(parseCidr(value).ok, t`write ranges such as 10.1.0.0/16`))],
  tokenFile: ["token-file", file],
  authFile: ["auth-file", file],
  keyFile: ["key-file", file],
  caFile: ["ca-file", file],
  clientCertFile: ["client-cert-file", file],
  clientKeyFile: ["client-key-file", file],
  tlsServerName: ["tls-server-name", text()],
  label: ["label", text()],
  plane: ["plane", choice("lan", "wan")],
  ring: ["ring", flag],
  askServers: ["ask-servers", flag],
  environment: ["environment", choice("production", "staging", "development", "unknown")],
  spares: ["spares", flag],
  clusterId: ["cluster-id", list(() => undefined)],
  datacenter: ["datacenter", text()],
  servers: [
    "raft-peers",
    list((value) => faultUnless(looksLikeIp(value), t`write IP addresses without ports`)),
  ],
  members: ["known-members", list(() => undefined)],
};

/** What users of the products' own configs and commands would write, and the key that they mean. */
const MEANT_KEYS: readonly (readonly [RegExp, string])[] = [
  [/^(?:addr|url|http|rpc|host|server)/, "addresses"],
  [/^(?:cidr|range)/, "cidr"],
  [/^(?:acl-)?token/, "token-file"],
  [/^(?:encrypt|(?:gossip-)?key)/, "key-file"],
  [/^(?:rpc-)?auth/, "auth-file"],
  [/^ca/, "ca-file"],
  [/ask-servers$/, "ask-servers"],
];

export const NAME_FORM = msg`begin with a letter or a digit, and have only those, dots, dashes and underscores`;

/** Whether a cluster could have this name. No address with a port has that form, and no path. */
export function isClusterName(word: string): boolean {
  return /^[\p{L}\d][\p{L}\p{M}\w.-]{0,62}$/u.test(word) && !looksLikeIp(word);
}

/** The arguments for `parseClusterAccess`. `words` are for printed commands. */
export function entryAccess(
  name: string,
  {
    addresses = [],
    spares: hasFallbacks = !addresses.every(isOfAlertmanager),
    clusterId,
    datacenter,
    servers = [],
    members = [],
    ...options
  }: ClusterEntry,
  words = name,
): { readonly addresses: string[]; readonly options: Partial<PoolAccess> } {
  const kinds = Map.groupBy(addresses, (address) =>
    hasFallbacks ? Object.keys(apiOf(address) ?? {}).join() : address,
  );
  const fallbacks = new Map([...kinds.values()].map(([first = "", ...others]) => [first, others]));
  const identity = { datacenter, servers, members, urlOptions: urlOptionsOf(options) };
  const named = { name, words, plane: options.plane ?? "lan", addresses, fallbacks, clusterId, ...identity };
  return { addresses: [...fallbacks.keys()], options: { ...options, named } };
}

/** The options with which a command reads a URL as the entry would. */
function urlOptionsOf(entry: ClusterEntry): string {
  const fields = ["tokenFile", "caFile", "clientCertFile", "clientKeyFile", "tlsServerName", "via"] as const;
  return fields
    .flatMap((field) => (entry[field] ? `--${ENTRY_KEYS[field][0]} ${quoteIfNeeded(entry[field])}` : []))
    .join(" ");
}

function isOfAlertmanager(address: string): boolean {
  const { gossipPort, httpPort } = PRODUCTS.alertmanager;
  return [gossipPort, httpPort].includes(Number(/:(\d+)(?:\/|$)/.exec(address)?.[1]));
}

export async function entryRequests(
  name: string,
  entry: ClusterEntry,
): Promise<Result<AttachRequest[], string>> {
  const { addresses, options } = entryAccess(name, entry);
  const access = await parseClusterAccess(addresses, { plane: "lan", cidr: [], ...options });
  return access.ok ? ok(requestsOf(access.value)) : access;
}

/** It still says where the cluster is, also to a user who can't read its secrets. */
export function withoutFiles(entry: ClusterEntry): ClusterEntry {
  return Object.fromEntries(Object.entries(entry).filter(([field]) => !field.endsWith("File")));
}

/** One key with its value, as a part of an entry. `folder` is the base of relative paths. */
export function readSetting(key: string, value: unknown, folder: string): Result<ClusterEntry, string> {
  const found = Object.entries(ENTRY_KEYS).find(([, [name]]) => name === key);
  if (found === undefined) return fail(unknownKeyFault(key));

  const [field, [, read]] = found;
  const items = [value].flat();
  if (value === "" || !items.every((item) => typeof item === "string"))
    return fail(t`${key} needs a value after its colon`);

  const parsed = read(items, folder);
  return parsed.ok ? ok({ [field]: parsed.value }) : fail(t`for ${key}, ${parsed.error}`);
}

/** What is wrong with an entry whose every key is right. */
export function entryFault({ addresses = [], kube, via }: ClusterEntry): string | undefined {
  if (kube === undefined)
    return faultUnless(addresses.length > 0, t`add its addresses, as in addresses: [https://10.1.0.4:8501]`);
  return faultUnless(
    addresses.length === 0 && via === undefined,
    t`beside kube, leave out addresses and via`,
  );
}

function unknownKeyFault(key: string): string {
  const keys = Object.values(ENTRY_KEYS).map(([name]) => name);
  const plain = key
    .replace(/^-+/, "")
    .replaceAll(/_|(?<=[a-z])(?=[A-Z])/g, "-")
    .toLowerCase();
  const meant = keys.includes(plain) ? plain : MEANT_KEYS.find(([written]) => written.test(plain))?.[1];

  if (meant === undefined) return t`this key is unknown. Write one of ${series(keys, keys.length)}`;
  return meant.endsWith("-file")
    ? t`write ${meant} as the key, and the path of a file as its value`
    : t`write ${meant} as the key`;
}

function addressFault(address: string): string | undefined {
  if (/^unix:\/\/\//.test(address)) return undefined;
  if (address.includes("@")) return t`leave out the login, since an entry holds no secret`;

  const { http, rpc = splitMember(address).place } = apiOf(address) ?? {};
  const parsed = http === undefined ? parseHostPort(rpc, 1) : parseApiUrl(http);
  return faultUnless(parsed.ok, t`write URLs such as https://10.1.0.4:8501, or HOST:PORT of gossip ports`);
}

function faultUnless(isRight: boolean, fault: string): string | undefined {
  return isRight ? undefined : fault;
}

function text(faultOf: (value: string) => string | undefined = () => undefined): Reader<string> {
  return ([value, another]) => {
    if (value === undefined || another !== undefined) return fail(t`write one value`);
    const fault = faultOf(value);
    return fault === undefined ? ok(value) : fail(fault);
  };
}

/** A list of YAML, or one text with commas, as an option takes it. */
function list(faultOf: (item: string) => string | undefined): Reader<string[]> {
  return (items) => {
    const all = [...new Set(items.flatMap(splitList))];
    const fault = all.map(faultOf).find((each) => each !== undefined);
    return fault === undefined ? ok(all) : fail(fault);
  };
}

function choice<const Word extends string>(...words: Word[]): Reader<Word> {
  return (items) => {
    const word = words.find((each) => each === items.join().toLowerCase());
    return word === undefined ? fail(t`write one of ${series(words, words.length)}`) : ok(word);
  };
}

function flag(items: readonly string[], folder: string): Result<boolean, string> {
  const word = choice("true", "false")(items, folder);
  return word.ok ? ok(word.value === "true") : word;
}

function file(items: readonly string[], folder: string): Result<string, string> {
  const written = text()(items, folder);
  if (!written.ok) return written;

  const inHome = /^~[/\\](.*)/.exec(written.value)?.[1];
  const resolved =
    inHome === undefined ? path.resolve(folder, written.value) : path.join(homeFolder(), inHome);
  if (existsSync(resolved)) return ok(resolved);

  // Only what has a folder in it is surely a path, and may be shown later.
  const isPath = /[/\\]/.test(written.value) && !SECRET.test(written.value) && !written.value.includes("\n");
  return isPath ? ok(resolved) : fail(t`write the path of a file that exists, and never the secret itself`);
}
