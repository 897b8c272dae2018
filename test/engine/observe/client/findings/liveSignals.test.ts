/** When a watched pool's missing servers become a finding, and when that ends. */
import { expect, it } from "vitest";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import { encodeSerfPushPull } from "../../../../../engine/protocol/serf/pushPullMessage.ts";
import type { ListedMember } from "../../../../../engine/protocol/serf/tags.ts";
import type { PoolKind, RaftPeer } from "../../../../../engine/view/pool/poolView.ts";
import { findingOutcome, reportOn } from "../../../view/judged.ts";

const STATUSES = { a: "alive", b: "alive", f: "failed", l: "left" } as const;
const TAGS = { role: "consul", dc: "dc1", port: "8300", vsn: "2", build: "1.8.7:", expect: "3" };

function agent(name: string, ip: string, letter: string, tags: Record<string, string>): ListedMember {
  const status = STATUSES[letter as keyof typeof STATUSES];
  return { name, ip, port: 8301, status, tags: Object.entries(tags), versions: [1, 5, 2, 2, 5, 4] };
}

function peers(hasLeader: boolean, voters = [1, 2, 3]): RaftPeer[] {
  return voters.map((at) => {
    return {
      id: "",
      node: `s${at}`,
      address: `10.1.0.${at}:8300`,
      voter: true,
      leader: hasLeader && at === 1,
    };
  });
}

/** Reads an agent every 5 s. A script has one letter for each server: alive, behind the leader, failed, left, or - for unlisted. */
function watch(kind: PoolKind = "consul") {
  const info = { id: "p", name: "p", kind, plane: "lan", attach: "api" } as const;
  const observer = new Observer({ ...info, environment: "unknown", encrypted: undefined });
  let nowMs = 1_000;
  return (script: string, seconds: number, raft?: readonly RaftPeer[], userState?: Uint8Array): string => {
    if (userState) observer.raft.handleUserState(userState);
    const members = [
      ...Array.from(script, (letter, at) =>
        letter === "-" ? [] : agent(`s${at + 1}`, `10.1.0.${at + 1}`, letter, kind === "consul" ? TAGS : {}),
      ).flat(),
      agent("c1", "10.1.0.9", "a", kind === "consul" ? { role: "node", dc: "dc1" } : {}),
    ];
    const health = Array.from(script).flatMap((letter, at) =>
      letter === "b" ? { address: `10.1.0.${at + 1}:8300`, isHealthy: false } : [],
    );
    const reading = {
      reporter: "10.1.0.1:8500",
      self: "s1",
      members,
      raft,
      health,
      problems: [],
      coordinates: [],
    };
    for (const endMs = nowMs + 1_000 * seconds; nowMs < endMs; nowMs += 5_000)
      observer.handleReading(nowMs, { ...reading, partial: undefined, isEncrypted: undefined });
    const view = observer.viewBuilder.snapshot(nowMs);
    return [findingOutcome(reportOn(view)), ...view.findings.map(({ id }) => id)].join(" ");
  };
}

it("reports a server that was down before, with the first answer", () => {
  expect(watch()("aal", 5)).toBe("trouble serversDown:s3");
});

it("makes no finding of a restart, but doesn't call the pool well meanwhile", () => {
  const read = watch();
  expect([read("aaa", 60), read("aaf", 10), read("aal", 10), read("aaa", 5)]).toEqual([
    "clear",
    "trouble",
    "trouble",
    "clear",
  ]);
  expect([read("aal", 15), read("aaa", 5)]).toEqual(["unknown", "clear"]);
});

it("counts a server's absence from its crash, not from when Autopilot marks it as left", () => {
  const read = watch();
  expect([read("aaa", 60), read("aaf", 10), read("aal", 15)].at(-1)).toBe("trouble serversDown:s3");
});

it("stays in trouble from a server's crash to its finding, although Autopilot marks it as left", () => {
  const read = watch();
  read("aaa", 60);
  const steps = [read("aaf", 5), ...Array.from({ length: 12 }, () => read("aal", 5))];
  expect([...new Set(steps)]).toEqual(["trouble", "trouble serversDown:s3"]);
  expect(read("aala", 5)).toBe("clear");
});

it("reports a server that stays away for five minutes after a leave, until another one replaces it", () => {
  const read = watch();
  read("aaa", 60);
  expect([read("aal", 290), read("aal", 20), read("aala", 5)]).toEqual([
    "unknown serversDown:s3",
    "trouble serversDown:s3",
    "clear",
  ]);
});

