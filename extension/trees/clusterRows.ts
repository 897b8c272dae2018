/** The row of a test cluster, with its datacenters below it. No VS Code here. */
import type { ClusterStatus } from "../../engine/index.ts";
import {
  actionsOn,
  agentName,
  testMembersOf,
  type TestMembers,
} from "../../engine/view/testCluster/testMembers.ts";
import { t } from "../../webview/l10n.ts";
import { countText } from "../../webview/words.ts";
import { CLUSTER_COMMANDS, COMMANDS } from "../contributions.ts";
import type { RowIcon, TreeRow } from "./treeRow.ts";

/** What the tree needs to know of a cluster. */
export interface ClusterFacts {
  readonly name: string;
  readonly status: ClusterStatus | undefined;
  readonly failure: string | undefined;
  readonly isRunning: boolean;
}

/** With any other icon, the cluster is in trouble, and shows that instead of its flask. */
const CALM: readonly RowIcon[] = ["well", "unsure", "note"];

/** `observed`: the row that a real cluster with these pools would have. */
export function clusterRow(facts: ClusterFacts, observed: TreeRow | undefined): TreeRow {
  const { name, status, failure, isRunning } = facts;
  const state = !isRunning ? "stopped" : (status?.state ?? "starting");
  // VS Code remembers by id that a row was collapsed. An idle row has its own id, so the running row starts expanded.
  const row = { id: `${name}/idle`, label: name, icon: "cluster", poolId: "", cluster: name } as const;
  const contextValue = `cluster.${state}.${status?.runs ?? "sockets"}`;

  if (!isRunning) {
    const description = failure === undefined ? t`stopped · test cluster` : t`failed · test cluster`;
    const click = [COMMANDS.observePool, { poolId: `${name}/` }] as const;
    return {
      ...row,
      contextValue,
      description,
      click,
      tooltip: `${failure ?? description}\n${t`Click to start it again.`}`,
    };
  }
  if (status === undefined) return { ...row, contextValue, description: t`starting … · test cluster` };

  const size = countText(status.agents.length, "member");
  const kind = t`test cluster · ${size} ${paceOf(status)}`;
  const { description = size, icon = "well", tooltip = "", ariaLabel = name } = observed ?? {};
  // A paused cluster would otherwise look like a calm one.
  const isUsualPace = status.state !== "paused" && status.speed === 1;
  return {
    ...row,
    contextValue,
    id: name,
    description: isUsualPace ? description : `${description} · ${paceOf(status)}`,
    icon: CALM.includes(icon) ? "cluster" : icon,
    expansion: "expanded",
    click: [CLUSTER_COMMANDS.dashboard, { cluster: name }],
    tooltip: [kind, tooltip, ...status.notes].join("\n"),
    ariaLabel: `${ariaLabel}, ${kind}`,
    below: () => withActions(observed?.below?.() ?? [], name, testMembersOf(status)),
  };
}

/** Adds to the row of each member, however deep, what can be done to its agent: `member.alive.stop.pause.log`. */
function withActions(rows: readonly TreeRow[], cluster: string, members: TestMembers): TreeRow[] {
  return rows.map((row) => {
    const { below, memberName } = row;
    if (below !== undefined) return { ...row, below: () => withActions(below(), cluster, members) };
    if (memberName === undefined) return row;

    const agent = agentName(memberName);
    return {
      ...row,
      cluster,
      agent,
      contextValue: [row.contextValue, ...actionsOn(members, agent)].join("."),
    };
  });
}

/** In simulated time, the chosen speed, and the real one if that is clearly lower. */
function paceOf({ runs, state, speed, reachedSpeed }: ClusterStatus): string {
  if (runs === "real") return t`with real Consul`;
  if (runs === "sockets") return t`on loopback`;
  if (state === "paused") return t`simulated, paused`;
  return reachedSpeed > 0.8 * speed ? t`simulated, ${speed}×` : t`simulated, ${reachedSpeed}× of ${speed}×`;
}
