import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { killed } from "../../../../promises/user.ts";
import { eventually } from "../../../../support/agents/agents.ts";
import { PageClient, startDashboard } from "../../../../support/dashboard.ts";
import { serveConsul } from "../../../../support/standInApi.ts";

it("watches a cluster that is connected while it runs", async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-dashboard-"));
  const file = path.join(folder, "clusters.yaml");
  const entry = async (name: string) => `${name}: { addresses: ["${await serveConsul(name)}"] }\n`;
  writeFileSync(file, await entry("prod"));
  const running = await startDashboard(["--all", "--clusters-file", file, "--state-dir", folder]);
  onTestFinished(() => killed(running.child).then(() => rmSync(folder, { recursive: true })));

  appendFileSync(file, await entry("staging"));
  const page = await PageClient.open(running);
  await eventually("the new cluster's members", async () =>
    (await page.rows()).some(({ name, members }) => name === "staging" && members !== undefined),
  );
  expect(running.output()).toContain("now also watching staging");
});
