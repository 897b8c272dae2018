/** GM802: a Serf snapshot that outlives the cluster it was taken of. */
import { msg, t } from "../../base/message.ts";
import type { Agent } from "../model/agent.ts";
import { machineRelation } from "../model/relation.ts";
import { snapshotPaths } from "../model/snapshot.ts";
import { known } from "../model/source.ts";
import type { Rule } from "../rule.ts";

export const serfSnapshotReused: Rule = {
  code: "GM802",
  id: "serf-snapshot-reused",
  summary: msg`A Serf snapshot can bring an agent back to another cluster`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    for (const { agent, setting, twins } of snapshotPaths(fleet)) {
      const path = String(setting.value);

      // A machine may later get the other's disk, image or role. Then only a gossip key keeps the clusters
      // apart.
      const riskyTwin = twins.find(
        (other) =>
          machineRelation(agent, other.agent).certainty !== "unknown" || haveOneKey(agent, other.agent),
      );
      const twin = riskyTwin ?? twins[0];

      if (twin !== undefined) {
        yield {
          at: setting.at,
          severity: riskyTwin === undefined ? "information" : "warning",
          message: t`Snapshot ${path} is also used in ${fleet.describe(twin.setting.at)}. The agent rejoins the cluster that is recorded in it. Give each agent its own snapshot.`,
          related: [{ at: twin.setting.at, message: t`the same snapshot` }],
        };
      } else if (joinsOnlyBySnapshot(agent)) {
        yield {
          at: setting.at,
          message: t`This agent has no join list, so it rejoins whatever cluster is in its snapshot ${path}. Add join addresses.`,
        };
      }
    }
  },
};

function haveOneKey({ key: one }: Agent, { key: other }: Agent): boolean {
  return one?.kind === "literal" && other?.kind === "literal" && one.identity === other.identity;
}

function joinsOnlyBySnapshot({ settings, joins }: Agent): boolean {
  const rejoins = String(known(settings.scalar("rejoin_after_leave"))) === "true";
  return rejoins && joins.length === 0 && !settings.has("discover");
}
