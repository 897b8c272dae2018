/** Checks one cluster from all that the user gave: it reads the APIs, and pings the members behind gossip addresses. */
import type { Address } from "../../base/address.ts";
import { t, textOf } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import {
  parseClusterAccess,
  requestsOf,
  type ClusterAccess,
  type PoolAccess,
} from "../../io/network/access/clusterAccess.ts";
import type { CheckRequest } from "../../io/network/checkPool.ts";
import { addressText } from "../../io/network/fallbackAddresses.ts";
import { makeReport, type Readings } from "../../judge/makeReport.ts";
import { checkJson } from "../../observe/check/checkJson.ts";
import { apiRun, withLinkRun, type CheckRun, type FirstLook } from "../../observe/check/checkRun.ts";
import { CHECKED_MAX } from "../../observe/check/plan.ts";
import type { ObservedCluster } from "../../observe/cluster/clusterReader.ts";
import { NO_BACKGROUND, type Background, type Condition } from "../../view/report/background.ts";
import { isRaftOnly, mayLackMembers } from "../../view/members/poolFacts.ts";
import { idsIn } from "../../view/pool/clusterIds.ts";
import type { Report } from "../../view/report/report.ts";
import type { RaftAnswer } from "../../view/pool/raft.ts";
import { countsServers } from "../../view/kinds/findingKinds.ts";
import { memberRow, type MemberRow } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import { isProgressShown, resumeProgress, showProgress } from "../progress.ts";
import { warn } from "../../io/log.ts";
import { problemText } from "../../service/advice/problemText.ts";
import { checkLinks } from "./checkLinks.ts";
import { ClusterFolder, type StateOptions } from "../../service/state/clusterFolder.ts";
import { attachOrFallBack, type LocalSession } from "../../service/watch/localSession.ts";
import { isSaved, usableAddresses } from "../../io/network/fallbackAddresses.ts";
import { contactable } from "../../observe/client/connection/ranges.ts";
import { federationOptions } from "../../service/watch/otherDatacenters.ts";
import { whileReading } from "./waiting.ts";
import { WatchedCluster } from "../../service/watch/watchedCluster.ts";

export interface CheckPoolOptions extends PoolAccess, StateOptions {
  readonly clustersFile?: string;
  readonly all?: boolean;
  readonly onePool?: boolean;
  /** See `CheckTarget`. */
  readonly isQuick?: boolean;
  readonly accept?: readonly Condition[];
  readonly federation?: boolean;
  readonly verbose?: boolean;
  readonly failOn?: "error" | "warning";
  readonly format: "text" | "json";
}

export interface CheckedCluster {
  readonly run: CheckRun;
  readonly readings: Readings;
  /** The addresses, with a spare in place of one that is silent. Of several URLs, those that have answered for this cluster. */
  readonly answering?: readonly string[];
  /** Those of the given addresses that read this cluster. They have ended. */
  readonly sessions?: readonly LocalSession[];
  readonly acceptCommand?: string | undefined;
}

/** A check by API starts sooner without this code. */
const loadPings = () => import("../../io/network/checkPool.ts");

export async function checkCluster(
  addresses: readonly string[],
  options: CheckPoolOptions,
  stopped: Promise<void>,
): Promise<Result<CheckedCluster, string>> {
  const startedAtMs = Date.now();
  const access = await parseClusterAccess(addresses, options);
  if (!access.ok) return access;

  const planned = await pingsOf(access.value, options);
  if (!planned.ok) return planned;
  const pings = planned.value;

  const withLinks = async (
    { run, readings }: CheckedCluster,
    wanAddresses?: readonly Address[],
  ): Promise<CheckedCluster> => {
    const host = (pings?.seeds[0] ?? access.value.targets[0]?.seed)?.host ?? "";
    const spentMs = Date.now() - startedAtMs;
    const links = await checkLinks(
      { host, options, gossip: pings, cluster: readings.cluster, wanAddresses, spentMs },
      stopped,
    );
    return { run: links ? withLinkRun(run, links) : run, readings: { ...readings, links: links?.examined } };
  };

  const cluster = await whileReading(access.value, () => openCluster(access.value, options));
  try {
    const reading = readSessions(cluster);
    const background = reading?.readings.background ?? { ...NO_BACKGROUND, accepted: options.accept ?? [] };
    for (const note of notesOn(cluster, reading?.whole)) warn(note);

    const acceptCommand = cluster.state?.acceptCommand;
    const current = addresses.map((address, at) => cluster.given[at]?.movedAddress ?? address);

    // There is no gossip address, or none answers.
    if (reading?.whole?.own.info.attach === "api") {
      const { whole, readings } = reading;
      const checked = await withLinks({ run: apiRun(whole, Date.now() - startedAtMs), readings });
      const answering = current.filter((_, at) => isReadIn(whole, cluster.given[at]));
      const sessions = cluster.given.filter((each) => isReadIn(whole, each));
      return ok({ ...checked, acceptCommand, answering, sessions });
    }
    if (pings === undefined || (reading === undefined && options.named))
      return fail(await failureWithHint(cluster));

    const { onListed, onProgress } = pingProgress(background);
    const { checkPool } = await loadPings();
    const run = await checkPool(
      { ...pings, ...knownFrom(cluster, reading?.whole), onProgress },
      stopped,
      isProgressShown() ? onListed : undefined,
    );
    if (!run.ok) return fail(problemText(run.error));

    const checked = {
      run: run.value,
      readings: { ...readSessions(cluster)?.readings, background, examined: run.value.examined },
    };
    const all = pings.plane === "wan" ? checked : await withLinks(checked, run.value.wanAddresses);
    return ok({ ...all, acceptCommand, answering: current, sessions: cluster.given });
  } finally {
    await cluster.end();
  }
}

