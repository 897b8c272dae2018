import { describeRollingRestart } from "./rollingRestart.ts";

describeRollingRestart("nomad");
