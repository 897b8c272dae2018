<script lang="ts">
  /**
   * Lists some problems of the cluster's health report: those of one check, or the banner's further ones. A problem with
   * `live` was diagnosed in a pool that is being observed, and gets a full card with advice and evidence from
   * `Findings.svelte`. Any other gets just its sentence.
   */
  import { liveAmong } from "../../../engine/view/report/places.ts";
  import type { Problem } from "../../../engine/view/report/report.ts";
  import Sentence from "../../controls/Sentence.svelte";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import AcceptButton from "./AcceptButton.svelte";
  import Findings from "./Findings.svelte";
  import OpenPortsButton from "./OpenPortsButton.svelte";
  import Question from "./Question.svelte";

  let { problems }: { problems: readonly Problem[] } = $props();

  const { whole, report } = $derived(dashboard);
  const findings = $derived(liveAmong(problems));
</script>

{#if whole && findings.length > 0}<Findings {findings} {whole} lead={report.problems[0]} />{/if}
{#each problems.filter(({ live }) => live === undefined) as problem, at (at)}
  {#if whole && problem.kind === "question" && problem !== report.problems[0]}
    <Question {whole} />
  {:else}
    <p><Sentence text={problem.sentence} /> <OpenPortsButton {problem} /> <AcceptButton {problem} /></p>
  {/if}
{/each}
