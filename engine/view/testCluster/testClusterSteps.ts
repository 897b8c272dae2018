/**
 * Replaces the advice (the "step") of a finding, such as "Server down", if the pool belongs to a test cluster: one that
 * runs on this machine, so that the user can inject faults for practice. The usual advice is about hosts and firewalls,
 * and its commands would go to whichever agent the user's shell points at, which may be a production one. In a test
 * cluster, the advice for a failed server is instead "Start dc1-server-2 again:", with a `lanekeeper cluster restart`
 * command.
 *
 * Findings about merged pools keep their advice, because the guided procedures ("runbooks") that separate pools work on
 * test clusters too. "Built-in" members are Lanekeeper's own implementation of gossip; "real" ones are `consul`
 * processes.
 */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { CLI, withValues } from "../text/commandWords.ts";
import { isMerge, kindRow } from "../kinds/findingKinds.ts";
import type { Step } from "../kinds/reportParts.ts";
import { datacentersIn, type Subject } from "../kinds/subject.ts";
import { clusterCommand, type RealAgents, type TestClusterInfo } from "../pool/testClusterInfo.ts";
import { agentName } from "./testMembers.ts";
import type { FindingRow } from "../pool/poolView.ts";

/** A finding, or another problem of a report. */
interface Trouble {
  readonly kind: string;
  readonly subject?: Subject | undefined;
  readonly names: readonly string[];
}

/** The kinds of problem whose `names` are of members that have stopped. "Leftovers" are clients that failed long ago. */
const ABOUT_STOPPED = [
  "quorumLost",
  "serversDown",
  "serverCrashed",
  "serverLeft",
  "clientsDown",
  "failed",
  "leftovers",
  "manyLeftovers",
  "suspect",
];

export const NO_RAFT = msg`Built-in members have no Raft. To practice a recovery, run ${CLI.startReal}.`;

/**
 * Whether a finding keeps its usual advice. All findings of merged pools do, except for a single stray member
 * (`bridge`), because that is an injected fault which can simply be undone.
 */
function needsRunbook(kind: string): boolean {
  return kind !== "bridge" && isMerge({ kind });
}

/** The advice for one problem: restart the real agents that it names as stopped, or else undo the injected faults. */
export function stepInTestCluster(cluster: TestClusterInfo, trouble: Trouble): Step {
  const { real } = cluster;
  const { kind, names } = trouble;
  const named = ABOUT_STOPPED.includes(kind) ? [...new Set(names.map(agentName))] : [];
  if (real === undefined) return builtInStep(cluster, kind, named);

  const stopped = real.agents.map(({ name }) => name).filter((name) => named.includes(name));
  if (stopped.length === 0)
    return [
      {
        text: msg`Wait a minute, or bring back all agents that are stopped or paused:`,
        commands: [clusterCommand(cluster, "undo")],
        revives: [],
      },
    ];

  return [
    {
      text: msg`Start ${listed(stopped)} again:`,
      commands: [clusterCommand(cluster, "restart", ...stopped)],
      revives: stopped,
    },
    ...(kind === "quorumLost" ? recoveryStep(real, trouble, stopped) : []),
  ];
}

function builtInStep(cluster: TestClusterInfo, kind: string, revives: readonly string[]): Step {
  // The editor has no words for this: its button stands beside the text, and is named for what there is to undo.
  const undo = withValues(CLI.undoFaults, cluster.name);
  return [
    { text: msg`If a fault is still active, end it${undo}.`, revives },
    ...(kindRow(kind)?.check === "servers" ? [{ text: NO_RAFT }] : []),
  ];
}

/** After a lost quorum: offers to practice a recovery with peers.json, read from a surviving server of that datacenter. */
function recoveryStep({ agents }: RealAgents, { subject }: Trouble, stopped: readonly string[]): Step {
  const [place] = subject === undefined ? [] : datacentersIn(subject);
  const survivor = agents.find(
    ({ name, datacenter, role }) => datacenter === place && role === "server" && !stopped.includes(name),
  );
  if (survivor === undefined) return [];

  const text = msg`Or recover as if ${stopped.length}{it|they} were lost for good:`;
  return [{ text, commands: ["lanekeeper peers-json"], needsSource: true, source: survivor.url }];
}

type Advised = Pick<FindingRow, "kind" | "subject" | "brief" | "firstStep" | "toBeCertain">;

/** The findings with the steps for this test cluster. Without a cluster, they stay as they are. */
export function withTestSteps<Found extends Advised>(
  findings: readonly Found[],
  cluster: TestClusterInfo | undefined,
): readonly Found[] {
  if (cluster === undefined) return findings;

  return findings.map((finding) => {
    if (needsRunbook(finding.kind)) return finding;
    const names = finding.brief?.names ?? [];
    const step = stepInTestCluster(cluster, { ...finding, names });
    return {
      ...finding,
      brief: { names, step },
      firstStep: inOneText(step),
      toBeCertain: "",
    };
  });
}

/** The step as one text, with each part's first command in backticks. */
function inOneText(step: Step): Message {
  return joinMessages(
    step.map(({ text, commands: [command] = [], source = "" }) =>
      command === undefined ? text : msg`${text} \`${joinMessages([command, source])}\`.`,
    ),
  );
}
