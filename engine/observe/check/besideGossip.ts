/** What a check by gossip takes from the cluster's APIs: Raft's answers, the WAN pool, and what they couldn't read. */
import type { PlainFinding } from "../../diagnose/verdict/finding.ts";
import { coverageOf, type ClusterReason } from "../../view/clusterVerdict.ts";
import type { RaftAnswer } from "../../view/servers.ts";
import { hasReason, withReasons, type Verdict } from "../../view/verdict.ts";
import { memberName, type FindingRow } from "../../view/view.ts";
import type { WholeCluster } from "../../view/wholeCluster.ts";
import type { Gap } from "./gaps.ts";

export interface BesideGossip {
  /** Its own pool is the one that is pinged. */
  readonly whole: WholeCluster;
  readonly raft: readonly RaftAnswer[];
  readonly gaps: readonly Gap[];
}

interface Judged {
  readonly verdict: Verdict;
  readonly findings: readonly PlainFinding[];
}

/** The pings have judged their own pool with Raft's answers, so only the rest of the cluster is added. */
export function withRestOfCluster({ verdict, findings }: Judged, { whole }: BesideGossip): Judged {
  const isNews = ({ kind, view, finding }: ClusterReason): boolean => {
    if (view === undefined) return kind === "offWan" || (kind === "failed" && !hasReason(verdict, kind));
    if (view === whole.own) return false;
    if (finding === undefined) return kind === "gap" || !hasReason(verdict, kind);
    return view.info.poolType !== whole.own.info.poolType;
  };
  const reasons = whole.verdict.reasons.filter(isNews);
  const added = whole.view.findings.filter((shown) =>
    reasons.some(({ finding }) => finding === whole.sourceOf(shown).finding),
  );

  return {
    verdict: {
      ...withReasons(verdict, reasons),
      ...(whole.pools.length > 1 && withFederation(verdict, whole)),
    },
    findings: [...findings, ...plainFindings(whole, added)],
  };
}

function withFederation({ seen: own }: Verdict, whole: WholeCluster): Pick<Verdict, "seen" | "unchecked"> {
  const { seen, unchecked } = coverageOf(whole, { hasProbes: true });
  const { poolTypes, remote } = seen;
  const isRemote = ({ cluster }: { readonly cluster: string }): boolean => remote.includes(cluster);
  const servers = [...own.servers.filter((each) => !isRemote(each)), ...seen.servers.filter(isRemote)];
  const down = [...own.down, ...seen.down.filter(isRemote)];
  return { seen: { ...own, poolTypes, remote, servers, down }, unchecked };
}

export function plainFindings({ view }: WholeCluster, findings: readonly FindingRow[]): PlainFinding[] {
  return findings.map((finding) => ({
    ...finding,
    members: finding.members.map((id) => memberName(view, id)),
  }));
}
