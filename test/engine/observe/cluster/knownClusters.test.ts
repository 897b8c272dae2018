/** From what the APIs of several clusters answer, through their memory, to each pool's findings. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { memoryOfApi } from "../../../../engine/observe/client/connection/poolMemory.ts";
import { mapMessages } from "../../../../engine/observe/recording/updateSink.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { KnownClusters, type KnownCluster } from "../../../../engine/observe/cluster/knownClusters.ts";
import type { ListedMember } from "../../../../engine/protocol/serf/tags.ts";
import { memberName, type PoolInfo } from "../../../../engine/view/pool/poolView.ts";
import type { PoolMemory } from "../../../../engine/view/requests/poolProtocol.ts";
import { reportOn } from "../../view/judged.ts";

/** Members are numbers, and all are called node-N in one network. Those from 100 on are clients. */
function member(number: number, dc: string, kind: string): ListedMember {
  const server = kind === "nomad" ? { role: "nomad", region: dc } : { role: "consul", wan_join_port: "8302" };
  const role = number < 100 ? { ...server, port: "8300", expect: "3" } : { role: "node" };
  const tags = {
    dc,
    id: `00000000-0000-0000-0000-${String(number).padStart(12, "0")}`,
    vsn: "2",
    build: "1.21.4:",
    ...role,
  };
  const versions = [1, 5, 2, 2, 5, 4] as const;
  return {
    name: `node-${number}`,
    ip: `10.1.0.${number}`,
    port: 8301,
    status: "alive",
    tags: Object.entries(tags),
    versions,
  };
}

class Watch {
  stored: readonly KnownCluster[] = [];
  private known = this.open();
  private observers = new Map<string, Observer>();
  private memories = new Map<string, PoolMemory>();
  private nowMs = 1_000_000;

  constructor(
    private readonly info: Partial<PoolInfo> = {},
    private readonly intervalMs = 100_000,
  ) {}

  reload(): void {
    const memories = [...this.observers.keys()].map((pool) => [pool, memoryOfApi(this.seen(pool).view, "")]);
    this.memories = new Map(JSON.parse(JSON.stringify(memories)) as [string, PoolMemory][]);
    this.known = this.open();
    this.observers = new Map();
  }

  /** The pool's findings about merges and IDs, once it has answered with this ID and these members. `a+b@9` is two keys at Raft index 9. */
  read(pool: string, id: string | undefined, numbers: readonly number[], dc = "dc1"): string[] {
    const info = {
      id: pool,
      name: pool,
      kind: "consul",
      plane: "lan",
      attach: "api",
      environment: "unknown",
      encrypted: false,
    } as const;
    const observer =
      this.observers.get(pool) ?? new Observer({ ...info, ...this.info }, undefined, this.memories.get(pool));
    this.observers.set(pool, observer);

    const peers = numbers.filter((number) => number < 100).map((number) => `10.1.0.${number}:8300`);
    const [keys, index] = id?.split("@") ?? [];
    observer.handleReading((this.nowMs += this.intervalMs), {
      reporter: pool,
      self: `node-${numbers[0]}`,
      members: numbers.map((number) => member(number, dc, this.info.kind ?? info.kind)),
      status: { leader: peers[0] ?? "", peers },
      ids: { cluster: dc, own: keys?.split("+"), keysIndex: index ? Number(index) : undefined, servers: [] },
      partial: undefined,
      isEncrypted: false,
      problems: [],
      coordinates: [],
    });
    const surprises = this.known.compare(this.seen(pool));
    observer.raft.handleShared((this.nowMs += 1_000), { configurations: [], answers: [], surprises });
    return this.seen(pool).view.findings.flatMap(({ kind, sentence, change }) =>
      change === undefined ? [] : `${kind}: ${textOf(sentence)}`,
    );
  }

  /** What a click on the pool's finding would accept now. */
  shownChange(pool: string): string {
    return this.seen(pool).view.findings.find(({ change }) => change !== undefined)?.change ?? "";
  }

