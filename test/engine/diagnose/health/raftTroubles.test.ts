/** What the servers say, held against the members: findings, firewall rules, and when peers.json is printed. */
import { describe, expect, it } from "vitest";
import { toMarkdown } from "../../../../engine/base/markdown.ts";
import { textOf } from "../../../../engine/base/message.ts";
import { stateBetween } from "../../../../engine/diagnose/census/raftBetween.ts";
import { BETWEEN_RAFT_READINGS_MS } from "../../../../engine/diagnose/census/raftState.ts";
import { memberByName, type Member } from "../../../../engine/diagnose/evidence/member.ts";
import { configurationsOf } from "../../../../engine/diagnose/evidence/raft.ts";
import { serversIn } from "../../../../engine/diagnose/health/servers.ts";
import { examine, toExamined } from "../../../../engine/diagnose/examine/examine.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { RaftAnswers, withShared } from "../../../../engine/observe/client/raft/raftAnswers.ts";
import { planRecovery, recoveryDocument } from "../../../../engine/remediate/runbook/lostQuorum/peersJson.ts";
import { outcomeOf, toAssessment, toCheckVerdict } from "../../../../engine/view/report/verdicts.ts";
import { leaderSentences, type RaftPeer } from "../../../../engine/view/pool/raft.ts";
import { runInProcess } from "../../../support/inProcess.ts";
import { evidence, list, raftOf, server } from "../answer/lists.ts";

/** One letter for each server: alive, failed, n for failed and known only by name, r for left and so, or - for unlisted. */
function membersOf(script: string): Member[] {
  return Array.from(script).flatMap((letter, at): Member[] => {
    const name = `s${at + 1}`;
    if (letter === "-") return [];
    if (letter === "r") return [{ ...memberByName(name), state: "left" }];
    if (letter === "n") return [{ ...memberByName(name), state: "failed" }];
    const tags = { raft_vsn: "3", port: "8300", id: `00000000-0000-4000-8000-00000000000${at + 1}` };
    return [
      server(name, `10.1.0.${at + 1}`, "dc1", {
        tags,
        seenMs: 0,
        state: letter === "a" ? "alive" : "failed",
      }),
    ];
  });
}

/**
 * `said` has a word for each server that answers: `2:1:123` is s2, with the leader s1 and the peers s1 to s3. With
 * `:reached` after it, a request has reached that leader. With `:unchecked`, it is an API that had none to ask.
 */
function ask(script: string, said: string, lastContactMs?: number, kind: "consul" | "nomad" = "consul") {
  const members = membersOf(script);
  const addressOf = (digit: string): string => digit && `10.1.0.${digit}:8300`;
  const reports = (said.match(/\S+/g) ?? []).map((word) => {
    const [own = "", leader = "", peers = "", outcome] = word.split(":");
    const status = { leader: addressOf(leader), peers: Array.from(peers, addressOf), lastContactMs };
    return {
      reporter: addressOf(own),
      self: `s${own}`,
      status,
      ...((outcome === "reached" || outcome === "unchecked") && { proof: { outcome } as const }),
    };
  });
  const raftAnswers = new RaftAnswers().update(0, reports, () => members);
  const states = { kind: "states", members, isComplete: true, raft: raftAnswers } as const;
  const raft = configurationsOf({ raftAnswers });
  const signals = [{ kind, plane: "lan", members, signals: [states] }] as const;
  const watched = list(members, { atMs: BETWEEN_RAFT_READINGS_MS });
  return { members, states, raft, ...reported(evidence([watched], { raft, signals })) };
}

