<script lang="ts">
  /**
   * The buttons for a merge (two pools that joined by mistake, its "sides") that is being undone, or that Lanekeeper
   * remembers but no longer detects, as after a firewall has blocked the sides from each other.
   *
   * A runbook is the guided procedure that separates the sides. If one is under way (`merge.cure` is set), the button
   * leads to its current step. Otherwise the user can start one, or tell Lanekeeper to forget the merge.
   */
  import type { Problem } from "../../../engine/view/report/report.ts";
  import { mayBeClean } from "../../../engine/view/separation/knownMerge.ts";
  import Button from "../../controls/Button.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";

  let { merge }: { merge: NonNullable<Problem["merge"]> } = $props();

  const isMixed = $derived(merge.separation.isMixed);
  const isClean = $derived(mayBeClean(merge.separation));

  function goOn(runbook: string): void {
    dashboard.remedy.choose(runbook);
    dashboard.goTo("separate");
  }

  function forget(): void {
    dashboard.send("endMerge", { sinceMs: merge.sinceMs, isClean });
  }
</script>

<div class="offers-row">
  {#if merge.cure !== undefined}
    {const { runbook } = $derived(merge.cure)}
    <Button label={t`Show the Step`} look="primary" onclick={() => goOn(runbook)} />
  {:else}
    <Button
      label={isMixed ? t`Start Runbook…` : t`Finish Separating…`}
      look="primary"
      needsPool
      needsEditor
      onclick={() => dashboard.send("startRunbook", {})}
    />
    <Button
      label={isClean ? t`I Checked: Both Sides Are Clean` : t`They Are Meant to Be One Pool`}
      needsPool
      needsEditor
      onclick={forget}
    />
  {/if}
</div>
