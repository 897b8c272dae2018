import { describeOrders } from "./orders.ts";

describeOrders("pools", 90, ["block", "forceLeave", "prune", "lift", "rollBack", "finished"]);
