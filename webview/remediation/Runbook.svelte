<script lang="ts">
  /** One runbook: the current step first, then the list of all steps and the record. */
  import type { RunbookView } from "../../engine/view/separation/runbookPage.ts";
  import { clockText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import CommandLines from "./CommandLines.svelte";
  import CurrentStep from "./CurrentStep.svelte";
  import Isolation from "./Isolation.svelte";
  import StepList from "./StepList.svelte";

  let { runbook }: { runbook: RunbookView } = $props();

  const { id, now, isolation } = $derived(runbook);
  const current = $derived(runbook.steps.find(({ state }) => state === "current"));
  const isVerified = $derived(isolation !== undefined && (isolation.atMs > 0 || isolation.answered >= 0));
</script>

<div class="runbook">
  <div class="runbook-main">
    {#if now !== undefined && current !== undefined}
      {#key now.step}<CurrentStep {runbook} {now} step={current} />{/key}
    {:else}
      <section class="card finished">
        {#if runbook.remaining === undefined}
          <p>{t`✔ All steps are done. The two pools are separate.`}</p>
        {:else}
          <h2>✔ {runbook.remaining.headline}</h2>
          <ul>
            {#each runbook.remaining.notes as note (note)}
              <li><Sentence text={note} /></li>
            {/each}
          </ul>
          {#if runbook.remaining.lines.length > 0}
            <h3>{runbook.remaining.title}</h3>
            <CommandLines runbook={id} lines={runbook.remaining.lines} />
          {/if}
        {/if}
      </section>
    {/if}
    {#if isolation !== undefined && (isVerified || now?.canVerify === true)}
      <details class="card isolation" open={isVerified}>
        <summary>{t`Test the isolation with pings (optional)`}</summary>
        <Isolation
          {isolation}
          canVerify={now?.canVerify === true}
          onverify={() => dashboard.send("verifyIsolation", { runbook: id })}
        />
      </details>
    {/if}
    <details class="card">
      <summary>{t`Record, newest first`}</summary>
      <ul>
        {#each runbook.record as { atMs, text }, index (index)}
          <li>
            <span class="quiet">{clockText(atMs)}</span>
            {text}
          </li>
        {/each}
      </ul>
    </details>
  </div>
  <section class="card runbook-outline" aria-label={t`Steps`}>
    <header class="runbook-head">
      <h2>{runbook.title}</h2>
      <span class="chip">{runbook.kindTitle} · {runbook.certainty}</span>
    </header>
    <StepList steps={runbook.steps} isAlarm={runbook.alarm !== ""} />
    <p class="offers-row">
      <Button
        label={t`Open Full Record`}
        look="link"
        onclick={() => dashboard.send("openRunbook", { runbook: id })}
      />
      {#if runbook.isAttached}
        <Button
          label={t`Save Incident Report…`}
          look="link"
          onclick={() => dashboard.send("poolCommand", { command: "saveReport" })}
        />
        {#if dashboard.remedy.current.joinLines !== undefined}
          <Button
            label={t`Compare with Configs`}
            look="link"
            onclick={() => dashboard.send("poolCommand", { command: "compare" })}
          />
        {/if}
      {/if}
      {#if now !== undefined && !runbook.isShortCure}
        <Button
          label={t`Rehearse on a Simulated Copy`}
          look="link"
          title={t`Plays all steps with simulated members and sends nothing`}
          onclick={() => dashboard.send("rehearseRunbook", { runbook: id })}
        />
      {/if}
    </p>
  </section>
</div>
