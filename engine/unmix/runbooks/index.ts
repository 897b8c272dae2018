/** The runbook of each kind of mix. */
import { isAlertmanager } from "../../view/ring.ts";
import type { RunbookCase } from "../case.ts";
import type { MixKind } from "../../lanes/finding.ts";
import type { Runbook } from "../step.ts";
import { bridge } from "./bridge.ts";
import { federation } from "./federation.ts";
import { half } from "./half.ts";
import { alertmanagerLabels, ringLabels } from "./labels.ts";
import { mingle } from "./mingle.ts";
import { nomadFederation, nomadRaft } from "./nomad.ts";
import { plain } from "./plain.ts";
import { raft } from "./raft.ts";

const RUNBOOKS: Readonly<Record<MixKind, Runbook>> = {
  P: plain,
  R: raft,
  W: federation,
  M: mingle,
  H: half,
  B: bridge,
};

export function runbookOf({
  kind,
  poolKind,
  members = [],
}: Pick<RunbookCase, "kind" | "poolKind"> & Partial<Pick<RunbookCase, "members">>): Runbook {
  if (poolKind === "ring") return isAlertmanager(members) ? alertmanagerLabels : ringLabels;
  if (poolKind === "nomad" && kind === "R") return nomadRaft;
  if (poolKind === "nomad" && kind === "W") return nomadFederation;
  return RUNBOOKS[kind];
}
