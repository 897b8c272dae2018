/** LAN and WAN mingled, to the end of the two minutes in which nobody may come back: runbook scene M1. */
import { vi } from "vitest";
import { describeLanWanMerge } from "./consulLanWan.ts";

vi.setConfig({ testTimeout: 400_000 });

describeLanWanMerge("lks7", "end");
