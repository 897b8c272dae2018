<script lang="ts">
  /** The evidence for some problems. Their verdicts and steps stand elsewhere on the page. */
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
      {#each lines as text, at (at)}<li><Sentence {text} /></li>{/each}
    </ul>
  </details>
{/if}
