<script lang="ts">
  /** One runbook: its steps, the open one, the isolation matrix and its record. */
  import type { RunbookView } from "../../engine/view/remediation.ts";
  import { clockText } from "../../engine/view/formatting.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import Isolation from "./Isolation.svelte";
  import Now from "./Now.svelte";
  import StepList from "./StepList.svelte";

  let { runbook }: { runbook: RunbookView } = $props();

  const current = $derived(runbook.steps.find(({ state }) => state === "current"));
  const doneCount = $derived(runbook.steps.filter(({ state }) => state === "done").length);

  /** Whether to show the isolation matrix: before the cut there is nothing to verify. */
  const isCutInSight = $derived(
    runbook.now?.canVerify === true ||
      (runbook.isolation !== undefined && (runbook.isolation.atMs > 0 || runbook.isolation.answered >= 0)),
  );
</script>

<header class="runbook-head">
  <h2>{runbook.title}</h2>
  <span class="chip">{runbook.kindTitle} · {runbook.certainty}</span>
  <span class="quiet">{t`${doneCount} of ${runbook.steps.length} steps done`}</span>
  <Button
    label={t`Open Full Record`}
    look="link"
    onclick={() => dashboard.send("openRunbook", { runbook: runbook.id })}
  />
  {#if runbook.isAttached}
    <Button
      label={t`Save Incident Report…`}
      look="link"
      onclick={() => dashboard.send("poolCommand", { command: "saveReport" })}
    />
    {#if dashboard.remedy.current.joinLines !== undefined}<Button
        label={t`Compare with Configs`}
        look="link"
        onclick={() => dashboard.send("poolCommand", { command: "compare" })}
      />{/if}
  {/if}
  {#if runbook.now !== undefined}
    <Button
      label={t`Rehearse on a Simulated Copy`}
      look="link"
      title={t`Plays all steps with simulated members and sends nothing`}
      onclick={() => dashboard.send("rehearseRunbook", { runbook: runbook.id })}
    />
  {/if}
</header>
<div class="runbook">
  <section class="card" aria-label={t`Steps`}>
    <StepList steps={runbook.steps} isAlarm={runbook.alarm !== ""} />
  </section>
  <div class="runbook-main">
    {#if runbook.now !== undefined && current !== undefined}
      <Now {runbook} now={runbook.now} step={current} />
    {:else}
      <section class="card"><p>{t`✔ All steps are done. The two pools are separate.`}</p></section>
    {/if}
    {#if runbook.isolation !== undefined && isCutInSight}
      <Isolation
        isolation={runbook.isolation}
        canVerify={runbook.now?.canVerify === true}
        onverify={() => dashboard.send("verifyIsolation", { runbook: runbook.id })}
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
