/** Merged Raft, to the end of the watch: runbook scenes R1 and R2, and a side that can't save a snapshot. */
import { describeRaftRunbook } from "./consulRaftRunbook.ts";

describeRaftRunbook({ prefix: "lksa", id: "R1", until: "end", extraKeys: 60 });
describeRaftRunbook({ prefix: "lksb", id: "R2", until: "end", extraKeys: 60 });
describeRaftRunbook({ prefix: "lkfz", id: "stalled", until: "watch", extraKeys: 500 });
