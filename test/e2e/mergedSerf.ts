/** Two real Serf pools in network namespaces, which merge while a real VS Code observes one of them. */
import type { Frame } from "playwright-core";
import { expect } from "vitest";
import { labObstacle } from "../netns/lab.ts";
import { SerfLab } from "../netns/serfLab.ts";
import { skip } from "../support/agents/agents.ts";
import { Operator } from "../support/vscode/operator.ts";
import { expectHeadline, openTab } from "../support/vscode/overview.ts";
import { canBoot } from "../support/vscode/workbench.ts";

const obstacle = labObstacle(["serf"], ["nft"]);
export const isSkipped =
  skip("netns", obstacle === undefined, obstacle ?? "") ||
  skip("vscode", canBoot(), "chromium is not installed");

/** Small pools without tags show a merge only to a watch that has known one of them for a while. */
const WATCHED_MS = 45_000;

const APART_MS = 180_000;

const HOSTS = ["a1", "a2", "a3", "b1", "b2"];

export class MergedSerf {
  readonly serf: SerfLab;
  private opened: Operator | undefined;

  /** `names` are those of the agents on `HOSTS`. */
  constructor(
    private readonly scene: string,
    private readonly names: readonly string[],
  ) {
    this.serf = new SerfLab(scene);
  }

  get operator(): Operator {
    if (this.opened === undefined) throw new Error("the scene hasn't started");
    return this.opened;
  }

  /** Returns once the dashboard shows the merge. */
  async start(): Promise<void> {
    const { serf } = this;
    await serf.lab.build(HOSTS);
    for (const host of HOSTS) {
      await serf.start(host, { name: this.nameOf(host), tags: {}, args: ["-snapshot=serf.snapshot"] });
      if (!host.endsWith("1")) await serf.serf(host, "join", serf.address(`${host[0]}1`));
    }
    // Each join moves a pool's clock. In a pool that has run for a while, there have been many.
    for (let joins = 0; joins < 8; joins += 1) await serf.serf("a3", "join", serf.address("a1"));
    await serf.everywhere(HOSTS, "two pools", (host) => this.hasOwnSideOnly(host));

    const driven = { ...serf.driven(HOSTS, { SNAPSHOT: "serf.snapshot" }), member: this.nameOf };
    this.opened = await Operator.open(driven, this.scene);
    await this.operator.observe(serf.address("a1"));
    await this.headline(/healthy/);
    await serf.stays(HOSTS, "two pools", (host) => this.hasOwnSideOnly(host), WATCHED_MS);
    await serf.serf("a2", "join", serf.address("b1"));
    await this.operator.workbench.row("other side").nth(1).waitFor();
    await this.headline(/merged/);
  }

  async end(): Promise<void> {
    await this.opened?.close();
    await this.serf.lab.remove();
  }

  readonly nameOf = (host: string): string => this.names[HOSTS.indexOf(host)] ?? host;

  hasOwnSideOnly(host: string): Promise<boolean> {
    return this.serf.alive(host, HOSTS.filter((other) => other[0] === host[0]).map(this.nameOf));
  }

  /** Clicks *Block Traffic…*, and takes the rules. */
  async takeRules(): Promise<void> {
    const { operator } = this;
    const page = await operator.workbench.webview(".banner");
    await operator.click(page.locator(".banner").getByRole("button", { name: "Block Traffic…" }));
    await page.locator("dialog .plain").waitFor();
    await operator.click(page.getByRole("button", { name: "Copy rules.sh" }));
    await page.locator(".now h2", { hasText: "Step 1" }).waitFor();
  }

  /** Follows the open runbook to its end. The page must turn green, and the pools stay apart without the rules. */
  async finish(): Promise<void> {
    const { serf, operator } = this;
    await operator.followRunbook("Check that no member returns");
    const undoneAtMs = Date.now();
    await this.headline(/This pool is healthy/);

    await this.tab("Separate");
    await operator.finishRunbook();
    await this.headline(/This pool is healthy/);

    await serf.stays(
      HOSTS,
      "two pools",
      (host) => this.hasOwnSideOnly(host),
      undoneAtMs + APART_MS - Date.now(),
    );
    for (const host of HOSTS) {
      expect([host, await this.hasOwnSideOnly(host)]).toEqual([host, true]);
      expect((await serf.lab.exec(host, "nft", ["list", "tables"])).stdout).not.toContain("lanekeeper");
    }
  }

  headline(wanted: RegExp): Promise<Frame> {
    return expectHeadline(
      this.operator.workbench,
      `${this.scene}-${wanted.source.replace(/\W+/g, "-")}`,
      wanted,
    );
  }

  tab(name: "Overview" | "Separate"): Promise<Frame> {
    return openTab(this.operator.workbench, name);
  }

  async reload(): Promise<void> {
    const { workbench } = this.operator;
    await workbench.reload();
    await workbench.row("Serf at").first().click();
  }
}
