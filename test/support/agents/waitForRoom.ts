/** Runs before each file of `netns/` and `interop/`. */
import path from "node:path";
import { beforeAll, expect } from "vitest";
import { takeRoom } from "./room.ts";
import { mostAgentsAtOnce } from "./start.ts";

const USUAL = 7;

/** The files that run more agents at a time than the usual number. */
const AGENTS: Record<string, number> = {
  "interop/alarm.full": 17,
  "interop/api": 10,
  "interop/checkJoin": 9,
  "interop/consul": 13,
  "interop/member": 16,
  "interop/merge": 13,
  "interop/mergeConsul": 11,
  "interop/mergeConsul.full": 11,
  "interop/operations.full": 27,
  "interop/origins": 17,
  "interop/origins.full": 23,
  "interop/serf-0.10": 13,
  "interop/serf-0.9": 13,
  "interop/stability": 10,
  "interop/stability.full": 10,
  "netns/blockedByHand.full": 8,
  "netns/checkPool.full": 30,
  "netns/cureSlips.full": 8,
  "netns/cutInPanic.full": 8,
  "netns/cutOff.full": 16,
  "netns/consulPrintedCommands.full": 8,
  "netns/damagedData.full": 8,
  "netns/kubernetes.full": 10,
  "netns/observer.full": 10,
  "netns/oneAddress.full": 22,
  "netns/oneCa.full": 8,
  "netns/ordinaryDay.full": 10,
  "netns/outages.full": 30,
  "netns/rings.full": 30,
  "netns/serf10Iptables.full": 8,
  "netns/serf10Nftables.full": 8,
  "netns/serfIptablesLegacy.full": 8,
  "netns/serfPrintedCommands.full": 8,
  "netns/shortCure": 9,
  "netns/shortCure.full": 8,
  "netns/shortCureNomad.full": 8,
  "netns/shortCureSides.full": 10,
  "netns/sickMember.full": 30,
  "netns/twoRafts.full": 8,
  "netns/wholeFederation.full": 9,
  "netns/wholeJob.full": 8,
};

const NO_TIMEOUT = 0;

if (process.platform === "linux")
  beforeAll(async () => {
    const file = path.relative("test", expect.getState().testPath ?? "").replace(".test.ts", "");
    const room = AGENTS[file] ?? USUAL;
    const giveBack = await takeRoom(room);
    // The process has run other files, so the count starts again.
    mostAgentsAtOnce();

    return () => {
      giveBack();
      const most = mostAgentsAtOnce();
      if (most > room)
        console.warn(`${file} ran ${most} agents at a time, with room for ${room}. Mend waitForRoom.ts.`);
    };
  }, NO_TIMEOUT);
