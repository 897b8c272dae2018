/** Reports that no reading has led to. An output that judges for itself would contradict them. */
import type { Problem, Report } from "../../engine/view/report/report.ts";
import { EMPTY_SURVEY } from "../../engine/view/cluster/survey.ts";

export function allClear(clusters: readonly string[]): Report {
  return {
    status: "ok",
    headline: "All is well",
    detail: "",
    further: [],
    rows: [],
    problems: [],
    notes: [],
    explained: [],
    accepted: [],
    retired: [],
    backgroundLines: {
      certificates: "",
      retired: "",
      federated: "",
      thisMachine: "",
      leftovers: "",
      accepted: "",
    },
    step: [],
    steps: new Map(),
    unproved: [],
    survey: { ...EMPTY_SURVEY, clusters },
    shares: new Map(),
  };
}

export function outageIn(name: string, clusters: readonly string[]): Report {
  const words = `${name} is on fire`;
  const problem: Problem = {
    kind: "noLeader",
    subject: { kind: "datacenter", name },
    check: "leader",
    status: "error",
    tone: "outage",
    label: words,
    sentence: words,
    names: [],
  };
  return { ...allClear(clusters), status: "error", headline: words, problems: [problem] };
}
