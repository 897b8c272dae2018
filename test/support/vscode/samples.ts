/** Keeps all that the Overview and the window around it show, from now until `stop`. */
import { setTimeout as pause } from "node:timers/promises";
import type { Workbench } from "./workbench.ts";

const EVERY_MS = 500;
const ON_PAGE =
  ".headline h2, .banner-why, .banner-links, .tile, .group-head, .picture .unseen, .recent-words";
const AROUND =
  ".part.sidebar .monaco-list-row, .statusbar-item, .notification-list-item-message, .tab .label-name";

export class Samples {
  /** Each text, in the order of its first appearance. */
  readonly texts = new Set<string>();
  /** How often the Overview was read. */
  count = 0;
  private isOn = true;
  private readonly done: Promise<void>;

  constructor(private readonly workbench: Workbench) {
    this.done = this.run();
  }

  async stop(): Promise<string[]> {
    this.isOn = false;
    await this.done;
    return [...this.texts];
  }

  private async run(): Promise<void> {
    const page = await this.workbench.webview(".overview-page");
    while (this.isOn) {
      const onPage = await page.locator(ON_PAGE).allInnerTexts();
      const around = await this.workbench.page.locator(AROUND).allInnerTexts();
      for (const text of [...onPage, ...around]) this.texts.add(text.replace(/\s+/g, " ").trim());
      if (onPage.length > 0) this.count += 1;
      await pause(EVERY_MS);
    }
  }
}