export function reportJson({ run, readings }: CheckedCluster, report: Report): unknown {
  return checkJson(run, report, idsIn(readings.cluster?.pools.flatMap(({ view }) => view.raftAnswers ?? [])));
}

/** Undefined without a gossip address. */
async function pingsOf(
  access: ClusterAccess,
  { onePool, isQuick }: CheckPoolOptions,
): Promise<Result<CheckRequest | undefined, string>> {
  const gossip = requestsOf(access).filter(({ api }) => api === undefined);
  if (gossip.length > CHECKED_MAX)
    return fail(t`give the addresses of 1 to ${CHECKED_MAX} members, or --kube`);

  const pings = gossip[0] && {
    ...gossip[0],
    isOnePool: onePool,
    isQuick,
    seeds: gossip.map(({ seed }) => seed),
  };
  const refusal = pings && (await loadPings()).refusalToCheck(pings);
  return refusal === undefined ? ok(pings) : fail(problemText(refusal));
}

/** What the pings take over from the reading before them. */
function knownFrom(cluster: WatchedCluster, whole: WholeCluster | undefined) {
  return {
    seeds: gossipSeeds(cluster),
    ...paceFrom(cluster),
    missingServers: missingIn(whole),
    expectedServers: cluster.given[0] && cluster.monitor.expectedServersOf(cluster.given[0]),
    observers: whole?.own.observers?.map(({ name }) => name),
    refusingClusters: cluster.given.flatMap(({ reader }) => reader?.refusingClusters?.() ?? []),
    readRaft: () => raftIn(cluster),
  };
}

/** If a watcher's suspects are unknown, any member may be one. */
function paceFrom({ state }: WatchedCluster): Pick<CheckRequest, "suspects" | "isQuick"> {
  const suspects = state?.recentSuspects();
  if (suspects?.ok !== false) return { suspects: suspects?.value };
  warn(t`${suspects.error}. So this check pings all members at the steady pace.`);
  return { isQuick: false };
}

function gossipSeeds({ given }: WatchedCluster): AttachRequest["seed"][] {
  return given.filter(({ pool }) => !pool.api).map(({ request, movedTo }) => (movedTo ?? request).seed);
}

function isReadIn({ pools }: WholeCluster, session: LocalSession | undefined): boolean {
  return pools.some(({ view }) => view.info.id === session?.view?.info.id);
}

/** Reads a cluster once, with what its watchers remember. The caller must `end` it. */
export function openCluster(
  access: ClusterAccess,
  options: Omit<CheckPoolOptions, "format">,
): Promise<WatchedCluster> {
  const { onePool, accept, federation } = options;
  return WatchedCluster.open(access, {
    state: ClusterFolder.open(requestsOf(access), "check", options),
    isOnePool: onePool === true,
    arePeers: true,
    accepted: accept,
    ...federationOptions(access, federation),
    isOneLook: true,
    attach: (request, onMove) => attachOrFallBack(request.api ? request : forListOnly(request), onMove),
  });
}

/**
 * A guest reads only the list at its address, and leaves the other members to the pings. If all addresses of a named cluster
 * are down, it asks the servers that a watcher has seen since.
 */
