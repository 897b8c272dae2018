/** What the built command prints fits the published schema. */
import { spawnSync } from "node:child_process";
import { expect, it, onTestFinished } from "vitest";
import { OUTPUT_SCHEMA } from "../../../../engine/cli/commands/schema.ts";
import { printed as awaitPrinted, User } from "../../../promises/user.ts";
import { misfits } from "../../../support/misfits.ts";

function printed(words: readonly string[], input = ""): unknown {
  const { stdout } = spawnSync("node", ["dist/lanekeeper.cjs", ...words], { encoding: "utf8", input });
  return JSON.parse(stdout);
}

const MEMBERS =
  "Node  Address  Status  Type  Build  Protocol  DC\na  10.1.0.1:8301  alive  server  1.8.7  2  dc1\n";
const EXAMPLES: Readonly<Record<string, () => unknown>> = {
  lint: () => printed(["lint", "test/fixtures/workspace", "--format", "json"]),
  diagnose: () => printed(["diagnose", "-", "--format", "json"], `${MEMBERS}what is this\n`),
  checkJoin: () => printed(["check-join", "127.0.0.1:1", "127.0.0.1:1", "--format", "json"]),
  explain: () =>
    printed(["explain", "-", "--format", "json"], "memberlist: Suspect a has failed, no acks received\nwhat"),
  rehearse: () => printed(["rehearse", "test/fixtures/workspace", "--format", "json"]),
  unmixRehearse: () =>
    printed(
      "unmix rehearse --a dc1 --b dc2 --from test/fixtures/outputs/P-serf.txt --format json".split(" "),
    ),
  decode: () => printed(["decode", "-"], "\u0000"),
};

it.each(Object.entries(EXAMPLES))("%s prints what its schema says", (name, example) => {
  const value = example();
  expect(misfits(value, OUTPUT_SCHEMA.$defs[name as keyof typeof OUTPUT_SCHEMA.$defs])).toEqual([]);
  expect(misfits({ ...(value as object), version: 2 }, OUTPUT_SCHEMA.$defs.lint)).toContain(
    "$.version is not 1",
  );
});

it("replay and a test cluster print what their schemas say", async () => {
  const { event, end, clusterStatus } = OUTPUT_SCHEMA.$defs;
  const user = new User();
  onTestFinished(() => user.leave());
  const lines = (await user.run("lanekeeper replay pool.lkrec --speed max --format json")).out
    .trim()
    .split("\n");
  expect(misfits(JSON.parse(lines.pop() ?? ""), end)).toEqual([]);
  const cluster = user.start("lanekeeper cluster start --dc dc1=1+1 --simulate --speed 10 --format json");
  await awaitPrinted(cluster, /Ctrl-C/);
  const failure = awaitPrinted(cluster, /^.*"memberFailed".*\n/m);
  await user.run("lanekeeper cluster fault kill dc1-client-1 --for 60m");
  for (const line of [...lines, await failure]) expect(misfits(JSON.parse(line), event)).toEqual([]);
  expect(misfits(JSON.parse((await user.run("lanekeeper cluster status")).out), clusterStatus)).toEqual([]);
});

it("describes every command that prints JSON", () => {
  const described = Object.values(OUTPUT_SCHEMA.$defs).flatMap(({ description = "" }) =>
    description.replace(/ --.*/, "").split(/, | and /),
  );
  const { stdout } = spawnSync("node", ["dist/lanekeeper.cjs", "manual"], { encoding: "utf8" });
  const withJson = stdout
    .split(".SH LANEKEEPER ")
    // The formats of a webhook aren't printed.
    .filter((help) => /"json"(?!,\s+"alertmanager")|as JSON/.test(help))
    .map((help) => help.replace(/\\|\n[^]*/g, "").toLowerCase());
  expect(new Set(described)).toEqual(new Set(withJson));
});

it("is printed as it is", () => {
  expect(printed(["schema"])).toEqual(OUTPUT_SCHEMA);
});
