<script lang="ts">
  /**
   * The list "Recent" of the Overview page. First come a test cluster's active faults, then the last ten minutes (see
   * `recentLines.ts`), and last the leftovers: clients that failed long ago and are still listed. The bars beside a line
   * show when in those minutes it happened.
   */
  import type { Snippet } from "svelte";
  import { RECENT_MS } from "../../engine/view/cluster/recentSuspicions.ts";
  import { isLeftovers } from "../../engine/view/kinds/problemKinds.ts";
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import { clockText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import { passFocus } from "../controls/passFocus.ts";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { mostUrgent, recentLines, type Bar } from "./recentLines.ts";
  import AcceptButton from "./report/AcceptButton.svelte";
  import { KIND_SIGNS, type SignKind } from "./signs.ts";

  let { view, nowMs }: { view: PoolView; nowMs: number } = $props();

  const LINES_MAX = 6;

  const { recent: past, pool, lead, suspicions, cluster, report } = $derived(dashboard);
  const fromMs = $derived(nowMs - RECENT_MS);
  const lines = $derived(recentLines({ view, past, lead, suspicions }, nowMs));
  const more = $derived(lines.length - LINES_MAX);
  // In the demo, the guide undoes the faults.
  const faults = $derived(pool.isLive && cluster?.guide === undefined ? (cluster?.faults ?? []) : []);
  const leftovers = $derived(report.problems.find(isLeftovers));

  function percentOf(ms: number): string {
    return `${Math.min(100, (100 * Math.max(0, ms)) / RECENT_MS)}%`;
  }
</script>

{#snippet row(time: string, kind: SignKind, words: Snippet, bars: readonly Bar[])}
  <li {@attach passFocus}>
    <span class="quiet">{time}</span>
    <span class="recent-sign kind-{kind}" aria-hidden="true">{KIND_SIGNS[kind]}</span>
    <span class="recent-words">{@render words()}</span>
    {#if bars.length > 0}
      <span class="recent-bars">
        {#each bars as bar, at (at)}
          <span
            class="kind-{bar.kind}"
            style:width={percentOf(bar.toMs - Math.max(fromMs, bar.fromMs))}
            style:right={percentOf(nowMs - bar.toMs)}
          ></span>
        {/each}
      </span>
    {/if}
  </li>
{/snippet}

<section class="recent" aria-label={t`Recent`}>
  <header>
    <h2>{t`Recent`}</h2>
    <Button
      label={more > 0 ? t`${more} More in the Timeline` : t`Timeline`}
      look="link"
      onclick={() => dashboard.goTo("timeline")}
    />
  </header>
  <ul>
    {#each faults.toReversed() as { id, text, sinceMs } (id)}
      {#snippet words()}
        {t`Active fault: ${text}`}
        <Button
          label={t`Undo`}
          aria-label={t`Undo: ${text}`}
          look="link"
          onclick={() => dashboard.send("undoFault", { id })}
        />
      {/snippet}
      {@render row(clockText(sinceMs), "known", words, [{ kind: "known", fromMs: sinceMs, toMs: nowMs }])}
    {/each}
    {#each mostUrgent(lines, LINES_MAX) as { atMs, kind, text, detail, bars, member }, at (at)}
      {#snippet words()}
        {#if member === undefined}
          {text}
        {:else}
          <button type="button" class="recent-member" onclick={() => dashboard.selection.choose(member)}>
            {text}
          </button>
        {/if}
        {#if detail !== ""}<span class="quiet">· {detail}</span>{/if}
      {/snippet}
      {@render row(clockText(atMs), kind, words, bars)}
    {:else}
      <li class="quiet is-empty">
        {t`No member seen to fail or leave since ${clockText(Math.max(fromMs, past.unwatched.at(-1)?.toMs ?? 0))}.`}
      </li>
    {/each}
    {#if leftovers !== undefined}
      {#snippet words()}
        <span class="quiet"><Sentence text={report.backgroundLines.leftovers} /></span>
        {#if pool.isLive}
          <Button
            label={t`Force-Leave…`}
            look="link"
            needsPool
            onclick={() => dashboard.showSheet({ kind: "cleanUp" })}
          />
        {/if}
        <AcceptButton problem={leftovers} />
      {/snippet}
      {@render row(t`earlier`, "known", words, [])}
    {/if}
  </ul>
</section>
