/**
 * The instructions for practicing a recovery from a lost Raft quorum, in a test cluster of real Consul agents that
 * Lanekeeper runs on this machine. They are the five steps of `recoveryDocument` in `peersJson.ts`, with the agents'
 * actual folders, and with commands such as `lanekeeper cluster restart` in place of systemctl.
 */
import { paragraph, script, title, type Document } from "../../../base/document.ts";
import { msg } from "../../../base/message.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import {
  clusterCommand,
  type RealAgent,
  type RealAgents,
  type TestClusterInfo,
} from "../../../view/pool/testClusterInfo.ts";
import { hostNames } from "../commands/agentText.ts";
import { idIn, peersJson, type Recovery } from "./peersJson.ts";
import { NEVER_RETURN } from "../../../diagnose/steps/layerSteps.ts";

export function practiceRecovery(
  cluster: TestClusterInfo,
  { agents }: RealAgents,
  { survivors, empty, raft }: Recovery,
): Document {
  const among = (members: Recovery["survivors"]): RealAgent[] =>
    agents.filter((agent) => members.some(({ name }) => name === agent.name));
  const kept = among(survivors);
  const running = [...kept, ...among(empty)];
  const lost = agents.filter(
    (agent) => agent.role === "server" && agent.datacenter === kept[0]?.datacenter && !kept.includes(agent),
  );

  const file = peersJson("consul", survivors, (server) => idIn(raft, server)).trimEnd();
  const folders = kept.map(({ dataDir }) => quoteIfNeeded(`${dataDir}/raft`));
  const run = (verb: string, servers: readonly RealAgent[]): string =>
    clusterCommand(cluster, verb, ...servers.map(({ name }) => name));
  // Stays English (isn't translated), because it is a shell command.
  const copies = folders.map((folder) => `cp -a ${folder} ${folder}.copy-$(date +%s)`);
  // Stays English (isn't translated), because it is a shell command.
  const writes = folders.flatMap((folder) => `echo '${file}' > ${folder}/peers.json`.split("\n"));

  return [
    [
      title(msg`1. Leave ${hostNames(lost)} stopped.`),
      paragraph(
        msg`In a real outage, make sure that the other servers are off for good. A recovery loses the writes that only they had.`,
      ),
    ],
    [
      title(msg`2. Stop ${hostNames(running)}, and copy Raft's folder.`),
      // Stays English (isn't translated), because it is a shell command.
      script([run("fault kill", running), ...copies]),
    ],
    [
      title(msg`3. Write peers.json for ${hostNames(kept)}.`),
      script(writes),
      paragraph(msg`Do this only once. A second recovery would drop the servers that have joined since.`),
    ],
    [
      title(msg`4. Start ${hostNames(kept)}.`),
      script([run("restart", kept)]),
      paragraph(
        msg`Within a minute, \`lanekeeper check-pool ${kept[0]?.url ?? ""}\` shows a leader, and your data can be read again.`,
      ),
    ],
    [
      title(msg`5. Replace ${hostNames(lost)}.`),
      paragraph(msg`${NEVER_RETURN} The test cluster moves that folder away for you.`),
      script([run("restart", lost)]),
    ],
  ];
}
