import { describeOrders } from "./orders.ts";

describeOrders("R", 180, ["cut", "forceLeave", "recoverPeers", "rollBack"]);
