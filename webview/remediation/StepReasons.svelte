<script lang="ts">
  /** Why a step is needed, when it is done, and what to do if it fails. */
  import type { StepView } from "../../engine/view/separation/runbookPage.ts";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";

  let { step }: { step: StepView } = $props();

  const rows = $derived(
    [
      { label: t`Outage`, text: step.state === "ahead" ? step.outage : "" },
      { label: t`Do`, text: step.state === "current" ? "" : step.instruction },
      { label: t`Why`, text: step.why },
      { label: t`Takes`, text: step.takes },
      { label: t`Done when`, text: step.doneWhen },
      { label: t`If it fails`, text: step.otherwise },
      { label: t`Undo`, text: step.goBack },
    ].filter(({ text }) => text !== ""),
  );
</script>

<dl class="reasons">
  {#each rows as { label, text } (label)}
    <dt>{label}</dt>
    <dd><Sentence {text} /></dd>
  {/each}
</dl>
