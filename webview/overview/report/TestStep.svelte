<script lang="ts">
  /**
   * Replaces the usual advice for a problem when the pool is a test cluster (one that runs on this machine, for
   * practice) that this page controls, since one click can then repair it. It offers to start the stopped agents
   * ("Start 2 Agents"), or else to undo the faults that the user has injected. If there are neither, it says to wait.
   */
  import { actionsOn } from "../../../engine/view/testCluster/testMembers.ts";
  import Button from "../../controls/Button.svelte";
  import { passFocus } from "../../controls/passFocus.ts";
  import { t } from "../../l10n.ts";
  import type { ShownCluster } from "../../protocol.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";

  /** `agents` has the names of the agents that the problem is about. Some of them may have been stopped. */
  let { cluster, agents }: { cluster: ShownCluster; agents: readonly string[] } = $props();

  const stopped = $derived(agents.filter((agent) => actionsOn(cluster, agent).includes("start")));
  const { faults } = $derived(cluster);
</script>

{#if stopped.length > 0}
  <span {@attach passFocus}>
    <Button
      label={t`${stopped.length}{Start the Agent|Start # Agents}`}
      title={stopped.join(", ")}
      look="tool"
      class={{ "is-primary": cluster.guide === undefined }}
      onclick={() => dashboard.send("actOnAgents", { action: "start", agents: stopped })}
    />
  </span>
{:else if faults.length > 0}
  <span {@attach passFocus}>
    <Button
      label={t`${faults.length}{Undo the Fault|Undo All # Faults}`}
      look="tool"
      class={{ "is-primary": cluster.guide === undefined }}
      onclick={() => dashboard.send("steerCluster", { action: "clearFaults" })}
    />
  </span>
{:else}
  {t`No fault is active. Wait a minute.`}
{/if}
