<script lang="ts">
  /**
   * Asks the user what Lanekeeper can't tell by itself. If a pool's members fall into groups that could each be a
   * cluster, such as prod-1 to prod-9 and dev-1 to dev-3, they may be one pool on purpose, or two that have merged. The
   * user answers with "They Are Meant to Be One Pool" or "Separate Them…". The banner shows only the
   * answers, and its drawer only the text.
   *
   * The groups and the question come from the pool's `census`. "Separate Them…" leads to a runbook: the guided
   * procedure that separates two pools.
   */
  import { unansweredQuestion } from "../../../engine/view/separation/declaredPools.ts";
  import { hasProblem, shareOf } from "../../../engine/view/report/report.ts";
  import type { PoolView } from "../../../engine/view/pool/poolView.ts";
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import Button from "../../controls/Button.svelte";
  import { passFocus } from "../../controls/passFocus.ts";
  import Sentence from "../../controls/Sentence.svelte";
  import { t, textOf } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../../vscodeApi.ts";

  let { whole, shows = "both" }: { whole: WholeCluster; shows?: "text" | "answers" | "both" } = $props();

  /** The first pool of the cluster that has an open question. */
  const asked = $derived(whole.pools.map(({ view }) => view).find(isAskedAbout));

  function separate(pool: string): void {
    if (pool === whole.own.info.id) dashboard.send("startRunbook", {});
    else dashboard.send("openPool", { pool, page: "separate" });
  }

  function isAskedAbout(pool: PoolView): boolean {
    const { report } = dashboard;
    if (unansweredQuestion(pool, dashboard.statusOf(pool.info.id)?.meant ?? []) === undefined) return false;
    // Ask only if the health report raises the question, both for the cluster and in its part about this pool.
    return hasProblem(report, "question") && hasProblem(shareOf(report, pool), "question");
  }
</script>

{#if asked?.census?.question !== undefined}
  {const question = $derived(asked.census.question)}
  {const pool = $derived(asked.info.id)}
  {#if shows !== "answers"}
    <section class="question" aria-label={t`Groups of members`}>
      <p><strong>{textOf(question.sentence)}</strong></p>
      {#each asked.census.groups as { selector, label, description } (selector)}
        <p>{textOf(label)}: <span class="quiet">{textOf(description)}</span></p>
      {/each}
      {#if question.caution !== ""}
        <p><Sentence text={question.caution} /></p>
      {/if}
    </section>
  {/if}
  {#if shows !== "text" && dashboard.pool.isLive && !IS_BROWSER}
    <div class="offers-row remedy" {@attach passFocus}>
      <Button
        label={t`They Are Meant to Be One Pool`}
        onclick={() => dashboard.send("sayOnePool", { pool, finding: question.id, isMeant: true })}
      />
      <Button label={t`Separate Them…`} onclick={() => separate(pool)} />
    </div>
  {/if}
{/if}
