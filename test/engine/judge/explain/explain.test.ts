import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { toTerminal } from "../../../../engine/base/terminal.ts";
import { stepOf } from "../../../../engine/incidents/words.ts";
import { peeringsUnknown } from "../../../../engine/observe/client/connection/apiProblems.ts";
import { type Problem } from "../../../../engine/view/report/report.ts";
import { explainedBlocks } from "../../../../engine/view/report/reportDocument.ts";
import { askedAt, poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { Playback } from "../../incidents/playback.ts";
import { reportOn } from "../../view/judged.ts";

const EAST = poolOf("lan", { east: "east-s1 east-c1:failed" });
const WEST = { kind: "datacenter", name: "west" } as const;
const WAN = poolOf("wan", { east: "east-s1", west: "west-s1:failed west-s2:failed" });
const CUT = withFinding(WAN, "wanUnreachable", /west/, { subject: WEST });

function withCause({ label, explainedBy }: Problem): string {
  return [label, explainedBy?.label ?? []]
    .flat()
    .map((text) => textOf(text))
    .join(" ← ");
}

it("records what a cut explains, and leaves a failure elsewhere alone", () => {
  const report = reportOn(EAST, CUT);
  expect(report.problems.map(withCause)).toEqual(["west unreachable", "east-c1 failed"]);
  expect(report.explained.map(withCause)).toEqual(["west-s1.west, west-s2.west failed ← west unreachable"]);
  expect(toTerminal(explainedBlocks(report))).toContain("have failed. Explained by: west unreachable.");
});

it("lets an outage explain the silence of its own datacenter only, which still marks its row", () => {
  const causesWithout = (name: string): string[] => {
    const view = poolOf("lan", { [name]: `${name}-c1` });
    const { problems } = reportOn(EAST, CUT, { view, isFailing: true });
    return problems.filter(({ kind }) => kind === "unheard").map(withCause);
  };
  expect(causesWithout("west")).toEqual(["no answer from west LAN ← west unreachable"]);
  expect(causesWithout("north")).toEqual(["no answer from north LAN"]);
});

it.each([
  ["east", "notFollowing"],
  ["west", undefined],
])("while a server of %s doesn't follow, east's unread peerings are explained by %s", (name, cause) => {
  const unread = peeringsUnknown({ kind: "timeout", message: "No answer.", advice: "" });
  const servers = [
    { cluster: "east", size: 1, running: 1, leader: "east-s1", mayFail: 0, areFollowersRead: true },
  ];
  const east = {
    ...askedAt(poolOf("lan", { east: "east-s1" }), "east-s1", "api"),
    servers,
    problems: [unread],
  };
  const other = withFinding(poolOf("lan", { [name]: `${name}-s2 ${name}-s3` }), "notFollowing", /s3/);

  const gap = reportOn(east, other).problems.find(({ kind }) => kind === "gap") ?? expect.fail();
  expect([gap.check, gap.explainedBy?.kind]).toEqual(["wan", cause]);
});

it("still asks about one datacenter's groups while another datacenter has merged", () => {
  const census = { by: [], groups: [], question: { id: "q", sentence: "", sides: ["a", "b"], caution: "" } };
  const west = withFinding(poolOf("lan", { west: "west-s1 west-s2" }), "raft", /s2/);
  const { problems } = reportOn({ ...poolOf("lan", { east: "east-s1" }), census }, west);
  expect(problems.map(({ kind }) => kind)).toEqual(["raft", "question"]);
});

it.each([
  ["east-s1", "api", "notFollowing"],
  ["east-s2", "api", undefined],
  ["east-s1", "shadow", undefined],
] as const)(
  "while east-s1 has lost its leader, failed clients that %s lists by %s are explained by %s",
  (asked, attach, cause) => {
    const pool = askedAt(
      poolOf("lan", { east: "east-s1 east-s2 east-c1:failed east-c2:failed" }),
      asked,
      attach,
    );
    const { problems } = reportOn(withFinding(withFinding(pool, "notFollowing", /s1/), "networkDown", /-c/));

    const waves = problems.filter(({ finding }) => finding?.kind === "networkDown");
    expect(waves.map(({ explainedBy }) => explainedBy?.finding?.kind)).toEqual([cause]);
  },
);

describe("beside a merge, a lost quorum", () => {
  const subject = { kind: "datacenter", name: "east" } as const;
  const outage = withFinding(
    poolOf("lan", { east: "east-s1 east-s2:failed east-s3:failed stray" }),
    "quorumLost",
    /s[23]/,
    { subject, firstStep: "Recover." },
  );

  function quorumBeside(kind: string) {
    const report = reportOn(withFinding(outage, kind, /stray/, { firstStep: "Copy the data." }));
    const problem = report.problems.find((each) => each.kind === "quorumLost") ?? expect.fail();
    const paged = new Playback()
      .see(report, 60)
      .flatMap((event) => (event.kind === "opened" ? event.problem.kind : []));
    return { paged, step: textOf(stepOf(problem, report)), verbose: toTerminal(explainedBlocks(report)) };
  }

  it("pages with its own step, if the stranger has no servers", () => {
    const { paged, step, verbose } = quorumBeside("pools");
    expect(paged).toEqual(["pools", "quorumLost"]);
    expect(step).toBe("Recover.");
    expect(verbose).toBe("");
  });

  it("gets its step after that of a single stray agent", () => {
    const { step } = reportOn(withFinding(outage, "bridge", /stray/, { firstStep: "Stop it." }));
    expect(step.map(({ text }) => text)).toEqual(["Stop it.", "Recover."]);
  });

  it("pages too if Raft is at risk, and names the merge as its cause", () => {
    const { paged, verbose } = quorumBeside("raft");
    expect(paged).toEqual(["raft", "quorumLost"]);
    expect(verbose).toContain("Explained by:");
  });
});
