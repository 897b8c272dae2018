/**
 * `lanekeeper observe HOST:PORT`, `--http`, `--rpc`: prints the members of a live pool, once or as they change.
 * Adds nobody to it.
 */
import { paragraph, type Document } from "../../../base/document.ts";
import { textOf } from "../../../base/message.ts";
import { toTerminal } from "../../../base/terminal.ts";
import { formatAddress } from "../../../base/address.ts";
import { jsonText } from "../../../base/json.ts";
import { ok, type Result } from "../../../base/result.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { apiFlagsOf, apiOf, type ApiFlags, type RepeatedApis } from "../../../io/network/apiAccess.ts";
import { attachPool } from "../../../io/network/attach.ts";
import { attachRequest, type PoolAccess } from "../../../io/network/attachRequest.ts";
import type { ViewDelta } from "../../../view/delta.ts";
import { isLeaderRead, leaderSentences } from "../../../view/servers.ts";
import { alarmReceiver, sendTestAlarm, type WebhookOptions } from "./alarmReceiver.ts";
import { attachWithRetry, joinPool } from "./attaching.ts";
import { attachFederation, leaderText, wrongFederation, type Federation } from "./federation.ts";
import { HealthSummary } from "./healthSummary.ts";
import { PoolAlarm } from "./poolAlarm.ts";
import { kubeFlagsOf } from "./kubePools.ts";
import { PoolComparison } from "./poolComparison.ts";
import { PoolMetrics, parseMetricsAddress } from "./poolMetrics.ts";
import { record, type RunningRecording } from "../../../io/files/recordings.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { rosterOfView } from "../../../remediate/firewall/roster.ts";
import { assignFailed, likelySides } from "../../../remediate/firewall/sideChoices.ts";
import type { MeteredPool } from "../../../observe/metrics/poolMeter.ts";
import type { PoolSource } from "../../../observe/client/poolSource.ts";
import { WatchedSource } from "../../../observe/recording/updateSink.ts";
import { isMerge } from "../../../view/findingKinds.ts";
import { PoolMirror } from "../../../view/poolMirror.ts";
import { leadershipIn } from "../../../view/poolVerdict.ts";
import { WholeCluster } from "../../../view/wholeCluster.ts";
import { toCheckVerdict } from "../../../view/publicNames.ts";
import type { OnePoolFinding } from "../../../diagnose/verdict/onePool.ts";
import { mergesOf } from "../../../view/verdict.ts";
import { isRingView } from "../../../view/ring.ts";
import type { FindingRow, PoolView } from "../../../view/view.ts";
import { PoolWords, withoutLogin } from "../../input/accessArguments.ts";
import {
  censusPart,
  datacentersPart,
  eventText,
  findingParts,
  namedFinding,
  clusterJson,
  poolJson,
  membersPart,
  verdictPart,
} from "../../poolOutput.ts";
import { problemText, exitWith, warn, terminalOf, streams, verdictLine } from "../../terminal.ts";
import { withDefaultPool } from "../../input/poolArguments.ts";
import type { PoolEvent } from "../../../view/event.ts";
import { eventSentence } from "../../../view/eventWords.ts";
import { clockText } from "../../../view/formatting.ts";

export interface ObserveOptions extends PoolAccess, WebhookOptions {
  readonly attach?: "shadow" | "member";
  /** The name to join under; giving it is the user's consent. */
  readonly yesJoin?: string;
  /** `ip:port` to listen at as a member. */
  readonly bind?: string;
  readonly once?: boolean;
  readonly federation?: boolean;
  /** File to write a recording to; with pseudonyms unless `redact` is false. */
  readonly record?: string;
  readonly redact?: boolean;
  /** Address to serve metrics at, as `parseMetricsAddress` reads it. */
  readonly metrics?: string;
  /** Whether to serve series for each member too. */
  readonly metricsMembers?: boolean;
  readonly output: "json" | "text";
  /** The table ends after this many members. */
  readonly rowsMax?: number;
}

/** The options as they are typed, for all pools. */
export interface GivenOptions extends Omit<ObserveOptions, "http" | "rpc" | "kube">, RepeatedApis {
  readonly kube?: readonly string[];
}

/** One of the pools that a command watches. */
export interface Watch {
  /** Printed in front of each line; "" if this is the only pool. */
  readonly title: string;
  readonly metered?: MeteredPool | undefined;
  readonly words?: PoolWords;
  /** Compares this pool with the others; absent if it is the only one. */
  readonly comparison?: PoolComparison | undefined;
  readonly alarm?: PoolAlarm | undefined;
  /** With `--federation`: creates the watch for another pool of the same cluster. */
  readonly along?: (name: string) => Watch;
  /** The view without the findings that another pool of its cluster overrules. */
  readonly inCluster?: (view: PoolView) => PoolView;
}

