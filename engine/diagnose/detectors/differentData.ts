/** A server that returned with its old data after a recovery has applied entries that its new leader never had. */
import { msg } from "../../base/message.ts";
import { clusterName } from "../evidence/member.ts";
import { isPeer } from "../evidence/raft.ts";
import { aboutDatacenter } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";

export const differentData: Detector = {
  *inRaft({ from, log, peers }, { pools }) {
    if (log === undefined || log.committed <= log.last) return;
    const servers = pools.flatMap(({ members }) => members.filter((member) => isPeer(member, { peers })));
    yield {
      id: "raft/differentData",
      kind: "differentData",
      subject: aboutDatacenter(servers.map(clusterName)[0] ?? ""),
      certainty: "likely",
      sentence: msg`The servers hold different data: one has committed up to entry ${log.committed}, but its log ends at ${log.last}. A recovery has replaced entries that it had applied.`,
      evidence: [msg`${from}: commit_index ${log.committed}, last_log_index ${log.last}`],
      checks: [
        msg`compare the data of the servers, reading with \`-stale\`: this sign passes as the log grows`,
      ],
    };
  },
};
