/** The short cure in the scenes in which a changed step would cost data, or a quorum. */
import { afterAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import { AGED_BY_DEFAULT, MergedClusters } from "./mergedClusters.ts";
import { Operator } from "./operator.ts";
import { CureUser, describeShortCure, expectCured, PATIENCE } from "./shortCure.ts";

const AGED = {
  product: "consul",
  servers: { a: 3, b: 3 },
  keys: { a: 400, b: 200 },
  aged: ["a", "b"],
  wins: "a",
  hasAcls: true,
  isClean: true,
} as const;
const YOUNG = { ...AGED, keys: { a: 60, b: 30 }, aged: [], hasAcls: false, isClean: false } as const;

async function untilAllVote(clusters: MergedClusters): Promise<void> {
  await clusters.settle();
  await eventually("all voters", async () =>
    (await clusters.peers("a", "a1")).every(({ isVoter }) => isVoter),
  );
}

describeShortCure({
  ...AGED,
  title: "clusters that aged with Consul's own thresholds, and whose logs are spliced",
  prefix: "lkc2",
  isClean: false,
  keys: { a: AGED_BY_DEFAULT + 2_000, b: AGED_BY_DEFAULT },
});

// Its log is the longer one, so its servers may keep their data for a while, and never vote.
describeShortCure({
  ...AGED,
  title: "production lost against staging",
  prefix: "lkc3",
  wins: "b",
  isClean: undefined,
  afterMerge: () => Promise.resolve(),
});

describeShortCure({
  ...YOUNG,
  title: "young clusters without ACLs",
  prefix: "lkc4",
  afterMerge: untilAllVote,
});
describeShortCure({ ...YOUNG, title: "young clusters with ACLs", prefix: "lkc5", hasAcls: true });

describeShortCure({
  ...AGED,
  title: "supervised agents with TLS, whose leader is on the side that leaves",
  prefix: "lkc6",
  hasTls: true,
  isSupervised: true,
  afterMerge: async (clusters) => {
    await untilAllVote(clusters);
    for (;;) {
      const leader = await eventually("a leader", () => clusters.leader("a"));
      if (leader.startsWith("b")) return;
      await clusters.systemctl(leader, "kill", "SIGKILL");
      await clusters.systemctl(leader, "start");
      await untilAllVote(clusters);
    }
  },
});

describeShortCure({
  ...AGED,
  title: "five servers that leave three",
  prefix: "lkc7",
  servers: { a: 3, b: 5 },
  afterMerge: untilAllVote,
});

describeShortCure({
  ...AGED,
  title: "one server that leaves three",
  prefix: "lkc8",
  servers: { a: 3, b: 1 },
  afterMerge: untilAllVote,
});

describeShortCure({
  ...AGED,
  title: "a side that leaves with a server and a client down",
  prefix: "lkc9",
  more: ["a8", "b8"],
  down: ["a8", "b3", "b8"],
  afterMerge: untilAllVote,
});

describeShortCure({
  ...AGED,
  title: "a federated side that stays",
  prefix: "lkca",
  hasAcls: false,
  more: ["a20"],
  afterCure: async (clusters, { text }) => {
    expect(text).toMatch(/will cut it off from dc2\. Confirm that only \S+ is meant to be federated/);
    await expect
      .poll(() => clusters.alive("a", "a20", "?wan=1"), PATIENCE)
      .toEqual(["a1", "a2", "a20", "a3"]);
    expect(await clusters.alive("b", "b1", "?wan=1")).toEqual(["b1", "b2", "b3"]);
  },
});

async function expectOwnClients(clusters: MergedClusters): Promise<void> {
  await clusters.systemctl("b9", "start");
  for (const site of ["a", "b"] as const)
    await eventually(`a ready client of ${site}`, async () => {
      const { stdout } = await clusters.api(site, `${site}9`, "nodes");
      const nodes = JSON.parse(stdout || "[]") as { Name: string; Status: string }[];
      return nodes.some(({ Name, Status }) => Name === `${site}9` && Status === "ready");
    });
  expect(await clusters.keys("b", "b9")).toEqual(await clusters.keys("b", "b1"));
}

const NOMAD = { product: "nomad", afterCure: expectOwnClients } as const;
describeShortCure({ ...AGED, ...NOMAD, title: "aged Nomad clusters with ACLs", prefix: "lkcb" });
describeShortCure({
  ...YOUNG,
  ...NOMAD,
  title: "young Nomad clusters",
  prefix: "lkcc",
  afterMerge: untilAllVote,
});

const obstacle = labObstacle(["consul"], ["curl", "iptables"]);

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(
  "a side whose last snapshot is gone",
  () => {
    const clusters = new MergedClusters("lkcd", AGED);
    afterAll(() => clusters.remove());

    it("isn't stopped until a backup is shown to hold its data", async () => {
      await clusters.startApart();
      await clusters.merge();
      await clusters.settle();
      await clusters.takeSnapshots("b", "a");
      const user = new CureUser(clusters);
      const operator = new Operator(clusters.driven, "rt", (step) => user.read(step));
      await expect(operator.follow(clusters.observeCommand, 6)).rejects.toThrow(/all of it may be lost/);
      expect((await operator.type("lanekeeper unmix next unmix --done 2")).code).toBe(2);
      expect(operator.transcript()).not.toContain("systemctl");

      const save = async (backup: string): Promise<string> => {
        const line = `sh cure.sh save "$MARK_A" "$MARK_B" ${backup}`;
        const { stdout } = await clusters.lab.exec("b2", "sh", ["-c", line], clusters.driven.env("b2"));
        return `lanekeeper unmix next unmix --from ${clusters.lab.write("rt", "b2.txt", stdout)}`;
      };
      expect((await operator.type(await save("nightly-a.snap"))).stdout).toContain("all of it may be lost");
      await operator.follow(await save("nightly-b.snap"), 20);
      expect(user.text).toContain("nightly-b.snap");
      await expectCured(clusters, user, operator.lastOutput);
    }, 900_000);
  },
);
