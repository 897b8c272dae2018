<script lang="ts">
  /**
   * The button beside a problem that a firewall may be causing. It shows the firewall rules that would open the blocked
   * ports, and reads "Admit This Machine…" if the blocked traffic is that of the machine that Lanekeeper runs on.
   * Nothing is rendered unless the health report's advice for the problem offers such rules.
   */
  import { HERE } from "../../../engine/view/kinds/closedPath.ts";
  import type { Problem } from "../../../engine/view/report/report.ts";
  import Button from "../../controls/Button.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";

  let { problem, look = "tool" }: { problem: Problem; look?: "tool" | "primary" } = $props();

  const parts = $derived(dashboard.report.steps.get(problem) ?? []);
  // The traffic to let through, such as UDP gossip to web-2. The rules open only that.
  const only = $derived(parts.find(({ opens }) => opens !== undefined)?.opens);
</script>

{#if only !== undefined}
  <Button
    label={only.to.includes(HERE) ? t`Admit This Machine…` : t`Open Ports…`}
    {look}
    needsPool
    onclick={() => dashboard.showSheet({ kind: "allow", only })}
  />
{/if}
