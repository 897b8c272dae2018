/** One address leads to production in one folder and to staging in another, as a forwarded port does. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { serveApi } from "../support/standInApi.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");

it.skipIf(isSkipped)("sends each workspace's token only from there", { timeout: 600_000 }, async () => {
  let cluster = "production";
  const got = new Set<string>();
  const address = await serveApi(({ url, headers }, response) => {
    const token = String(headers["x-consul-token"]);
    if (token.startsWith("token-of-")) got.add(`${cluster} got ${token}`);
    const isAllowed = token === `token-of-${cluster}`;
    const self = { Name: "n1", Addr: "127.0.0.1", Port: 1, Status: 1, Tags: { role: "node", dc: cluster } };
    if (url === "/v1/agent/members") response.end(JSON.stringify(isAllowed ? [self] : []));
    else if (url === "/v1/agent/self" && isAllowed) response.end('{"Config":{"NodeName":"n1"}}');
    else response.writeHead(403).end("Permission denied");
  });

  const [production = "", staging = ""] = [0, 1].map(() => mkdtempSync(path.join(tmpdir(), "lk-secrets-")));
  const workbench = await Workbench.open({ folder: production, extension: path.resolve(".") });
  onTestFinished(async () => {
    await workbench.close();
    for (const folder of [production, staging]) rmSync(folder, { recursive: true });
  });
  const home = workbench.page.url();

  const open = async (name: string, query: Record<string, string>): Promise<void> => {
    const url = new URL(home);
    url.searchParams.delete("folder");
    for (const [key, value] of Object.entries(query)) url.searchParams.set(key, value);
    await workbench.reload(url.href);
    cluster = name;
  };
  /** Until the address leads elsewhere, no window may be watching it. */
  const observeAndDetach = async (asksToken: boolean): Promise<void> => {
    await workbench.run(OBSERVE);
    await enterAddress(workbench, address);
    if (asksToken) {
      await workbench.quickInput.locator('input[type="password"]').fill(`token-of-${cluster}`);
      await workbench.answer();
    }
    const dashboard = await workbench.webview(`.head h1:has-text('${cluster}')`);
    await workbench.run("Lanekeeper: Detach from Pool");
    await dashboard.getByText("isn't being observed").first().waitFor();
    await workbench.run("View: Close All Editors");
  };

  await open("production", { folder: production });
  await observeAndDetach(true);
  await open("staging", { folder: staging });
  await observeAndDetach(true);
  await open("lab", { ew: "true" });
  await observeAndDetach(true);
  await open("production", { folder: production });
  await observeAndDetach(false);

  expect([...got]).toEqual(["production", "staging", "lab"].map((name) => `${name} got token-of-${name}`));
});