/** The exit codes of `--once`. `TROUBLE_CODES` apply only with `--alarm-on trouble`. */
const MERGED = 3;
const TROUBLE_CODES = { healthy: 0, problem: 4, unknown: 5 } as const;
const WORST_FIRST = [MERGED, TROUBLE_CODES.problem, 2, 1, TROUBLE_CODES.unknown];

/**
 * Returns 0 if the pool was read, 1 if not, 2 for wrong use, and with `--once` the codes above. Without
 * `--once` it runs until `stopped` resolves.
 */
export async function observeOnePool(
  address: string | undefined,
  options: ObserveOptions,
  stopped: Promise<void>,
  watch: Watch = { title: "" },
): Promise<number> {
  const request = await attachRequest(address, options);
  if (!request.ok) return exitWith(2, request.error);
  if (options.attach !== "member" && options.yesJoin !== undefined)
    return exitWith(2, "--yes-join needs --attach member");
  const isUnattended = watch.metered !== undefined || watch.alarm !== undefined;
  const asGuest = () => (isUnattended ? attachWithRetry(request.value, stopped) : attachPool(request.value));
  const attached = await (options.attach === "member" ? joinPool(request.value, options) : asGuest());
  const lacksConsent = options.attach === "member" && options.yesJoin === undefined;
  if (attached === undefined) return 1;
  if (!attached.ok) return exitWith(lacksConsent ? 2 : 1, problemText(attached.error));
  const pool = new WatchedSource(attached.value);
  for (const sink of [watch.metered, watch.alarm]) if (sink !== undefined) pool.add(sink);
  const recording = startRecording(pool, options);
  if (!recording.ok) {
    await pool.detach();
    return exitWith(2, recording.error);
  }
  let code = 0;
  let federation: Federation = { pools: [] };
  try {
    if (watch.along !== undefined) federation = await attachFederation(pool.snapshot(), request.value);
    const own = { ...watch, words: new PoolWords(address, options) };
    const whole = new WholeCluster(
      { view: pool.snapshot() },
      federation.pools.map((each) => ({ view: each.snapshot() })),
    );
    printFirst(whole, options, own);
    const compared = compare(whole.own, options, own);
    if (options.once === true) code = exitCodeOf(whole, compared, options);
    else await followCluster(pool, federation, options, stopped, own);
  } finally {
    watch.alarm?.end();
    recording.value?.stop();
    await Promise.all([pool, ...federation.pools].map((each) => each.detach()));
  }
  if (federation.unreadAt !== undefined) return worstCode([code, 1]);
  return recording.value?.hasFailed() === true ? worstCode([code, 2]) : code;
}

function worstCode(codes: readonly number[]): number {
  return WORST_FIRST.find((code) => codes.includes(code)) ?? 0;
}

/** `compared` are the findings about this pool and another one. */
export function exitCodeOf(
  { verdict }: WholeCluster,
  compared: readonly OnePoolFinding[],
  { alarmOn }: ObserveOptions,
): number {
  if (compared.some(({ kind }) => kind === "onePool") || mergesOf(verdict).length > 0) return MERGED;
  if (alarmOn !== "trouble") return 0;
  const isSplit = compared.some(({ certainty }) => certainty !== "possible");
  return TROUBLE_CODES[isSplit ? "problem" : toCheckVerdict(verdict)];
}

function startRecording(
  pool: WatchedSource,
  { record: path, redact }: ObserveOptions,
): Result<RunningRecording | undefined, string> {
  return path === undefined
    ? ok(undefined)
    : record(pool, path, redact !== false, Date.now(), (message) => warn(message));
}

