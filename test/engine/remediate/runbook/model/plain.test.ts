import { describeOrders } from "./orders.ts";

describeOrders("pools", 90, ["cut", "forceLeave", "prune", "lift", "rollBack", "finished"]);
