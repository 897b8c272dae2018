/** Reads the cluster once, asks about its ranges, finds its fallbacks, and saves the entry. */
import { existsSync } from "node:fs";
import path from "node:path";
import { createInterface } from "node:readline/promises";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { listed, t } from "../../../base/message.ts";
import { hasRaft, raftProductOf } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { hasApi } from "../../../io/network/access/apiAccess.ts";
import { parseClusterAccess, type PoolAccess } from "../../../io/network/access/clusterAccess.ts";
import { isClusterName, NAME_FORM, type ClusterEntry } from "../../../io/network/access/clusterEntry.ts";
import { readClustersFile, type ClustersFile } from "../../../io/network/access/clustersFile.ts";
import { makeReport } from "../../../judge/makeReport.ts";
import { rangesToType } from "../../../observe/client/connection/ranges.ts";
import type { WholeCluster } from "../../../view/cluster/wholeCluster.ts";
import { isObserver } from "../../../view/members/role.ts";
import { allIds, countStates, memberRow } from "../../../view/pool/poolView.ts";
import { suspectedMerge, type Report } from "../../../view/report/report.ts";
import { PoolWords } from "../../../service/advice/accessArguments.ts";
import { failureText, openCluster, readSessions } from "../../input/checkCluster.ts";
import type { StateOptions } from "../../../service/state/clusterFolder.ts";
import type { LocalSession } from "../../../service/watch/localSession.ts";
import { oneCluster, type ClusterArguments } from "../../../service/watch/namedClusters.ts";
import { withDefaultPool } from "../../input/poolArguments.ts";
import { whileReading } from "../../input/waiting.ts";
import { streams, warn } from "../../../io/log.ts";
import { exitWith, type CommandProblem } from "../../terminal.ts";
import { draftOf, type Draft } from "./draft.ts";
import { findFallbacks, type FoundFallbacks } from "./findFallbacks.ts";
import { areOtherClusters, identityOf, renewedEntry } from "./identityOf.ts";
import { saveEntry } from "./saveEntry.ts";

export interface ConnectOptions extends PoolAccess, StateOptions {
  readonly clustersFile?: string;
  readonly onePool?: boolean;
  readonly yes?: boolean;
}

interface ReadOnce {
  /** One for each address that has answered. */
  readonly sessions: readonly LocalSession[];
  /** With those that haven't. */
  readonly given: readonly LocalSession[];
  readonly whole: WholeCluster;
  readonly report: Report;
}

export async function runConnect(
  name: string,
  address: string | undefined,
  typed: ConnectOptions,
): Promise<number> {
  if (!isClusterName(name))
    return exitWith(
      2,
      t`give the name first, as in \`lanekeeper connect prod ADDRESS\`. A name must ${NAME_FORM}`,
    );
  const file = await readOrBegin(typed.clustersFile);
  if (!file.ok) return exitWith(2, file.error);

  const given = await argumentsFor(name, address, typed, file.value);
  const read = await readOnce(given);
  if (!read.ok) return exitWith(read.error.code, read.error.text);
  const { sessions, whole } = read.value;

  const draft = await draftOf(sessions, given.options, path.join(path.dirname(file.value.path), name));
  if (!draft.ok) return exitWith(2, draft.error);

  const before = file.value.entries.get(name);
  const identity = await identityOf(draft.value);
  const isOther =
    before?.ok === true && areOtherClusters(before.value, identity, whole.own.info.kind === "nomad");
  if (isOther && address === undefined && !hasApi(typed))
    return exitWith(
      1,
      t`nothing was saved, because this isn't the cluster that is saved as ${name}. If ${name} was rebuilt, give its address: \`lanekeeper connect ${name} ADDRESS\``,
    );

  const cidr = [...given.options.cidr, ...(typed.cidr.length > 0 ? [] : rangesOf(whole, given.options))];
  print(foundLines(read.value, cidr));
  if (isOther) print([t`This isn't the cluster that is saved as ${name}, and would replace it.`]);
  if (typed.yes !== true && !process.stdin.isTTY)
    return exitWith(2, t`nothing was saved. To save it, add --yes`);
  if (typed.yes !== true && !(await confirm(name, file.value)))
    return exitWith(1, t`nothing was saved. To choose the ranges, add --cidr`);

  const fallbacks = await findFallbacks(draft.value, { ...given.options, cidr });
  const found = { ...draft.value.entry, cidr, ...fallbacks.entry, ...identity };
  const isRenewed = before?.ok === true && given.options.named !== undefined;
  const entry = isRenewed ? renewedEntry(before.value, found, read.value.given, whole.own) : found;
  const twin = nameWithAddressOf(entry, name, file.value);
  if (twin !== undefined)
    return exitWith(
      1,
      t`nothing was saved, because ${twin} already names this pool. Two names for one pool count as a merge. To rename it, edit ${file.value.path}`,
    );

  const saved = await saveEntry(file.value.path, name, entry);
  if (!saved.ok) return exitWith(2, saved.error);

  const words = [name, ...(typed.clustersFile === undefined ? [] : ["--clusters-file", file.value.path])];
  print([
    entry.addresses?.length
      ? t`Saved ${name} in ${file.value.path}, with ${listed(entry.addresses, 10)}.`
      : t`Saved ${name} in ${file.value.path}.`,
    ...nextLines(words.map(quoteIfNeeded).join(" "), draft.value, fallbacks, whole),
  ]);
  return 0;
}

