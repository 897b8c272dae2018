/** Serf protocols 2 and 3, the oldest that real agents still speak (they refuse to start with 1), in both directions. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { serfAgent, type SerfConfig } from "../../engine/protocol/serf/config.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { MergedPool } from "./memberPools.ts";

const KINDS = [
  ["serf", 2, `${LOOPBACK}.22`],
  ["serf", 3, `${LOOPBACK}.23`],
  ["serf-0.10", 2, `${LOOPBACK}.32`],
  ["serf-0.10", 3, `${LOOPBACK}.33`],
] as const;

describe.each(KINDS)("agents of %s that speak protocol %i", (program, protocol, net) => {
  const isSkipped = skip("interop", findAgent(program) !== undefined, `${program} is not installed`);
  const pool = new MergedPool({ program, net, key: undefined, compress: true, protocol });
  const speaking = (protocolVersion: SerfConfig["protocolVersion"]): { config: SerfConfig } => ({
    config: serfAgent({ protocolVersion }),
  });

  beforeAll(async () => {
    if (!isSkipped) await Promise.all([pool.agent(1), pool.member(11), pool.member(12, speaking(protocol))]);
  });
  afterAll(() => pool.stop());

  it.skipIf(isSkipped)(
    "list members of ours that speak the same, and the newest, and are listed",
    async () => {
      const seed = [{ ip: `${net}.1`, port: 7946 }];
      for (const name of ["m11", "m12"])
        expect(await pool.ours(name).join(seed)).toMatchObject({ reached: 1 });
      for (const name of ["a1", "m11", "m12"]) await pool.allSee(name, "alive");
    },
  );

  it.skipIf(isSkipped)("send us user events, and see us leave", async () => {
    const heard: string[] = [];
    const stop = pool.ours("m12").onEvent((event) => {
      if (event.kind === "userEvent") heard.push(event.name);
    });
    await pool.theirs("a1").command("event", "-coalesce=false", "deploy", "7");
    await eventually("the event", () => Promise.resolve(heard.includes("deploy")));
    stop();
    await pool.ours("m11").leave();
    await pool.allSee("m11", "left", ["m11"]);
  });
});