it("makes no finding of servers that are replaced one by one, each after its successor has joined", () => {
  const read = watch();
  const steps = ["aaa", "aaaa", "aala", "aalaa", "allaa", "allaaa"].map((script) => read(script, 60));
  expect(steps.filter((step) => step.includes(":"))).toEqual([]);
});

it("makes no finding of old servers that leave after a whole new set has joined, unless a new one goes", () => {
  const read = watch();
  const steps = ["aaa", "aaaaaa", "laaaaa", "llaaaa", "lllaaa"].map((script) => read(script, 60));
  expect(steps.filter((step) => step.includes(":"))).toEqual([]);
  expect(read("lllaal", 310)).toMatch(/^trouble serversDown:.*s6/);
});

it("doesn't miss a sixth server that went before another fell behind", () => {
  const read = watch();
  const raft = peers(true, [1, 2, 3, 4, 5]);
  read("aaaaaa", 60, raft);
  read("aaaaal", 60, raft);
  expect(read("abaaal", 60, raft)).toBe("trouble notFollowing:s2");
  expect(read("aaaaal", 30, raft)).not.toContain(":");
});

it("reports that one of five servers is down, although they expect only three", () => {
  const read = watch();
  read("aaaaa", 60);
  expect(read("aaaal", 310)).toBe("trouble serversDown:s5");
});

it("reports a lost quorum at once", () => {
  const read = watch();
  read("aaa", 60);
  expect(read("aff", 5)).toBe("trouble quorumLost:s2,s3");
});

it("doesn't end an outage because a server is back, but when a leader is seen", () => {
  const read = watch();
  read("aaa", 60);
  read("laa", 60);
  expect([read("lfa", 30), read("afa", 600), read("afa", 5, peers(true))]).toEqual([
    "trouble quorumLost:s1,s2",
    "trouble quorumLost:s1,s2",
    "trouble serversDown:s2",
  ]);
});

it("ends an outage when a new leader announces itself by gossip, but not on an old announcement", () => {
  const elected = [{ name: "consul:new-leader", payload: new TextEncoder().encode("s1") }];
  const gossip = (eventTime: number, ...times: number[]): Uint8Array => {
    const events = times.map((time) => ({ time, events: elected }));
    return encodeSerfPushPull({ time: 9, statusTimes: new Map(), left: [], eventTime, events, queryTime: 1 });
  };
  const read = watch();
  read("aff", 30, undefined, gossip(2));
  expect(read("aaf", 30, undefined, gossip(2, 1))).toBe("trouble quorumLost:s2,s3");
  expect(read("aaf", 5, undefined, gossip(3, 1, 2))).toBe("trouble serversDown:s3");
});

it("ends an outage that only a count showed when all servers run", () => {
  const read = watch();
  read("aff", 30);
  expect([read("aaa", 400), read("aaf", 30)]).toEqual(["clear", "trouble serversDown:s3"]);
});

it("doesn't end an outage because the servers no longer say that they have no leader", () => {
  const read = watch();
  read("aaa", 60, peers(false));
  expect([read("aaa", 900), read("aaa", 5, peers(true))]).toEqual(["trouble noLeader:s1,s2,s3", "clear"]);
});

it("reports that there is no leader only if no election follows", () => {
  const read = watch();
  read("aaa", 60, peers(true));
  expect([read("aaa", 10, peers(false)), read("aaa", 20, peers(false)), read("aaa", 5, peers(true))]).toEqual(
    ["unknown", "trouble noLeader:s1,s2,s3", "clear"],
  );
});

it("doesn't trust the leader of peers that can't be read any more", () => {
  const read = watch();
  read("aaa", 60, peers(true));
  expect(read("aff", 5)).toBe("trouble quorumLost:s2,s3");
});

it.each([
  ["memberlist", "trouble vanished:10.1.0.3:8301"],
  ["serf", "clear"],
] as const)(
  "a failed member that %s has forgotten leaves it %s, until another one joins",
  (kind, verdict) => {
    const read = watch(kind);
    expect([read("aaa", 20), read("aaf", 20)].map((each) => each.includes("vanished"))).toEqual([
      false,
      false,
    ]);
    expect(read("aa-", 900)).toBe(verdict);
    expect(read("aa-a", 60)).toBe("clear");
  },
);
