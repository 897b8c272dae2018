import { expect, it } from "vitest";
import { githubReport } from "../../../../engine/lint/report/github.ts";
import { jsonReport } from "../../../../engine/lint/report/json.ts";
import { junitReport } from "../../../../engine/lint/report/junit.ts";
import { stylishReport } from "../../../../engine/lint/report/stylish.ts";
import { sarifReport } from "../../../../engine/lint/report/sarif.ts";
import { judged, NOTHING, REPORT } from "./example.ts";

it("stylish groups by file and shows related places below", () => {
  expect(stylishReport(REPORT, { colours: false })).toMatchInlineSnapshot(`
    "dc 1/client.hcl
      2:16  error  \`10.1.0.10:8302\` is the WAN gossip port (8302) in a LAN join list.  lan-join-wan-port

    envs/prod.hcl
       3:11  warning      Also the gossip key of "a<b" & "c", 100%.  encryption-key-shared-by-unrelated-clusters
                          envs/stg.hcl:7  the other one
      11:22  information  Goes back to members of its old snapshot.  rejoin-after-leave

    1 error, 1 warning, 1 information in 12 files. To fix 1 of them, add --fix. Details: lanekeeper rules lan-join-wan-port
    "
  `);
});

it("stylish promises of --fix only what it applies", () => {
  const findings = REPORT.findings.map((finding) => ({
    ...finding,
    fix: { title: "Remove it", edits: [], isSafe: false },
  }));
  expect(stylishReport({ ...REPORT, findings }, { colours: false })).not.toContain("--fix");
});

it("stylish wraps messages to a terminal, and begins with the worst file", () => {
  const findings = REPORT.findings.toReversed();
  const rows = stylishReport({ ...REPORT, findings }, { colours: false, width: 72 }).split("\n");
  expect(rows[0]).toBe("dc 1/client.hcl");
  expect(rows.slice(0, -2).filter((row) => row.length > 72)).toEqual([]);
});

it("stylish colours the severity only when asked", () => {
  expect(stylishReport(REPORT, { colours: true })).toContain("\u001b[31merror\u001b[0m");
});

const COMPUTED = {
  path: "a.hcl",
  line: 2,
  reason: "computed",
  holdsJoin: true,
  isWatched: true,
  isSkipped: false,
};
const ENCRYPTED = {
  path: "vault.yml",
  line: 1,
  reason: "encrypted",
  holdsJoin: false,
  isWatched: false,
  isSkipped: false,
};
const PARTIAL = { ...NOTHING, ...judged({ notChecked: [COMPUTED, ENCRYPTED] }) };

it("stylish gives no all-clear if a join is computed, and names only the join", () => {
  const text = stylishReport({ ...PARTIAL, advice: ["Render it."] }, { colours: false });
  expect(text).toMatch(
    /^1 file: can't tell .*\n2 files weren't fully checked, such as a\.hcl:2\. --show .*\nRender it\.\n$/,
  );
  expect(text).not.toContain("vault.yml");
  expect(stylishReport({ ...PARTIAL, listsPlaces: true }, { colours: false })).toContain(
    "vault.yml:1: encrypted",
  );
});

it.each([
  ["json", jsonReport, '"outcome": "unknown"'],
  ["sarif", sarifReport, '"outcome": "unknown"'],
  ["github", githubReport, "::notice title=Can't tell"],
  ["junit", junitReport, "<skipped"],
])("%s shows that the linter can't tell, and where", (_, format, sign) => {
  expect(format(NOTHING)).not.toContain(sign);
  for (const text of [sign, "a.hcl", "vault.yml"]) expect(format(PARTIAL)).toContain(text);
  for (const facts of [{ agents: 0 }, { baseProblem: "Git failed." }])
    expect(format({ ...NOTHING, ...judged(facts) })).toContain(sign);
});

it("stylish says what was looked at when nothing was found", () => {
  expect(stylishReport(NOTHING, { colours: false })).toBe(
    "1 file: nothing found that could merge gossip pools, or keep an agent from starting or joining.\n",
  );
  expect(stylishReport({ ...NOTHING, ...judged({ known: 1 }) }, { colours: false })).toBe(
    "1 file: nothing new that could merge gossip pools, or keep an agent from starting or joining. 1 known finding in the baseline.\n",
  );
  expect(stylishReport({ ...NOTHING, minor: 1 }, { colours: false })).toContain(
    "nothing found that is likely to merge gossip pools, or",
  );
  expect(stylishReport({ ...NOTHING, files: 0, ...judged({ agents: 0 }) }, { colours: false })).toBe(
    "No agent config was found there.\n",
  );
  expect(stylishReport({ ...NOTHING, files: 2, ...judged({ agents: 0 }) }, { colours: false })).toBe(
    "2 files read: no agent config among them.\n",
  );
});

