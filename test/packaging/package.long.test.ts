/** The npm package, unpacked into a clean folder and run there, without anything of this repository. */
import { spawnSync } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { CI_SNIPPETS } from "../../extension/help/ciSnippets.ts";
import { expectCompleteManual } from "./manual.ts";
import { packCli } from "../buildScripts/packCli.mjs";
import { itOnUnix, withSlashes } from "../support/system.ts";

const isBuilt = existsSync("dist/lanekeeper.cjs");
if (!isBuilt) console.warn("skipped: there is no dist/; `npm run build` makes it");
const folder = mkdtempSync(path.join(tmpdir(), "lk-package-"));
const home = path.join(folder, "package");
const repository = path.join(folder, "repository");

function lanekeeper(...words: string[]): { status: number | null; out: string; err: string } {
  const run = spawnSync(process.execPath, [path.join(home, "dist/lanekeeper.cjs"), ...words], {
    cwd: folder,
    encoding: "utf8",
    env: { PATH: process.env["PATH"] ?? "", LANEKEEPER_NO_LOCAL_AGENT: "1" },
  });
  return { status: run.status, out: run.stdout, err: run.stderr };
}

beforeAll(() => {
  if (!isBuilt) return;
  const tarball = packCli(path.join(folder, "made"));
  expect(spawnSync("tar", ["-xzf", "-"], { cwd: folder, input: readFileSync(tarball) }).status).toBe(0);
  mkdirSync(path.join(repository, "tools"), { recursive: true });
  copyFileSync(tarball, path.join(repository, "tools/lanekeeper.tgz"));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.skipIf(!isBuilt)("the npm package", () => {
  it("has the command line, the browser's dashboard, the rules' pages and the licences, and nothing of the editor", () => {
    const files = readdirSync(home, { recursive: true, encoding: "utf8" }).filter((file) =>
      statSync(path.join(home, file)).isFile(),
    );
    expect(files.map(withSlashes)).toEqual(
      expect.arrayContaining([
        "package.json",
        "README.md",
        "LICENSE",
        "ThirdPartyNotices.txt",
        "extension/docs/lint.md",
        "extension/docs/observe.md",
        "extension/docs/rings.md",
        "dist/lanekeeper.cjs",
        "dist/lanekeeper.1",
        ...["browser.js", "browser.css", "wall.js", "dashboard.js", "dashboard.css"].map(
          (name) => `dist/webview/${name}`,
        ),
      ]),
    );
    expect(files.filter((file) => /extension\.cjs|\.ts$|(?:pool|lint|cluster)Worker/.test(file))).toEqual([]);
    const bytes = files.reduce((sum, file) => sum + statSync(path.join(home, file)).size, 0);
    expect(bytes).toBeLessThan(5_950_000);
  });

  it("has the whole manual, and every file that a page links to", () => expectCompleteManual(home));

  it("helps, explains, lints and rehearses outside of this repository", () => {
    mkdirSync(path.join(folder, "dc1"));
    mkdirSync(path.join(folder, "dc2"));
    const server = (dc: string, ip: string, join: string): string =>
      `datacenter = "${dc}"\nserver = true\nbind_addr = "${ip}"\ndata_dir = "/d"\nretry_join = ["${join}"]\n`;
    writeFileSync(path.join(folder, "dc1/s.hcl"), server("dc1", "10.1.0.1", "10.1.0.2"));
    writeFileSync(path.join(folder, "dc2/s.hcl"), server("dc2", "10.2.0.1", "10.1.0.1"));
    expect(lanekeeper("help", "--all").out).toContain("rehearse");
    expect(lanekeeper("rules", "lan-join-wan-port").out).toContain("which merges the LAN and WAN pools");
    expect(lanekeeper("explain", "serf: messageJoinType: b2")).toMatchObject({ status: 0, err: "" });
    expect(lanekeeper("lint", "dc1", "dc2")).toMatchObject({
      status: 1,
      out: expect.stringContaining("lan-join-other-datacenter") as string,
    });
    expect(lanekeeper("rehearse", folder)).toMatchObject({
      status: 1,
      out: expect.stringContaining("dc2/s.hcl:5") as string,
    });
  });

  it("writes nothing into its installation", () => {
    const before = readdirSync(home, { recursive: true });
    expect(lanekeeper("schema")).toMatchObject({ status: 0, err: "" });
    expect(readdirSync(home, { recursive: true })).toEqual(before);
  });

  itOnUnix.each(CI_SNIPPETS)("is all that the snippet for $label needs", ({ text }) => {
    writeFileSync(path.join(repository, "agent.hcl"), 'datacenter = "dc1"\nretry_join = ["10.1.0.1:8302"]\n');
    const command = commandsOf(parse(text)).find((each) => each.includes("lanekeeper"));
    const run = spawnSync(command ?? "", { cwd: repository, encoding: "utf8", shell: true });
    expect(run).toMatchObject({ status: 1, stdout: expect.stringContaining("lan-join-wan-port") as string });
  });
});

/** The shell lines of a workflow's steps, or of hooks. */
function commandsOf(yaml: unknown): string[] {
  if (typeof yaml !== "object" || yaml === null) return [];
  return Object.entries(yaml).flatMap(([key, value]: [string, unknown]) =>
    (key === "run" || key === "entry") && typeof value === "string" ? [value] : commandsOf(value),
  );
}
