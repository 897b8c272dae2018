/** GM802: a Serf snapshot that outlives the cluster it was taken of. */
import type { Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { known, type Located } from "../model/located.ts";
import { machineRelation } from "../model/relation.ts";
import type { Rule } from "../rule.ts";

export const serfSnapshotReused: Rule = {
  code: "GM802",
  id: "serf-snapshot-reused",
  summary: "A Serf snapshot can bring an agent back to another cluster",
  severity: "warning",
  presets: ["recommended", "strict"],
  scope: "fleet",
  *check(fleet) {
    const snapshots = snapshotsOf(fleet);
    for (const { agent, path, setting } of snapshots) {
      const twins = snapshots.filter((other) => other.path === path && areTwoClusters(agent, other.agent));
      const here = twins.find((other) => machineRelation(agent, other.agent).certainty !== "unknown");
      const twin = here ?? twins[0];
      if (twin !== undefined) {
        yield {
          at: setting.at,
          // A machine may still get the other's disk, image or role one day.
          severity: here === undefined ? "information" : "warning",
          message: `Snapshot ${path} is also used in ${fleet.describe(twin.setting.at)}. The agent rejoins the cluster that is recorded in it. Give each agent its own snapshot.`,
          related: [{ at: twin.setting.at, message: "the same snapshot" }],
        };
      } else if (goesOnlyBack(agent)) {
        yield {
          at: setting.at,
          message: `This agent has no join list, so it rejoins whatever cluster is in its snapshot ${path}. Add join addresses.`,
        };
      }
    }
  },
};

interface Snapshot {
  readonly agent: Agent;
  readonly path: string;
  readonly setting: Located<unknown>;
}

function snapshotsOf({ agents }: Fleet): Snapshot[] {
  return agents.flatMap((agent) => {
    if (agent.product !== "serf" || agent.isDev) return [];
    const setting = agent.settings.scalar("snapshot_path");
    const path = known(setting);
    return setting === undefined || path === undefined || path === ""
      ? []
      : [{ agent, path: String(path), setting }];
  });
}

function areTwoClusters({ cluster: one }: Agent, { cluster: other }: Agent): boolean {
  return one.kind !== "unknown" && other.kind !== "unknown" && one.name !== other.name;
}

function goesOnlyBack({ settings, joins }: Agent): boolean {
  const rejoins = String(known(settings.scalar("rejoin_after_leave"))) === "true";
  return rejoins && joins.length === 0 && !settings.has("discover");
}
