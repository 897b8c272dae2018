/** A check of simulated test clusters, which begins after their trouble did. */
import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { Secret } from "../../../../engine/base/secret.ts";
import { NodeAead } from "../../../../engine/io/network/gossip/aead.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import type { CheckOptions } from "../../../../engine/observe/check/poolCheck.ts";
import { pingResult } from "../../../../engine/observe/check/reportText.ts";
import { compressIfShorter } from "../../../../engine/protocol/wire/compression.ts";
import { Keyring } from "../../../../engine/protocol/wire/encryption.ts";
import type { Fault } from "../../../../engine/view/testCluster/testCluster.ts";
import { causes, CHECKER, gapsOf, n, printedCheck, Scene, targets } from "./scene.ts";

const isOneWay = false;

function secured(...keys: Secret[]): Pick<CheckOptions, "security"> {
  return { security: { label: "", keyring: new Keyring(new NodeAead(), keys), verifyIncoming: false } };
}

it("says what the first list shows before it sends a ping", () => {
  const scene = new Scene().after({ kind: "kill", targets });
  const looks: unknown[] = [];
  scene.check([n(1)], {
    onListed: ({ examined }) =>
      looks.push([
        scene.sent.length,
        ...makeReport({ examined }).problems.map(({ sentence }) => textOf(sentence)),
      ]),
  });
  expect(looks).toEqual([[1, `${n(3)} has failed.`]]);
});

it("calls 16 members healthy after it has tried every pair, within its budget", () => {
  const scene = new Scene(16);
  const report = scene.check();
  expect(report).toMatchObject({ verdict: "healthy", poolSize: 16, pairsTried: 240, findings: [], gaps: [] });
  expect(report.cost.durationMs).toBeLessThan(15_000);
  expect(report.cost.requests).toBe(scene.sent.length);
  for (const first of scene.sent) {
    const second = scene.sent.filter(({ at }) => at >= first.at && at < first.at + 999);
    expect(second.length).toBeLessThanOrEqual(50);
    expect(second.filter(({ to }) => to === first.to).length).toBeLessThanOrEqual(4);
  }
  const padded = scene.sent.flatMap(({ bytes }) =>
    bytes !== undefined && bytes.length > 200 ? [bytes] : [],
  );
  expect(new Set(padded.map(({ length }) => length))).toEqual(new Set([1_400]));
  expect(padded.filter((bytes) => compressIfShorter(bytes) !== undefined)).toEqual([]);
});

it.each<[Fault, string]>([
  [{ kind: "blockUdp", targets }, `udpBlocked ${n(3)}`],
  [{ kind: "blockTcp", targets }, `tcpBlocked ${n(3)}`],
  [{ kind: "dropLarge", targets, bytesMax: 400 }, `largePacketsDropped ${n(3)}`],
  [{ kind: "slow", targets, stoppedMs: 3_000, runningMs: 500 }, `slowMember ${n(3)}`],
  [{ kind: "loss", probability: 0.3, from: targets, to: ["all"], isOneWay }, `packetLoss ${n(3)}`],
  [{ kind: "partition", from: targets, to: [n(5)], isOneWay }, `linkCut ${n(3)} ${n(5)}`],
  [{ kind: "partition", from: targets, to: [n(5)], isOneWay: true }, `linkCut ${n(3)} ${n(5)}`],
])("names member and cause of %j within a minute", (fault, cause) => {
  for (const size of [5, 16]) {
    const report = new Scene(size).after(fault).check();
    expect(causes(report), printedCheck(report)).toEqual([cause]);
    expect(report.verdict).toBe("problem");
    expect(report.cost.durationMs).toBeLessThan(60_000);
  }
});

