<script lang="ts">
  /** A step in a test cluster that this page steers: the button that does it. */
  import { actionsOn } from "../../../engine/view/testCluster/testMembers.ts";
  import Button from "../../controls/Button.svelte";
  import { passFocus } from "../../controls/passFocus.ts";
  import { listed, t } from "../../l10n.ts";
  import type { ShownCluster } from "../../protocol.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";

  /** `agents`: those that the trouble names, and that may have stopped. */
  let { cluster, agents }: { cluster: ShownCluster; agents: readonly string[] } = $props();

  const stopped = $derived(agents.filter((agent) => actionsOn(cluster, agent).includes("start")));
  const { faults } = $derived(cluster);
</script>

{#if stopped.length > 0}
  <span use:passFocus>
    <Button
      label={t`Start ${listed(stopped)}`}
      look="tool"
      class={{ "is-primary": cluster.guide === undefined }}
      onclick={() => dashboard.send("actOnAgents", { action: "start", agents: stopped })}
    />
  </span>
{:else if faults.length > 0}
  <span use:passFocus>
    {t`If a fault is the cause:`}
    <Button
      label={t`${faults.length}{Undo the Fault|Undo All # Faults}`}
      look="tool"
      onclick={() => dashboard.send("steerCluster", { action: "clearFaults" })}
    />
  </span>
{:else}
  {t`No fault is active. Wait a minute.`}
{/if}
