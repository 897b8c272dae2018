<script lang="ts">
  /** The rules or commands that the user has asked for, above any page. */
  import { dashboard } from "../state/dashboard.svelte.ts";
  import BlockSheet from "./BlockSheet.svelte";
  import ForceLeaveSheet from "./ForceLeaveSheet.svelte";
  import OpenPortsSheet from "./OpenPortsSheet.svelte";

  const { sheet } = $derived(dashboard.remedy);
  const { view } = $derived(dashboard.pool);

  function onclose(): void {
    dashboard.remedy.sheet = undefined;
  }
</script>

{#key sheet}
  {#if sheet?.kind === "cleanUp"}
    {@const { kind: _kind, ...subject } = sheet}
    <ForceLeaveSheet {subject} {onclose} />
  {:else if sheet?.kind === "allow"}
    <OpenPortsSheet path={sheet.only} {onclose} />
  {:else if sheet?.kind === "block" && view !== undefined}
    {@const { kind: _kind, ...subject } = sheet}
    <BlockSheet {view} {subject} {onclose} />
  {/if}
{/key}
