import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { continueJournal, startJournal } from "../../../../engine/incidents/journal.ts";
import { withRunbooks } from "../../../../engine/incidents/merges.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { choicesIn } from "../../../../engine/observe/monitor/decision.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { knownMergesIn, type Report } from "../../../../engine/view/report/report.ts";
import { askedAt, poolOf, withFinding, withMerge } from "../../../webview/overview/scenes.ts";
import { wholeOf } from "../../view/judged.ts";

/** Two clusters that both call themselves fra, and each side's list after its force-leaves. ams belongs to prod. */
const PROD = askedAt(poolOf("lan", { fra: "prod-s1 stg-s1:left stg-c1:left" }), "prod-s1");
const STG = askedAt(poolOf("lan", { fra: "prod-s1:left stg-s1 stg-c1" }), "stg-s1");
const PROD_WAN = askedAt(poolOf("wan", { fra: "prod-s1 stg-s1:left", ams: "ams-s1" }), "prod-s1.fra");

function stgWan(prod: string, ams: string): PoolView {
  return askedAt(poolOf("wan", { fra: `prod-s1:${prod} stg-s1`, ams: `ams-s1:${ams}` }), "stg-s1.fra");
}

/** The first view, with the lists of all. */
function listed(view: PoolView, ...others: PoolView[]): PoolView {
  return { ...view, reporters: [view, ...others].flatMap(({ reporters }) => reporters) };
}

function reportOn([lan = PROD, ...others]: PoolView[], stg = ["stg-s1", "stg-c1"]): Report {
  const sides = [
    { name: "prod", members: ["prod-s1"] },
    { name: "stg", members: stg },
  ] as const;
  const finding = withFinding(PROD, "pools", /stg/).findings[0];
  const merges = [
    { plane: "lan", datacenters: ["fra"], sides, sinceMs: 1, untilMs: Infinity, finding },
  ] as const;
  return makeReport({ cluster: wholeOf(lan, ...others), background: { accepted: [], inWaves: [], merges } });
}

function outcome(report: Report) {
  return {
    stage: knownMergesIn(report)[0]?.separation.stage,
    sentence: textOf(report.problems[0]?.sentence ?? ""),
    step: report.step.map(({ text }) => textOf(text)).join(" "),
    mayAccept: choicesIn(report).some((each) => each.kind === "merge" && each.isClean),
  };
}

describe("a merge whose LAN pools are clean", () => {
  const lan = listed(PROD, STG);

  it.each([
    ["the other side's", [PROD_WAN], "stg"],
    ["any", [], "prod and stg"],
  ])("isn't clean without %s WAN list", (_, wan, unread) => {
    const { stage, sentence, step, mayAccept } = outcome(reportOn([lan, ...wan]));

    expect([stage, mayAccept]).toEqual(["apart", true]);
    expect(sentence).toContain(`no WAN list of ${unread} was read`);
    expect(step).toContain("`consul members -wan`");
    expect(step).toContain("both-clean");
  });

  it.each([
    ["failed", "failed", "ams-s1.ams and prod-s1.fra"],
    ["left", "failed", "ams-s1.ams"],
  ])("isn't clean while the WAN list has prod as %s and ams as %s", (prod, ams, names) => {
    const { stage, sentence, mayAccept } = outcome(reportOn([lan, listed(PROD_WAN, stgWan(prod, ams))]));

    expect([stage, mayAccept]).toEqual(["apart", false]);
    expect(sentence).toContain(`In the WAN pool, servers of stg still list ${names},`);
  });

  it("isn't clean while another datacenter lists the other side", () => {
    const ams = askedAt(poolOf("wan", { fra: "prod-s1 stg-s1:failed", ams: "ams-s1" }), "ams-s1.ams");
    const { sentence } = outcome(reportOn([lan, listed(PROD_WAN, stgWan("left", "left"), ams)]));

    expect(sentence).toContain("servers of prod still list stg-s1.fra");
  });

  it("is clean once the WAN lists are", () => {
    expect(outcome(reportOn([lan, listed(PROD_WAN, stgWan("left", "left"))])).stage).toBe("clean");
  });

  it("needs no WAN list if only clients came", () => {
    const client = askedAt(STG, "stg-c1");
    expect(outcome(reportOn([listed(PROD, client)], ["stg-c1"])).stage).toBe("clean");
  });

  it("stays one incident, whichever side the pool is shown from", () => {
    let journal = startJournal("watch");
    const kinds = [PROD, PROD, STG, STG].flatMap((view, at) => {
      const next = continueJournal(journal, reportOn([view]), view.atMs + at * 60_000);
      journal = next.journal;
      return next.events.filter(({ incident }) => incident.topic === "merge").map(({ kind }) => kind);
    });

    expect(kinds).toEqual(["opened", "changed"]);
  });
});

it.each([
  ["suspect", ["pastMerge"]],
  ["failed", ["pastMerge", "offWan"]],
])("while the sides part, another datacenter's server that is %s over the WAN gives %j", (state, kinds) => {
  const wan = askedAt(
    poolOf("wan", { fra: "prod-s1 stg-s1:suspect", ams: `ams-s1:${state}` }),
    "prod-s1.fra",
  );
  const ams = askedAt(poolOf("lan", { ams: "ams-s1" }), "ams-s1");

  const { problems } = reportOn([listed(PROD, STG), wan, ams]);
  expect(problems.map(({ kind }) => kind)).toEqual(kinds);
});

