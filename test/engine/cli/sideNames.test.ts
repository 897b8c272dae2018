import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { runInProcess } from "../../support/inProcess.ts";

it("a report and its runbook call the sides by name, and select them by range", async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lk-names-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, "members.txt");
  const rows = ["prod", "stage"].flatMap((side, net) =>
    [1, 2, 3].map((at) => `${side}-s${at}  10.1.${net}.${at}:8301  alive  server  1.21.4  2  dc1  <all>\n`),
  );
  writeFileSync(file, `Node  Address  Status  Type  Build  Protocol  DC  Segment\n${rows.join("")}`);
  const sides = "--a 10.1.0.0/24 --b 10.1.1.0/24";

  const { stdout } = await runInProcess("diagnose", file);
  expect(stdout).toContain("Pools prod and stage");
  expect(stdout).toContain(sides);

  const plan = await runInProcess(
    ...`unmix plan ${sides}`.split(" "),
    "--from",
    file,
    "-o",
    path.join(folder, "unmix"),
  );
  expect(plan.stdout).toContain("prod (3 members) and stage (3 members)");
});