async function followCluster(
  own: WatchedSource,
  { pools, unreadAt: [unread] = [] }: Federation,
  options: ObserveOptions,
  stopped: Promise<void>,
  watch: Watch,
): Promise<unknown> {
  if (streams().stderr.isTTY === true) warn("watching for changes until you press Ctrl-C; --once exits here");
  const { along } = watch;
  if (along === undefined) return follow(own, options, stopped, watch);
  const mirrors: PoolMirror[] = [];
  const inCluster = (view: PoolView): PoolView => {
    const others = mirrors.flatMap((each) =>
      each.view && each.view.info.id !== view.info.id ? { view: each.view } : [],
    );
    const { findings } = new WholeCluster({ view }, others).view;
    return { ...view, findings: view.findings.filter((each) => findings.includes(each)) };
  };
  const following = [own, ...pools].map(async (pool): Promise<unknown> => {
    const { info, reporters } = pool.snapshot();
    const address = info.attach === "api" ? undefined : reporters[0]?.address;
    const words = new PoolWords(address, { ...options, poolType: info.poolType });
    const poolWatch = pool === own ? watch : { ...along(info.name), words };
    const mirror = new PoolMirror(() => undefined);
    mirrors.push(mirror);
    for (const sink of [mirror, poolWatch.metered, poolWatch.alarm]) if (sink !== undefined) pool.add(sink);
    await follow(pool, options, stopped, options.output === "text" ? { ...poolWatch, inCluster } : poolWatch);
    return poolWatch.alarm?.end();
  });
  // With metrics or alarms, keep trying to reach the WAN pool that couldn't be read.
  if (unread !== undefined && (watch.metered ?? watch.alarm) !== undefined) {
    const address = own.snapshot().info.attach === "api" ? undefined : formatAddress(unread);
    following.push(observeOnePool(address, { ...options, poolType: "wan" }, stopped, along("WAN")));
  }
  return Promise.all(following);
}

/** Prints a line for each change until the command is stopped, and then a summary. */
async function follow(
  pool: PoolSource,
  options: ObserveOptions,
  stopped: Promise<void>,
  watch: Watch,
): Promise<void> {
  const snapshot = (): PoolView => watch.inCluster?.(pool.snapshot()) ?? pool.snapshot();
  pool.takeEvents();
  const first = snapshot();
  const summary = new HealthSummary(first);
  let { revision } = first;
  let lastPlan = planCommand(first, watch);
  let isOutOfReach = false;
  const showLeaders = leaderChanges(first);
  pool.onChange(() => {
    const delta = pool.takeDelta();
    if (delta !== undefined)
      revision = delta.revision === revision + 1 ? delta.revision : pool.snapshot().revision;
    const outOfReach = delta?.problems?.find(({ kind }) => kind === "tunnelOnly");
    if (outOfReach !== undefined && !isOutOfReach) warn(problemText(outOfReach));
    isOutOfReach ||= outOfReach !== undefined;
    if (delta !== undefined) showLeaders(delta);
    const events = pool.takeEvents();
    const isCompared = watch.comparison !== undefined && events.some(({ kind }) => kind === "memberJoined");
    const touchesFindings =
      delta?.findings !== undefined || events.some(({ finding }) => finding !== undefined);
    const view = isCompared || touchesFindings ? snapshot() : undefined;
    for (const event of events) {
      const finding = view?.findings.find(({ id }) => id === event.finding);
      const isAboutFinding = event.kind === "healthFound" || event.kind === "healthEnded";
      const isOverruled = isAboutFinding && finding === undefined && !summary.hasSeen(event.finding);
      if (watch.inCluster && isOverruled) continue;
      const named = view === undefined || finding === undefined ? undefined : namedFinding(view, finding);
      if (options.output === "text" && streams().stdout.isTTY === true)
        printForPeople(event, watch.title, finding);
      else print(eventText(event, options.output, watch.title, named));
    }
    if (view === undefined) return;
    ({ revision } = view);
    summary.update(view);
    const plan = options.output === "text" ? planCommand(view, watch) : "";
    // The command is printed again when the sides change. In a ring, `--from` changes with every restart.
    const comparable = isRingView(view) ? plan.replace(/--from \S+/, "") : plan;
    if (plan !== "" && comparable !== lastPlan) print(plan);
    lastPlan = comparable;
    if (isCompared) compare(view, options, watch);
  });
  await stopped;
  if (options.output === "text") printBelow(summary.document(snapshot(), watch.title, watch.words));
}

/** Returns a handler that prints leader changes. It uses standard error, because scripts read the events on stdout. */
function leaderChanges(first: PoolView): (delta: ViewDelta) => void {
  const leaders = new Map(first.servers?.map(({ cluster, leader }) => [cluster, leader]));
  return ({ servers = [], atMs }) => {
    const changed = servers.filter(
      ({ cluster, leader }) => leader !== undefined && leader !== leaders.get(cluster),
    );
    for (const { cluster, leader } of changed) leaders.set(cluster, leader);
    for (const sentence of leaderSentences(changed)) warn(`${clockText(atMs)}  ${textOf(sentence)}`);
  };
}

