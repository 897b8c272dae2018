/** A verification from the members' own vantage points finds one forgotten member: runbook scene P4, first hole. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { complaints, rules, writeRules } from "./generated.ts";
import { labObstacle } from "./lab.ts";
import { SerfLab } from "./serfLab.ts";
import { standings, toldByAll, verifyFromRouter } from "./verify.ts";

const HOSTS = ["a1", "a2", "b1", "b2"];
const WORDS = ["--cidr", "10.77.0.0/16"];
const obstacle = labObstacle(["serf"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

describe.skipIf(isSkipped)("a cut that forgot one member", () => {
  const pools = new SerfLab("lkfd");
  const { lab } = pools;

  beforeAll(async () => {
    await pools.startPools(HOSTS);
    await pools.mix(HOSTS);
    await writeRules(pools, HOSTS, "nftables", ["a2"]);
    expect(complaints(await rules(pools, ["a1", "b1", "b2"], "apply", ["--confirm-within", "0"]))).toEqual(
      [],
    );
  });

  afterAll(() => lab.remove());

  it("sends nothing but the question for the list until told to", async () => {
    const { code, stdout, stderr } = await verifyFromRouter(pools, WORDS);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toContain("would send 20 requests in 4 rounds");
  });

  it("is not shown to hold, and the one is named; once the rules know it, every pair is blocked", async () => {
    const forgotten = await toldByAll(pools, WORDS);
    expect(forgotten.code).toBe(1);
    expect(forgotten.stdout).toContain("a2 is not blocked");
    expect(standings(forgotten)).toMatchObject({ "one member missing": "shown" });
    await writeRules(pools, HOSTS, "nftables");
    expect(complaints(await rules(pools, HOSTS, "apply", ["--confirm-within", "0"]))).toEqual([]);
    // As for a user who takes a moment: the first list that is read already has the other side as failed.
    await eventually("a1 to list the other side as failed", () => pools.foreignAre("a1", HOSTS, ["failed"]));
    const whole = await toldByAll(pools, WORDS);
    expect(whole.code).toBe(0);
    // The members' lists say the rest: nothing is heard over TCP either.
    expect(standings(whole)).toMatchObject({
      "one member missing": "excluded",
      "UDP only": "excluded",
      "drop on OUTPUT": "excluded",
      "drop behind a stateful accept": "excluded",
    });
  }, 300_000);
});
