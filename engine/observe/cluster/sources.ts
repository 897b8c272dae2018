/** Turns the sources of a cluster into the input of its report. Each source is read, awaited, or has failed. */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { ViewReader } from "../../diagnose/evidence/fromView.ts";
import { joinIfReplaced } from "../../diagnose/steps/identitySteps.ts";
import { adviceWithFlags } from "../../view/text/commandWords.ts";
import { refusedIn } from "../../view/members/namedPeers.ts";
import { unreadLabel } from "../../view/members/poolFacts.ts";
import type { Gap, LiveReadings } from "../../view/report/inputs.ts";
import type { Check } from "../../view/kinds/reportParts.ts";
import type { PoolProblem, PoolView } from "../../view/pool/poolView.ts";
import { WholeCluster, type ObservedPool } from "../../view/cluster/wholeCluster.ts";
import { isTransient } from "../client/connection/problems.ts";
import { isGiven, type PoolAddress, type Session } from "./session.ts";

/** A source that has answered once stays `read`. Its view then says how old that answer is. */
export type ClusterSource = ({ readonly state: "read" } & ObservedPool) | UnreadSource;

export type UnreadSource =
  | { readonly state: "awaited"; readonly pool: PoolAddress }
  | {
      readonly state: "failed";
      readonly pool: PoolAddress;
      readonly problem: PoolProblem | undefined;
      /** The row that it leaves unchecked, if its pool doesn't say. */
      readonly check?: Check;
    };

/** The first source is the cluster's main pool. */
export function readingsOf(main: ClusterSource, others: readonly ClusterSource[]): LiveReadings {
  if (main.state === "awaited") return {};
  if (main.state === "failed") return { isFailing: true, cause: main.problem };

  const cluster = new WholeCluster(
    main,
    others.filter((source) => source.state === "read"),
  );

  // A guest and an API may both be asking for the WAN pool.
  const unread = others.filter((source) => source.state !== "read");
  const distinct = new Map(unread.map((each) => [isWanAlong(each.pool) ? "wan" : each.pool.id, each]));
  return { cluster, gaps: [...distinct.values()].map((source) => gapOf(source, cluster)) };
}

/** An address that was given for the cluster of `main`, but answers for another. No trouble in `main` explains that. */
export function inAnotherCluster(other: Session, main: Session): Gap {
  const stranded = ifStranded(main, other) ?? ifStranded(other, main);
  const apart = msg`${other.pool.name} isn't in the cluster of ${main.pool.name}.`;
  return {
    kind: "otherCluster",
    subject: { kind: "source", address: other.pool.name, datacenter: "" },
    sentence: joinMessages([apart, stranded?.sentence ?? ""]),
    step: stranded?.step ?? [{ text: msg`Check ${other.pool.name} by itself.` }],
  };
}

function ifStranded({ view }: Session, { view: other }: Session): ReturnType<typeof joinIfReplaced> {
  if (view === undefined || other === undefined) return undefined;
  const membersOf = (pool: PoolView) => new ViewReader().list(pool).members;
  return joinIfReplaced(membersOf(view), membersOf(other), other.servers?.[0]?.leader);
}

function gapOf(source: UnreadSource, cluster: WholeCluster): Gap {
  const { pool } = source;
  const name = nameOf(pool);
  const gap = {
    subject: { kind: "source", address: pool.name, datacenter: pool.datacenter ?? "" },
    effect: { check: rowOf(source, cluster), status: "unchecked" },
  } as const;

  if (source.state === "awaited") {
    const sentence = msg`${name} hasn't answered yet.`;
    return { ...gap, kind: "awaited", sentence, step: [{ text: sentence }] };
  }

  const { problem } = source;
  const refuses = pool.api === undefined ? refusedIn(problem) : undefined;
  const advice = problem === undefined ? "" : adviceWithFlags(problem);
  return {
    ...gap,
    kind: "unreached",
    ...(problem && isTransient(problem) && { named: { host: pool.host, port: pool.port } }),
    ...(refuses && { named: { host: pool.host, port: pool.port }, refuses }),
    sentence: problem === undefined ? msg`${name} isn't read.` : msg`${name} isn't read: ${problem.message}`,
    label: unreadLabel(isWanAlong(pool) ? msg`the WAN pool` : name, problem),
    step: advice === "" ? undefined : [{ text: advice }],
  };
}

function nameOf(pool: PoolAddress): Message {
  if (isWanAlong(pool)) return msg`The WAN pool`;
  if (!isGiven(pool)) return pool.name;
  return pool.api === undefined ? msg`Gossip at ${pool.host}` : msg`The API at ${pool.host}`;
}

/** The row of the report that this source would have filled. */
function rowOf(source: UnreadSource, { own }: WholeCluster): Check {
  const { pool } = source;
  if (source.state === "failed" && source.check !== undefined) return source.check;
  if (isWanAlong(pool)) return "wan";

  const hasServers = hasRaft(own.info.kind) || Boolean(own.servers?.length);
  // Another source has the members of a datacenter that the user has named twice.
  const isSecondWay = isGiven(pool) && (pool.api !== undefined || own.info.attach === "api");
  return isSecondWay && hasServers ? "servers" : "members";
}

/** Whether it is the WAN pool that is read along with a pool that the user has named. */
function isWanAlong(pool: PoolAddress): boolean {
  return pool.plane === "wan" && !isGiven(pool);
}
