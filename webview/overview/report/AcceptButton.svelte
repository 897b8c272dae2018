<script lang="ts">
  /** Sets a known problem aside. It shows nothing for a problem that can't be accepted. */
  import { conditionText } from "../../../engine/view/report/background.ts";
  import type { Problem } from "../../../engine/view/report/report.ts";
  import Button from "../../controls/Button.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";

  let { problem }: { problem: Problem } = $props();

  const conditions = $derived(problem.toAccept?.map(conditionText) ?? []);
</script>

{#if conditions.length > 0 && dashboard.pool.isLive}
  <Button
    label={t`Accept as Known`}
    aria-label={t`Accept as Known: ${problem.label}`}
    title={t`Keeps it out of the headline and the notifications of this cluster.`}
    look="link"
    needsPool
    onclick={() => dashboard.send("accept", { conditions, isAccepted: true })}
  />
{/if}
