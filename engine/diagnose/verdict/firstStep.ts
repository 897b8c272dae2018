/** Chooses the first step of a finding: one that exists for its program, and that can do no harm. */
import type { RaftState } from "../evidence/raft.ts";
import type { Finding } from "./finding.ts";
import type { Program } from "./pools.ts";
import type { Confirmation, FirstStep } from "./steps.ts";

/** Where both sides have servers. Firewall rules through a shared Raft would cost both sides their quorum. */
export const STEP_BY_RAFT: Readonly<Record<RaftState, FirstStep>> = {
  unread: "readRaft",
  oneSide: "readRaft",
  merged: "saveRaft",
  apart: "cut",
};

const RING_STEPS = { correctSetting: "readRings", renameOne: "renameInRing" } as const;

/** Steps that replace those for Consul and Serf. */
const STEPS: Readonly<Partial<Record<Program, Partial<Record<FirstStep, FirstStep>>>>> = {
  nomad: {
    readRaft: "saveNomadRaft",
    saveRaft: "saveNomadRaft",
    keepOneRaft: "keepOneNomadRaft",
    removeWanJoins: "removeNomadJoins",
  },
  ring: { ...RING_STEPS, cut: "labelRings" },
  alertmanager: { ...RING_STEPS, cut: "labelAlertmanagers" },
  serfOrRing: { cut: "labelOrCut" },
};

const NOMAD_CHECKS = new Map<Confirmation, Confirmation>([
  ["raftBothSides", "nomadRaftBothSides"],
  ["raftEach", "nomadRaftEach"],
  ["wanLists", "nomadBothSides"],
  ["membersBothSides", "nomadBothSides"],
]);

export function adaptToProgram(finding: Finding, program: Program): Finding {
  const step = STEPS[program]?.[finding.step] ?? finding.step;
  const isRingStep = step !== finding.step && (program === "ring" || program === "alertmanager");
  const checks = finding.checks.map((check) =>
    program === "nomad" ? (NOMAD_CHECKS.get(check) ?? check) : check,
  );
  return { ...finding, step, checks: isRingStep && checks.length > 0 ? ["ringPages"] : checks };
}

/** No firewall rules beside a merged Raft, and neither rules nor an outage for what is only possible. */
export function withSafeStep(finding: Finding, all: readonly Finding[]): Finding {
  const mergedRaft = all.find(({ kind, certainty }) => kind === "raft" && certainty !== "possible");
  const step = finding.step === "cut" ? (mergedRaft?.step ?? "cut") : finding.step;
  const isDrastic = step === "cut" || step === "stopTogether";
  return { ...finding, step: isDrastic && finding.certainty === "possible" ? "confirm" : step };
}
