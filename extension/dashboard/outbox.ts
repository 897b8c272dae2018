/**
 * What a page is still to be sent. One update is under way at a time, and the next is made only when the page has
 * confirmed it. So a slow window gets fewer updates, each the newest, and the side bar never queues behind them.
 * No VS Code here.
 */
import type { Push } from "../../webview/protocol.ts";

export class PushQueue {
  private readonly due = new Map<string, () => readonly Push[]>();
  /** That of the last update. */
  private number = 0;
  private isUnderWay = false;

  constructor(private readonly post: (number: number, pushes: readonly Push[]) => void) {}

  /** `make` is called when the next update leaves. It replaces an earlier one of the same topic, and takes its place. */
  add(topic: string, make: () => readonly Push[]): void {
    this.due.set(topic, make);
    // What is added in one go leaves together.
    queueMicrotask(() => this.send());
  }

  confirm(number: number): void {
    if (number !== this.number) return;
    this.isUnderWay = false;
    this.send();
  }

  /** For a page that is gone or has loaded anew, and so will confirm nothing. */
  clear(): void {
    this.due.clear();
    this.isUnderWay = false;
  }

  private send(): void {
    if (this.isUnderWay) return;
    const makers = [...this.due.values()];
    this.due.clear();
    const pushes = makers.flatMap((make) => make());
    if (pushes.length === 0) return;

    this.number += 1;
    this.isUnderWay = true;
    this.post(this.number, pushes);
  }
}
