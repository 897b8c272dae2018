/** Two real datacenters of Consul are recorded in VS Code and by `observe`, while the second one dies. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { User } from "../promises/user.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent } from "../support/agents/start.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { members } from "../support/vscode/overview.ts";
import { canBoot, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("consul") !== undefined,
  "chromium or consul is not installed",
);
const [EAST, WEST] = [`${LOOPBACK}.1.1`, `${LOOPBACK}.2.1`];
/** So that a dead datacenter fails within seconds, not minutes. */
const extra = { gossip_wan: { probe_interval: "1s", probe_timeout: "500ms", suspicion_mult: 3 } };
const PATIENCE = { timeout: PATIENCE_MS };

it.skipIf(isSkipped)("a replay shows the outage of another datacenter", { timeout: 340_000 }, async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lk-recording-"));
  const file = path.join(folder, "editor.lkrec");
  const server = { server: true, bootstrapExpect: 1, extra };
  const east = await startAgent("consul", { ...server, name: "east-s1", datacenter: "east", ip: EAST });
  const west = await startAgent("consul", {
    ...server,
    name: "west-s1",
    datacenter: "west",
    ip: WEST,
    joinWan: EAST,
  });
  const user = new User();
  onTestFinished(() => Promise.all([east.stop(), west.stop(), user.leave()]).then(() => undefined));
  await eventually("the federation", async () => (await east.members(true)).length === 2);

  const workbench = await Workbench.open({ folder, extension: path.resolve(".") });
  onTestFinished(() => workbench.close().then(() => rmSync(folder, { recursive: true })));
  workbench.setForMachine({ "lanekeeper.recording.redactByDefault": false });
  await workbench.showViews();
  await workbench.run(OBSERVE);
  await enterAddress(workbench, `${EAST}:8301`);
  const live = await workbench.webview(".drawing");
  await members(live, "2 alive").waitFor();

  const ways = `http://${EAST}:8500 ${EAST}:8301 --federation --cidr ${LOOPBACK}.0.0/16`;
  const watch = user.start(`exec lanekeeper observe ${ways} --record cli.lkrec`);
  let printed = "";
  watch.stdout?.on("data", (text: string) => (printed += text));

  await workbench.run("Lanekeeper: Start Recording");
  const input = workbench.quickInput.locator("input.input").first();
  await eventually("a proposal", async () => (await input.inputValue()).endsWith(".lkrec"));
  await input.fill(file);
  await workbench.answer();
  await workbench.row("editor.lkrec").first().waitFor();
  await expect.poll(() => printed, PATIENCE).toContain("west-s1");

  await west.stop();
  await members(live, /1 (?:failed|unreachable)/).waitFor();
  await expect.poll(() => live.locator(".headline h2").innerText(), PATIENCE).toMatch(/west/);
  await workbench.run("Lanekeeper: Stop Recording");
  const shown = await Promise.all([live.locator(".headline h2").innerText(), members(live).innerText()]);
  await workbench.screenshot("recording-federation-live");

  await workbench.page.getByRole("button", { name: "Open Recording" }).first().click();
  const replay = await workbench.webview(".timebar");
  await members(replay, "2 alive").waitFor();
  await replay.getByRole("slider").press("End");
  await expect
    .poll(
      () => Promise.all([replay.locator(".headline h2").innerText(), members(replay).innerText()]),
      PATIENCE,
    )
    .toEqual(shown);
  await workbench.screenshot("recording-federation-replay");

  await expect.poll(() => printed, PATIENCE).toContain("All servers of west are down");
  watch.kill("SIGINT");
  await new Promise((resolve) => watch.once("close", resolve));
  const { code, out, err } = await user.run(
    "lanekeeper replay cli.lkrec --format json --assert 'finally state:failed = 1'",
  );
  expect(code, err).toBe(0);
  expect(JSON.parse(out.trimEnd().split("\n").at(-1) ?? "")).toMatchObject({
    end: { verdict: { outcome: "trouble" } },
  });
  expect(readFileSync(path.join(user.folder, "cli.lkrec"), "utf8")).not.toMatch(
    /\b(?:east|west|127\.\d+\.\d+)\b/,
  );
});
