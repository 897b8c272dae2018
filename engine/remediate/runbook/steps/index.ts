/** Chooses the runbook of a case: its steps, in the words of its product. */
import { memoize } from "../../../base/collections.ts";
import { PRODUCTS } from "../../../base/products.ts";
import type { MergeKind } from "../../../view/kinds/findingKinds.ts";
import { isAlertmanager } from "../../../view/members/ringRoles.ts";
import { isLabelRunbook, isShortCure, type RunbookCase } from "../state/case.ts";
import { shortCure } from "../shortCure/steps.ts";
import type { Runbook } from "../state/step.ts";
import { bridgeRunbook } from "./bridge.ts";
import { federationRunbook } from "./federation.ts";
import { alertmanagerLabels, ringLabels } from "./labels.ts";
import { lanWanRunbook } from "./lanWan.ts";
import { oneSidedRunbook } from "./oneSided.ts";
import { poolsRunbook } from "./pools.ts";
import { raftRunbook } from "./raft.ts";

const RUNBOOKS: Readonly<Record<MergeKind, (runbookCase: RunbookCase) => Runbook>> = {
  pools: poolsRunbook,
  raft: raftRunbook,
  federation: federationRunbook,
  "lan-wan": lanWanRunbook,
  "one-sided": oneSidedRunbook,
  bridge: bridgeRunbook,
};

/** The same case always gets the same objects, so steps can be compared by identity. */
export const runbookOf = memoize((runbookCase: RunbookCase): Runbook => {
  const runbook = withAllSteps(runbookCase);
  // A runbook of the first edition keeps its needless steps, so that the others keep their numbers.
  if (runbookCase.edition === undefined) return runbook;
  return { ...runbook, steps: runbook.steps.filter(({ isNeedless }) => isNeedless !== true) };
});

function withAllSteps(runbookCase: RunbookCase): Runbook {
  const { kind, poolKind, members } = runbookCase;
  if (isLabelRunbook(runbookCase)) return isAlertmanager(members) ? alertmanagerLabels : ringLabels;
  if (isShortCure(runbookCase)) return shortCure(runbookCase);
  // Where the servers of all regions share the only pool, regions are separated like any two pools.
  if (PRODUCTS[poolKind].onlyServersGossip && kind === "federation") return poolsRunbook(runbookCase);
  return RUNBOOKS[kind](runbookCase);
}