it("prints the answer first, and then who reaches whom", () => {
  const report = new Scene(4).after({ kind: "partition", from: targets, to: [n(4)], isOneWay }).check();
  expect(printedCheck(report)).toMatchInlineSnapshot(`
    "[FAIL] Broken link in dc1: dc1-client-3 and dc1-client-4
      The link between dc1-client-3 (127.90.1.3) and dc1-client-4 (127.90.1.4) is cut. Both reach other members.

    Check routes and firewall rules between dc1-client-3 and dc1-client-4, in both directions, for TCP and UDP on port 7946.

      [ OK ] Members  4 alive
      [ OK ] Merges   none seen
      [FAIL] Network  Broken link: dc1-client-3, dc1-client-4

       MEMBER        ADDRESS          STATE  TCP  UDP  LARGE  1 2 3 4
    1  dc1-client-1  127.90.1.1:7946  alive  5/5  8/8  4/4    . + + +
    2  dc1-client-2  127.90.1.2:7946  alive  5/5  8/8  4/4    + . + +
    3  dc1-client-3  127.90.1.3:7946  alive  5/5  8/8  4/4    + + . X
    4  dc1-client-4  127.90.1.4:7946  alive  5/5  8/8  4/4    + + X .
    TCP, UDP, LARGE: answers to this machine's requests.
    Numbered columns: whether the row's member reaches that member (+ reaches it, X doesn't reach it).
    "
  `);
});