  accept(pool: string, change = this.shownChange(pool)): string {
    return this.known.accept(this.seen(pool), change);
  }

  forget(pool: string): void {
    this.known.forget(pool);
  }

  seen(poolId: string) {
    const view = (this.observers.get(poolId) as Observer).viewBuilder.snapshot(this.nowMs);
    return { poolId, view, nameFor: () => poolId };
  }

  private open(): KnownClusters {
    const stored = JSON.parse(JSON.stringify(this.stored)) as KnownCluster[];
    return new KnownClusters(stored, (known) => (this.stored = known));
  }
}

const PROD = [1, 3, 5, 101];
const STAGE = [2, 4, 6, 102];

function seenBoth(stageId = "bbbb", info?: Partial<PoolInfo>): Watch {
  const watch = new Watch(info);
  expect([watch.read("prod", "aaaa", PROD), watch.read("stage", stageId, STAGE)]).toEqual([[], []]);
  return watch;
}

describe("members of two remembered clusters", () => {
  const MERGED = "raft: dc1 has servers of 2 clusters: prod and stage.";

  it("are a merge with both names and sides, also after a reload, with a server gone, and without an ID", () => {
    const watch = seenBoth();
    watch.reload();
    expect(watch.read("prod", undefined, [...PROD, 2, 4, 102])).toEqual([MERGED]);

    const { view } = watch.seen("prod");
    const sides = view.findings[0]?.sides?.map(({ name, members }) => [
      name,
      ...members.map((id) => memberName(view, id)),
    ]);
    expect(sides).toEqual([
      ["prod", "node-1", "node-3", "node-5", "node-101"],
      ["stage", "node-2", "node-4", "node-102"],
    ]);
  });

  it("say whose data has won", () => {
    expect(seenBoth().read("prod", "bbbb", [...PROD, 2])).toEqual([
      `${MERGED} The data of prod was replaced: it now has the ID of stage.`,
    ]);
  });

  it("are a merge even if one is a copy of the other, but a client may move to the copy", () => {
    expect(seenBoth("aaaa").read("prod", "aaaa", [...PROD, 2])).toEqual([MERGED]);
    expect(seenBoth("aaaa").read("stage", "aaaa", [...STAGE, 101])).toEqual([]);
  });

  it("name a stray client until the user accepts it, and again when it moves back", () => {
    const watch = seenBoth();
    const stray = "bridge: node-102 was last seen in stage, and now runs in prod.";
    expect(watch.read("prod", "aaaa", [...PROD, 102])).toEqual([stray]);
    watch.reload();
    expect(watch.read("prod", "aaaa", [...PROD, 102])).toEqual([stray]);

    watch.accept("prod");
    expect(watch.read("prod", "aaaa", [...PROD, 102])).toEqual([]);
    expect(watch.read("stage", "bbbb", STAGE)).toEqual([
      "bridge: node-102 was last seen in prod, and now runs in stage.",
    ]);
  });

  it.each([
    ["a foreign server", "aaaa", [...PROD, 102, 2]],
    ["another ID", "cccc", [...PROD, 102]],
  ])("aren't accepted with a stray client if %s came just before the click", (_, id, members) => {
    const watch = seenBoth();
    watch.read("prod", "aaaa", [...PROD, 102]);
    const shown = watch.shownChange("prod");
    const findings = watch.read("prod", id, members);

    expect(watch.accept("prod", shown)).toBe("outdated");
    expect(watch.read("prod", id, members)).toEqual(findings);
    expect(watch.accept("prod")).toBe("accepted");
    expect(watch.read("prod", id, members)).toEqual([]);
  });

  it("are accepted although the cluster's own members came and went, and by a double click", () => {
    const watch = seenBoth();
    watch.read("prod", "aaaa", [...PROD, 102]);
    const shown = watch.shownChange("prod");
    watch.read("prod", "aaaa", [1, 3, 5, 102, 103]);

    expect([watch.accept("prod", shown), watch.accept("prod", shown)]).toEqual(["accepted", "accepted"]);
    expect(watch.read("prod", "aaaa", [...PROD, 102])).toEqual([]);
  });

  it("can't be accepted from a recording, which would get their node IDs unredacted", () => {
    const watch = seenBoth();
    watch.read("prod", "aaaa", [...PROD, 102]);
    const live = { kind: "view", view: watch.seen("prod").view } as const;
    const recorded = mapMessages(live, (message) => message) as typeof live;

    const changes = [live, recorded].map(({ view }) => view.findings.flatMap(({ change }) => change ?? []));
    expect(changes).toEqual([[expect.any(String)], []]);
  });

  it("name a stray client in a cluster that is seen for the first time", () => {
    const watch = new Watch();
    watch.read("prod", "aaaa", [...PROD, 103, 104]);
    expect(watch.read("stage", "bbbb", [...STAGE, 104])).toEqual([
      "bridge: node-104 was last seen in prod, and now runs in stage.",
    ]);
  });

  it("aren't compared across datacenters, in test clusters, or with a cluster that was removed", () => {
    expect(seenBoth().read("ams", "cccc", [7, 102], "ams")).toEqual([]);

    const test = seenBoth("bbbb", { testCluster: { name: "demo" } });
    expect([test.read("prod", "cccc", [...PROD, 2]), test.stored]).toEqual([[], []]);

    const watch = seenBoth();
    watch.forget("stage");
    expect(watch.read("prod", "aaaa", [...PROD, 102])).toEqual([]);
  });
});