describe("the answers on the RPC port", () => {
  it.each([
    ["a healthy cluster", "aaa", "1:1:123 2:1:123 3:1:123", ""],
    ["no answer", "aaa", "", ""],
    ["no first election", "aaa", "1:: 2:: 3::", "noLeader holdFirstElection"],
    ["too few for a first election", "aa", "1:: 2::", "noLeader holdFirstElection"],
    ["a blocked port", "aaa", "1::123 2::123 3::123", "noLeader openRpc"],
    ["only the named API, beside servers that run", "aaa", "1::123:unchecked", "noLeader askOtherServer"],
    ["gossip that lags", "aaf", "1::123", "noLeader openRpc"],
    ["two failed", "aff", "1::123", "quorumLost startPeers"],
    ["two known by name only", "ann", "1::123", "quorumLost startPeers"],
    ["a removed server that is back", "afa", "1::123 3::23", "quorumLost startUnlessRecovered"],
    ["the same, beside one known by name only", "ana", "1::123 3::23", "quorumLost startUnlessRecovered"],
    [
      "two removed servers that are back",
      "aaffa",
      "1::12345 2::2345 5::345",
      "quorumLost startUnlessRecovered",
    ],
    ["two forgotten", "a", "1::123", "quorumLost startPeers"],
    ["two empty replacements", "a--aa", "1::123 4:: 5::", "quorumLost startPeers"],
    ["an empty replacement alone", "affa", "4::", "quorumLost startUnlessRecovered"],
    ["new addresses", "---aaa", "4::123 5::123 6::123", "noLeader awaitAddresses"],
    ["a leader that Raft has at its old address", "---aaa", "5:4:156", "raftStranger pinAddress"],
    ["a leader after a recovery", "aff", "1:1:1", "serversDown addEmptyServers"],
    ["a follower that is cut off", "aaa", "1:1:123 2:1:123 3::123", "notFollowing reachFollower"],
    ["a leader that has yet to step down", "ffa", "3:3:23", "serversDown startUnlessRecovered"],
    [
      "a server that reaches the leader, but lists it as failed",
      "aff",
      "1:2:123:reached",
      "cutOff reconnectMember",
    ],
    [
      "a server that lists as failed a leader that others reach",
      "aff",
      "1::123 3:2:123:reached",
      "cutOff reconnectMember",
    ],
    ["two of five servers that do so", "aafff", "1::12345 3:3:12345:reached", "cutOff reconnectMember"],
    ["a server that names a leader that it lists as failed", "aff", "1:2:123", "cutOff reconnectMember"],
    ["a dead peer", "aaa", "1:1:1234", "raftStranger askRaftPeer"],
    ["a peer known by name only", "aan", "1:1:123", "serversDown startUnlessRecovered"],
    ["three that elected themselves", "aaa", "1:1:1 2:2:2 3:3:3", "splitRaft keepOneRaft"],
    ["one long list of peers", "aaaaaa", "1:1:123456", ""],
  ])("show %s", (_, script, said, expected) => {
    expect(
      ask(script, said)
        .findings.map(({ kind, step }) => `${kind} ${step}`)
        .join(),
    ).toBe(expected);
  });

  it.each([
    ["aaa", "1::123", false],
    ["aaa", "1::123 2::123", true],
    ["aaf", "1::123", true],
    ["aaaaa", "1::12345 2::12345", false],
  ])("rule out a leader only if the unasked servers are no majority: %s, %s", (script, said, isRuledOut) => {
    const sentences = ask(script, said).findings.map(({ sentence }) => textOf(sentence));
    expect(sentences).toEqual([
      expect.stringMatching(isRuledOut ? /^There is no leader/ : /Unless they have a leader/),
    ]);
  });

  it.each([
    ["1::123", /^No server that answered knows a leader in dc1\./],
    ["1::123 2::123", /^There is no leader in dc1\./],
  ])("follow that rule during an election too: %s", (said, sentence) => {
    const { servers, report } = ask("aaa", said, 6_000);
    const sentences = [...leaderSentences(servers), ...report.problems.map((each) => each.sentence)];
    expect(sentences.map((each) => textOf(each))).toEqual([
      expect.stringMatching(sentence),
      expect.stringMatching(sentence),
    ]);
  });

  it.each(["1::123 3::23", "3::23", "1::123"])(
    "lead to the voter that is down, not to a removed server: %s",
    (said) => {
      const { findings, servers } = ask("ana", said);
      expect(findings).toMatchObject([{ subject: { kind: "datacenter", name: "dc1" }, certainty: "likely" }]);
      expect(textOf(findings[0]?.firstStep ?? "")).toContain(", start s2 with its data");
      expect(textOf(findings[0]?.sentence ?? "")).toMatch(/s1 runs, but has no vote|may not all have a vote/);
      expect(servers).toMatchObject([{ gone: ["s2"] }]);
    },
  );

  it("don't send anyone to start a server that Raft removed before the outage", () => {
    expect(textOf(ask("lfa", "3::23").findings[0]?.firstStep ?? "")).toMatch(
      /^Unless [^,]*, start s2 with its data/,
    );
    expect(textOf(ask("rna", "3::23").findings[0]?.firstStep ?? "")).toMatch(
      /^Unless [^,]*, start s2 with its data/,
    );
  });

  it("name the peer to start, although a removed server has never listed it", () => {
    expect(textOf(ask("a-a", "1::123").findings[0]?.firstStep ?? "")).toContain(
      ", start 10.1.0.2:8300 with its data",
    );
  });

  it("don't take one empty server for a cluster that never had a leader", () => {
    expect(textOf(ask("aaa", "3::").findings[0]?.sentence ?? "")).toContain("Unless the others have one");
  });

  it("allow no cut if a server has only peers of the other side", () => {
    const { members, raft } = ask("aaaaaa", "1:1:12 2:1:12 3:4:456 4:4:456 5:4:456 6:4:456");
    expect(stateBetween({ a: members.slice(0, 3), b: members.slice(3) }, raft)).toBe("merged");
  });

  it("make an election a state, but no finding", () => {
    const { findings, servers, report } = ask("aaa", "2::123 3:1:123", 6_000);
    expect([findings, servers]).toMatchObject([[], [{ leader: "" }]]);
    expect(toAssessment(report)).toMatchObject({
      outcome: "unknown",
      status: "warning",
      reasons: ["election"],
    });
    expect(toCheckVerdict(report, "error")).toBe("unknown");
  });

  it.each([
    ["", "raft"],
    ["1:1:123", "followers"],
    ["1:1:123 2:1:123 3:1:123", "requests"],
  ])("“%s” leave %s unchecked", (said, part) => {
    const { report } = ask("aaa", said);
    expect([report.problems, toAssessment(report).unchecked[0]]).toEqual([[], part]);
    expect(report.unproved.includes("leader")).toBe(part === "raft");
  });

  it("don't say how many servers may fail", () => {
    expect(ask("aaa", "1:1:123").servers).toMatchObject([{ leader: "s1", mayFail: undefined }]);
  });

  it.each([
    ["1:1:123 4:4:456", "oneSide"],
    ["1:1:123 2:1:123 3:1:123 4:4:456 5:4:456", "oneSide"],
    ["1:1:123 2:1:123 3:1:123 4:4:456 5:4:456 6:4:456", "apart"],
  ])("prove two Raft clusters, and allow a cut only if all answer: %s", (said, state) => {
    const { members, raft, findings } = ask("aaaaaa", said);
    expect(stateBetween({ a: members.slice(0, 3), b: members.slice(3) }, raft)).toBe(state);
    expect(findings.map(({ certainty, step }) => [certainty, step === "cut"])).toEqual([
      ["certain", state === "apart"],
    ]);
  });
});

