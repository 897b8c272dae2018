import { describeOrders, ORDERS } from "./orders.ts";
import { runsOf } from "../../../../support/longRun.ts";

describeOrders("raft", 180, runsOf(ORDERS), ["block", "forceLeave", "recoverPeers", "rollBack"]);
