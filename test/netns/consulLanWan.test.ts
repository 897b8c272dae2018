/** LAN and WAN mingled, up to the lists that are clean again: runbook scene M1. */
import { describeLanWanMerge } from "./consulLanWan.ts";

describeLanWanMerge("lks6", "watch");
