<script lang="ts">
  /**
   * The buttons of a remembered merge that a runbook is separating, or that no detector sees any more. They lead on to
   * the next step, or end the merge on the user's word.
   */
  import type { Problem } from "../../../engine/view/report/report.ts";
  import Button from "../../controls/Button.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";

  let { merge }: { merge: NonNullable<Problem["merge"]> } = $props();

  const { isMixed, near, far } = $derived(merge.separation);
  /** The user's word counts only where no list contradicts it. */
  const mayBeClean = $derived(!isMixed && near.stillLists.length + far.stillLists.length === 0);

  function goOn(runbook: string): void {
    dashboard.remedy.choose(runbook);
    dashboard.goTo("separate");
  }

  function forget(): void {
    dashboard.send("endMerge", { sinceMs: merge.sinceMs });
  }
</script>

<div class="offers-row">
  {#if merge.cure !== undefined}
    {@const { runbook } = merge.cure}
    <Button label={t`Show the Step`} look="primary" onclick={() => goOn(runbook)} />
  {:else}
    <Button
      label={isMixed ? t`Start Runbook…` : t`Finish Separating…`}
      look="primary"
      needsPool
      onclick={() => dashboard.send("startRunbook", {})}
    />
    <Button
      label={mayBeClean ? t`I Checked: Both Sides Are Clean` : t`They Are Meant to Be One Pool`}
      needsPool
      onclick={forget}
    />
  {/if}
</div>
