<script lang="ts">
  /** If groups could each be a cluster, asks whether they are one pool; and shows the answers given before. */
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
  const asked = $derived(views.find(isAskedAbout));
  const answers = $derived(
    views.flatMap(
      ({ info }) => dashboard.statusOf(info.id)?.meant?.map((each) => ({ ...each, pool: info.id })) ?? [],
    ),
  );
  /** APIs and the WAN pool repeat the answers of the main pool. */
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