it.each([
  ["consul", "aafff", "1::12345 2::12345", /^s1,s2$/],
  ["consul", "affa", "1::123 4::", /^s1$/],
  ["nomad", "---aaa", "4::123 5::123 6::123", /^s4,s5,s6$/],
  ["consul", "---aaa", "4::123 5::123 6::123", /^A majority/],
  ["consul", "aaf", "1::123 2::123", /^A majority/],
  ["consul", "aafff", "1::12345", /missing among s2\./],
  ["consul", "afa", "1::123 3::23", /^The servers disagree on whether s1/],
  ["consul", "aff", "1:1:1", /^s1 leads/],
  ["consul", "aff", "1::", /never had a leader/],
  ["consul", "affaff", "1::123 4::456", /several Raft clusters/],
] as const)("peers.json of %s for %s, %s: %s", (kind, script, said, expected) => {
  const [plan] = serversIn(ask(script, said).states).map((servers) => planRecovery(kind, servers));
  expect(
    plan?.ok === true ? plan.value.survivors.map(({ name }) => name).join() : textOf(plan?.error ?? ""),
  ).toMatch(expected);
});

it("reports the only voter if it leads from a new address, and lets peers.json correct that", () => {
  const members = membersOf("a").map((each) => ({ ...each, agent: { ...each.agent, expect: 1 } }));
  const id = members[0]?.agent.nodeId ?? "";
  const peer = { id, node: "(unknown)", address: "10.8.0.1:8300", voter: true, leader: true };
  const raft = [{ from: "s1", member: "s1", leader: peer.address, peers: [peer] }];
  const states = { kind: "states", members, isComplete: true, raft } as const;
  const signals = [{ kind: "consul", plane: "lan", members, signals: [states] }] as const;

  const [found] = reported(evidence([list(members)], { signals })).findings;
  expect(textOf(found?.sentence ?? "")).toBe("Raft knows s1 at 10.8.0.1:8300, but it runs at 10.1.0.1.");
  expect(textOf(found?.firstStep ?? "")).toMatch(/^Give s1 the old address back.*peers-json/);
  expect(serversIn(states).map((servers) => planRecovery("nomad", servers).ok)).toEqual([true]);
});