function forListOnly(request: AttachRequest): AttachRequest {
  const { identity, memory, seed, confirmedCidrs } = request;
  if (identity === undefined) return { ...request, confirmedCidrs: [] };

  const learned = (memory?.members ?? [])
    .filter(contactable(seed.host, confirmedCidrs))
    .flatMap(({ isServer, ip, port }) =>
      isServer ? { seed: { host: ip, port }, seedMember: undefined } : [],
    )
    .filter((address) => !isSaved(identity, address));
  return {
    ...request,
    confirmedCidrs: [],
    fallbacks: { addresses: [...usableAddresses(request), ...learned] },
  };
}

/** What the cluster's sessions show now. Undefined if none has answered. */
export function readSessions({ reader, given }: WatchedCluster): ObservedCluster<LocalSession> | undefined {
  const answering = reader.clusters().filter(({ whole }) => whole !== undefined);
  const guests = answering.filter(({ main }) => main.pool.api === undefined);
  const found = guests.find(({ parts }) => parts.length > 0) ?? guests[0] ?? answering[0];
  if (found === undefined) return undefined;

  // If any gossip address answers, the pings report on all of them.
  const isPinged = ({ pool }: LocalSession): boolean => guests.length > 0 && pool.api === undefined;
  const unanswered = given.filter((session) => session.view === undefined && !isPinged(session));
  const strangers = answering
    .map(({ main }) => main)
    .filter((main) => main !== found.main && !isPinged(main));
  return reader.read({
    main: found.main,
    parts: [
      ...new Set([...found.parts.filter((part) => !isPinged(part) || !given.includes(part)), ...unanswered]),
    ],
    strangers,
  });
}

/** The servers that a source misses in the pinged pool, with their gossip addresses. */
function missingIn(whole: WholeCluster | undefined): MemberRow[] {
  const alike = whole?.pools.filter(({ view }) => view.info.plane === whole.own.info.plane) ?? [];
  return alike.flatMap(({ view }) =>
    view.findings.filter(countsServers).flatMap(({ members }) => members.map((id) => memberRow(view, id))),
  );
}

/** What the APIs say about Raft, which the pings of a secured cluster can't ask for. */
function raftIn(cluster: WatchedCluster): readonly RaftAnswer[] | undefined {
  const main = readSessions(cluster)?.main;
  return main && cluster.reader.raftFor(main).answers;
}

/** Why the addresses that the user gave didn't answer. The command for one API that got no token serves the others too. */
export function failureText({ given }: WatchedCluster): string {
  const problems = given.flatMap(({ problem }) => problem ?? []);
  const unproved = problems.filter(({ unprovedApi }) => unprovedApi?.isHomeUnread);
  return (unproved.length > 0 ? unproved.slice(0, 1) : problems).map(problemText).join(" ");
}

async function failureWithHint(cluster: WatchedCluster): Promise<string> {
  const text = failureText(cluster);
  const way = await cluster.findOtherServer();
  return way === undefined
    ? text
    : t`${text} Another server of this cluster answers, so replace that address with ${addressText(way)}`;
}

/** The APIs' own reasons for what they refused, unless the report has them, or gossip makes up for it. */
function notesOn({ given, notes, state, reader }: WatchedCluster, whole: WholeCluster | undefined): string[] {
  const views = given.flatMap(({ view }) => (view?.info.attach === "api" ? view : []));
  const problems = views.flatMap((view) => {
    if (isRaftOnly(view) && whole?.own.info.attach !== "api") return [];
    return view.problems.filter(
      ({ kind }) =>
        !["raftOnly", "tooLarge", "stranger"].includes(kind) && (kind !== "partial" || mayLackMembers(view)),
    );
  });
  return [
    ...(state?.taken === undefined ? [] : [textOf(state.taken)]),
    ...(state?.openIncidents ?? []).map((line) => textOf(line)),
    ...notes,
    ...given
      .flatMap((session) => (session.pool.api ? [] : reader.unreadOf(session)))
      .map(({ sentence }) => sentence),
    ...problems.map(problemText),
  ];
}

/** The pings can take two minutes, so their progress line has the trouble that the member list shows already. */
function pingProgress(background: Background) {
  let soFar = "";
  return {
    onListed: ({ examined }: FirstLook): void => {
      const trouble = makeReport({ examined, background }).problems.find(({ tone }) => tone !== "doubt");
      soFar = trouble === undefined ? "" : t` So far: ${trouble.label}`;
    },
    onProgress: (sent: number): void => {
      resumeProgress();
      showProgress(t`Pinging, for up to two minutes: ${sent} sent.${soFar}`);
    },
  };
}
