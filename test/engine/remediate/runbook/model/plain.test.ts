import { describeOrders } from "./orders.ts";

describeOrders("P", 90, ["cut", "forceLeave", "prune", "lift", "rollBack", "finished"]);