it("sends a client that knows no living server to a join, before any recovery", () => {
  const [gone = memberByName("")] = membersOf("f");
  const client = { ...gone, name: "web-1", ip: "10.1.0.9", state: "alive" } as const;
  const members = [gone, { ...client, agent: { ...gone.agent, role: "client", nodeId: "" } } as const];

  const [found] = reported(evidence([list(members)])).findings;
  expect(textOf(found?.firstStep ?? "")).toMatch(
    /^This client knows no living server.*consul join.*snapshot/,
  );
});

describe.each<[string, (peer: RaftPeer) => Partial<RaftPeer>]>([
  ["addresses for IDs", ({ address }) => ({ id: address })],
  ["old IDs", ({ id }) => ({ id: id.replace("0", "f") })],
  ["the HTTP port", ({ address }) => ({ address: address.replace("8300", "8500") })],
])("peers.json for peers with %s", (_, spoil) => {
  const members = membersOf("aaa");
  function printed(spoiled: number, answers: number): string {
    const right = ask("aaa", "1::123").raft[0]?.peers ?? [];
    const peers = right.map((peer, at) => (at < spoiled ? { ...peer, ...spoil(peer) } : peer));
    const raft = members
      .slice(0, answers)
      .map(({ name }) => ({ from: name, member: name, peers, leader: "" }));
    return serversIn({ kind: "states", members, isComplete: true, raft })
      .map((servers) => planRecovery("consul", servers))
      .map((plan) => (plan.ok ? toMarkdown(recoveryDocument("consul", plan.value)) : textOf(plan.error)))
      .join();
  }

  it("has each server's own ID and port, and calls none of them gone", () => {
    const text = printed(3, 3);
    for (const { agent, ip } of members)
      expect(text).toMatch(new RegExp(`"${agent.nodeId}",\\s+"address": "${ip}:8300"`));
    expect(text).toContain("has no other server");
  });

  it("is refused while a server is unread, or could be elected", () => {
    expect(printed(3, 2)).toContain("missing among s3");
    expect(printed(2, 3)).toMatch(/^A majority/);
  });
});

