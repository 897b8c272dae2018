<script lang="ts">
  /** What can be done to one member of a test cluster: what its menu offers, and then the rarer faults. */
  import { actionsOn, agentName } from "../../engine/view/testCluster/testMembers.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import type { Params, ShownCluster } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { cluster, member }: { cluster: ShownCluster; member: string } = $props();

  type Action = Params<"actOnAgents">["action"];
  const WORDS: Readonly<Record<Action, { label: string; title: string }>> = {
    stop: { label: t`Stop`, title: t`End it at once, as a crash does` },
    pause: { label: t`Pause`, title: t`Freeze its process, as SIGSTOP does` },
    start: { label: t`Start`, title: t`Let it run again` },
    log: { label: t`Log`, title: t`Open the agent's log` },
    leave: { label: t`Leave`, title: t`Have it leave the pool and stop` },
    restart: { label: t`Restart`, title: t`Stop it, and start it again` },
    disconnect: { label: t`Disconnect`, title: t`Drop all packets to and from it` },
  };

  const agent = $derived(agentName(member));
  const possible: readonly Action[] = $derived(actionsOn(cluster, agent));
  const isRunning = $derived(possible.includes("pause"));
  const isReal = $derived(cluster.runs === "real");
</script>

<!-- A button stays in its place when it has nothing to do, so that no other moves under the pointer. -->
{#snippet button(action: Action, isPossible = possible.includes(action))}
  <Button
    {...WORDS[action]}
    look="tool"
    obstacle={isPossible ? "" : isRunning ? t`It is running.` : t`It isn't running.`}
    onclick={() => dashboard.send("actOnAgents", { action, agents: [agent] })}
  />
{/snippet}

<p class="offers-row" role="group" aria-label={t`Test member`}>
  {@render button("stop")}
  {@render button("pause")}
  {@render button("start")}
  {#if isReal}{@render button("log")}{/if}
  {@render button("leave", isRunning)}
  {@render button("restart", isRunning)}
  {#if !isReal}{@render button("disconnect", isRunning)}{/if}
</p>
