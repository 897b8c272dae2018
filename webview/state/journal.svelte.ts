/** The page's copy of its cluster's journal. */
import { EMPTY_LOG, withOtherLog, type JournalLog } from "../../engine/incidents/past/journalLog.ts";
import { withNews } from "../../engine/incidents/past/logNews.ts";
import type { PostedPush } from "../protocol.ts";

export class JournalState {
  own = $state.raw(EMPTY_LOG);
  /** In VS Code: what a watcher on this machine had written when it was asked. */
  watchers = $state.raw<JournalLog | null>(null);

  handle(push: PostedPush): void {
    if (push.kind === "journal") this.own = push.log;
    else if (push.kind === "journalNews") this.own = withNews(this.own, push.news);
  }

  logAt(nowMs: number): JournalLog {
    return this.watchers === null ? this.own : withOtherLog(this.own, this.watchers, nowMs);
  }
}
