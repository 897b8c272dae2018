/** `check-pool URL --ok-to-stop`. Exit codes: 0 the server may be stopped, 1 it may not, 2 can't tell or wrong use. */
import { setTimeout as sleep } from "node:timers/promises";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { hideSecrets } from "../../../base/hideSecrets.ts";
import { joinMessages, msg, t, textOf } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { now } from "../../../io/clock.ts";
import { ApiPool } from "../../../io/network/api/apiPool.ts";
import { attachPool } from "../../../io/network/attach.ts";
import {
  parseClusterAccess,
  requestsOf,
  type ClusterAccess,
} from "../../../io/network/access/clusterAccess.ts";
import { makeReport } from "../../../judge/makeReport.ts";
import { okToStop, withoutAnswer, type StopAnswer } from "../../../observe/check/okToStop.ts";
import { WanLeaves } from "../../../observe/check/wanLeaves.ts";
import type { CheckPoolOptions } from "../../input/checkCluster.ts";
import type { LocalSession } from "../../../service/watch/localSession.ts";
import type { LiveReadings } from "../../../view/report/inputs.ts";
import { ClusterFolder } from "../../../service/state/clusterFolder.ts";
import { oneCluster } from "../../../service/watch/namedClusters.ts";
import { withDefaultPool } from "../../input/poolArguments.ts";
import { whileReading } from "../../input/waiting.ts";
import { WatchedCluster } from "../../../service/watch/watchedCluster.ts";
import { streams, warn } from "../../../io/log.ts";
import { problemText } from "../../../service/advice/problemText.ts";
import { exitWith } from "../../terminal.ts";
import { serverToStop, whyAnotherServer } from "./serverToStop.ts";

export interface StopOptions extends CheckPoolOptions {
  /** How long to keep trying, ms. */
  readonly wait?: number;
  /** Which server of a named cluster: its name, its host, or its URL. */
  readonly server?: string;
}

/** `member` is the name of the server that the URL must lead to. */
type CheckOptions = StopOptions & { readonly member: string | undefined };

const EXIT_CODES = { yes: 0, no: 1, unread: 2 } as const;
const OPENINGS = { yes: msg`Yes:`, no: msg`No:`, unread: msg`Can't tell:` };

/** Autopilot renews its figures every two seconds. */
const READ_EVERY_MS = 1_000;
const BETWEEN_CHECKS_MS = 2_000;

const GIVE_SERVER = msg`--ok-to-stop needs the URL of one Consul or Nomad server, such as https://HOST:8501. Give the one that you want to stop`;

export async function runOkToStop(
  words: readonly string[],
  typed: StopOptions,
  stopped: Promise<void>,
): Promise<number> {
  const cluster = await oneCluster(words, typed);
  const server = cluster.ok ? await serverToStop(cluster.value, typed.server) : cluster;
  if (!server.ok) return exitWith(2, server.error);

  const { addresses, options: given, member } = server.value;
  if (given.format === "json")
    return exitWith(2, t`--ok-to-stop answers with its exit code and one sentence; leave out --format`);
  if (given.accept !== undefined) warn(t`note: --accept doesn't apply to --ok-to-stop`);

  // Other commands take `http://:8500` for this machine. Here, it is a loop's variable that is empty.
  if ([...addresses, given.http].some((url) => /(?:^|\/\/):\d/.test(String(url))))
    return exitWith(2, t`the URL has no host. ${GIVE_SERVER}`);

  const options = await withDefaultPool(addresses, given);
  const { NOMAD_REGION: _region, ...variables } = process.env;
  const access = await parseClusterAccess(addresses, { ...options, plane: "lan" }, variables);
  if (!access.ok) return exitWith(2, access.error);
  const [way, another] = access.value.targets;
  if (way?.api?.kind !== "consulHttp" || another !== undefined) return exitWith(2, GIVE_SERVER);

  const ending = new AbortController();
  void stopped.then(() => ending.abort());
  const answer = await checkUntilYes(access.value, { ...options, member }, ending.signal);
  if (!answer.ok) return exitWith(2, answer.error);

  const { verdict } = answer.value;
  streams().stdout.write(
    `${escapeControlChars(hideSecrets(t`${OPENINGS[verdict]} ${reasonOf(answer.value)}`))}\n`,
  );
  return EXIT_CODES[verdict];
}

/** Each check connects anew, so that nothing that the server said before its restart counts. */
async function checkUntilYes(
  access: ClusterAccess,
  options: CheckOptions,
  signal: AbortSignal,
): Promise<Result<StopAnswer, string>> {
  const deadline = now() + (options.wait ?? 0);
  let shown = "";

  for (;;) {
    const answer = await checkOnce(access, options, signal);
    if (!answer.ok || answer.value.verdict === "yes" || now() >= deadline || signal.aborted) return answer;

    const reason = reasonOf(answer.value);
    if (reason !== shown) warn(t`waiting: ${reason}`);
    shown = reason;

    await sleep(Math.min(BETWEEN_CHECKS_MS, deadline - now()), undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return answer;
  }
}

/** Fails if the URL isn't a server's, since waiting can't change that. */
async function checkOnce(
  access: ClusterAccess,
  options: CheckOptions,
  signal: AbortSignal,
): Promise<Result<StopAnswer, string>> {
  // Only its own Raft is read, and the WAN list for merges. No request goes to another datacenter or region.
  const cluster = await whileReading(access, () =>
    WatchedCluster.open(access, {
      isOnePool: options.onePool === true,
      state: ClusterFolder.open(requestsOf(access), "check", options),
      wantsFederation: () => true,
      attach: (request) =>
        attachPool({
          ...request,
          watch: request.watch === "listOnly" ? "listOnly" : "ownRaft",
          intervalMs: READ_EVERY_MS,
        }),
    }),
  );

  try {
    const [session] = cluster.given;
    const url = session?.pool.name ?? "";
    if (!(session?.reader instanceof ApiPool)) return ok(withoutAnswer(url, session?.problem));
    const isServer = await session.reader.isServer();
    if (!isServer.ok) return ok(withoutAnswer(url, isServer.error));
    if (!isServer.value) return fail(t`${url} isn't a server. ${GIVE_SERVER}`);

    const answer = await settledAnswer(cluster, session, signal);
    const another = whyAnotherServer(session.view, options.member, answer.verdict === "yes");
    return another === undefined ? ok(answer) : fail(another);
  } finally {
    await cluster.end();
  }
}

async function settledAnswer(
  cluster: WatchedCluster,
  session: LocalSession,
  signal: AbortSignal,
): Promise<StopAnswer> {
  const startedAt = now();
  const wanLeaves = new WanLeaves();

  for (;;) {
    const { whole, readings } = cluster.reader.read({ main: session, parts: cluster.partsOf(session) });
    const answer =
      whole === undefined
        ? withoutAnswer(session.pool.name, session.problem)
        : okToStop(whole, makeReport(withoutAccepted(readings)), wanLeaves.update(now(), whole));
    if (now() - startedAt >= (answer.openForMs ?? 0) || signal.aborted) return answer;
    await sleep(READ_EVERY_MS / 4);
  }
}

/** An accepted server is still missing from its quorum. */
function withoutAccepted(readings: LiveReadings): LiveReadings {
  return { ...readings, background: readings.background && { ...readings.background, accepted: [] } };
}

function reasonOf({ reason, problem }: StopAnswer): string {
  return textOf(joinMessages([reason, problem === undefined ? "" : problemText(problem)]));
}
