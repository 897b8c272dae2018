/** In a real VS Code, a secured server's config is written from an empty file. Every name comes from completion. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Locator } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { eventually, findAgent, isConsulFrom, skip } from "../support/agents/agents.ts";
import { KEY, textOf, type Config } from "../support/lint/slips/deployments.ts";
import { canBoot, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";

const consul = findAgent("consul");
const isSkipped = skip("vscode", canBoot() && consul !== undefined, "chromium or consul is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lk-complete-"));
const FILES = ["east/consul.hcl", "west/consul.json"];
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  for (const file of FILES) {
    mkdirSync(path.join(folder, path.dirname(file)));
    writeFileSync(path.join(folder, file), file.endsWith(".json") ? "{\n\n}" : "");
  }
  workbench = await Workbench.open({ folder, extension: path.resolve(".") });
});

afterAll(async () => {
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

function securedServer(): Config {
  const defaults = {
    ca_file: "ca.pem",
    cert_file: "server.pem",
    key_file: "server.key",
    verify_incoming: true,
    verify_outgoing: true,
  };
  return {
    server: true,
    bootstrap_expect: 3,
    data_dir: "/opt/consul",
    bind_addr: "127.0.0.1",
    encrypt: KEY,
    retry_join: ["127.0.0.2"],
    ...(isConsulFrom(1, 12) ? { tls: { defaults } } : defaults),
    acl: { enabled: true, default_policy: "deny" },
  };
}

function suggestion(label: string): Locator {
  return workbench.page
    .locator(".suggest-widget.visible .label-name")
    .getByText(label, { exact: true })
    .first();
}

/** Asks until the name is offered, because the linter offers nothing while it first reads the workspace. */
async function complete(name: string): Promise<void> {
  await eventually(
    `a suggestion of ${name}`,
    async () => {
      for (const key of ["Escape", "Control+Space"]) await workbench.page.keyboard.press(key);
      return suggestion(name)
        .waitFor({ timeout: 5_000 })
        .then(
          () => true,
          () => false,
        );
    },
    PATIENCE_MS,
  );
  await suggestion(name).click();
}

async function write(config: Config, isJson: boolean): Promise<void> {
  const { keyboard } = workbench.page;
  for (const [index, [name, value]] of Object.entries(config).entries()) {
    if (index > 0) await keyboard.type("\n");
    await keyboard.type(name.slice(0, -2));
    await complete(name);

    if (value === true || value === "deny") await suggestion(String(value)).click();
    else if (Array.isArray(value)) await keyboard.insertText(String(value[0]));
    else if (typeof value === "string" || typeof value === "number") await keyboard.insertText(String(value));
    else {
      await write(value as Config, isJson);
      await keyboard.press("ArrowDown");
    }
    for (const key of ["Escape", "End"]) await keyboard.press(key);
  }
}

it.skipIf(isSkipped).each(FILES)("%s is written by completion, and Consul accepts it", async (file) => {
  const { keyboard } = workbench.page;
  const isJson = file.endsWith(".json");
  await workbench.openFile(file);
  if (isJson) await keyboard.press("ArrowDown");
  await write(securedServer(), isJson);
  await keyboard.press("Control+S");

  const bare = (text: string): string => text.replace(/\s/g, "");
  await expect
    .poll(() => bare(readFileSync(path.join(folder, file), "utf8")), { timeout: PATIENCE_MS })
    .toBe(bare(textOf(securedServer(), file)));
  expect(execFileSync(consul ?? "", ["validate", file], { cwd: folder, encoding: "utf8" })).toContain(
    "is valid",
  );
});
