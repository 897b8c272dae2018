/** The runbook of each kind of mix. */
import type { MergeKind } from "../../../diagnose/verdict/finding.ts";
import type { RunbookCase } from "../case.ts";
import type { Runbook } from "../step.ts";
import { isAlertmanager } from "../../../view/ring.ts";
import { bridge } from "./bridge.ts";
import { federationRunbook } from "./federation.ts";
import { half } from "./oneSided.ts";
import { alertmanagerLabels, ringLabels } from "./labels.ts";
import { lanWanRunbook } from "./lanWan.ts";
import { plain } from "./pools.ts";
import { raft } from "./raft.ts";

const RUNBOOKS: Readonly<Record<MergeKind, Runbook>> = {
  pools: plain,
  raft: raft,
  federation: federationRunbook,
  "lan-wan": lanWanRunbook,
  "one-sided": half,
  bridge: bridge,
};

export function runbookOf({
  kind,
  poolKind,
  members = [],
}: Pick<RunbookCase, "kind" | "poolKind"> & Partial<Pick<RunbookCase, "members">>): Runbook {
  if (poolKind === "ring") return isAlertmanager(members) ? alertmanagerLabels : ringLabels;
  if (poolKind === "nomad" && kind === "raft") return nomadRaft;
  if (poolKind === "nomad" && kind === "federation") return nomadFederation;
  return RUNBOOKS[kind];
}

// Nomad's servers of all regions are in one pool. So regions are taken apart as plain pools are, with the RPC port closed
// too, and after a merged Raft there is no second pool to clean. Source: test/netns/nomadRegions (W2) and nomadRaft (R4).

const nomadFederation: Runbook = { ...plain, kind: "federation" };

const nomadRaft: Runbook = { ...raft, steps: raft.steps.filter(({ id }) => id !== "rollingRestart") };
