/** The built extension follows `clusters.yaml`. Nothing listens at the addresses, so the rows only say what is observed. */
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { User } from "../../promises/user.ts";
import { LOOPBACK } from "../../support/agents/loopback.ts";
import { Editor } from "../../support/vscode/editor.ts";

it("goes on observing an entry that is renamed or moved, also past a broken file, but none that is removed", async () => {
  const user = new User();
  vi.stubEnv("XDG_CONFIG_HOME", user.folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  mkdirSync(path.join(user.folder, "lanekeeper"));
  const save = (text: string): void =>
    writeFileSync(path.join(user.folder, "lanekeeper", "clusters.yaml"), text);
  const entry = (name: string, host: number): string =>
    `${name}:\n  addresses: [${LOOPBACK}.9.${host}:8301]\n`;
  const idOf = (name: string, host: number): string => `named/${name}/lan/${LOOPBACK}.9.${host}:8301`;

  save(entry("prod", 1));
  const editor = new Editor(user.folder, { workspace: { "lanekeeper.attachedPools": [idOf("prod", 1)] } });
  onTestFinished(() => editor.close().then(() => user.leave()));
  const observed = () =>
    expect.poll(() => editor.workspaceState.get("lanekeeper.attachedPools"), { timeout: 60_000 });
  const rows = () =>
    expect.poll(async () => (await editor.rows("lanekeeper.pools")).join("\n"), { timeout: 60_000 });
  await rows().toMatch(/prod(?!.*not observed)/);

  save(entry("prod-eu", 1));
  await observed().toEqual([idOf("prod-eu", 1)]);
  save("prod-eu: [");
  await rows().toContain("clusters.yaml");
  save(entry("prod-eu", 2));
  await observed().toEqual([idOf("prod-eu", 2)]);
  save(entry("staging", 3));
  await observed().toEqual([]);
});
