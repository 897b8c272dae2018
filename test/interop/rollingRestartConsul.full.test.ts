import { describeRollingRestart } from "./rollingRestart.ts";

describeRollingRestart("consul");