it("gives the dashboard the same answer, in the same words", () => {
  const report = new Scene(4).after({ kind: "partition", from: targets, to: [n(4)], isOneWay }).check();
  const { examined, blocks } = pingResult(report, 0);
  expect(makeReport({ examined }).problems[0]).toMatchObject({ check: "network", status: "error" });
  expect(blocks.map(({ kind }) => kind)).toEqual([
    "title",
    "paragraph",
    "paragraph",
    "rows",
    "title",
    "rows",
    "table",
    "paragraph",
    "paragraph",
  ]);
  const texts = blocks.flatMap((block) =>
    "texts" in block ? block.texts : [...("head" in block ? block.head : []), ...block.rows.flat()],
  );
  const printed = printedCheck(report, { isVerbose: true })
    .replaceAll("[FAIL]", "✖")
    .replaceAll("[ OK ]", "✔");
  expect(texts.join(" ").match(/[^\s`]+/g)).toEqual(printed.match(/\S+/g));
});

const HALF = [n(4), n(5), n(6)];

it("asks the members that others call failed, and so finds a split", () => {
  const report = new Scene().after({ kind: "partition", from: HALF, to: ["all"], isOneWay }, 30_000).check();
  expect(causes(report)).toEqual(["split"]);
  expect(report.pairs).toContainEqual(
    expect.objectContaining({ from: n(1), to: n(5), result: "listedAsFailed" }),
  );
});

it("asks for an address of the other side when gossip has forgotten them all", () => {
  const scene = new Scene().after({ kind: "partition", from: HALF, to: ["all"], isOneWay }, 180_000);
  const report = scene.check();
  expect(report.verdict).toBe("problem");
  expect(report.findings).toEqual([]);
  expect(gapsOf(report)).toMatch(/no longer has the address: .*dc1-client-5/);
  expect(causes(scene.check([n(1), n(5)]))).toEqual(["split"]);
  expect(causes(scene.check([n(1)], { lastSeen: new Map([[n(5), scene.address(n(5))]]) }))).toEqual([
    "split",
  ]);
});

it("never lets a member ping another pool, which could merge the two", () => {
  const scene = new Scene().after({ kind: "separate", targets: HALF }, 1_000);
  const crossing: string[] = [];
  scene.runtime.watch({
    onPacket: (_now, from, to) => {
      const names = [from.name, to?.name ?? CHECKER];
      if (!names.includes(CHECKER) && HALF.includes(from.name) !== HALF.includes(to?.name ?? ""))
        crossing.push(names.join(" to "));
    },
  });
  const report = scene.check([n(1), n(5)]);
  expect(causes(report)).toEqual(["notJoined"]);
  expect([report.pairsTried, crossing]).toEqual([12, []]);
});

it("finds the member that missed a key rotation, whichever keys it is given", () => {
  const [old, current] = [new Secret(new Uint8Array(16).fill(1)), new Secret(new Uint8Array(16).fill(2))];
  for (const keys of [[current, old], [old, current], [current]]) {
    const scene = new Scene(6, { isEncrypted: true });
    for (const { name } of scene.cluster.agents) scene.setKeys(name, name === n(3) ? [old] : [current]);
    scene.runtime.runFor(20_000);
    expect(causes(scene.check([n(1)], secured(...keys)))).toEqual([`missingKey ${n(3)}`]);
  }
});

it("finds the missing key of a server that is listed as left, by its address or as an API misses it", () => {
  const [old, current] = [new Secret(new Uint8Array(16).fill(1)), new Secret(new Uint8Array(16).fill(2))];
  const scene = new Scene(6, { isEncrypted: true });
  for (const { name } of scene.cluster.agents) scene.setKeys(name, name === n(3) ? [old] : [current]);
  scene.runtime.runFor(20_000);
  scene.nodeOf(n(1))?.command({ kind: "forceLeave", node: n(3), prune: false });
  scene.runtime.runFor(60_000);
  expect(causes(scene.check([n(1)], secured(current, old))), "it isn't asked").toEqual([]);

  const missingServers = [{ name: n(3), ...scene.address(n(3)) }];
  for (const keys of [[current, old], [current]]) {
    expect(causes(scene.check([n(1)], { ...secured(...keys), missingServers }))).toEqual([
      `missingKey ${n(3)}`,
    ]);
  }
  expect(causes(scene.check([n(1), n(3)], secured(current, old)))).toEqual([`missingKey ${n(3)}`]);
});

it("blames a missing key, and not UDP, even before the member is listed as failed", () => {
  const [old, current] = [new Secret(new Uint8Array(16).fill(1)), new Secret(new Uint8Array(16).fill(2))];
  const causesWith = (keysOfThird: Secret[]): string[] => {
    const scene = new Scene(6, { isEncrypted: true });
    for (const { name } of scene.cluster.agents)
      scene.setKeys(name, name === n(3) ? keysOfThird : [current, old]);
    return causes(scene.check([n(1)], secured(current, old)));
  };
  expect(causesWith([old])).toEqual([`missingKey ${n(3)}`]);
  expect(causesWith([old, current]), "in the middle of a rotation").toEqual([]);
});

it("finds the one member that encrypts in a pool that doesn't", () => {
  expect(causes(new Scene().after({ kind: "wrongKey", targets }).check())).toEqual([`missingKey ${n(3)}`]);
});

it("sends no UDP to a ring, and says that it tested no pairs", () => {
  const scene = new Scene();
  const report = scene.check([n(1)], { isRing: true });
  // The stand-ins keep no ring, and without one there is no all-clear.
  expect(report).toMatchObject({ verdict: "unknown", findings: [], gaps: [], pairs: [], pairsTried: 0 });
  expect(scene.sent.filter(({ bytes }) => bytes !== undefined)).toEqual([]);
  expect(printedCheck(report)).toContain("paths between them weren't tested");
  expect(gapsOf(scene.after({ kind: "blockTcp", targets }, 0).check([n(1)], { isRing: true }))).toContain(
    n(3),
  );
});

it("sends one request to a pool whose key it lacks", () => {
  const report = new Scene(6, { isEncrypted: true }).check();
  expect(report).toMatchObject({ verdict: "unknown", cost: { requests: 1 } });
  expect(gapsOf(report)).toContain("is encrypted");
});

it("stays inside the confirmed ranges, and says whom it didn't ping", () => {
  const scene = new Scene();
  const report = scene.check([n(1)], { cidr: "127.90.1.0/30" });
  expect(new Set(scene.sent.map(({ to }) => to))).toEqual(
    new Set([1, 2, 3].map((at) => `127.90.1.${at}:7946`)),
  );
  expect(report).toMatchObject({ verdict: "healthy", pairsTried: 6 });
  expect(printedCheck(report)).toMatch(/Not checked: .*--cidr 127.90.1.0\/24/);
});

it.each<Fault>([
  { kind: "kill", targets },
  { kind: "pause", targets },
  { kind: "wrongAddress", targets },
])("doesn't call a pool healthy, or blame another member, under $kind", (fault) => {
  for (const afterMs of [0, 20_000, 120_000]) {
    const report = new Scene().after(fault, afterMs).check();
    expect(report.verdict).not.toBe("healthy");
    expect(causes(report)).not.toContain("thisMachine");
    expect(report.findings.flatMap(({ members }) => members).filter((name) => name !== n(3))).toEqual([]);
    expect(printedCheck(report).split("MEMBER")[0]).toContain(n(3));
  }
});

it("blames neither a link nor this machine when a member restarts during the check", () => {
  for (const downMs of [4_000, 9_500, 10_000, 10_500, 12_000]) {
    const scene = new Scene(8);
    scene.cluster.inject({ fault: { kind: "kill", targets }, forMs: downMs });
    const report = scene.check();
    expect([report.verdict, ...causes(report)], `down for ${downMs} ms`).toEqual(["unknown"]);
  }
});

it("blames no healthy member, and not this machine, for a member that flaps", () => {
  for (const afterMs of [20_000, 23_200, 26_300, 29_400]) {
    const flap = { kind: "flap", targets, stoppedMs: 15_000, runningMs: 10_000 } as const;
    const report = new Scene(8).after(flap, afterMs).check();
    expect([report.verdict, ...causes(report)], printedCheck(report)).toEqual(["unknown"]);
    expect(textOf(report.summary)).toContain(n(3));
    expect(gapsOf(report)).toMatch(/^(Stopped or restarted during this check|Not running): dc1-client-3/m);
  }
});

it.each([
  [["dc1-server-3"], 20_000, "serversDown"],
  [["dc1-server-3"], 180_000, "serversDown"],
  [["dc1-server-2", "dc1-server-3"], 20_000, "quorumLost"],
])("begins with the dead servers %j, %i ms later", (servers, afterMs, kind) => {
  const scene = new Scene(0, { product: "consul", datacenters: [{ name: "dc1", servers: 3, clients: 3 }] });
  const report = scene.after({ kind: "kill", targets: servers }, afterMs).check();
  expect([report.verdict, ...causes(report)]).toEqual(["problem", [kind, ...servers].join(" ")]);
  expect(printedCheck(report).split("\n")[0]).toContain(servers[0]);
});

it("reports merged pools, although every member reaches all others", () => {
  const scene = new Scene(0, {
    datacenters: ["dc1", "dc2"].map((name) => ({ name, servers: 0, clients: 3 })),
  });
  const [one, other] = [n(1), "dc2-client-1"].map((name) => scene.cluster.agent(name));
  if (one !== undefined && other !== undefined) scene.cluster.joinThrough(one, other);
  scene.runtime.runFor(60_000);
  expect(scene.check()).toMatchObject({ verdict: "problem", findings: [{ id: "mix/P/dc1/dc2" }] });
  expect(scene.check([n(1)], { isOnePool: true }).verdict).toBe("healthy");
});

it("doesn't call a merge one-sided because one member hasn't heard of it yet", () => {
  const scene = new Scene(0, {
    datacenters: ["dc1", "dc2"].map((name) => ({ name, servers: 0, clients: 3 })),
  });
  // By chance it would miss the gossip in about one join of six. This way it misses it every time.
  const cidrsAllowed = [{ base: scene.address("dc2-client-3").ip, prefixBits: 24 }];
  Object.assign(scene.nodeOf("dc2-client-3")?.node.swim["config"] ?? {}, { cidrsAllowed });
  const [one, other] = [n(1), "dc2-client-1"].map((name) => scene.cluster.agent(name));
  if (one !== undefined && other !== undefined) scene.cluster.joinThrough(one, other);
  scene.runtime.runFor(2_000);

  const report = scene.check();
  expect(printedCheck(report, { isVerbose: true })).toMatch(/dc2-client-3 .* - - - /);
  expect(report.findings.map(({ id }) => id)).toEqual(["mix/P/dc1/dc2"]);
});

it("waits for the slower answers of a WAN pool", () => {
  const datacenters = ["dc1", "dc2"].map((name) => ({ name, servers: 3, clients: 0 }));
  const scene = new Scene(0, { product: "consul", datacenters });
  scene.after({ kind: "delay", delayMs: 400, jitterMs: 0, from: ["dc1"], to: ["dc2"], isOneWay });
  const wan = { seeds: [{ ...scene.address("dc1-server-1"), port: 8302 }], plane: "wan" } as const;
  // Simulated servers name no leader.
  expect(scene.check([], wan)).toMatchObject({ verdict: "unknown", findings: [], gaps: [], pairsTried: 30 });
  scene.after({ kind: "partition", from: ["dc1-server-2"], to: ["dc2-server-3"], isOneWay });
  expect(causes(scene.check([], wan))).toEqual(["linkCut dc1-server-2.dc1 dc2-server-3.dc2"]);
});

it("calls a pool healthy after a member has left, and with 1 % loss everywhere", () => {
  const scene = new Scene(8).after({ kind: "leave", targets });
  const all = [CHECKER, ...scene.cluster.agents.map(({ name }) => name)];
  scene.runtime.network.disturb(all, all, { loss: 0.01 });
  expect(scene.check()).toMatchObject({ verdict: "healthy", poolSize: 7 });
});

it("names both causes when no member answers over UDP", () => {
  const scene = new Scene();
  scene.runtime.network.filter([CHECKER], { drops: "incomingUdp" });
  const report = scene.check();
  expect([report.verdict, ...causes(report)]).toEqual(["unknown", "udpBlocked"]);
  expect(textOf(report.summary)).toMatch(/on all members, or between this machine and them/);
});

it("takes a member that only this machine misses for no trouble, and lets that hide no other", () => {
  const scene = new Scene();
  scene.runtime.network.partition([CHECKER], targets);
  const report = scene.check();
  expect([report.verdict, ...causes(report)], printedCheck(report)).toEqual(["healthy", "thisMachine"]);

  scene.cluster.inject({ fault: { kind: "kill", targets: [n(5)] }, forMs: 4_000 });
  expect(scene.check().verdict).not.toBe("healthy");
});

it("doesn't take a member that some peers miss too for one that the members reach", () => {
  const scene = new Scene();
  scene.runtime.network.partition([CHECKER, n(2)], targets);
  const report = scene.check();
  expect(report.verdict).not.toBe("healthy");
  expect(printedCheck(report)).not.toContain("harm");
});

it("names a member that only its peers can't reach over UDP", () => {
  const scene = new Scene();
  const { network } = scene.runtime;
  const packet = network.packet.bind(network);
  network.packet = (from, to, bytes) =>
    to.name === n(3) && from.name !== CHECKER ? { kind: "lost", why: "partition" } : packet(from, to, bytes);
  scene.runtime.runFor(20_000);
  expect(causes(scene.check())).toEqual([`udpBlocked ${n(3)}`]);
});

it("makes one finding of UDP that is blocked between two groups", () => {
  const scene = new Scene(16);
  const { network } = scene.runtime;
  const packet = network.packet.bind(network);
  const isOdd = (name: string): boolean => /[13579]$/.test(name);
  network.packet = (from, to, bytes) =>
    [from.name, to.name].includes(CHECKER) || isOdd(from.name) === isOdd(to.name)
      ? packet(from, to, bytes)
      : { kind: "lost", why: "partition" };
  const report = scene.check();
  expect(causes(report)).toEqual(["linkCut"]);
  expect(report.pairs.filter(({ result }) => result === "notReached")).toHaveLength(128);
  expect(report.cost.durationMs).toBeLessThan(60_000);
});

it("finds the suspect in a large pool, and says how many pairs it tried", () => {
  const scene = new Scene(60);
  const healthy = scene.check();
  expect(healthy).toMatchObject({ verdict: "healthy", poolSize: 60, pairsTried: 240 });
  expect(printedCheck(healthy, { isVerbose: true })).toMatch(
    /a sample[^]*Checked 16 of 60 members.*Tried 240 of 3540 pairs/,
  );
  scene.after({ kind: "dropLarge", targets: [n(47)], bytesMax: 400 }, 0);
  expect(causes(scene.check())).toEqual([`largePacketsDropped ${n(47)}`]);
});

it("reports what it has when it is stopped, and counts no open request as lost", () => {
  const report = new Scene().after({ kind: "blockUdp", targets }).check([n(1)], { stopAfterMs: 1_500 });
  expect(report).toMatchObject({ verdict: "unknown", findings: [] });
  expect(gapsOf(report)).toContain("was stopped");
});

it("takes members that keep joining during the check for no merge", () => {
  const scene = new Scene(40);
  for (let ms = 300; ms < 14_000; ms += 650) scene.runtime.after(ms, () => scene.addClient());

  const report = scene.check();
  expect([report.verdict, ...causes(report)], printedCheck(report)).toEqual(["healthy"]);
  expect(report.poolSize).toBeGreaterThan(40);
});

it.each([0, 1_000, 3_000, 5_000])(
  "tells a member that leaves %i ms into the check from one that crashes",
  (afterMs) => {
    const verdictAfter = (kind: "leave" | "kill"): string => {
      const scene = new Scene();
      scene.runtime.after(afterMs, () => scene.cluster.inject({ fault: { kind, targets } }));
      return scene.check().verdict;
    };
    expect([verdictAfter("leave"), verdictAfter("kill")]).toEqual(["healthy", "unknown"]);
  },
);

it.each([500, 1_500, 3_000])(
  "doesn't say that a member runs whose host is switched off %i ms into the check",
  (afterMs) => {
    const scene = new Scene();
    // Unlike a host whose agent was killed, it refuses no connection.
    scene.runtime.after(afterMs, () => {
      for (const kind of ["blockTcp", "pause"] as const) scene.cluster.inject({ fault: { kind, targets } });
    });

    const report = scene.check();
    expect([report.verdict, ...causes(report)], printedCheck(report)).toEqual(["unknown"]);
  },
);

it("takes a member that is replaced during the check for no merge", () => {
  const scene = new Scene(40);
  scene.runtime.after(100, () => {
    scene.cluster.inject({ fault: { kind: "leave", targets } });
    scene.nodeOf(n(2))?.command({ kind: "forceLeave", node: n(3), prune: true });
    scene.addClient();
  });
  // A silent member keeps the check waiting between the first list and the others.
  const report = scene.after({ kind: "blockTcp", targets: [n(9)] }, 0).check();

  expect(causes(report), printedCheck(report)).toEqual([`tcpBlocked ${n(9)}`]);
});

/** A pool whose first member allows only the addresses of the original members. */
function withRefusedMember(): Scene {
  const scene = new Scene();
  const cidrsAllowed = scene.cluster.agents.map(({ plan }) => ({ base: plan.lan.ip, prefixBits: 32 }));
  Object.assign(scene.nodeOf(n(1))?.node.swim["config"] ?? {}, { cidrsAllowed });
  scene.addClient();
  scene.runtime.runFor(5_000);
  return scene;
}

it("finds a member that the seed refuses", () => {
  const report = withRefusedMember().check();
  expect(report.assessment.outcome, printedCheck(report)).toBe("merged");
  expect(report.cost.durationMs).toBeLessThan(60_000);
});

it("can't tell if lists differ and weren't read again", () => {
  const report = withRefusedMember().check([n(1)], { stopAfterMs: 2_000 });
  expect(report).toMatchObject({ verdict: "unknown", findings: [] });
  expect(gapsOf(report)).toContain("The member lists differ");
});

it("examines a member that only the second reading has", () => {
  const scene = withRefusedMember();
  const before = scene.cluster.agents.length;
  scene.runtime.after(4_000, () => scene.addClient());

  expect(scene.check().poolSize).toBe(before + 1);
});
