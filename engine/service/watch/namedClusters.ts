/** The one place where a word on the command line becomes the name of a cluster in `clusters.yaml`, or stays an address. */
import { existsSync } from "node:fs";
import path from "node:path";
import { listed, t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { apiOf, hasApi } from "../../io/network/access/apiAccess.ts";
import type { NamedAccess } from "../../io/network/access/clusterAccess.ts";
import {
  entryAccess,
  ENTRY_KEYS,
  isClusterName,
  type ClusterEntry,
} from "../../io/network/access/clusterEntry.ts";
import { readClustersFile, type ClustersFile } from "../../io/network/access/clustersFile.ts";
import { resolveHost } from "../../io/network/transport/addresses.ts";

/** What a command's options have to do with names. */
export interface NameOptions
  extends Omit<ClusterEntry, "kube">, Partial<Record<"http" | "rpc" | "kube", unknown>> {
  readonly clustersFile?: string;
  /** Take every cluster of the file. */
  readonly all?: boolean;
  readonly clusterName?: string;
  readonly named?: NamedAccess;
}

/** The arguments for `parseClusterAccess`. For a name, the options are the typed ones on top of its entry's. */
export interface ClusterArguments<Options> {
  readonly addresses: readonly string[];
  readonly options: Options & Pick<NameOptions, "clusterName" | "named">;
}

export interface NamedCluster<Options> {
  readonly name: string;
  /** Fails for a bad entry, with its line and what to write. */
  readonly given: Result<ClusterArguments<Options>, string>;
}

/** The values that options have if they aren't typed. */
const UNTYPED: Readonly<Record<string, unknown>> = { plane: "lan", environment: "unknown", askServers: true };

/**
 * The clusters that these words name, or with `--all` every one. None if the words are addresses or files. A name wins
 * over both. Fails for wrong use, or if the file can't be read at all.
 */
export async function namedClusters<Options extends NameOptions>(
  words: readonly string[],
  options: Options,
  readFile = readClustersFile,
): Promise<Result<NamedCluster<Options>[], string>> {
  if (options.all === true && words.length > 0) return fail(t`give names or --all, but not both`);
  const found = await findNames(words, options, readFile);
  if (!found.ok) return found;

  const { file, names } = found.value;
  if (names.length === 0)
    return options.all === true
      ? fail(t`${file.path} has no clusters. To add one, run \`lanekeeper connect NAME\``)
      : ok([]);
  if (words.some((word) => !names.includes(word)) || hasApi(options))
    return fail(
      t`give names or addresses, but not both. To name an address, run \`lanekeeper connect NAME ADDRESS\``,
    );
  if (names.length > 1 && (options.tokenFile ?? options.authFile ?? options.keyFile) !== undefined)
    return fail(t`a secret's file is for one cluster. Write it into that cluster's entry in ${file.path}`);

  return ok(
    names.flatMap((name) => {
      const entry = file.entries.get(name);
      return entry ? { name, given: entry.ok ? ok(argumentsOf(name, entry.value, options)) : entry } : [];
    }),
  );
}

/** For a command that reads one cluster. Addresses and files are returned as they are. */
export async function oneCluster<Options extends NameOptions>(
  words: readonly string[],
  options: Options,
): Promise<Result<ClusterArguments<Options>, string>> {
  const named = await namedClusters(words, options);
  if (!named.ok) return named;

  const [first, another] = named.value;
  if (another !== undefined) return fail(t`this command reads one cluster at a time, so give one name`);
  return first?.given ?? ok({ addresses: words, options });
}

/** For a command that must not read another agent than the one that it says: it gets the first addresses alone. */
export function withoutFallbacks<Options extends NameOptions>(options: Options): Options {
  return options.named === undefined
    ? options
    : { ...options, named: { ...options.named, fallbacks: new Map() } };
}

/** The names in the file, also those of bad entries. None if it can't be read. */
export async function clusterNames({ clustersFile }: NameOptions): Promise<string[]> {
  const file = await readClustersFile(clustersFile);
  return file.ok ? [...file.value.entries.keys()].filter(isClusterName) : [];
}

/** The file is read only if a word has the form of a name, so that a fault in it never stops a command with addresses. */
async function findNames(
  words: readonly string[],
  { clustersFile, all = false, via }: NameOptions,
  readFile: typeof readClustersFile,
): Promise<Result<{ file: ClustersFile; names: string[] }, string>> {
  const candidates = [...new Set(words.filter(isClusterName))];
  const none = ok({ file: { path: "", entries: new Map() }, names: [] });
  if (candidates.length === 0 && !all) return none;

  const read = await readFile(clustersFile);
  if (!read.ok) return !all && candidates.every((word) => existsSync(word)) ? none : read;
  const file = read.value;
  const known = [...file.entries.keys()];

  // Behind a tunnel, only its far end knows the hosts.
  const others = existsSync(file.path) && via === undefined ? candidates : [];
  const has = known.length === 0 ? t`no clusters` : listed(known, 20);
  for (const word of others.filter((each) => !known.includes(each) && !existsSync(each)))
    if (!(await resolveHost(word)).ok)
      return fail(t`${word} isn't a named cluster or a known host. ${file.path} has ${has}`);

  return ok({ file, names: all ? known : candidates.filter((word) => known.includes(word)) });
}

function argumentsOf<Options extends NameOptions>(
  name: string,
  entry: ClusterEntry,
  options: Options,
): ClusterArguments<Options> {
  const typed = typedOptions(options);
  const cidr = [...new Set([...(entry.cidr ?? []), ...(typed.cidr ?? [])])];

  // The gossip ports of an entry are those of its own plane.
  const apis = entry.addresses?.filter((address) => apiOf(address) !== undefined) ?? [];
  const isOtherPlane = typed.plane !== undefined && typed.plane !== entry.plane && apis.length > 0;

  const file =
    options.clustersFile === undefined ? [] : ["--clusters-file", path.resolve(options.clustersFile)];
  const words = [name, ...file, ...optionWords(typed)].map(quoteIfNeeded).join(" ");
  const given = entryAccess(
    name,
    { ...entry, ...typed, cidr, ...(isOtherPlane && { addresses: apis }) },
    words,
  );
  return { ...given, options: { ...options, ...given.options, clusterName: options.clusterName ?? name } };
}

/** The options for connecting that the user has typed. */
function typedOptions(options: NameOptions): ClusterEntry {
  const isTyped = ([field, value]: [string, unknown]): boolean =>
    Object.hasOwn(ENTRY_KEYS, field) &&
    value !== undefined &&
    value !== UNTYPED[field] &&
    [value].flat().length > 0;
  return Object.fromEntries(Object.entries(options).filter(isTyped));
}

function optionWords(typed: ClusterEntry): string[] {
  return Object.entries(ENTRY_KEYS).flatMap(([field, [key]]) => {
    const value = typed[field as keyof ClusterEntry];
    if (value === undefined) return [];
    return typeof value === "boolean" ? [value ? `--${key}` : `--no-${key}`] : [`--${key}`, String(value)];
  });
}
