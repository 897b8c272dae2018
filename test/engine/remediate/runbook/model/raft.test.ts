import { describeOrders } from "./orders.ts";

describeOrders("raft", 180, ["cut", "forceLeave", "recoverPeers", "rollBack"]);
