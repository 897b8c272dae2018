import { describeOrders } from "./orders.ts";

describeOrders("raft", 180, ["block", "forceLeave", "recoverPeers", "rollBack"]);
