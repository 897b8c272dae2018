import { describeOrders, ORDERS } from "./orders.ts";
import { runsOf } from "../../../../support/longRun.ts";

describeOrders("pools", 90, runsOf(ORDERS), ["block", "forceLeave", "prune", "lift", "rollBack", "finished"]);
