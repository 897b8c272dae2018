import { expect, it } from "vitest";
import { textOf } from "../../../engine/base/message.ts";
import { toTerminal } from "../../../engine/base/terminal.ts";
import { makeReport } from "../../../engine/judge/makeReport.ts";
import { rangesToType } from "../../../engine/observe/client/connection/ranges.ts";
import type { Gap, Hints, PlainFinding } from "../../../engine/view/report/inputs.ts";
import { outcomeOf, toDiagnoseVerdict } from "../../../engine/view/report/verdicts.ts";
import type { Report } from "../../../engine/view/report/report.ts";
import { reportDocument } from "../../../engine/view/report/reportDocument.ts";
import { EMPTY_SURVEY, type DownMember, type Survey } from "../../../engine/view/cluster/survey.ts";

const FRA = { cluster: "fra", size: 3, running: 3, leader: "srv-2", mayFail: 1, areFollowersRead: true };
const PROVED = { ...FRA, proof: "reached", isAutopilotRead: true } as const;
const HEALTHY: Survey = {
  ...EMPTY_SURVEY,
  kind: "consul",
  planes: ["lan", "wan"],
  clusters: ["fra"],
  alive: 40,
  servers: [PROVED],
};

function report(
  survey: Partial<Survey>,
  found: (Pick<PlainFinding, "kind" | "certainty"> & Partial<PlainFinding>)[] = [],
  gaps: Gap[] = [],
  hints: Hints = {},
): Report {
  const unsaid = { id: "", sentence: "", evidence: [], toBeCertain: "", firstStep: "", members: [] };
  const findings = found.map((finding) => ({ ...unsaid, ...finding }));
  return makeReport({ examined: { findings, gaps, survey: { ...HEALTHY, ...survey } } }, hints);
}

function printed(shown: Report): string {
  return toTerminal(reportDocument(shown));
}

function okRows({ rows }: Report): string[] {
  return rows.filter(({ status }) => status === "ok").map(({ check }) => check);
}

function failed(length: number, more: Partial<DownMember> = {}): DownMember[] {
  return Array.from({ length }, (_, at) => ({
    name: `web-${at}`,
    state: "failed",
    cluster: "fra",
    isServer: false,
    ...more,
  }));
}

it("says that votes weren't checked, instead of how many servers may fail", () => {
  expect(printed(report({ servers: [{ ...PROVED, mayFail: undefined }] }))).toMatch(
    /Servers +3 of 3 run$[^]*Not checked: how many servers can be lost/m,
  );
});

it("gives no all-clear under a leader that no listed server is", () => {
  const led = (leader: string): Report => report({ servers: [{ ...PROVED, leader }] });
  expect([outcomeOf(led("srv-2")), outcomeOf(led("10.9.0.1:8300"))]).toEqual(["well", "unknown"]);
  expect(printed(led("10.9.0.1:8300"))).toContain(
    "Can't tell whether fra is healthy: its leader, 10.9.0.1:8300, isn't a",
  );
});

it("takes a few failed clients for a warning", () => {
  expect(printed(report({ down: failed(2) }))).toMatchInlineSnapshot(`
    "[WARN] fra is healthy, apart from 2 failed clients

    Start them, or read their logs. For each that is gone for good, run this on a running member of fra:
        consul force-leave web-0
        consul force-leave web-1

      [WARN] Members  40 alive; web-0 and web-1 failed
      [ OK ] Servers  3 of 3 run; one may fail
      [ OK ] Leader   srv-2
      [ OK ] WAN      no other datacenter
      [ OK ] Merges   none seen

    Leftovers: 2 clients failed at an unknown time, or over ten minutes ago. To accept that, add \`--accept leftovers=2\`.

    Not checked: peerings and whether all gossip ports are open; give \`lanekeeper check-pool\` a gossip address and --cidr
    "
  `);
});

it("is as long for 1,000 members as for five, and suggests few ranges", () => {
  const lines = (survey: Partial<Survey>): number => printed(report(survey)).split("\n").length;
  expect(lines({ alive: 900, down: failed(100) })).toBe(lines({ alive: 2, down: failed(3) }));

  const ips = (network: string): string[] => Array.from({ length: 48 }, (_, at) => `${network}.${at}.7`);
  expect(rangesToType(ips("10.1"))).toEqual(["10.1.0.0/20", "10.1.16.0/20", "10.1.32.0/20"]);
  expect(rangesToType(ips("8.1"))).toHaveLength(48);
});

