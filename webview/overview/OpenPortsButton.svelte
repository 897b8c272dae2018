<script lang="ts">
  /** Leads to the rules that open the ports, if this problem's step offers them. */
  import type { Problem } from "../../engine/view/report/report.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { problem }: { problem: Problem } = $props();

  const parts = $derived(dashboard.report.steps.get(problem) ?? []);
  const members = $derived(parts.find(({ opensPortsFor }) => opensPortsFor !== undefined)?.opensPortsFor);
</script>

{#if members !== undefined}
  <Button
    label={t`Rules That Open the Ports`}
    look="tool"
    needsPool
    onclick={() => dashboard.showSheet({ kind: "allow", members })}
  />
{/if}
