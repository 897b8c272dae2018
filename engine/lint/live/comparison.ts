/**
 * Compares the configured fleet with live pools. The result is available as facts, as findings, per lane, and
 * as a Markdown page.
 */
import { hideSecrets } from "../../base/hideSecrets.ts";
import { joinMessages, msg, series, t, type Message } from "../../base/message.ts";
import { list, pageTitle, paragraph, stressed, title, type Text } from "../../base/document.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import { toMarkdown } from "../../base/markdown.ts";
import { PRODUCTS } from "../../base/products.ts";
import { clusterName, type Member } from "../../diagnose/evidence/member.ts";
import { rosterOfView } from "../../remediate/firewall/roster.ts";
import { isActive } from "../../view/members/memberStates.ts";
import { DIFFERS_FROM_LIVE_POOL } from "../config/ruleNames.ts";
import type { LintFinding, Severity } from "../finding.ts";
import type { Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { isLoopbackHost } from "../model/host.ts";
import type { Join } from "../model/join.ts";
import type { ConfigLane } from "../model/lane.ts";
import { known, type SourceText, type Location } from "../model/source.ts";
import type { Plane, PoolView } from "../../view/pool/poolView.ts";
import { durationText } from "../../view/text/formatting.ts";

export interface LiveFact {
  readonly at: Location;
  /** `hint` where file and pool agree. */
  readonly severity: Severity;
  readonly message: string;
}

/** Products with one LAN pool for each cluster. Nomad's regions share one on purpose. */
const GUARDED = new Set(["consul", "serf"]);

export function liveFacts(fleet: Fleet, pools: readonly LivePool[], nowMs: number): LiveFact[] {
  const index = pools.map((pool) => ({ pool, byIp: byIp(pool) }));
  return fleet.agents.flatMap((agent) => {
    const lane = fleet.laneOf(agent);
    if (agent.isDev || lane === undefined) return [];
    const own = lanesPool(lane, pools);
    const seeds = agent.joins.flatMap((join) => seedFact(join, agent, lane, own, index, nowMs) ?? []);
    return [...seeds, ...keyFacts(agent, lane, own, pools)];
  });
}

interface Indexed {
  readonly pool: LivePool;
  readonly byIp: ReadonlyMap<string, readonly LivePoolMember[]>;
}

function byIp({ members }: LivePool): ReadonlyMap<string, readonly LivePoolMember[]> {
  return Map.groupBy(members, ({ ip }) => ip);
}

function seedFact(
  { list, target, at, text }: Join,
  agent: Agent,
  lane: ConfigLane,
  own: LivePool | undefined,
  index: readonly Indexed[],
  nowMs: number,
): LiveFact | undefined {
  if (target.kind !== "host" || target.isName || list === "rpc") return undefined;

  const plane = list === "wan" ? "wan" : "lan";
  const { host, port } = target;
  const hits = index
    .filter(({ pool }) => pool.plane === plane)
    .flatMap(({ pool, byIp: members }) =>
      (members.get(host) ?? [])
        .filter((member) => port === undefined || member.port === port)
        .map((member) => ({ pool, member })),
    );
  const here = hits.find(({ pool }) => pool === own) ?? hits[0];
  if (here !== undefined) return hitFact(here, { at, text, list }, agent, lane, own, nowMs);

  // A loopback address means the agent's own machine, which the pool lists under another address.
  if (plane !== "lan" || own === undefined || !own.isWhole || isLoopbackHost(host)) return undefined;
  return {
    at,
    severity: "warning",
    message: t`No member of ${own.name} has the address \`${escapeControlChars(text)}\` (list of ${askedText(own)}, ${seenAgo(own.atMs, nowMs)}).`,
  };
}

function hitFact(
  { pool, member }: { readonly pool: LivePool; readonly member: LivePoolMember },
  { at, text, list }: Pick<Join, "at" | "text" | "list">,
  { product }: Agent,
  lane: ConfigLane,
  own: LivePool | undefined,
  nowMs: number,
): LiveFact {
  const { name, state, lastSeenMs } = member;
  const cluster = clusterName(member);
  const noun = PRODUCTS[product].clusterNoun;
  const location = cluster || pool.name;
  const sighting = t`\`${escapeControlChars(text)}\` is ${escapeControlChars(name)}, ${state} in ${escapeControlChars(location)} (seen ${seenAgo(lastSeenMs, nowMs)} by ${askedText(pool)}).`;

  if (list === "lan" && GUARDED.has(product)) {
    const isOther = cluster === "" ? own !== undefined && pool !== own : !isOf(lane, member);
    if (isOther && state === "alive")
      return {
        at,
        severity: "error",
        message: t`${sighting} But this is the LAN join list of ${noun} "${lane.name}".`,
      };
    if (isOther)
      return {
        at,
        severity: "warning",
        message: t`${sighting} This is the LAN join list of ${noun} "${lane.name}".`,
      };
  }

  return { at, severity: state === "alive" ? "hint" : "warning", message: sighting };
}

function keyFacts(
  { key }: Agent,
  lane: ConfigLane,
  own: LivePool | undefined,
  pools: readonly LivePool[],
): LiveFact[] {
  if (key?.kind !== "literal" || key.problem !== undefined) return [];
  const { at } = key.setting;

  const foreign = pools.find(
    (pool) => pool !== own && pool.plane === "lan" && pool.keyFingerprints.includes(key.fingerprint),
  );
  if (foreign !== undefined && own !== undefined) {
    const isBoth = own.keyFingerprints.includes(key.fingerprint);
    return [
      {
        at,
        severity: "warning",
        message: isBoth
          ? t`This is also the gossip key of ${foreign.name} (${key.fingerprint}) and of ${own.name}, so it doesn't keep lane "${lane.name}" separate. Unless they are federated, give each pool its own key.`
          : t`This is also the gossip key of ${foreign.name} (${key.fingerprint}), so it doesn't keep lane "${lane.name}" separate. Unless they are federated, give each pool its own key.`,
      },
    ];
  }

  if (own === undefined || own.keyFingerprints.length === 0) return [];
  if (own.keyFingerprints.includes(key.fingerprint))
    return [
      { at, severity: "hint", message: t`This is the gossip key of ${own.name} (${key.fingerprint}).` },
    ];
  return [
    {
      at,
      severity: "warning",
      message: t`${own.name} uses a different gossip key (${own.keyFingerprints.join(", ")}). This one has the fingerprint ${key.fingerprint}.`,
    },
  ];
}

function askedText({ askedOf }: LivePool): string {
  const [first = "nobody"] = askedOf;
  return askedOf.length < 2 ? first : t`${first} and ${askedOf.length - 1} more`;
}

/** At most one finding for each location. */
export function liveFindings(
  fleet: Fleet,
  pools: readonly LivePool[],
  sourceOf: (path: string) => SourceText | undefined,
  nowMs: number,
): LintFinding[] {
  const found = new Map<string, LintFinding>();
  for (const { at, severity, message } of liveFacts(fleet, pools, nowMs)) {
    const location = sourceOf(at.path)?.locate(at.span);
    const key = `${at.path}|${at.span.start}`;
    if (location === undefined || found.has(key)) continue;
    const { id: rule, code } = DIFFERS_FROM_LIVE_POOL;
    found.set(key, { ...location, rule, code, severity, message, related: [] });
  }
  return [...found.values()];
}

/** A lane compared with its pool, for the Agent Configs view and code lenses. */
export interface LiveLane {
  readonly laneId: string;
  readonly poolName: string;
  readonly alive: number;
  readonly isMatch: boolean;
  /** `matches dc1 LAN`, or how it differs. */
  readonly text: string;
  readonly details: readonly string[];
}

const NAMES_SHOWN = 5;

/** The LAN pool that has most members of the lane's datacenter, or else most of its seeds. */
function lanesPool(lane: ConfigLane, pools: readonly LivePool[]): LivePool | undefined {
  let best: { readonly pool: LivePool; readonly weight: number } | undefined;
  const seeds = seedIps(lane);
  for (const pool of pools) {
    if (pool.plane !== "lan") continue;
    const named = pool.members.filter((member) => isOf(lane, member)).length;
    const weight = named > 0 ? 1_000_000 + named : pool.members.filter(({ ip }) => seeds.has(ip)).length;
    if (weight > (best?.weight ?? 0)) best = { pool, weight };
  }
  return best?.pool;
}

export function liveLane(lane: ConfigLane, pools: readonly LivePool[], nowMs: number): LiveLane | undefined {
  const pool = lanesPool(lane, pools);
  if (pool === undefined) return undefined;

  const alive = pool.members.filter(({ state }) => isActive(state));
  const differences = [
    ...absentAgents(lane, pool),
    ...foreignMembers(lane, alive),
    ...keyDifferences(lane, pool),
  ];

  const match = pool.isWhole ? t`matches ${pool.name}` : t`matches the visible part of ${pool.name}`;
  const text = differences.length === 0 ? match : t`differs from ${pool.name}: ${differences.join("; ")}`;
  return {
    laneId: lane.id,
    poolName: pool.name,
    alive: alive.filter((member) => clusterName(member) === "" || isOf(lane, member)).length,
    isMatch: differences.length === 0,
    text: escapeControlChars(text),
    details: [
      t`${alive.length} alive, as reported by ${pool.askedOf[0] ?? "?"}, ${seenAgo(pool.atMs, nowMs)}`,
    ],
  };
}

/** Agents that the files describe and the pool lacks. An agent without a known name is never reported. */
function absentAgents(lane: ConfigLane, { members, isWhole, name }: LivePool): string[] {
  if (!isWhole) return [];
  const names = new Set(members.map((member) => member.name));
  const ips = new Set(members.map(({ ip }) => ip));
  const missing = lane.agents.flatMap((agent) => {
    const node = known(agent.nodeName);
    const isThere =
      node === undefined ||
      names.has(node) ||
      agent.addresses.some(({ host, isName }) => !isName && ips.has(host));
    return isThere ? [] : [node];
  });
  return missing.length === 0 ? [] : [t`${series(missing, NAMES_SHOWN)} not in ${name}`];
}

/** Members of another datacenter in the lane's own pool. */
function foreignMembers(lane: ConfigLane, alive: readonly LivePoolMember[]): string[] {
  const foreign = alive.filter((member) => clusterName(member) !== "" && !isOf(lane, member));
  if (foreign.length === 0 || PRODUCTS[lane.product].onlyServersGossip) return [];
  const names = foreign.map((member) => t`${member.name} of ${clusterName(member)}`);
  return [t`${series(names, NAMES_SHOWN)} in this pool`];
}

function keyDifferences(lane: ConfigLane, { keyFingerprints }: LivePool): string[] {
  const own = new Set(lane.agents.flatMap(({ key }) => (key?.kind === "literal" ? [key.fingerprint] : [])));
  const differs =
    keyFingerprints.length > 0 && own.size > 0 && !keyFingerprints.some((print) => own.has(print));
  return differs ? [t`a different gossip key`] : [];
}

function isOf(lane: ConfigLane, member: Member): boolean {
  const cluster = clusterName(member);
  return cluster !== "" && cluster.toLowerCase() === lane.name.toLowerCase();
}

function seedIps(lane: ConfigLane): ReadonlySet<string> {
  return new Set(
    lane.seeds.flatMap(({ target }) => (target.kind === "host" && !target.isName ? [target.host] : [])),
  );
}

const LABELS: Readonly<Record<Severity, Message>> = {
  error: msg`wrong`,
  warning: msg`look`,
  information: msg`note`,
  hint: msg`ok`,
};

export function liveMarkdown(fleet: Fleet, pools: readonly LivePool[], nowMs: number): string {
  const lanes = fleet.lanes.map((lane) => {
    const seen = liveLane(lane, pools, nowMs)?.text ?? t`no observed pool has its members`;
    return t`Configs of ${hideSecrets(lane.name)}: ${hideSecrets(seen)}`;
  });

  const facts = new Map<string, Text>();
  for (const { at, severity, message } of liveFacts(fleet, pools, nowMs)) {
    const text = `${hideSecrets(fleet.describe(at))}: ${hideSecrets(message)}`;
    const label = LABELS[severity];
    const isLoud = severity === "error" || severity === "warning";
    facts.set(`${severity} ${text}`, isLoud ? stressed(label, text) : joinMessages([label, text]));
  }

  const seen = pools.map((pool) =>
    joinMessages([
      msg`${hideSecrets(pool.name)} (${pool.plane.toUpperCase()}): ${pool.members.length} members, reported by ${hideSecrets(askedText(pool))} ${seenAgo(pool.atMs, nowMs)}.`,
      pool.isWhole ? "" : msg`Members may be missing.`,
    ]),
  );

  return toMarkdown([
    pageTitle(t`Configuration and live pools`),
    paragraph(t`This page compares your files with the pools that you observe. It sends nothing itself.`),
    title(t`Lanes`),
    lanes.length === 0 ? paragraph(t`No lanes.`) : list(lanes),
    title(t`Join addresses and keys`),
    facts.size === 0 ? paragraph(t`No address or key to compare.`) : list([...facts.values()]),
    title(t`Seen`),
    list(seen),
  ]);
}

// What the linter needs to know of a live pool: its members, and when and by whom they were seen.

export interface LivePoolMember extends Member {
  /** ms since 1970. */
  readonly lastSeenMs: number;
}

/** A snapshot of an observed pool. Structured-clone safe. */
export interface LivePool {
  readonly id: string;
  readonly name: string;
  readonly plane: Plane;
  /** When the view was taken, ms since 1970. */
  readonly atMs: number;
  /** Whether the member list is complete: every agent that answered sent all that it knows. */
  readonly isWhole: boolean;
  /** The agents that answered, such as `10.1.0.1:8301`. */
  readonly askedOf: readonly string[];
  /**
   * Fingerprints of the keys that the observer used. Empty if the pool has no key, or was read through an
   * API.
   */
  readonly keyFingerprints: readonly string[];
  readonly members: readonly LivePoolMember[];
}

export function livePool(view: PoolView, keyFingerprints: readonly string[]): LivePool {
  const { id, name, plane } = view.info;
  const answering = view.reporters.filter(({ answeredAtMs }) => answeredAtMs > 0);
  return {
    id,
    name,
    plane,
    keyFingerprints,
    atMs: view.atMs,
    isWhole:
      answering.length > 0 &&
      answering.every(({ partial, problem }) => partial === undefined && problem === undefined),
    askedOf: answering.map(({ address }) => address),
    members: rosterOfView(view)
      .members.filter(({ state }) => state !== "unknown")
      .map((member) => ({ ...member, lastSeenMs: view.columns.lastSeenMs[member.id] ?? 0 })),
  };
}

/** `4 s ago`, `3 min ago`. */
function seenAgo(atMs: number, nowMs: number): string {
  return t`${durationText(nowMs - atMs)} ago`;
}
