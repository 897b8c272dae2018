/**
 * The entry point for recovering a Consul or Nomad cluster that has lost its Raft quorum, for `lanekeeper peers-json` and
 * the dashboard. For example, srv-2 and srv-3 are gone for good, and srv-1 can't elect a leader alone. A peers.json that
 * lists only srv-1 makes it a cluster of one.
 *
 * This file finds the servers in a live pool or in pasted text, and picks the instructions: for hosts (`peersJson.ts`),
 * for Kubernetes (`podRecovery.ts`), or for a local test cluster (`practiceRecovery.ts`).
 */
import { pageTitle, paragraph, type Document } from "../../../base/document.ts";
import { toMarkdown } from "../../../base/markdown.ts";
import { msg, type Message } from "../../../base/message.ts";
import { hasRaft, isWanPool, type RaftKind } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { NO_EVIDENCE, type Evidence } from "../../../diagnose/evidence/evidence.ts";
import { leaderOf } from "../../../diagnose/evidence/raft.ts";
import { serversIn, type Servers } from "../../../diagnose/health/servers.ts";
import { isApiOf } from "../../../view/cluster/sameCluster.ts";
import type { PoolView } from "../../../view/pool/poolView.ts";
import { rosterOfView, type Roster } from "../../firewall/roster.ts";
import { mergesShownBy, type CaseFinding } from "../state/case.ts";
import { planRecovery, recoveryDocument } from "./peersJson.ts";
import { NO_RAFT } from "../../../view/testCluster/testClusterSteps.ts";
import { podRecovery } from "./podRecovery.ts";
import { practiceRecovery } from "./practiceRecovery.ts";

/**
 * The input: the member list (`roster`), the state of the live pool if there is one (`view`), and parsed pasted text
 * (`evidence`).
 */
interface Source {
  readonly roster: Roster;
  readonly view: PoolView | undefined;
  readonly evidence: Evidence;
}

interface LostQuorum {
  readonly kind: RaftKind;
  readonly servers: Servers;
  /**
   * Leaders that other sources report, such as pasted text or an agent in another datacenter. If there is one, the
   * recovery is refused.
   */
  readonly leaders: readonly string[];
  /** Set if Lanekeeper's diagnosis says that this Raft may have the servers of two clusters. */
  readonly merge: CaseFinding | undefined;
  readonly testCluster: Roster["testCluster"];
  readonly view: PoolView | undefined;
}

/**
 * Finds the servers of `place`, a datacenter or region. Without one, it prefers a cluster that has no leader, then one
 * that has lost its majority.
 */
export function serversToRecover(
  { roster, view, evidence }: Source,
  place = "",
): Result<LostQuorum, Message> {
  const { kind, plane, members, unread, isPartial = false } = roster;
  const isCutShort =
    evidence.lists.some((list) => list.isPartial) ||
    evidence.raft.some(({ coverage }) => coverage.unread.length > 0);
  const isComplete = !isPartial && !isCutShort && unread.length === 0;
  const clusters = serversIn({
    kind: "states",
    members,
    isComplete,
    raft: view?.raftAnswers?.filter(({ forwardedTo }) => forwardedTo === undefined) ?? evidence.raft,
  });

  // `tolerance` is how many more servers may fail. Below 0, the majority is already gone.
  const servers = place
    ? clusters.find(({ cluster }) => cluster === place)
    : (clusters.find(({ raft }) => raft?.leader === "") ??
      clusters.find(({ tolerance }) => tolerance < 0) ??
      clusters[0]);
  if (!hasRaft(kind) || isWanPool(kind, plane) || servers === undefined || servers.running.length === 0)
    return fail(
      msg`${roster.name} lists no running server of Nomad, or of a LAN pool of Consul. Start the servers that are left`,
    );

  const forwarded = view?.raftAnswers?.filter(({ forwardedTo }) => forwardedTo === servers.cluster) ?? [];
  return ok({
    kind,
    servers,
    testCluster: roster.testCluster,
    view,
    leaders: [...evidence.leaders, ...forwarded.flatMap(({ leader }) => leader || [])],
    merge: mergesShownBy({ view, evidence }).find((merge) => merge.kind === "raft"),
  });
}

/**
 * The steps of the recovery, or why there is none. After a Raft merge, the remaining servers may hold the other cluster's
 * data, so a possible merge adds a warning, and a likely or certain one refuses.
 */
export function recoverySteps(lost: LostQuorum): Result<Document, Message> {
  const { kind, servers, leaders, merge, testCluster, view } = lost;
  // A test cluster without real Consul agents has no Raft.
  if (testCluster !== undefined && testCluster.real === undefined) return fail(NO_RAFT);

  const recovery = planRecovery(kind, servers, leaders, testCluster !== undefined);
  if (!recovery.ok) return recovery;
  if (testCluster?.real !== undefined)
    return ok(practiceRecovery(testCluster, testCluster.real, recovery.value));

  const steps = view?.kube
    ? podRecovery(kind, recovery.value, view.kube, view)
    : recoveryDocument(kind, recovery.value);
  if (merge === undefined) return ok(steps);

  const warning = msg`${merge.sentence} If two clusters have merged, a recovery can keep the wrong side's data. Then copy Raft's folder on every server, and use the runbook (\`lanekeeper unmix plan\`) instead.`;
  return merge.certainty === "possible" ? ok([paragraph(warning), ...steps]) : fail(warning);
}

/**
 * Copies into `view` every answer of these HTTP APIs that names a leader, however old it is. A view normally drops
 * answers that may be outdated, but any sign of a leader must stop a recovery.
 */
export function withLeadersOf(apis: readonly PoolView[], view: PoolView): PoolView {
  const named = apis.flatMap(({ raftAnswers = [] }) => raftAnswers.filter(leaderOf));
  return { ...view, raftAnswers: [...(view.raftAnswers ?? []), ...named] };
}

/** The recovery of a live pool in Markdown, or why there is none. `others` are the cluster's current views. */
export function recoveryPage(own: PoolView, place: string, others: readonly PoolView[] = []): string {
  const view = withLeadersOf(
    others.filter((other) => isApiOf(own, other)),
    own,
  );
  const refuse = (why: Message): string =>
    toMarkdown([pageTitle(msg`Don't write peers.json now`), paragraph(why)]);
  const name = place || view.info.name;

  const found = serversToRecover({ roster: rosterOfView(view), view, evidence: NO_EVIDENCE }, place);
  if (!found.ok)
    return refuse(
      msg`A recovery needs the member list of a running server of ${name}. Start the servers that are left, and observe one of them.`,
    );

  const recovery = recoverySteps(found.value);
  if (!recovery.ok) return refuse(recovery.error);
  const where = own.info.testCluster
    ? [
        paragraph(
          msg`Click “Open Terminal” above the test cluster's dashboard, and run these commands there.`,
        ),
      ]
    : [];
  return toMarkdown([pageTitle(msg`Recover ${name} with peers.json`), ...where, ...recovery.value]);
}
