<script lang="ts">
  /** What can be done to one member of a test cluster. */
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { pool, member, isReal }: { pool: string; member: number; isReal: boolean } = $props();

  const FAULTS = [
    { kind: "kill", label: t`Kill`, title: t`Stop it without leaving the pool` },
    { kind: "pause", label: t`Freeze`, title: t`Pause its process, as SIGSTOP does` },
    { kind: "leave", label: t`Leave`, title: t`Have it leave the pool and stop` },
    { kind: "partition", label: t`Disconnect`, title: t`Drop all packets to and from it` },
  ] as const;
  const faults = $derived(FAULTS.filter(({ kind }) => !isReal || kind !== "partition"));
</script>

<p class="offers-row" role="group" aria-label={t`Inject a fault`}>
  {#each faults as { kind, label, title } (kind)}
    <Button
      {label}
      look="tool"
      {title}
      onclick={() => dashboard.send("injectFault", { kind, pool, member })}
    />
  {/each}
  <Button
    label={t`Restart`}
    look="tool"
    title={t`Start it again, whether it runs or was stopped`}
    onclick={() => dashboard.send("restartAgent", { pool, member })}
  />
  {#if isReal}
    <Button
      label={t`Open Log`}
      look="tool"
      onclick={() => dashboard.send("openAgentLog", { pool, member })}
    />
  {/if}
</p>