/** Prints an event for a terminal. A pipe gets `eventText` instead, which scripts rely on. */
function printForPeople(event: PoolEvent, pool: string, finding: FindingRow | undefined): void {
  const start = `${clockText(event.atMs)}  ${pool === "" ? "" : `${pool}  `}`;
  if (finding === undefined) return print(escapeControlChars(start + eventSentence(event)));
  printBelow([[paragraph(start.trimEnd()), ...findingParts([finding]).flat()]]);
}

/** The command that starts the runbook, with both sides; "" if they are not known. */
function planCommand(view: PoolView, { words }: Watch): string {
  const merge = view.findings.find(isMerge);
  const choice = likelySides(view);
  const sidesInQuestion = merge === undefined ? view.census?.question?.sides : undefined;
  // Serf pools without tags merge without any sign, so the groups that the census shows are all there is to go by.
  const isUnmarked = view.census !== undefined && rosterOfView(view).kind === "serf";
  const likely = merge !== undefined || isUnmarked ? [choice?.a.selector, choice?.b.selector] : [];
  const [a, b] = sidesInQuestion ?? likely;
  if (a === undefined || b === undefined) return "";
  const kind = merge !== undefined && choice?.by.includes("origin") === true ? ` --kind ${merge.kind}` : "";
  const source = words?.planning(view) ?? "--from HOST:PORT";
  const failed = choice?.a.selector === a && choice.b.selector === b ? assignFailed(choice) : [];
  const sides = [`--a ${quoteIfNeeded(a)} --b ${quoteIfNeeded(b)}`, ...failed].join(" ");
  const plan = `lanekeeper unmix plan ${source} ${sides}${kind} -o unmix`;
  const condition = sidesInQuestion === undefined ? "If these are two pools:" : "If not   ";
  const label = merge === undefined ? condition : "Then     ";
  return escapeControlChars(`  ${label} ${plan}`);
}

/** Prints and returns what comparing this pool with the others shows. */
function compare(
  view: PoolView,
  { output }: ObserveOptions,
  { title, comparison, words }: Watch,
): OnePoolFinding[] {
  const findings = comparison?.update({ name: title, view, source: words?.reading(view) }) ?? [];
  if (output === "json") for (const finding of findings) print(jsonText({ version: 1, finding }));
  else if (findings.length > 0) printBelow(findingParts(findings));
  return findings;
}

/** JSON has a line for each pool. In text, the verdict comes last, because a terminal shows the end. */
function printFirst(whole: WholeCluster, options: ObserveOptions, watch: Watch): void {
  const { own, view, verdict, pools } = whole;
  for (const problem of pools.flatMap((pool) => pool.view.problems)) warn(problemText(problem));
  const leader =
    watch.along !== undefined && own.info.attach !== "api" ? [leaderText(own, options.output)] : [];
  if (options.output === "json") {
    const [first = "", ...others] = pools.map((pool) => jsonText(poolJson(pool.view, pool.verdict)));
    const cluster = others.length === 0 ? [] : [jsonText(clusterJson(whole))];
    // The WAN pool is last in `pools`, but the published format has it as the second pool.
    return [first, ...leader, ...others.reverse(), ...cluster].forEach(print);
  }
  const title = watch.along === undefined ? watch.title : "";
  const document = [
    [paragraph(title), ...membersPart(view, options.rowsMax)],
    pools.length > 1 && own.census?.groups.length === 1 ? [] : censusPart(own),
    pools.length > 1 ? datacentersPart(whole) : [],
    // A pool that looks fine by itself may still be the same as the next one.
    watch.comparison === undefined ? verdictPart(whole) : [],
    ...findingParts(view.findings),
  ];
  print(`${toTerminal(document, terminalOf(streams().stdout))}${planCommand(own, watch)}`.trimEnd());
  if (!leadershipIn(own).some(isLeaderRead)) leader.forEach(print);
  if (options.once !== true || watch.comparison !== undefined) return;
  const line = verdictLine(verdict.outcome);
  const next =
    view.findings.length === 0 && options.kube === undefined ? watch.words?.howToPing(own) : undefined;
  printBelow([[paragraph(next ?? ""), paragraph(title === "" ? line : `${title}: ${line}`)]]);
}

function printBelow(document: Document): void {
  streams().stdout.write(`\n${toTerminal(document, terminalOf(streams().stdout))}`);
}

function print(line: string): void {
  streams().stdout.write(`${line}\n`);
}

