<script lang="ts">
  /**
   * The "Last 10 minutes" section of the Overview page: a small timeline with up to four lanes. A lane is a row of
   * bars for one incident or one member, such as a bar for the time in which web-7 was suspect, followed by one since
   * it failed. `lanes.ts` computes the lanes, and a button leads to the full Timeline page.
   */
  import { clockText, durationText } from "../../engine/view/text/formatting.ts";
  import { findMember, memberName, shownName, type PoolView } from "../../engine/view/pool/poolView.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { asInHeadline, lanesWithin } from "./lanes.ts";

  let { view, nowMs }: { view: PoolView; nowMs: number } = $props();

  const SPAN_MS = 600_000;
  const LANES_MAX = 4;

  const { log, story, pool, lead, marks } = $derived(dashboard);
  const fromMs = $derived(nowMs - SPAN_MS);
  const entries = $derived(pool.isLive ? story.map((entry) => asInHeadline(entry, lead)) : []);
  const warned = $derived([...(marks?.members ?? [])].filter(([, { look }]) => look === "warned"));
  /** The warning for each member that runs but has a problem, by member name: "web-7" → "cut off". */
  const warnings = $derived(new Map(warned.map(([id, { word }]) => [memberName(view, id), word])));
  const lanes = $derived(lanesWithin({ fromMs, toMs: nowMs }, entries, log, warnings));
  const more = $derived(lanes.length - LANES_MAX);

  function percentOf(ms: number): string {
    return `${(100 * Math.max(0, ms)) / SPAN_MS}%`;
  }
</script>

<section class="last-minutes" aria-label={t`Last 10 minutes`}>
  <header>
    <h2>{t`Last 10 minutes`}</h2>
    <Button
      label={more > 0 ? t`${more} More` : t`Show Timeline`}
      look="link"
      onclick={() => dashboard.goTo("timeline")}
    />
  </header>
  {#if lanes.length === 0}
    <p class="quiet">
      {t`No member seen to fail or leave since ${clockText(Math.max(fromMs, log.fromMs || nowMs))}.`}
    </p>
  {:else}
    <p class="lane-axis quiet" aria-hidden="true">
      {#each [fromMs, nowMs - SPAN_MS / 2] as atMs, at (at)}<span>{clockText(atMs).slice(0, 5)}</span>{/each}
      <span>{pool.isLive ? t`now` : clockText(nowMs)}</span>
    </p>
  {/if}
  {#each lanes.slice(0, LANES_MAX) as { title, isMember, isPast, bars }, at (at)}
    {#if isMember}
      {@const id = findMember(view, title)}
      <button
        type="button"
        class={["lane-title", { quiet: isPast }]}
        onclick={() => dashboard.openMember(id)}
      >
        {id === undefined ? title : shownName(view, id)}
      </button>
    {:else}
      <span class={["lane-title", { quiet: isPast }]}>{title}</span>
    {/if}
    <div class={["lane-bars", { "is-past": isPast }]}>
      {#each bars as bar, index (index)}
        <span
          class="kind-{bar.kind}"
          role="img"
          title={t`${bar.word}, from ${clockText(bar.fromMs)} for ${durationText(bar.toMs - bar.fromMs)}`}
          style:left={percentOf(bar.fromMs - fromMs)}
          style:right={percentOf(nowMs - bar.toMs)}
        ></span>
      {/each}
    </div>
  {/each}
</section>
