/** Calls a webhook when an observed pool has merged with another one: once, and again when that becomes certain. */
import { fail, ok, type Result } from "../../../base/result.ts";
import { t } from "../../../base/message.ts";
import { postJson } from "../../../io/network/webhook.ts";
import { isMerge } from "../../../diagnose/verdict/finding.ts";
import type { PoolView } from "../../../view/view.ts";
import { namedFinding } from "../../poolOutput.ts";

/** A merge that comes back after this long is reported again. */
const UNDONE_MS = 60_000;

interface ReportedMerge {
  readonly isCertain: boolean;
  /** When the merge was first missing from a view; undefined while it is seen. */
  readonly goneAtMs?: number;
}

export class MergeAlarm {
  private readonly reported = new Map<string, ReportedMerge>();

  /** `report` is called with the reason when a call of the webhook fails. */
  constructor(
    private readonly url: URL,
    private readonly pool: string,
    private readonly report: (message: string) => void,
    private readonly post: typeof postJson = postJson,
  ) {}

  /** Calls the webhook for new merges in the view, unless they are only "possible". */
  check(view: PoolView, nowMs: number): void {
    const merges = view.findings.filter((finding) => isMerge(finding) && finding.certainty !== "possible");
    const seen = new Set(merges.map(({ id }) => id));
    for (const [id, { isCertain, goneAtMs = nowMs }] of this.reported) {
      if (nowMs - goneAtMs >= UNDONE_MS) this.reported.delete(id);
      else if (!seen.has(id)) this.reported.set(id, { isCertain, goneAtMs });
    }
    for (const finding of merges) {
      const before = this.reported.get(finding.id);
      const isCertain = finding.certainty === "certain" || before?.isCertain === true;
      this.reported.set(finding.id, { isCertain });
      if (before?.isCertain === isCertain) continue;
      const { sentence, firstStep } = finding;
      // Chats such as Slack and Mattermost show the field `text`.
      const text = t`${this.pool}: ${sentence} First safe step: ${firstStep}`;
      const message = { version: 1, text, pool: this.pool, finding: namedFinding(view, finding) };
      void this.post(this.url, message).then((sent) => {
        if (!sent.ok) this.report(`the webhook was not called: ${sent.error}`);
      });
    }
  }
}

/** The error doesn't quote the URL, which may contain a secret. */
export function parseWebhook(text: string): Result<URL, string> {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  return url?.protocol === "https:" || url?.protocol === "http:"
    ? ok(url)
    : fail("--webhook needs an address that begins with https:// or http://");
}
