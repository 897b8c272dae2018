/** The *Test Clusters* tree as plain rows. No VS Code here. */
import type { AgentStatus, ClusterStatus } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { countText } from "../../webview/words.ts";
import type { BaseRow } from "./treeRow.ts";

export interface ClusterRow extends BaseRow<
  "cluster" | "datacenter" | "faults" | "fault" | "scenario" | "problem" | "note" | AgentStatus["state"]
> {
  /** Name of the test cluster. */
  readonly cluster: string;
  /** A member or a datacenter by name, for faults. */
  readonly target?: string;
  /** Id of an active fault. */
  readonly fault?: number;
}

/** What the tree needs to know of a cluster. */
export interface ClusterFacts {
  readonly name: string;
  readonly status: ClusterStatus | undefined;
  readonly failure: string | undefined;
  readonly isRunning: boolean;
}

/** At most this many members are listed per datacenter; the dashboard shows all. */
const MEMBERS_MAX = 200;

export function clusterRow({ name, status, failure, isRunning }: ClusterFacts): ClusterRow {
  const kind = status?.runs ?? "sockets";
  const state = !isRunning ? "stopped" : (status?.state ?? "starting");
  return {
    id: name,
    label: name,
    description: failure === undefined ? descriptionOf(status, state) : t`failed`,
    icon: "cluster",
    contextValue: `cluster.${state}.${kind}`,
    expansion: "expanded",
    children: [
      ...(failure === undefined ? [] : [leaf(name, "failure", failure, "problem")]),
      ...(status === undefined ? [] : [...scenarioRows(name, status), ...datacenterRows(name, status)]),
      ...(status === undefined ? [] : faultRows(name, status)),
      ...(status?.notes ?? []).map((note, index) => leaf(name, `note/${index}`, note, "note")),
    ],
    cluster: name,
  };
}

const STATES: Readonly<Record<ClusterStatus["state"] | AgentStatus["state"], string>> = {
  starting: t`starting`,
  running: t`running`,
  paused: t`paused`,
  stopped: t`stopped`,
  killed: t`killed`,
  left: t`left`,
};

function descriptionOf(status: ClusterStatus | undefined, state: ClusterStatus["state"]): string {
  if (status === undefined) return `${STATES[state]} …`;
  const datacenters = new Set(
    status.agents.filter(({ role }) => role !== "rogue").map((each) => each.datacenter),
  );
  const pace =
    status.runs === "simulated" ? `${STATES[state]} ${speedOf(status)}` : t`${STATES[state]} on loopback`;
  return `${countText(datacenters.size, "DC")} · ${countText(status.agents.length, "member")} · ${pace}`;
}

/** The chosen speed, and the real one if that is clearly lower. */
function speedOf({ speed, reachedSpeed }: ClusterStatus): string {
  return reachedSpeed > 0.8 * speed ? `${speed}×` : t`${reachedSpeed}× of ${speed}×`;
}

/**
 * The current step comes first, because a narrow view cuts off the end; the cluster's name tells the
 * scenario.
 */
function scenarioRows(name: string, { scenario }: ClusterStatus): ClusterRow[] {
  if (scenario === undefined) return [];
  const { title, step, steps, words, verdict } = scenario;
  const label = verdict === undefined ? t`step ${step} of ${steps}: ${words}` : verdict.words;
  return [{ ...leaf(name, "scenario", label, "scenario"), description: title }];
}

function datacenterRows(name: string, { agents }: ClusterStatus): ClusterRow[] {
  const names = [...new Set(agents.map(({ datacenter }) => datacenter))];
  return names.map((datacenter) => {
    const members = agents.filter((agent) => agent.datacenter === datacenter);
    const away = members.filter(({ state }) => state !== "running").length;
    return {
      id: `${name}/dc/${datacenter}`,
      label: datacenter,
      description: `${countText(members.length, "member")}${away === 0 ? "" : ` · ${t`${away} not running`}`}`,
      icon: "datacenter",
      contextValue: "clusterDatacenter",
      expansion: "collapsed",
      children: members.slice(0, MEMBERS_MAX).map((agent) => memberRow(name, agent)),
      cluster: name,
      target: datacenter,
    };
  });
}

function memberRow(cluster: string, { name, role, state, address }: AgentStatus): ClusterRow {
  return {
    ...leaf(cluster, `member/${name}`, name, state),
    description: `${role}${state === "running" ? "" : ` · ${STATES[state]}`} · ${address}`,
    contextValue: `clusterMember.${state}.${role}`,
    target: name,
  };
}

function faultRows(name: string, { faults }: ClusterStatus): ClusterRow[] {
  if (faults.length === 0) return [];
  const children = faults.map(({ id, text, untilMs, sinceMs }) => ({
    ...leaf(name, `fault/${id}`, text, "fault"),
    description:
      untilMs === undefined ? t`until you clear it` : t`for ${Math.round((untilMs - sinceMs) / 1_000)} s`,
    contextValue: "clusterFault",
    fault: id,
  }));
  const row = leaf(name, "faults", t`Active faults`, "faults");
  return [
    {
      ...row,
      description: String(faults.length),
      contextValue: "clusterFaults",
      expansion: "expanded",
      children,
    },
  ];
}

function leaf(cluster: string, key: string, label: string, icon: ClusterRow["icon"]): ClusterRow {
  return { id: `${cluster}/${key}`, label, description: "", icon, contextValue: icon, cluster };
}
