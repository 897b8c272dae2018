<script lang="ts">
  /** The rules or commands that the user has asked for, above any page. */
  import { dashboard } from "../state/dashboard.svelte.ts";
  import BlockSheet from "./BlockSheet.svelte";
  import ForceLeaveSheet from "./ForceLeaveSheet.svelte";
  import OpenPortsSheet from "./OpenPortsSheet.svelte";

  const { sheet } = $derived(dashboard.remedy);
  const { view } = $derived(dashboard.pool);

  /** The rest is the sheet's request, which may have no other fields. */
  function withoutKind<T extends { kind: string }>(subject: T): Omit<T, "kind"> {
    const rest: Omit<T, "kind"> & { kind?: string } = { ...subject };
    delete rest.kind;
    return rest;
  }

  function onclose(): void {
    dashboard.remedy.sheet = undefined;
  }
</script>

{#key sheet}
  {#if sheet?.kind === "cleanUp"}
    {const subject = $derived(withoutKind(sheet))}
    <ForceLeaveSheet {subject} {onclose} />
  {:else if sheet?.kind === "allow"}
    <OpenPortsSheet path={sheet.only} {onclose} />
  {:else if sheet?.kind === "block" && view !== undefined}
    {const subject = $derived(withoutKind(sheet))}
    <BlockSheet {view} {subject} {onclose} />
  {/if}
{/key}