it("advises no force-leave for a server or a stranger, during a merge, or from half a list", () => {
  const down = failed(1);
  for (const shown of [
    report({ down: failed(1, { isServer: true }) }),
    report({ down: failed(1, { cluster: "ams" }) }),
    report({ down: failed(1, { name: "-prune" }) }),
    report({ down }, [{ kind: "pools", certainty: "possible", sentence: "" }]),
    report({ down }, [], [{ kind: "question", sentence: "" }]),
    report({ down }, [], [{ kind: "incomplete", sentence: "" }]),
  ])
    expect(printed(shown)).not.toContain("force-leave");
});

it("calls no cluster healthy whose leader wasn't read", () => {
  const shown = report({ servers: [{ ...FRA, leader: undefined }] });
  expect(textOf(shown.headline)).toBe("Gossip in fra is healthy; the leader wasn't checked");
  expect([shown.unproved, okRows(shown)]).toEqual([["leader"], ["members", "wan", "merges"]]);
});

it("calls only gossip healthy if no request was sent to the leader", () => {
  const { status, headline } = report({ servers: [FRA] });
  expect([status, textOf(headline)]).toEqual(["ok", "Gossip in fra is healthy"]);
  expect(textOf(report({ servers: [FRA], down: failed(1) }).headline)).toBe(
    "Gossip in fra is healthy, apart from 1 failed client",
  );
});

it("has no row that is ok once no member answers", () => {
  expect(okRows(report({}, [], [{ kind: "silent", sentence: "" }]))).toEqual([]);
});

it("puts another datacenter's trouble into the WAN row", () => {
  const shown = report({ remote: ["ams"], servers: [FRA, { ...FRA, cluster: "ams", leader: "" }] });
  expect([shown.status, okRows(shown)]).toEqual(["error", ["members", "servers", "leader", "merges"]]);
});

it.each([
  ["always", "warning"],
  ["urgent", "error"],
] as const)("asks about a possible merge; with a caution that is %s, its level is %s", (caution, status) => {
  const brief = { names: [], step: [{ text: "Copy.", caution }] };
  const shown = report({}, [{ kind: "raft", certainty: "possible", sentence: "", brief }]);
  expect([shown.status, textOf(shown.headline)]).toEqual([status, expect.stringContaining("?")]);
  expect(printed(shown)).not.toContain("merged");
});

it("names the runbook with the urgent copy, although a dead server has the headline", () => {
  const brief = { names: ["b3"], step: [{ text: "Start b3." }] };
  const shown = report(
    {},
    [{ kind: "serversDown", certainty: "certain", brief }],
    [{ kind: "question", sentence: "", step: [{ text: "Copy.", caution: "urgent" }] }],
    { sides: ["a*", "b*"], separate: "lanekeeper unmix plan" },
  );

  expect(printed(shown)).toMatch(
    /Copy\.\nIf a\* and b\* should be two pools.*\n +lanekeeper unmix plan\nStart b3/,
  );
});

it("has plain marks unless the terminal has both color and Unicode", () => {
  const on = (colours: boolean, hasUnicode: boolean): string =>
    toTerminal(reportDocument(report({})), { colours, hasUnicode });
  expect(on(true, true)).toContain("\u001b[32m✔");
  expect(on(true, false)).toContain("\u001b[32m[ OK ]");
  expect(on(false, true)).toMatch(/^\[ OK \] fra is healthy\n[ -~\n]+$/);
});

it.each([
  ["pools", "possible", "merged"],
  ["federation", "likely", "merged"],
  ["federation", "possible", "unknown"],
  ["quorumLost", "certain", "trouble"],
  ["nameConflict", "possible", "unknown"],
  ["thisMachine", "likely", "unknown"],
] as const)("a finding of the kind %s that is %s gives %s, and no all-clear", (kind, certainty, outcome) => {
  const shown = report({}, [{ kind, certainty }]);
  expect(outcomeOf(shown)).toBe(outcome);
  expect(toDiagnoseVerdict(shown)).not.toBe("apart");
});

it("names no datacenter in the headline that the trouble isn't about", () => {
  const sentence = "Not running: srv-1.riga and srv-2.riga.";
  const gaps: Gap[] = [{ kind: "gap", sentence, effect: { check: "network", status: "warning" } }];
  const headlineIn = (...clusters: string[]): string => textOf(report({ clusters }, [], gaps).headline);

  expect(headlineIn("bern", "oslo", "riga")).toBe("Not running: srv-1.riga and srv-2.riga");
  expect(headlineIn("riga")).toBe("Some members of riga don't answer reliably");
});