describe("a cluster's own ID", () => {
  const REPLACED = "replacedData: The data of dc1 was replaced or rebuilt: its ID was aaaa, and is now cccc.";

  it("is still known from what an earlier release has stored", () => {
    const sample = readFileSync("test/fixtures/stored/v1/vscode-cluster-ids.json", "utf8");
    const watch = new Watch();
    watch.stored = (JSON.parse(sample) as Record<string, KnownCluster[]>)["lanekeeper.clusterIds"] ?? [];
    watch.reload();
    expect(watch.read("prod", "cccc", [1])).toEqual([REPLACED.replace("aaaa", "c28a68e3")]);
  });

  it("stays through growth, new servers, and rotated keys", () => {
    const watch = seenBoth();
    expect([
      watch.read("prod", "aaaa+dddd", [...PROD, 7, 8]),
      watch.read("prod", "dddd", [7, 8, 9, 101]),
      watch.read("prod", "aaaa", [10, 11, 12]),
    ]).toEqual([[], [], []]);
  });

  it.each([
    ["the same servers", "prod", PROD],
    ["rebuilt servers", "prod", [7, 8, 9]],
    ["rebuilt servers at another address, with the old clients", "new", [7, 8, 9, 101]],
  ])("is reported when it changes on %s, until the user accepts it", (_, pool, members) => {
    const watch = seenBoth();
    expect(watch.read(pool, "cccc", members)).toEqual([REPLACED]);
    expect(watch.read(pool, undefined, members)).toEqual([REPLACED]);
    watch.reload();
    expect(watch.read(pool, "cccc", members)).toEqual([REPLACED]);

    watch.accept(pool);
    watch.reload();
    expect(watch.read(pool, "cccc", members)).toEqual([]);
  });

  it("is back after a restore into the rebuilt servers", () => {
    const watch = seenBoth();
    watch.read("prod", "cccc", [7, 8, 9]);
    expect(watch.read("prod", "aaaa", [7, 8, 9, 101])).toEqual([]);
  });

  it("may be that of another known cluster, if the address leads there now", () => {
    const watch = seenBoth();
    expect([watch.read("prod", undefined, STAGE), watch.read("prod", "bbbb", STAGE)]).toEqual([[], []]);
  });

  it("is kept when the user accepts another cluster at the same address", () => {
    const watch = seenBoth();
    watch.read("prod", "cccc", [7, 8, 9]);
    watch.accept("prod");
    expect(watch.read("prod", "aaaa", PROD)).toEqual([]);
  });

  it("is accepted once for two clusters that were given the same node IDs", () => {
    const watch = seenBoth();
    expect(watch.read("clone", "cccc", PROD)).toEqual([REPLACED]);
    watch.accept("clone");
    expect([watch.read("clone", "cccc", PROD), watch.read("prod", "aaaa", PROD)]).toEqual([[], []]);
  });
});

