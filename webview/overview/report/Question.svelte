<script lang="ts">
  /**
   * Asks the user what Lanekeeper can't tell by itself. If a pool's members fall into groups that could each be a
   * cluster, such as prod-1 to prod-9 and dev-1 to dev-3, they may be one pool on purpose, or two that have merged. The
   * user answers with "They Are Meant to Be One Pool" or "Separate Them…". Earlier answers that groups are one pool are
   * listed below, each with "Undo".
   *
   * The groups and the question come from the pool's `census`. "Separate Them…" leads to a runbook: the guided
   * procedure that separates two pools.
   */
  import { unansweredQuestion } from "../../../engine/view/separation/declaredPools.ts";
  import { hasProblem, shareOf } from "../../../engine/view/report/report.ts";
  import type { PoolView } from "../../../engine/view/pool/poolView.ts";
  import Button from "../../controls/Button.svelte";
  import { passFocus } from "../../controls/passFocus.ts";
  import Sentence from "../../controls/Sentence.svelte";
  import { t, textOf } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";

  let { view }: { view: PoolView } = $props();

  const views = $derived(dashboard.whole?.pools.map((pool) => pool.view) ?? [view]);
  /** The first pool of the cluster that has an open question. */
  const asked = $derived(views.find(isAskedAbout));
  const answers = $derived(
    views.flatMap(
      ({ info }) => dashboard.statusOf(info.id)?.meant?.map((each) => ({ ...each, pool: info.id })) ?? [],
    ),
  );
  /** The answers without duplicates: the cluster's APIs and its WAN pool repeat the answers of its main pool. */
  const meant = $derived(
    answers.filter((each) => each === answers.find(({ finding }) => finding === each.finding)),
  );

  function separate(pool: string): void {
    if (pool === view.info.id) dashboard.send("startRunbook", {});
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
  {@const { question, groups } = asked.census}
  {@const pool = asked.info.id}
  <section class="question" aria-label={t`Groups of members`} use:passFocus>
    <p><strong>{textOf(question.sentence)}</strong></p>
    {#each groups as { selector, label, description } (selector)}
      <p>{textOf(label)}: <span class="quiet">{textOf(description)}</span></p>
    {/each}
    {#if question.caution !== ""}<p><Sentence text={question.caution} /></p>{/if}
    <p class="tools remedy">
      <Button
        label={t`They Are Meant to Be One Pool`}
        onclick={() => dashboard.send("sayOnePool", { pool, finding: question.id, isMeant: true })}
      />
      <Button label={t`Separate Them…`} onclick={() => separate(pool)} />
    </p>
  </section>
{/if}
{#each meant as { pool, finding, sides } (finding)}
  <p use:passFocus>
    <span class="quiet">
      {sides.length === 0
        ? t`You said that these servers are meant to be one pool.`
        : t`You said that ${sides[0] ?? ""} and ${sides[1] ?? ""} are meant to be one pool.`}
    </span>
    <Button
      label={t`Undo`}
      look="tool"
      onclick={() => dashboard.send("sayOnePool", { pool, finding, isMeant: false })}
    />
  </p>
{/each}
