/** `check-pool --ok-to-stop` as a script calls it. `test/interop/okToStop.full.test.ts` has real servers. */
import { once } from "node:events";
import { expect, it, onTestFinished } from "vitest";
import { printed, User } from "../../../promises/user.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { runBuilt } from "../../../support/standInApi.ts";
import { StandInCluster, type StandInAgent } from "../../../support/standInCluster.ts";

const NETWORK = `${LOOPBACK}.1`;

function agent(name: string, host: number, more: Partial<StandInAgent> = {}): StandInAgent {
  return { name, ip: `${NETWORK}.${host}`, datacenter: "fra", status: "alive", ...more };
}

async function ask(fra: StandInCluster, name: string, ...more: string[]): ReturnType<typeof runBuilt> {
  const env = { CONSUL_HTTP_TOKEN: fra.token };
  return runBuilt(["check-pool", await fra.serve(name), "--ok-to-stop", ...more], { env });
}

interface Scene {
  /** How many servers fra has at first; three by default. */
  readonly size?: number;
  readonly change?: (fra: StandInCluster) => unknown;
  /** By default fra-2. */
  readonly asked?: string;
  readonly code: number;
  readonly says: string;
}

const SCENES: Readonly<Record<string, Scene>> = {
  "a follower of three": { code: 0, says: "Yes: fra-2 can be stopped" },
  "the leader of three": { asked: "fra-1", code: 0, says: "Yes: fra-1 can be stopped" },
  "one of two": { size: 2, code: 1, says: "No: fra has only 2 voters" },
  "beside dead clients and a dead datacenter": {
    change: ({ agents }) =>
      agents.push(
        ...[11, 12, 13, 14].map((host) => agent(`web-${host}`, host, { status: "failed" })),
        agent("old-1", 21, { datacenter: "old", raft: "leader", status: "failed" }),
      ),
    code: 0,
    says: "Yes:",
  },
  "beside a follower that Autopilot only remembers as healthy": {
    change: (fra) => (fra.agent("fra-3").isSilent = true),
    code: 1,
    says: "No: Nothing shows that fra-3 follows the leader of fra now.",
  },
  "beside a dead voter, although five can spare two": {
    size: 5,
    change: (fra) => (fra.agent("fra-5").status = "failed"),
    code: 1,
    says: "No: fra-5 votes in fra, but is down",
  },
  "without a leader": {
    change: (fra) => (fra.agent("fra-1").raft = "voter"),
    code: 1,
    says: "No: fra-2 knows no leader of fra.",
  },
  "without a leader, where the token can't be checked": {
    change: (fra) => Object.assign(fra, { refused: /agent/ }).agents.map((each) => (each.raft = "voter")),
    code: 1,
    says: "knows no leader.",
  },
  "a restarted server of five without its vote": {
    size: 5,
    change: (fra) => (fra.agent("fra-2").raft = "nonvoter"),
    code: 1,
    says: "No: fra-2 has no vote in fra yet.",
  },
  "a server that Raft has dropped": {
    change: (fra) => (fra.agent("fra-2").raft = "removed"),
    code: 1,
    says: "No: fra-2 isn't in the Raft of fra yet.",
  },
  "a standby beside a full set of voters": {
    change: ({ agents }) => agents.push(agent("fra-4", 4, { raft: "nonvoter" })),
    asked: "fra-4",
    code: 0,
    says: "Yes: fra-4 can be stopped, because it doesn't vote",
  },
  "a read replica of one server": {
    size: 1,
    change: ({ agents }) => agents.push(agent("fra-2", 2, { raft: "nonvoter", tags: { read_replica: "1" } })),
    code: 0,
    says: "Yes: fra-2 can be stopped, because it doesn't vote",
  },
  "one of five that expect three, after a sixth has left": {
    change: ({ agents }) =>
      agents.push(
        ...[4, 5].map((host) => agent(`fra-${host}`, host, { raft: "voter" })),
        agent("fra-6", 6, { raft: "removed", status: "left" }),
      ),
    code: 2,
    says: "If you have replaced it, prune the old name, or add --one-pool.",
  },
  "beside a rebuilt server": {
    change: ({ agents }) => agents.push(agent("fra-0", 3, { raft: "removed", status: "failed" })),
    code: 0,
    says: "Yes:",
  },
  "beside a rebuilt server whose old name is still listed as alive": {
    change: ({ agents }) => agents.push(agent("fra-0", 3, { raft: "removed" })),
    code: 1,
    says: "are listed as alive at one address",
  },
  "beside a voter that has begun to leave, which only the WAN pool shows": {
    change: (fra) => (fra.agent("fra-3").wanStatus = "left"),
    code: 1,
    says: "No: fra-3 votes in fra, but is down or leaving.",
  },
  "beside a voter that works, although the WAN pool keeps it as leaving": {
    change: (fra) => (fra.agent("fra-3").wanStatus = "leaving"),
    code: 0,
    says: "Yes:",
  },
  "beside a voter that takes its time to leave the WAN pool, and then leaves the LAN pool": {
    change(fra) {
      fra.agent("fra-3").wanStatus = "leaving";
      setTimeout(() => (fra.agent("fra-3").status = "leaving"), 13_000);
    },
    code: 1,
    says: "No: fra-3 votes in fra, but is down or leaving.",
  },
  "in a pool with members of another datacenter": {
    change: ({ agents }) =>
      agents.push(...[11, 12].map((host) => agent(`web-${host}`, host, { tags: { dc: "ams" } }))),
    code: 1,
    says: "No: Pools may have merged.",
  },
  "with a token that may not read operator": {
    change: (fra) => (fra.refused = /operator/),
    code: 2,
    says: "Give a token that may read operator.",
  },
  "with a token that may not ask who answers": {
    change: (fra) => (fra.refused = /self/),
    code: 2,
    says: "Can't tell: ",
  },
};

