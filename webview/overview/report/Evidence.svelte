<script lang="ts">
  /**
   * A collapsed "Evidence" section that lists the observations behind some problems of the cluster's health report. The
   * details panel of a member or a datacenter uses it. It doesn't repeat what is wrong or what to do, since the page
   * says that elsewhere. Only a problem that was diagnosed in a pool being observed has `live`, and so contributes
   * lines.
   */
  import type { Problem } from "../../../engine/view/report/report.ts";
  import Sentence from "../../controls/Sentence.svelte";
  import { t } from "../../l10n.ts";

  let { problems }: { problems: readonly Problem[] } = $props();

  const lines = $derived(problems.flatMap(({ live }) => live?.finding.evidence ?? []));
</script>

{#if lines.length > 0}
  <details class="quiet">
    <summary>{t`Evidence`}</summary>
    <ul>
      {#each lines as text, at (at)}
        <li><Sentence {text} /></li>
      {/each}
    </ul>
  </details>
{/if}
