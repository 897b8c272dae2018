/** Reads the members for commands that take pools apart: from a file, standard input, a live pool as a guest, or an API. */
import { existsSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { cidrContains, formatCidr } from "../../base/address.ts";
import { hasLostBytes, LOST_BYTES } from "../../base/bytes.ts";
import { joinMessages, listed, msg, series, t, textOf } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { sideArguments } from "../../diagnose/census/sidePairs.ts";
import { assign, parseLane, parseSides, splitMembers, type SidesRule } from "../../diagnose/census/sides.ts";
import { networkOf, PREFIXES } from "../../diagnose/census/traits.ts";
import { joinEvidence, NO_EVIDENCE, type Evidence } from "../../diagnose/evidence/evidence.ts";
import { clusterName, isPresent, type RosterMember } from "../../diagnose/evidence/member.ts";
import { mayBeRing, poolsOf } from "../../diagnose/model/pools.ts";
import { readGiven } from "../../io/files/debugArchive.ts";
import { decodeText, readStream } from "../../io/files/decodeText.ts";
import { openText } from "../../io/files/readText.ts";
import { ownAddresses } from "../../io/network/transport/addresses.ts";
import { apiOf, hasApi } from "../../io/network/access/apiAccess.ts";
import {
  NAME_A_POOL,
  parseClusterAccess,
  requestsOf,
  type ClusterAccess,
  type PoolAccess,
} from "../../io/network/access/clusterAccess.ts";
import type { FirewallFormatId } from "../../remediate/firewall/format.ts";
import { lanWanMerge, namesText } from "../../remediate/firewall/refusal.ts";
import {
  rosterOfEvidence,
  rosterOfView,
  type ReportedList,
  type Roster,
} from "../../remediate/firewall/roster.ts";
import { sideChoices } from "../../remediate/firewall/sideChoices.ts";
import {
  kindRefusal,
  mergesShownBy,
  openCase,
  type CaseFinding,
  type RunbookCase,
} from "../../remediate/runbook/state/case.ts";
import type { MergeKind } from "../../view/kinds/findingKinds.ts";
import { capital } from "../../view/text/formatting.ts";
import type { PoolKind, Plane, PoolView } from "../../view/pool/poolView.ts";
import { warn } from "../../io/log.ts";
import { problemText } from "../../service/advice/problemText.ts";
import { exitWith, type CommandProblem } from "../terminal.ts";
import { oneCluster } from "../../service/watch/namedClusters.ts";
import { withDefaultPool } from "./poolArguments.ts";
import { askAddress, type AddressAnswer } from "./askOnce.ts";
import { withDeadInstances } from "./askRing.ts";

export interface RosterOptions extends Partial<PoolAccess> {
  /** Files, `-`, or HOST:PORT; undefined if an API is asked. */
  readonly from?: string | readonly string[];
  readonly clustersFile?: string;
  /** The pool at HOST:PORT, by default LAN; for a file, which lists count. */
  readonly plane?: Plane;
  /** The pasted page of a ring will do, although it lists instances and no members. */
  readonly takesRingPage?: boolean;
}

export interface SideOptions {
  readonly a: string;
  readonly b: string;
  /** `NAME=a`, `NAME=b` or `NAME=apart`. */
  readonly assign: readonly string[];
}

export interface RosterSource {
  readonly roster: Roster;
  /** The lists in pasted output, each with the agent that gave it; a view has its own. */
  readonly lists: readonly ReportedList[];
  /** What pasted output shows; a view has its own findings. */
  readonly evidence: Evidence;
  /** Only for a live pool. */
  readonly view: PoolView | undefined;
  /** This machine's addresses, to warn if a side contains one. */
  readonly observerIps: readonly string[];
}

/** Reads a live pool once, in each of the ways that the user gave. */
export type ViewsReader = (access: ClusterAccess) => Promise<Result<PoolView[], string>>;

export function sourcesOf({ from = [] }: Pick<RosterOptions, "from">): readonly string[] {
  return [from].flat();
}

/** Adds a command's arguments to `--from`. Without any source, the agents' variables name the pool. */
export function withSources<Options extends RosterOptions>(
  words: readonly string[],
  options: Options,
): Promise<Options> {
  const from = [...words, ...sourcesOf(options)];
  return withDefaultPool(from, { ...options, from });
}

/** Runs a command with the addresses and options of the cluster that its sources name, or else with those sources. */
export async function withNamedSource<Options extends RosterOptions>(
  options: Options,
  run: (options: Options) => Promise<number>,
): Promise<number> {
  const cluster = await oneCluster(sourcesOf(options), options);
  return cluster.ok
    ? run({ ...cluster.value.options, from: cluster.value.addresses })
    : exitWith(2, cluster.error);
}

/** Several files are read together, as `diagnose` reads them: one may have the members, and another the Raft peers. */
export async function readRoster(
  options: RosterOptions,
  readViews: ViewsReader = askEach,
): Promise<Result<RosterSource, string>> {
  const sources = sourcesOf(options);
  const places = sources.filter((from) => from !== "-" && !existsSync(from));
  const isNamedOneWay = hasApi(options) ? sources.length === places.length : sources.length > 0;
  if (!isNamedOneWay) return fail(`name one source: a file with a member list; or ${NAME_A_POOL}`);

  const mistyped = places.find(looksLikeFile);
  if (mistyped !== undefined) return fail(t`there is no file ${mistyped}`);

  if (places.length === sources.length) return readLive(places, options, readViews);
  if (places.length > 0)
    return fail(t`there is no file ${listed(places)}. Give either files or a live member`);

  const read = await readFiles(sources);
  if (!read.ok) return read;

  const evidence = read.value;
  const name = textOf(listed(sources.map(sourceName)));
  const found =
    options.takesRingPage === true && evidence.lists.some(({ ring }) => ring === "instances")
      ? ({ roster: { name, kind: "ring", plane: "lan", members: [], unread: [] }, lists: [] } as const)
      : rosterOfEvidence(evidence, name, options.plane);
  if (found === undefined) {
    const plane = options.plane === undefined ? "" : ` of the ${options.plane.toUpperCase()} pool`;
    return fail(
      `${name} has no list of members${plane}; paste what \`consul members\` or \`serf members\` prints, or the page /memberlist`,
    );
  }

  const lost = found.roster.unread.find(({ text }) => hasLostBytes(text));
  if (lost !== undefined) return fail(t`${lost.from}: line ${lost.line}: ${LOST_BYTES}`);

  const kind = kindOf(found.roster, evidence, options.ring);
  if (!kind.ok) return fail(`${name} ${kind.error}`);
  const roster = { ...found.roster, kind: kind.value };
  return ok({ ...found, roster, evidence, view: undefined, observerIps: ownAddresses() });
}

/** A mistyped file name must not be looked up as a host name. */
export function looksLikeFile(source: string): boolean {
  return apiOf(source) === undefined && /[/\\]|\.(?:txt|json|hcl|log|out|md|ya?ml|t?gz)$/i.test(source);
}

async function readFiles(files: readonly string[]): Promise<Result<Evidence, string>> {
  const parts: Evidence[] = [];
  // A file that is named twice must not pass for the lists of two servers.
  for (const file of new Set(files)) {
    if (file !== "-" && (await stat(file)).isDirectory())
      return fail(
        `${file} is a folder. Give HOST:PORT of a running member, or a file with the output of \`consul members\` or \`serf members\``,
      );
    try {
      const bytes = file === "-" ? process.stdin : openText(file);
      parts.push((await readGiven(sourceName(file), bytes)).evidence);
    } catch (error) {
      return fail(`cannot read ${file}: ${cause(error)}`);
    }
  }
  return ok(joinEvidence(parts));
}

function sourceName(file: string): string {
  return file === "-" ? "standard input" : file;
}

/** The pool's kind. Fails if the list could be a ring or Serf agents, since advice for one harms the other. */
function kindOf(
  { kind }: Roster,
  { lists }: Evidence,
  isRing: boolean | undefined,
): Result<PoolKind, string> {
  if (isRing === true)
    return kind === "serf" || kind === "ring"
      ? ok("ring")
      : fail(`lists agents of ${capital(kind)}, not a ring; leave out --ring`);
  if (isRing === undefined && kind === "serf" && poolsOf({ ...NO_EVIDENCE, lists }, []).pools.some(mayBeRing))
    return fail(
      "may list members of Loki, Tempo or Mimir, or Serf agents on hosts of such names: say which with --ring or --no-ring",
    );
  return ok(kind);
}

/** Returns the list that covers all the others, with every member's Raft answers. Joins nothing. */
async function readLive(
  places: readonly string[],
  options: RosterOptions,
  readViews: ViewsReader,
): Promise<Result<RosterSource, string>> {
  const access = await parseClusterAccess(places, {
    ...options,
    plane: options.plane ?? "lan",
    cidr: options.cidr ?? [],
  });
  const views = access.ok ? await readViews(access.value) : access;
  if (!views.ok) return views;

  const lists = views.value.map((view) => ({ view, members: rosterOfView(view).members }));
  const present = lists.flatMap(({ members }) => members.filter(isPresent));
  const longest = lists.find(({ members }) => {
    const names = new Set(members.map(({ name }) => name));
    return present.every(({ name }) => names.has(name));
  });
  if (longest === undefined) {
    const names = views.value.map(({ info }) => info.name);
    return fail(
      t`${listed(names)} list different members. Save the list of each, and give these files to --from`,
    );
  }

  const raftAnswers = views.value.flatMap((each) => each.raftAnswers ?? []);
  const view = lists.length === 1 ? longest.view : { ...longest.view, raftAnswers };
  return ok({
    roster: rosterOfView(view),
    lists: [],
    evidence: NO_EVIDENCE,
    view,
    observerIps: ownAddresses(),
  });
}

/** Rules and runbooks rest on what each agent says by itself, so nothing is shared between the views. */
async function askEach(access: ClusterAccess): Promise<Result<PoolView[], string>> {
  return allViews(await Promise.all(requestsOf(access).map(askAddress)));
}

/** The same, but of a ring it needs only one answer, and returns just that, with the dead instances. */
export async function askForDead(access: ClusterAccess): Promise<Result<PoolView[], string>> {
  const answers = await Promise.all(requestsOf(access).map(askAddress));
  const ring = await withDeadInstances(answers);
  return ring === undefined ? allViews(answers) : ok([ring]);
}

function allViews(answers: readonly AddressAnswer[]): Result<PoolView[], string> {
  const [failure] = answers.flatMap(({ problem }) => problem ?? []);
  return failure === undefined ? ok(answers.flatMap(({ view }) => view ?? [])) : fail(problemText(failure));
}

/** Seen on real agents and in virtual time: gossip alone may miss a member, and the next push/pull tells it. */
const HEARS_LATER =
  "If the pools merged less than a minute ago, the member that was read may not list all of them yet: run this again soon.";

/** Reads each side (`dc1`, `10.1.0.0/16`, or several with commas), then the members that were assigned by name. */
export function readSides(roster: Roster, options: SideOptions): Result<SidesRule, CommandProblem> {
  const wrong = (text: string): Result<never, CommandProblem> => fail({ code: 2, text });
  const parsed = parseSides(roster.members, options.a, options.b);
  if (!parsed.ok) return wrong(parsed.error);

  let rule = parsed.value;
  for (const word of options.assign) {
    const at = word.lastIndexOf("=");
    const name = word.slice(0, at);
    const to = word.slice(at + 1);
    const ids = roster.members.filter((member) => member.name === name).map(({ id }) => id);
    if (to !== "a" && to !== "b" && to !== "apart")
      return wrong(`"${word}" is not NAME=a, NAME=b or NAME=apart`);
    if (ids.length === 0) return wrong(`no member is named "${name}" in ${roster.name}`);
    rule = assign(rule, ids, to);
  }

  const split = splitMembers(roster.members, rule);
  const empty = (["a", "b"] as const).filter((side) => split[side].length === 0);
  // If a LAN and a WAN pool have merged, all members are on one side, so the other may be empty.
  if (empty.length === 0 || lanWanMerge(roster) !== undefined) {
    const unmet = [...rule.a.ranges, ...rule.b.ranges].filter(
      (range) => !roster.members.some(({ ip }) => ip !== "" && cidrContains(range, ip)),
    );
    if (unmet.length > 0)
      warn(
        t`note: no member has an address in ${listed(unmet.map((range) => formatCidr(range).replace(/\/(?:32|128)$/, "")))}. ${HEARS_LATER}`,
      );
    return ok(rule);
  }

  const names = empty.map((side) => `"${rule[side].name}"`).join(" or ");
  const rest = split.unassigned.length > 0 ? split.unassigned : roster.members;
  const lagHint = rule.a.ranges.length + rule.b.ranges.length > 0 ? `${HEARS_LATER} ` : "";
  return fail({
    code: 1,
    text: `side ${names} has no members. ${forgottenText(rest)}${lagHint}${suggestionText(roster)}`.trimEnd(),
  });
}

/** Advice for members whose address a live pool has forgotten. Source: memberlist config.go, GossipToTheDeadTime. */
export function forgottenText(members: readonly RosterMember[]): string {
  const forgotten = members.filter(({ ip, row }) => ip === "" && row === undefined);
  return forgotten.length === 0
    ? ""
    : t`Gossip forgets the addresses of the dead within a minute, here of ${namesText(forgotten)}: ask a member of each side (\`force-leave --from HERE --from THERE\`), or the agent itself, which keeps them (\`force-leave --http\` or \`--rpc\`, or a file with what \`consul members\` or \`serf members\` prints). `;
}

/** The first pairs of sides that the census suggests, as options to copy. */
export function suggestionText(roster: Roster): string {
  const pairs = sideChoices(roster).slice(0, 3).map(sideArguments);
  const places = [
    ...roster.members.map(clusterName),
    ...roster.members.map(({ ip }) => networkOf(ip, PREFIXES[0])),
  ].filter((place) => place !== "");
  return textOf(
    joinMessages([
      places.length === 0 ? "" : msg`The members are in ${series([...new Set(places)], 10)}.`,
      pairs.length === 0 ? "" : msg`These sides have members: ${pairs.join("; or ")}`,
    ]),
  );
}

export async function readWhole(from: string): Promise<string> {
  return decodeText(from === "-" ? await readStream(process.stdin) : await readFile(from));
}

function cause(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

// The code below opens a runbook case from the `--from` sources and the two sides.

export interface CaseSourceOptions extends RosterOptions, SideOptions {
  readonly firewallFormat: FirewallFormatId;
  /** The kind that a person chose; by default it follows from what was read. */
  readonly kind?: MergeKind;
}

export async function readCase(
  options: CaseSourceOptions,
  nowMs: number,
  readViews?: ViewsReader,
): Promise<Result<RunbookCase, CommandProblem>> {
  const source = await readRoster(options, readViews);
  if (!source.ok) return fail({ code: 2, text: source.error });
  const sides = readSides(source.value.roster, options);
  if (!sides.ok) return sides;

  const { firewallFormat, kind } = options;
  const refused = kindRefusal(source.value.roster, sides.value, kind);
  if (refused !== undefined) return fail({ code: 1, text: refused });

  const opened = openCase(source.value.roster, sides.value, {
    firewallFormat,
    findings: findingsOf(source.value, options),
    nowMs,
    ...(kind === undefined ? {} : { kind }),
  });
  if (opened.ok) return ok(opened.value);

  const { unassigned, contested } = splitMembers(source.value.roster.members, sides.value);
  const how =
    unassigned.length + contested.length === 0
      ? ""
      : " Name a side with --assign NAME=a, NAME=b or NAME=apart; or many by a range: --a dc1,10.1.0.0/24.";
  return fail({ code: 1, text: `${opened.error}${how}` });
}

function findingsOf(source: RosterSource, { a, b }: SideOptions): readonly CaseFinding[] {
  const lanes = [a, b].flatMap((text) => {
    const lane = parseLane(text);
    return lane.ok ? [lane.value] : [];
  });
  return mergesShownBy(source, lanes);
}
