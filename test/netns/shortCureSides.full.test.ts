/** The short cure of Consul, where a changed step would cost a quorum or a federation. */
import { expect } from "vitest";
import { eventually } from "../support/agents/agents.ts";
import { AGED, describeShortCure, PATIENCE, untilAllVote } from "./shortCure.ts";

describeShortCure({
  ...AGED,
  title: "supervised agents with TLS, whose leader is on the side that leaves",
  prefix: "lkc6",
  tls: "oneCa",
  apiPort: 18_501,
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
