/** The one examination of a pool. A live pool, a check, Kubernetes and pasted text only gather its evidence. */
import { msg } from "../../base/message.ts";
import { poolKindOf } from "../../base/products.ts";
import { peerName } from "../../view/pool/peerName.ts";
import type { Examined, Gap } from "../../view/report/inputs.ts";
import { placesOf, type Survey } from "../../view/cluster/survey.ts";
import type { ServerSummary } from "../../view/pool/raft.ts";
import type { MemberState } from "../../view/pool/poolView.ts";
import type { Lane } from "../census/sides.ts";
import type { Evidence } from "../evidence/evidence.ts";
import { clusterName, isClient, isServer, memberByName } from "../evidence/member.ts";
import { failedAtEnd } from "../evidence/memberEvents.ts";
import { arePartitionsRead } from "../../view/pool/ringCopy.ts";
import { hasLoneIngester } from "../evidence/rings.ts";
import { statesOf } from "../health/fromEvidence.ts";
import { allServers, summaryOf } from "../health/servers.ts";
import { DETECTORS } from "./allDetectors.ts";
import { detect } from "./detect.ts";
import { toPlain, type Finding } from "../model/finding.ts";
import { censusesOf } from "./poolCensus.ts";
import { poolsOf, unlistedFailures, type Pools } from "../model/pools.ts";
import { ringProduct } from "../model/setup.ts";

export interface Examination {
  readonly all: Pools;
  /** In the order in which to act on them. */
  readonly findings: readonly Finding[];
  readonly servers: readonly ServerSummary[];
}

/** Each lane is a group that the user declares to be one pool. */
export function examine(evidence: Evidence, lanes: readonly Lane[] = []): Examination {
  const all = poolsOf(evidence, lanes);
  return { all, findings: detect(all, DETECTORS), servers: serverSummaries(all) };
}

/** The input of a report. `gaps` are what only the source knows, such as what it failed to read. */
export function toExamined({ all, findings, servers }: Examination, gaps: readonly Gap[] = []): Examined {
  const survey = seenIn(all, servers);
  const subject = { kind: "sides", datacenters: survey.clusters } as const;
  const questions = censusesOf(all)
    .flatMap(({ question }) => question ?? [])
    .sort((a, b) => b.sides.length - a.sides.length)
    .map(({ sentence, step }): Gap => ({ kind: "question", sentence, step, subject }));

  return {
    findings: findings.map((finding) => ({
      ...toPlain(finding),
      isEffect: finding.isEffect,
      isLocal: finding.isLocal,
      isByLooks: finding.isByLooks,
      loggedIn: finding.loggedIn,
    })),
    survey,
    gaps: [...questions, ...countedAsFailed(all), ...gaps],
  };
}

/** What the evidence covers, so that the report can say what wasn't checked. */
function seenIn(all: Pools, servers: readonly ServerSummary[]): Survey {
  const { program, pools, lanes, evidence } = all;
  return {
    ...headCount(all, servers),
    kind: poolKindOf(program),
    planes: pools.map(({ plane }) => plane),
    servers,
    isAnonymous: program === "alertmanager" && lanes.length + evidence.pods.length === 0,
    mayHavePartitions:
      program === "ring" && ringProduct(evidence) !== "loki" && !arePartitionsRead(evidence.ringCopies),
    hasLoneIngester: hasLoneIngester(evidence),
    leftOfTwoSets: censusesOf(all).find((census) => census.leftOfTwoSets)?.leftOfTwoSets,
    mayBeTwoSets: censusesOf(all).some((census) => census.mayBeTwoSets),
    hasProbes: evidence.signals.some(({ signals }) => signals.some(({ kind }) => kind === "probe")),
    hasLogs: evidence.logs.length > 0,
  };
}

/** From the signals that a source gathered, or else from pasted lists and peers. */
function serverSummaries(all: Pools): ServerSummary[] {
  const { evidence, pools } = all;
  const servers =
    evidence.signals.length > 0
      ? evidence.signals.flatMap(allServers)
      : allServers({ kind: poolKindOf(all.program), signals: statesOf(pools, evidence) });
  return servers
    .filter(({ size, raft, attempts }) => size > 0 || raft !== undefined || attempts.length > 0)
    .map(summaryOf);
}

function headCount(
  { evidence, pools, program }: Pools,
  servers: readonly ServerSummary[],
): Pick<Survey, "clusters" | "remote" | "alive" | "down" | "rings" | "lacksTags"> {
  const lans = pools.filter(({ plane }) => plane === "lan");
  const present = (lans.length > 0 ? lans : pools).flatMap((pool) => pool.present);
  const byName = new Map(
    [...pools, ...evidence.signals].flatMap(({ members }) => members).map((each) => [each.name, each]),
  );
  const goneServers = new Set(servers.flatMap(({ gone = [] }) => gone));

  const down = (["failed", "suspect"] as const).flatMap((state) =>
    namesIn(evidence, state).map((name) => {
      const member = byName.get(name) ?? memberByName(name);
      return {
        name: peerName(member),
        state,
        cluster: clusterName(member),
        isServer: isServer(member) || goneServers.has(name),
        isClient: isClient(member),
      };
    }),
  );
  const downNames = new Set([...namesIn(evidence, "failed"), ...namesIn(evidence, "suspect")]);
  const staying = present.filter((member) => member.state !== "leaving" || !isServer(member));
  const alive = new Set(staying.map(({ name }) => name).filter((name) => !downNames.has(name)));

  const areRingsRead = evidence.stores.some(({ keys }) => keys.length > 0) && evidence.signals.length > 0;
  const rings = areRingsRead || pools.some(({ ring = "members" }) => ring !== "members") ? "read" : "unread";
  return {
    ...placesOf([...new Set(present.map(clusterName))], servers),
    alive: alive.size,
    down,
    rings: program === "ring" ? rings : "none",
    lacksTags: !present.some(({ known }) => known === "tags"),
  };
}

function countedAsFailed(all: Pools): Gap[] {
  const { failed = 0, members = 0 } = unlistedFailures(all) ?? {};
  const sentence = msg`${failed} of ${members} members ${failed}{has|have} failed, by the agent's own count.`;
  return failed === 0 ? [] : [{ kind: "failed", sentence }];
}

/** The names of the members in a state. Signals take precedence over lists, because they have the majority's view. */
export function namesIn({ signals, lists, logs }: Evidence, wanted: MemberState): string[] {
  // A log may have ended long ago, so it counts only if nothing lists the members.
  if (signals.length + lists.length === 0 && wanted === "failed") return failedAtEnd(logs);

  const members = (signals.length > 0 ? signals : lists).flatMap((each) => each.members);
  return [...new Set(members.filter(({ state }) => state === wanted).map(({ name }) => name))];
}