describe("all new keys in Nomad", () => {
  const SERVERS = [1, 3, 5];
  const REPLACED = [expect.stringMatching(/^replacedData: /)];

  function closedAfterBoth(): Watch {
    const watch = new Watch({ kind: "nomad" });
    watch.read("prod", "aaaa@7", SERVERS);
    watch.read("prod", "aaaa+dddd@500", SERVERS);
    watch.read("stage", "bbbb@900", [2, 4, 6]);
    watch.reload();
    return watch;
  }

  it("are learned on the same servers, again and again, and with one of them down", () => {
    const watch = closedAfterBoth();
    expect(watch.read("prod", "cccc@502", SERVERS)).toEqual([]);
    watch.reload();
    expect(watch.read("prod", "eeee+ffff@8000", [1, 3])).toEqual([]);
    expect(watch.read("stage", "eeee@8000", [2, 4, 6])).toEqual([
      "replacedData: The data of stage was replaced: it now has the ID of prod.",
    ]);
  });

  it.each([
    ["Raft's log has begun again", "cccc@9", SERVERS],
    ["the log is too short for a rotation", "cccc@501", SERVERS],
    ["the index isn't told", "cccc", SERVERS],
    ["the servers have new node IDs", "cccc@900", [7, 8, 9]],
    ["unknown servers have come with them", "cccc@900", [...SERVERS, 7]],
    ["they are another remembered cluster's", "bbbb@900", SERVERS],
  ])(
    "are replaced data if %s, also when that no longer shows, until the user accepts them",
    (_, id, servers) => {
      const watch = closedAfterBoth();
      expect(watch.read("prod", id, servers)).toEqual(REPLACED);
      watch.reload();
      expect(watch.read("prod", "cccc@2000", SERVERS)).toEqual(REPLACED);

      watch.accept("prod");
      expect(watch.read("prod", "cccc@2000", SERVERS)).toEqual([]);
      expect(watch.read("prod", "eeee@3000", SERVERS)).toEqual([]);
    },
  );

  it("are learned for a cluster that was stored without an index, once its old keys have been read again", () => {
    const watch = closedAfterBoth();
    watch.stored = watch.stored.map((known) => ({ ...known, keysIndex: undefined }));
    watch.reload();
    expect(watch.read("prod", "dddd@600", SERVERS)).toEqual([]);
    expect(watch.read("prod", "cccc@700", SERVERS)).toEqual([]);
  });
});

it("a second set of servers from an unknown cluster is asked about across reloads, until it has gone", () => {
  const watch = new Watch({}, 5_000);
  const questionWith = (numbers: readonly number[]) => {
    watch.read("prod", "aaaa", numbers);
    return watch.seen("prod").view.census?.question;
  };
  questionWith(PROD);
  const asked = questionWith([...PROD, ...STAGE]);
  expect(asked?.arrived).toEqual(["node-2", "node-4", "node-6"]);

  // Without node-6, the rest look like a cluster of five.
  watch.reload();
  expect(questionWith([...PROD, 2, 4, 102])).toMatchObject({
    id: asked?.id,
    arrived: asked?.arrived,
    sides: ["10.1.0.1,10.1.0.3,10.1.0.5", "10.1.0.102,10.1.0.2,10.1.0.4"],
  });
  watch.reload();
  expect(questionWith(PROD)).toBeUndefined();
});

it("replaced data stays a problem while the agent gives no list", () => {
  const watch = new Watch();
  watch.read("prod", "aaaa", PROD);
  watch.read("prod", "bbbb", PROD);
  const { problems } = reportOn({ view: watch.seen("prod").view, isFailing: true });
  expect(problems.map(({ kind }) => kind).sort()).toEqual(["replacedData", "silent"]);
});