/** Returns the worst exit code of all pools. */
export async function runObserve(
  addresses: readonly string[],
  typed: GivenOptions,
  stopped: Promise<void>,
): Promise<number> {
  const { http, rpc, kube, ...options } =
    typed.webhookTest === true ? typed : withDefaultPool(addresses, typed);
  const named = apiFlagsOf({ http, rpc });
  if ([named.length > 0, addresses.length > 0, kube !== undefined].filter(Boolean).length > 1)
    return exitWith(2, "give addresses, or --http, or --rpc, or --kube: one way at a time");
  const found = kube === undefined ? ok(named) : await kubeFlagsOf(kube, options);
  if (!found.ok) return exitWith(found.error.code, found.error.text);
  const apis: readonly ApiFlags[] = found.value;
  const given: readonly NamedPool[] =
    addresses.length > 0
      ? addresses.map(namedPool)
      : (apis.length > 0 ? apis : [{}]).map((api) => ({ name: apiName(api), api }));
  const misuse = wrongUse(
    given.map(({ name }) => name),
    options,
  );
  if (misuse !== undefined) return exitWith(2, misuse);
  if (options.webhookTest === true) return sendTestAlarm(options);
  const webhook = alarmReceiver(options);
  if (webhook?.ok === false) return exitWith(2, webhook.error);
  const metrics =
    options.metrics === undefined ? undefined : new PoolMetrics(options.metricsMembers === true);
  const problem = await serve(metrics, options.metrics);
  if (problem !== undefined) return exitWith(2, problem);
  // In Kubernetes, the pods show whether two pools are one.
  const comparison = given.length > 1 && kube === undefined ? new PoolComparison() : undefined;
  const alarms: PoolAlarm[] = [];
  try {
    const watchOf = (name: string): Watch => {
      const title = given.length > 1 || kube !== undefined || options.federation === true ? name : "";
      const metered = metrics?.add(name);
      const alarm = webhook && new PoolAlarm(webhook.value, name, warn, [...alarms]);
      if (alarm !== undefined && comparison !== undefined) alarms.push(alarm);
      return { title, metered, comparison, alarm };
    };
    const codes = given.map(({ name, address, api }) => {
      const along = (other: string): Watch => watchOf(other === "WAN" ? `${name} WAN` : other);
      const watch = { ...watchOf(name), ...(options.federation === true && { along }) };
      return observeOnePool(address, { ...options, ...api }, stopped, watch);
    });
    return worstCode(await Promise.all(codes));
  } finally {
    await metrics?.end();
  }
}

function wrongUse(addresses: readonly string[], options: ObserveOptions): string | undefined {
  if (new Set(addresses).size < addresses.length) return "the same address is given twice";
  if (options.metricsMembers === true && options.metrics === undefined)
    return "--metrics-members needs --metrics";
  if (options.metrics !== undefined && options.once === true)
    return "--metrics needs a pool that is observed continuously; leave out --once";
  if (options.webhook !== undefined && options.once === true)
    return "--webhook is called while a pool is observed; with --once, use the exit code";
  if (options.alarmOn !== undefined && options.once !== true && options.webhook === undefined)
    return "--alarm-on needs --once or --webhook";
  const federation = wrongFederation(addresses.length, options);
  if (federation !== undefined || addresses.length < 2) return federation;
  if (options.record !== undefined) return "--record saves one pool; run the command once for each pool";
  if (options.attach === "member") return "--attach member joins one pool, never two";
  return undefined;
}

async function serve(metrics: PoolMetrics | undefined, text = ""): Promise<string | undefined> {
  if (metrics === undefined) return undefined;
  const address = parseMetricsAddress(text);
  if (!address.ok) return `--metrics: ${address.error}`;
  const url = await metrics.serve(address.value);
  if (!url.ok) return url.error;
  warn(`metrics at ${url.value}`);
  if (address.value.isOpen)
    warn("anyone who can reach that address can read the names of pools and datacenters, without a login");
  return undefined;
}

interface NamedPool {
  readonly name: string;
  readonly address?: string;
  readonly api?: ApiFlags;
}

function namedPool(address: string): NamedPool {
  const api = apiOf(address);
  return api === undefined ? { name: address, address } : { name: apiName(api), api };
}

/** The API's address, if the command line has one; else `http` or `rpc`. */
function apiName({ http, rpc, kube }: ApiFlags): string {
  if (kube !== undefined) return kube;
  if (http !== undefined) return http === true ? "http" : withoutLogin(http);
  return typeof rpc === "string" ? rpc : "rpc";
}
