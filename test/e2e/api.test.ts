/** Another extension uses our API in the real extension host. */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { chromium } from "playwright-core";
import { expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { bootServer, installServer } from "../buildScripts/vscodeServer.mjs";
import { BUILT_INS, canBoot, CHROMIUM, CHROMIUM_FLAGS } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");

it.skipIf(isSkipped)("lists pools and reads findings for other extensions", async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lk-api-"));
  cpSync("test/fixtures/workspace", folder, { recursive: true });
  const extension = path.resolve(".");
  const server = await bootServer(await installServer(() => undefined), {
    folder,
    extension,
    builtIns: BUILT_INS,
    runsTests: true,
  });
  const browser = await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS });
  const said: string[] = [];
  try {
    const page = await browser.newPage();
    const ended = new Promise<number>((resolve) => void page.exposeFunction("codeAutomationExit", resolve));
    await page.exposeFunction("codeAutomationLog", (_type: string, words: unknown[]) => {
      said.push(words.join(" "));
    });
    const uri = (place: string): string => `vscode-remote://127.0.0.1:${server.port}${path.resolve(place)}`;
    await page.goto(
      server.url([
        ["extensionDevelopmentPath", uri(".")],
        ["extensionTestsPath", uri("test/support/vscode/other/index.cjs")],
      ]),
    );
    expect(await ended, said.join("\n")).toBe(0);
  } finally {
    await browser.close();
    await server.stop();
    rmSync(folder, { recursive: true });
  }
});
