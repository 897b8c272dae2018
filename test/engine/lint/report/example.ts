/** A small report with every kind of thing in it: what the formats' tests print. */
import type { LintFinding } from "../../../../engine/lint/finding.ts";
import type { LintReport } from "../../../../engine/lint/report/report.ts";
import { lintVerdict, type LintFacts } from "../../../../engine/lint/report/verdict.ts";

export function judged(given: Partial<LintFacts>): Pick<LintReport, "agents" | "notChecked" | "verdict"> {
  const clean = {
    agents: 1,
    problems: 0,
    known: 0,
    suppressed: 0,
    notChecked: [],
    unchecked: { start: [], join: [] },
  };
  const facts = { ...clean, baseProblem: undefined, ...given };
  return { agents: facts.agents, notChecked: facts.notChecked, verdict: lintVerdict(facts) };
}

const wanPort: LintFinding = {
  rule: "lan-join-wan-port",
  code: "GM201",
  severity: "error",
  message: "`10.1.0.10:8302` is the WAN gossip port (8302) in a LAN join list.",
  path: "dc 1/client.hcl",
  span: { start: 34, end: 48 },
  line: 2,
  column: 16,
  endLine: 2,
  endColumn: 30,
  related: [],
  fix: {
    title: "Use port 8301",
    edits: [
      {
        path: "dc 1/client.hcl",
        span: { start: 44, end: 48 },
        line: 2,
        column: 26,
        endLine: 2,
        endColumn: 30,
        text: "8301",
      },
    ],
    isSafe: true,
  },
};

const sharedKey: LintFinding = {
  rule: "encryption-key-shared-by-unrelated-clusters",
  code: "GM403",
  severity: "warning",
  message: 'Also the gossip key of "a<b" & "c", 100%.',
  path: "envs/prod.hcl",
  span: { start: 10, end: 60 },
  line: 3,
  column: 11,
  endLine: 4,
  endColumn: 2,
  related: [
    {
      path: "envs/stg.hcl",
      span: { start: 0, end: 5 },
      line: 7,
      column: 1,
      endLine: 7,
      endColumn: 6,
      message: "the other one",
    },
  ],
};

const note: LintFinding = {
  rule: "rejoin-after-leave",
  code: "GM702",
  severity: "information",
  message: "Goes back to members of its old snapshot.",
  path: "envs/prod.hcl",
  span: { start: 70, end: 74 },
  line: 11,
  column: 22,
  endLine: 11,
  endColumn: 26,
  related: [],
};

export const REPORT: LintReport = {
  findings: [wanPort, sharedKey, note],
  fingerprints: new Map([
    [wanPort, "0123456789abcdef"],
    [sharedKey, "fedcba9876543210"],
  ]),
  rules: [
    {
      id: "encryption-key-shared-by-unrelated-clusters",
      code: "GM403",
      summary: "Clusters that aren't federated have the same gossip key",
      severity: "warning",
      page: "# encryption-key-shared\n\n`GM403` · warning\n\nGive each cluster its own key.\n\n## Why\n",
    },
    {
      id: "lan-join-wan-port",
      code: "GM201",
      summary: "A LAN join address has the WAN gossip port",
      severity: "error",
    },
  ],
  files: 12,
  ...judged({ agents: 9, problems: 2 }),
  version: "0.1.0",
};

export const NOTHING: LintReport = {
  findings: [],
  fingerprints: new Map(),
  rules: [],
  files: 1,
  ...judged({}),
  version: "0.1.0",
};