it("stylish has three lines at most, however much wasn't checked, and names what was skipped", () => {
  const skipped = { ...ENCRYPTED, path: "staging/hosts", isSkipped: true };
  const files = [{ path: "a.nix", reason: "converted" }];
  const facts = { notChecked: [skipped, COMPUTED, ENCRYPTED], unchecked: { start: files, join: files } };
  const more = { baseProblem: "Git failed.", minor: 2, advice: ["Render it."] };

  const text = stylishReport({ ...NOTHING, ...judged({ ...facts, known: 1 }), ...more }, { colours: false });
  expect(text.split("\n")).toEqual([
    "1 file: can't tell whether gossip pools could merge. 1 known finding in the baseline.",
    "4 files weren't fully checked, such as staging/hosts:1. Git failed. --show information lists what wasn't checked, and 2 minor findings.",
    "Render it.",
    "",
  ]);
});

const UNCHECKED = {
  ...NOTHING,
  ...judged({ unchecked: { start: [{ path: "a.nix", reason: "converted" }], join: [] } }),
};

it("stylish doesn't clear a question for which a file wasn't checked", () => {
  expect(stylishReport({ ...UNCHECKED, listsPlaces: true }, { colours: false }).split("\n")).toEqual([
    "not checked for start a.nix: converted",
    "",
    "1 file: nothing found that could merge gossip pools, or keep an agent from joining.",
    "1 file wasn't fully checked.",
    "",
  ]);
});

it.each([jsonReport, sarifReport, githubReport, junitReport])(
  "%o names a file that wasn't checked for the start",
  (format) => {
    expect(format(UNCHECKED)).toContain("a.nix");
  },
);

it("json has exactly the documented fields", () => {
  expect(JSON.parse(jsonReport(REPORT))).toEqual({
    version: 1,
    verdict: {
      outcome: "trouble",
      reasons: [{ kind: "problem", sentence: "Found 2 errors or warnings." }],
      unchecked: { start: [], join: [] },
    },
    notChecked: [],
    findings: [
      {
        rule: "lan-join-wan-port",
        code: "GM201",
        severity: "error",
        path: "dc 1/client.hcl",
        line: 2,
        column: 16,
        endLine: 2,
        endColumn: 30,
        message: "`10.1.0.10:8302` is the WAN gossip port (8302) in a LAN join list.",
        related: [],
      },
      expect.objectContaining({
        code: "GM403",
        related: [{ path: "envs/stg.hcl", line: 7, message: "the other one" }],
      }),
      expect.objectContaining({ code: "GM702" }),
    ],
  });
});

it("github escapes what its command syntax would swallow", () => {
  expect(githubReport(REPORT)).toMatchInlineSnapshot(`
    "::error file=dc 1/client.hcl,line=2,col=16,endColumn=30,title=lan-join-wan-port (GM201)::\`10.1.0.10:8302\` is the WAN gossip port (8302) in a LAN join list.
    ::warning file=envs/prod.hcl,line=3,endLine=4,title=encryption-key-shared-by-unrelated-clusters (GM403)::Also the gossip key of "a<b" & "c", 100%25.%0Aenvs/stg.hcl:7 the other one
    ::notice file=envs/prod.hcl,line=11,col=22,endColumn=26,title=rejoin-after-leave (GM702)::Goes back to members of its old snapshot.
    "
  `);
});

it("junit is XML whatever the messages hold", () => {
  expect(junitReport(REPORT)).toMatchInlineSnapshot(`
    "<?xml version="1.0" encoding="UTF-8"?>
    <testsuites name="lanekeeper" tests="3" failures="2" errors="0">
      <testsuite name="dc 1/client.hcl" tests="1" failures="1" errors="0">
        <testcase classname="dc 1/client.hcl" name="lan-join-wan-port 2:16"><failure type="error" message="\`10.1.0.10:8302\` is the WAN gossip port (8302) in a LAN join list. (GM201)">dc 1/client.hcl:2:16</failure></testcase>
      </testsuite>
      <testsuite name="envs/prod.hcl" tests="2" failures="1" errors="0">
        <testcase classname="envs/prod.hcl" name="encryption-key-shared-by-unrelated-clusters 3:11"><failure type="warning" message="Also the gossip key of &quot;a&lt;b&quot; &amp; &quot;c&quot;, 100%. (GM403)">envs/prod.hcl:3:11&#10;envs/stg.hcl:7 the other one</failure></testcase>
        <testcase classname="envs/prod.hcl" name="rejoin-after-leave 11:22"><system-out>Goes back to members of its old snapshot.&#10;envs/prod.hcl:11:22</system-out></testcase>
      </testsuite>
    </testsuites>
    "
  `);
});

it("junit has one passed case for a clean run", () => {
  expect(junitReport(NOTHING)).toContain('tests="1" failures="0"');
});
