<script lang="ts">
  /**
   * Lists the problems of the check that the user has opened in `Checks.svelte`. A problem that a detector has found
   * in an observed pool (it has `live`) gets a full card from `Findings.svelte`. Any other gets just its sentence.
   */
  import { liveAmong } from "../../../engine/view/report/places.ts";
  import type { Problem } from "../../../engine/view/report/report.ts";
  import Sentence from "../../controls/Sentence.svelte";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import Findings from "./Findings.svelte";
  import OpenPortsButton from "./OpenPortsButton.svelte";

  let { problems }: { problems: readonly Problem[] } = $props();

  const { whole, report } = $derived(dashboard);
  const findings = $derived(liveAmong(problems));
</script>

{#each problems.filter(({ live }) => live === undefined) as problem, at (at)}
  <p><Sentence text={problem.sentence} /> <OpenPortsButton {problem} /></p>
{/each}
{#if whole && findings.length > 0}<Findings {findings} {whole} lead={report.problems[0]} />{/if}
