<script lang="ts">
  /** One runbook: its steps, the open one, the isolation matrix and its record. */
  import type { RunbookView } from "../../engine/view/remediation.ts";
  import { clockText } from "../format.ts";
  import { t } from "../l10n.ts";
  import type { Dashboard } from "../state/dashboard.ts";
  import Isolation from "./Isolation.svelte";
  import Now from "./Now.svelte";
  import StepList from "./StepList.svelte";

  let { dashboard, runbook }: { dashboard: Dashboard; runbook: RunbookView } = $props();

  const current = $derived(runbook.steps.find(({ state }) => state === "current"));
  const doneCount = $derived(runbook.steps.filter(({ state }) => state === "done").length);

  /** Whether to show the isolation matrix: before the cut there is nothing to verify. */
  const isCutInSight = $derived(
    runbook.now?.canVerify === true ||
      (runbook.isolation !== undefined && (runbook.isolation.atMs > 0 || runbook.isolation.answered >= 0)),
  );

  function verify(): void {
    dashboard.ask("verifyIsolation", { runbook: runbook.id }).catch(dashboard.report);
  }
</script>

<header class="runbook-head">
  <h2>{runbook.title}</h2>
  <span class="chip">{runbook.kindTitle} · {runbook.certainty}</span>
  <span class="quiet">{t`${doneCount} of ${runbook.steps.length} steps done`}</span>
  <button
    type="button"
    class="link"
    onclick={() => dashboard.ask("openRunbook", { runbook: runbook.id }).catch(dashboard.report)}
    >{t`Open Full Record`}</button
  >
  {#if runbook.isAttached}
    <button
      type="button"
      class="link"
      onclick={() => dashboard.ask("poolCommand", { command: "saveReport" }).catch(dashboard.report)}
      >{t`Save Incident Report…`}</button
    >
  {/if}
  {#if runbook.now !== undefined}
    <button
      type="button"
      class="link"
      title={t`Plays all steps with simulated members and sends nothing`}
      onclick={() => dashboard.ask("rehearseRunbook", { runbook: runbook.id }).catch(dashboard.report)}
      >{t`Rehearse on a Simulated Copy`}</button
    >
  {/if}
</header>
<div class="runbook">
  <section class="card" aria-label={t`Steps`}>
    <StepList steps={runbook.steps} isAlarm={runbook.alarm !== ""} />
  </section>
  <div class="runbook-main">
    {#if runbook.now !== undefined && current !== undefined}
      <Now {dashboard} {runbook} now={runbook.now} step={current} />
    {:else}
      <section class="card"><p>{t`✔ All steps are done. The two pools are separate.`}</p></section>
    {/if}
    {#if runbook.isolation !== undefined && isCutInSight}
      <Isolation
        isolation={runbook.isolation}
        canVerify={runbook.now?.canVerify === true}
        onverify={verify}
      />
    {/if}
    <details class="card">
      <summary>{t`Record, newest first`}</summary>
      <ul>
        {#each runbook.record as { atMs, text }, index (index)}<li>
            <span class="quiet">{clockText(atMs)}</span>
            {text}
          </li>{/each}
      </ul>
    </details>
  </div>
</div>