it("a runbook for the LAN pool reads its sides there, although the WAN pool has shown the merge first", () => {
  const side = (name: string, ...members: string[]) => ({ name, members });
  const times = { datacenters: ["fra"], sinceMs: 1, untilMs: Infinity };
  const merges = withRunbooks(
    [{ ...times, plane: "wan", sides: [side("prod", "prod-s1.fra"), side("stg", "stg-s1.fra")] }],
    [
      {
        ...times,
        plane: "lan",
        sides: [side("prod", "prod-s1"), side("stg", "stg-s1", "stg-c1")],
        cure: { runbook: "r", nextStep: "Force-leave", alarm: "" },
      },
    ],
  );
  const blocked = askedAt(poolOf("lan", { fra: "prod-s1 stg-s1:failed stg-c1:failed" }), "prod-s1");
  const background = { accepted: [], inWaves: [], merges };
  const { problems, survey } = makeReport({ cluster: wholeOf(blocked), background });

  expect([problems.map(({ kind }) => kind), survey.down]).toEqual([["pastMerge"], []]);
});

it("gossip about the other side's member is no failure while that side's own list has it alive", () => {
  const before = poolOf("lan", { fra: "prod-s1 stg-s1 stg-c1" });
  const { reporters } = listed(askedAt(before, "prod-s1"), askedAt(before, "stg-s1"));
  const now = poolOf("lan", { fra: "prod-s1 stg-s1 stg-c1:failed" });

  expect(reportOn([{ ...now, reporters }]).problems.map(({ kind }) => kind)).not.toContain("failed");
});

it("a list from before the other side came shows no separation", () => {
  const before = askedAt(poolOf("lan", { fra: "prod-s1" }), "prod-s1");
  const now = poolOf("lan", { fra: "prod-s1 stg-s1 stg-c1" }, before.atMs + 2_000);
  now.columns.stateSinceMs.fill(now.atMs, 1);

  expect(outcome(reportOn([{ ...now, reporters: before.reporters }])).stage).toBe("onePool");
});

it.each([
  ["10.1.0.0:8300", false],
  ["", true],
])("gossip's lost quorum gives way to a server whose URL names the leader %j", (leader, isLost) => {
  const gossip = withFinding(
    askedAt(poolOf("lan", { fra: "prod-s1:failed stg-s1" }), "stg-s1"),
    "quorumLost",
    /prod/,
  );
  const api = askedAt(poolOf("lan", { fra: "prod-s1 stg-s1:failed" }), "prod-s1", "api");
  const raftAnswers = [{ from: "url", member: "prod-s1", leader, peers: [] }];

  const { problems } = makeReport({ cluster: wholeOf(gossip, { ...api, raftAnswers }) });
  expect(problems.some(({ kind }) => kind === "quorumLost")).toBe(isLost);
});

it("offers no new ID while a runbook is open, and still asks for the copy", () => {
  const step = [{ text: "Copy Raft.", caution: "urgent" }, { text: "Accept new-id." }] as const;
  const view = withFinding(STG, "replacedData", /stg-s1/, { brief: { names: [], step } });
  const sides = [
    { name: "prod", members: ["prod-s1"] },
    { name: "stg", members: ["stg-s1", "stg-c1"] },
  ] as const;
  const cure = { runbook: "r", nextStep: "Restore", alarm: "" };
  const merges = [{ plane: "lan", datacenters: ["fra"], sides, sinceMs: 1, untilMs: 1, cure }] as const;
  const { problems } = makeReport({
    cluster: wholeOf(view),
    background: { accepted: [], inWaves: [], merges },
  });

  expect(problems.find(({ kind }) => kind === "replacedData")?.step?.map(({ text }) => textOf(text))).toEqual(
    ["Copy Raft.", expect.stringContaining("Accept no new ID until the runbook is finished")],
  );
});

it("asks no more whether a possible merge is one pool once a runbook separates it, and keeps it an error", () => {
  const pool = askedAt(poolOf("lan", { fra: "prod-s1 stg-s1" }), "prod-s1");
  const view = withMerge(pool, "fra", "fra", /stg/);
  const findings = view.findings.map((each) => ({ ...each, kind: "raft", certainty: "possible" }) as const);
  const sides = [
    { name: "prod", members: ["prod-s1"] },
    { name: "stg", members: ["stg-s1"] },
  ] as const;
  const cure = { runbook: "r", nextStep: "Stop", alarm: "" };
  const merges = [
    { plane: "lan", datacenters: ["fra"], sides, sinceMs: 1, untilMs: 1, cure, finding: findings[0] },
  ] as const;
  const { headline, problems } = makeReport({
    cluster: wholeOf({ ...view, findings }),
    background: { accepted: [], inWaves: [], merges },
  });

  expect(textOf(headline)).toBe("Separating prod and stg. Next: Stop");
  expect(problems[0]).toMatchObject({ kind: "raft", status: "error" });
});
