/** A person who has named clusters with `lanekeeper connect` finds them in the side bar. */
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { StandInCluster } from "../support/standInCluster.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

it.skipIf(skip("vscode", canBoot(), "chromium is not installed"))(
  "lists the named clusters, observes one on a click through a spare, moves on to the next, and asks before it starts ssh",
  async () => {
    const fra = new StandInCluster("fra", `${LOOPBACK}.1`);
    const first = await fra.serve("fra-3");
    const spare = await fra.serve("fra-2");
    const last = await fra.serve("fra-1");
    fra.kill("fra-3");

    const home = mkdtempSync(path.join(tmpdir(), "lk-names-"));
    const [folder, config] = [path.join(home, "workspace"), path.join(home, "lanekeeper")];
    for (const each of [folder, config]) mkdirSync(each);
    const file = path.join(config, "clusters.yaml");
    writeFileSync(path.join(config, "token.txt"), fra.token);
    writeFileSync(file, `prod:\n  addresses: [${first}, ${spare}, ${last}]\n  token-file: token.txt\n`);
    appendFileSync(file, `far:\n  addresses: [${spare}, 127.0.0.1:1]\n  via: ssh://127.0.0.1:1\n`);

    const env = { XDG_CONFIG_HOME: home, CONSUL_HTTP_ADDR: first, CONSUL_HTTP_TOKEN: "of-a-variable" };
    const workbench = await Workbench.open({ folder, extension: path.resolve("."), env });
    onTestFinished(() => workbench.close().then(() => rmSync(home, { recursive: true })));
    await workbench.showViews();

    const dialog = workbench.page.locator(".monaco-dialog-box", { hasText: "Start ssh to reach far?" });
    await workbench.until(dialog, () => workbench.row("farnot observed").click());
    await dialog.getByRole("button", { name: "Cancel" }).click();
    expect(fra.paths).toEqual([]);

    await workbench.row("prodnot observed").click();
    await workbench.row(/^prod.*fra-3/).waitFor();

    // Only the last address can tell of this.
    fra.kill("fra-2");
    await workbench.row(/^prod.*fra-2/).waitFor();
    expect([...fra.tokens]).toEqual([fra.token]);

    appendFileSync(file, "broken:\n  token: x\n");
    await workbench.row("brokenhas a mistake").click();
    await workbench.page.locator(".tab", { hasText: "clusters.yaml" }).waitFor();
    await workbench.screenshot("named-clusters");
  },
);