it("prints no peers.json after a lost quorum if the survivor only has a peer's address", () => {
  const { states } = ask("aff", "1::123");
  const raft = states.raft.map((answer) => ({
    ...answer,
    peers: answer.peers.map((peer) =>
      peer.node === "s1" ? { ...peer, id: peer.id.replace("0", "f") } : peer,
    ),
  }));
  const [plan] = serversIn({ ...states, raft }).map((servers) => planRecovery("consul", servers));
  expect(plan?.ok === false && textOf(plan.error)).toMatch(/^Raft doesn't know s1/);
});

it("gives no all-clear if the API lists one peer by address and the others by node ID", () => {
  const members = membersOf("aaa");
  const peers = raftOf(members).peers.map((peer, at) => (at === 2 ? { ...peer, id: peer.address } : peer));
  const reports = members.map(({ name, ip }) => ({ reporter: `${ip}:8500`, self: name, raft: peers }));
  const raft = configurationsOf({ raftAnswers: new RaftAnswers().update(0, reports, () => members) });
  const { findings, report } = reported(evidence([members], { raft }));
  expect(findings).toMatchObject([{ kind: "mixedPeerIds", step: "compareRaftProtocols" }]);
  expect(outcomeOf(report)).toBe("unknown");
});

it("allows for a leader of Consul that pasted peers have at its old address", () => {
  const members = membersOf("aaa");
  const raft = raftOf(members);
  const peers = raft.peers.map((peer) =>
    peer.leader ? { ...peer, node: "(unknown)", address: "10.1.0.9:8300", leader: false } : peer,
  );
  expect(reported(evidence([members], { raft: [{ ...raft, peers }] })).findings).toMatchObject([
    { step: "awaitAddresses" },
  ]);
});

it.each([
  ["dead-peer", "raftStranger", "remove-peer -id=09d6b3f8", 2],
  ["peer-is-a-client", "raftStranger", "remove-peer", 1],
  ["two-failed", "quorumLost", "Start srv-2 and srv-3", 0],
  ["two-unlisted", "quorumLost", "lanekeeper peers-json", 0],
  ["gossip-lags", "noLeader", "all servers run", 1],
  ["new-addresses", "noLeader", "old addresses back", 1],
  ["cloned", "sharedNodeId", "node-id", 1],
  ["different-data", "differentData", "Restart no server", 2],
])("pasted %s is one finding, %s", async (name, kind, words, recoveryCode) => {
  const file = `test/fixtures/quorum/${name}.txt`;
  const { stdout } = await runInProcess("diagnose", file, "--format", "json");
  expect(JSON.parse(stdout)).toMatchObject({ findings: [{ kind }] });
  expect(stdout).toContain(words);
  expect((await runInProcess("peers-json", file)).status).toBe(recoveryCode);
});

it("doesn't count a quorum from the list beside an error that says there is no leader", async () => {
  const { stdout } = await runInProcess("diagnose", "test/fixtures/quorum/error-beside-list.txt");
  expect(stdout).toMatch(/couldn't find a cluster leader[^]*FAIL\] Leader +No leader/);
  expect(stdout).not.toContain("one more failure");
});

it.each([
  [true, "unheard"],
  [false, "notFollowing"],
] as const)("with Autopilot's word that it is healthy: %s, a server is %s", (isHealthy, part) => {
  const { states } = ask("aaa", "1:1:123 2:1:123");
  const raft = states.raft.map((answer) => ({
    ...answer,
    health: [{ address: "10.1.0.3:8300", isHealthy }],
  }));
  expect(serversIn({ ...states, raft })[0]?.raft?.[part]).toMatchObject([{ name: "s3" }]);
});

it.each(["consul", "nomad"] as const)(
  "can't tell in %s if the leader has just stepped down, and the others still name it",
  (kind) => {
    const { findings, servers, report } = ask("aaa", "1::123 2:1:123 3:1:123", 1_000, kind);
    expect([findings, servers, toAssessment(report), toCheckVerdict(report, "error")]).toMatchObject([
      [],
      [{ leader: "" }],
      { reasons: ["election"] },
      "unknown",
    ]);
  },
);

it("can't tell if the leader was asked just before its election, and the others after it", () => {
  const { findings, report } = ask("aaa", "1::123 2:1:123 3:1:123");
  expect(findings).toMatchObject([{ kind: "notFollowing", certainty: "possible" }]);
  expect(outcomeOf(report)).toBe("unknown");
});

describe("a leader that only another source names", () => {
  const ofLeader = ask("aaa", "2:2:123").states.raft;

  it("rules out a recovery, although the pasted list has it as failed", () => {
    const { states } = ask("aff", "1::123");
    const raft = [...states.raft, ...ofLeader].map(({ from, peers }) => ({ from, peers }));
    expect(serversIn({ ...states, raft }).map((each) => planRecovery("consul", each).ok)).toEqual([false]);
  });

  it.each([
    [5_000, 1],
    [60_000, 2],
  ])("is outdated only just after the servers lost theirs: %i ms", (sinceMs, answers) => {
    const { states, members } = ask("aaa", "1::123", sinceMs);
    expect(withShared(states.raft, ofLeader, () => members)).toHaveLength(answers);
  });
});

it.each([
  [5_000, /An election may be under way/, ["raft", "election"]],
  [
    60_000,
    /port 8300 blocked between the sides.*Copy Raft's folder and start the runbook/,
    ["raft", "noLeader", "election"],
  ],
])("explains a shared Raft that has had no leader for %i ms", (sinceMs, words, kinds) => {
  const asked = ask("aaaaaa", "1::123456", sinceMs);
  const members = asked.members.map((each, at) => ({ ...each, name: `${at < 3 ? "prod" : "stage"}-${at}` }));
  const signals = [
    { kind: "consul", plane: "lan", members, signals: [{ ...asked.states, members }] },
  ] as const;

  const { problems: reasons } = reported(evidence([members], { raft: asked.raft, signals })).report;
  expect(reasons.map(({ kind }) => kind)).toEqual(kinds);
  expect(textOf(reasons.at(-1)?.sentence ?? "")).toMatch(words);
});

function reported(...given: Parameters<typeof examine>) {
  const examination = examine(...given);
  return { ...examination, report: makeReport({ examined: toExamined(examination) }) };
}

it.each([
  ["consul", /s3 .*gossips, but doesn't follow/],
  ["nomad", /s3 \S+ doesn't follow the leader, s1. If it has just crashed, gossip takes about a minute/],
] as const)(
  "claims that a lost follower of %s gossips only if gossip would have missed it by now",
  (kind, words) => {
    const { findings } = ask("aaa", "1:1:123 2:1:123 3::123", undefined, kind);
    expect(findings.map(({ sentence }) => textOf(sentence))).toEqual([expect.stringMatching(words)]);
  },
);