it.for(Object.entries(SCENES))(
  "answers for %s",
  async ([, { size, change, asked = "fra-2", code, says }]) => {
    const fra = new StandInCluster("fra", NETWORK, size);
    change?.(fra);

    const answer = await ask(fra, asked);
    expect(answer).toEqual({ code, out: expect.stringContaining(says), err: "" });
    expect(answer.out).toMatch(/^.*\n$/);
    expect(fra.paths.filter((path) => path.includes("dc="))).toEqual([]);
  },
);

it("doesn't let --accept excuse a dead voter", async () => {
  const fra = new StandInCluster("fra", NETWORK);
  fra.agent("fra-3").status = "failed";
  expect(await ask(fra, "fra-2", "--accept", "fra-3")).toMatchObject({
    code: 1,
    err: expect.stringContaining("--accept doesn't apply"),
  });
});

it("refuses a client's URL at once, and anything but one URL", async () => {
  const fra = new StandInCluster("fra", NETWORK);
  fra.agents.push(agent("web-1", 11));
  const url = await fra.serve("fra-1");

  const refusals = [
    await ask(fra, "web-1", "--wait", "1h"),
    await ask(fra, "fra-2", url),
    await runBuilt(["check-pool", "http://:1", "--ok-to-stop"]),
    await runBuilt(["check-pool", `${NETWORK}.1:8301`, "--ok-to-stop"]),
  ];
  for (const refusal of refusals)
    expect(refusal).toEqual({
      code: 2,
      out: "",
      err: expect.stringContaining("URL of one Consul or Nomad server"),
    });
  expect(await runBuilt(["check-pool", url, "--wait", "5m"])).toMatchObject({ code: 2, out: "" });
});

it("waits through a refused token and a missing vote, and names each once", async () => {
  const fra = new StandInCluster("fra", NETWORK);
  fra.refused = /agent/;
  fra.agent("fra-2").raft = "nonvoter";

  const user = new User();
  onTestFinished(() => user.leave());

  const line = `lanekeeper check-pool ${await fra.serve("fra-2")} --ok-to-stop --wait 3m`;
  const waiting = user.start(line, { CONSUL_HTTP_TOKEN: fra.token });
  expect(await printed(waiting, /waiting: .*/)).toContain("Permission denied");
  fra.refused = undefined;
  expect(await printed(waiting, /waiting: (?!.*denied).*/)).toBe("waiting: fra-2 has no vote in fra yet.");
  fra.agent("fra-2").raft = "voter";

  const [answer, [code]] = await Promise.all([printed(waiting, /.+/), once(waiting, "close")]);
  expect([answer, code]).toEqual([expect.stringMatching(/^Yes:/), 0]);
});

it("gives up with the last answer when the time is over", async () => {
  expect(await ask(new StandInCluster("fra", NETWORK, 2), "fra-2", "--wait", "3s")).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^No: fra has only 2 voters/),
  });
});