/** Only this command may name a file that doesn't exist yet. */
function readOrBegin(file: string | undefined): Promise<Result<ClustersFile, string>> {
  return file === undefined || existsSync(file)
    ? readClustersFile(file)
    : Promise.resolve(ok({ path: path.resolve(file), entries: new Map() }));
}

/** Without an address, an entry that works is renewed, since the variables may be another cluster's by now. */
async function argumentsFor(
  name: string,
  address: string | undefined,
  typed: ConnectOptions,
  { entries }: ClustersFile,
): Promise<ClusterArguments<ConnectOptions>> {
  const saved =
    address === undefined && !hasApi(typed) && entries.has(name)
      ? await oneCluster([name], typed)
      : undefined;
  if (saved?.ok && (await parseClusterAccess(saved.value.addresses, saved.value.options)).ok) {
    warn(t`using what is saved as ${name}. To start over, add an address`);
    return saved.value;
  }

  const addresses = address === undefined ? [] : [address];
  return { addresses, options: await withDefaultPool(addresses, typed) };
}

/** During a merge, the ranges and the fallbacks could be the other cluster's. */
async function readOnce({
  addresses,
  options,
}: ClusterArguments<ConnectOptions>): Promise<Result<ReadOnce, CommandProblem>> {
  const access = await parseClusterAccess(addresses, options);
  if (!access.ok) return fail({ code: 2, text: access.error });

  const cluster = await whileReading(access.value, () => openCluster(access.value, options));
  const { whole, readings, strangers = [] } = readSessions(cluster) ?? {};
  await cluster.end();
  if (whole === undefined || readings === undefined) return fail({ code: 1, text: failureText(cluster) });

  const check = `lanekeeper check-pool ${new PoolWords(addresses[0], options).observing()}`;
  const report = makeReport(readings, { isOneLook: true });
  const merge = suspectedMerge(report);
  if (merge !== undefined)
    return fail({
      code: 1,
      text: t`nothing was saved, because this pool may have members of another cluster. ${merge.sentence} To see what to do, run \`${check}\`.`,
    });

  const isProved = ({ view }: LocalSession): boolean =>
    view !== undefined && view.count > 0 && !view.problems.some(({ kind }) => kind === "unproved");
  const sessions = cluster.given.filter((session) => isProved(session) && !strangers.includes(session));
  const isWhole = options.named !== undefined || sessions.length === cluster.given.length;
  return sessions.length > 0 && isWhole
    ? ok({ sessions, given: cluster.given, whole, report })
    : fail({
        code: 1,
        text: t`nothing was saved, because the members weren't read. To see why, run \`${check}\`.`,
      });
}

/** Through kubectl, no member is contacted at its address. */
function rangesOf({ pools, view }: WholeCluster, { cidr, kube }: PoolAccess): string[] {
  const ips = [view, ...pools.map((pool) => pool.view)].flatMap((each) =>
    allIds(each)
      .filter((id) => !isObserver(each, id))
      .map((id) => memberRow(each, id))
      .flatMap(({ ip, state }) => (state === "left" ? [] : ip)),
  );
  return kube === undefined ? rangesToType(ips, cidr) : [];
}

function foundLines({ whole, report }: ReadOnce, cidr: readonly string[]): string[] {
  const { alive } = countStates(whole.view);
  return [
    t`${report.headline} (${alive} ${alive}{member|members} alive).`,
    ...(cidr.length === 0 ? [] : [t`Lanekeeper will ping and ask members in ${listed(cidr, cidr.length)}.`]),
  ];
}

async function confirm(name: string, { entries }: ClustersFile): Promise<boolean> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const question = entries.has(name) ? t`Replace ${name} with this?` : t`Save this as ${name}?`;
  // Ctrl-C and Ctrl-D reject the question.
  const answer = await terminal.question(`${question} [y/N] `).catch(() => "");
  terminal.close();
  return /^y(?:es)?$/i.test(answer.trim());
}

function nameWithAddressOf(
  { addresses = [], via }: ClusterEntry,
  own: string,
  { entries }: ClustersFile,
): string | undefined {
  const isTwin = (other: ClusterEntry): boolean =>
    other.via === via && other.addresses?.some((address) => addresses.includes(address)) === true;
  return [...entries].find(([name, other]) => name !== own && other.ok && isTwin(other.value))?.[0];
}

function nextLines(
  words: string,
  { entry, tokenVariable }: Draft,
  { needsKey }: FoundFallbacks,
  { own }: WholeCluster,
): string[] {
  const { kind } = own.info;
  const { subfolder = "", keyring = "" } = hasRaft(kind) ? raftProductOf(kind).files : {};
  const orKeyring = keyring === "" ? "" : t`, and in DATA_DIR${subfolder}/${keyring}`;
  const tokenFile = quoteIfNeeded(entry.tokenFile ?? "");
  const saveToken =
    process.platform === "win32"
      ? `Set-Content ${tokenFile} $env:${tokenVariable ?? ""}`
      : `(umask 077; printenv ${tokenVariable ?? ""} > ${tokenFile})`;

  return [
    ...(tokenVariable === undefined
      ? []
      : ["", t`A named cluster gets its token from a file. Save it:`, `    ${saveToken}`]),
    ...(needsKey
      ? [
          "",
          t`Pings need the gossip key. It is in an agent's config${orKeyring}.`,
          t`Save it in a file, and add that:`,
          `    lanekeeper connect ${words} --key-file FILE`,
        ]
      : []),
    "",
    t`To check it:`,
    `    lanekeeper check-pool ${words}`,
  ];
}

function print(lines: readonly string[]): void {
  streams().stdout.write(lines.map((line) => `${escapeControlChars(line)}\n`).join(""));
}
