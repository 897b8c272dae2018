<script lang="ts">
  /**
   * Lists the problems of one check of the cluster's health report, such as "Servers", when the user opens it in
   * `Checks.svelte`. A problem with `live` was diagnosed in a pool that is being observed, and gets a full card with
   * advice and evidence from `Findings.svelte`. Any other gets just its sentence.
   *
   * `lead` is the problem in the page's headline, whose advice the card doesn't repeat.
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
