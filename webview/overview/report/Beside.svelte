<script lang="ts">
  /** The column that a wide Overview has beside its picture: what to do, and what each check has found. */
  import type { Snippet } from "svelte";
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import type { Report } from "../../../engine/view/report/report.ts";
  import Sentence from "../../controls/Sentence.svelte";
  import { t } from "../../l10n.ts";
  import { KIND_SIGNS } from "../signs.ts";
  import { checkMarks, STATUS_WORDS } from "./checkMarks.ts";

  let { report, whole, step }: { report: Report; whole: WholeCluster; step: Snippet | undefined } = $props();
</script>

<div class="beside">
  {#if step !== undefined}
    <section aria-labelledby="beside-step">
      <h2 id="beside-step">{t`What to Do`}</h2>
      {@render step()}
    </section>
  {/if}
  <section aria-labelledby="beside-checks">
    <h2 id="beside-checks">{t`What Was Checked`}</h2>
    <dl>
      {#each checkMarks(whole, report) as { check, title, kind, status, facts } (check)}
        <dt class="kind-{kind}">
          <span role="img" aria-label={STATUS_WORDS[status]}>{KIND_SIGNS[kind]}</span>
          {title}
        </dt>
        <dd><Sentence text={facts === "" ? STATUS_WORDS[status] : facts} /></dd>
      {/each}
    </dl>
  </section>
</div>
