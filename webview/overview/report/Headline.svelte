<script lang="ts">
  /**
   * The top of the Overview page: the headline of the cluster's health report, such as "Client web-7 of fra has failed;
   * all else is healthy", with its sign and colour. If there is trouble in a live pool, its time follows: "seen since
   * 14:02:11 · 4 min", or, once it is recovering, "began at 14:02:11 · lasted 4 min".
   */
  import { durationText, escapeControlChars, momentText } from "../../../engine/view/text/formatting.ts";
  import type { Report } from "../../../engine/view/report/report.ts";
  import Sentence from "../../controls/Sentence.svelte";
  import { t, textOf } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { kindOf } from "./checkMarks.ts";
  import { KIND_SIGNS } from "../signs.ts";

  let { report, nowMs }: { report: Report; nowMs: number } = $props();

  const kind = $derived(kindOf(report));
  const time = $derived.by(() => {
    // `lead` is the trouble that the headline is about. Its `goodSinceMs` is set once it has begun to recover.
    const { lead, leadSinceMs: sinceMs, pool } = dashboard;
    if (sinceMs === undefined || !pool.isLive) return "";

    const goodSinceMs = lead?.goodSinceMs;
    const start = momentText(Math.min(sinceMs, goodSinceMs ?? sinceMs), nowMs);
    return goodSinceMs === undefined
      ? t`seen since ${start} · ${durationText(nowMs - sinceMs)}`
      : t`began at ${start} · lasted ${durationText(goodSinceMs - sinceMs)}`;
  });
</script>

<div class="headline kind-{kind}">
  <span class="headline-sign" aria-hidden="true">{KIND_SIGNS[kind]}</span>
  <div>
    <h2><Sentence text={escapeControlChars(textOf(report.headline))} /></h2>
    <span class="headline-time quiet">{time}</span>
  </div>
</div>
