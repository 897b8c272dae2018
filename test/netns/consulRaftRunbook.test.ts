/** A merged Raft is taken apart before the foreign servers vote, until the rules are lifted: runbook scenario R1. */
import { describeRaftRunbook } from "./consulRaftRunbook.ts";

describeRaftRunbook({ prefix: "lks1", id: "R1", until: "watch", extraKeys: 0 });
