<script lang="ts">
  /** The Separate page: separate merged pools, and verify the result. */
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import Result from "../frame/Result.svelte";
  import { t } from "../l10n.ts";
  import Runbook from "../remediation/Runbook.svelte";
  import WithoutRunbook from "../remediation/WithoutRunbook.svelte";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { view }: { view: PoolView | undefined } = $props();

  const runbooks = $derived(dashboard.remedy.current.runbooks);
  const { runbook } = $derived(dashboard.remedy);
  const { result } = $derived(dashboard);
</script>

<div class="separate-page">
  {#if result?.of === "isolation"}<Result {result} />{/if}
  {#if runbook === undefined}
    {#if view !== undefined}<WithoutRunbook {view} />{/if}
  {:else}
    {#if runbooks.length > 1}
      <label>
        {t`Runbook`}
        <select
          value={runbook.id}
          onchange={({ currentTarget }) => dashboard.remedy.choose(currentTarget.value)}
        >
          {#each runbooks as { id, title } (id)}<option value={id}>{title} ({id})</option>{/each}
        </select>
      </label>
    {/if}
    {#key runbook.id}<Runbook {runbook} />{/key}
  {/if}
</div>
