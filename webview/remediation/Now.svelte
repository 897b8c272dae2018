<script lang="ts">
  /** The open step: what to do now, what proves that it is done, what may go wrong, and how to undo it. */
  import type { NowView, RunbookView, StepView } from "../../engine/view/remediation.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import Commands from "./Commands.svelte";
  import JoinLines from "./JoinLines.svelte";
  import { waitOf } from "./progress.ts";

  let { runbook, now, step }: { runbook: RunbookView; now: NowView; step: StepView } = $props();

  const wait = $derived(waitOf(now, dashboard.nowMs));
  const at = $derived(runbook.steps.indexOf(step) + 1);
  const isAlarm = $derived(runbook.alarm !== "");

  const { joinLines } = $derived(dashboard.remedy.current);
  const isIdle = $derived(now.actions.length + now.words.length === 0 && !now.canVerify);
</script>

<section class="card now" class:is-alarm={isAlarm} aria-labelledby="now-title">
  <p class="quiet">{t`Step ${at} of ${runbook.steps.length}`}</p>
  <h2 id="now-title">{t`Now: ${step.title}`}</h2>
  {#if isAlarm}
    <p class="alarm" role="alert"><strong>{t`✕ Stop.`}</strong> {runbook.alarm}</p>
  {:else}
    <p><Sentence text={step.why} /></p>
  {/if}
  {#if !runbook.isAttached}
    <p class="message" role="status">
      {t`This pool isn't being observed, so Lanekeeper can't see finished steps. Observe it first.`}
      <Button
        label={t`Observe Again`}
        look="link"
        onclick={() => dashboard.send("poolCommand", { command: "observe" })}
      />
    </p>
  {/if}

  <h3>{t`What to do`}</h3>
  {#if isIdle}
    <p>{t`Nothing now. Lanekeeper shows a notification when you can continue.`}</p>
  {:else if !isAlarm}
    <p class="quiet"><Sentence text={step.instruction} /></p>
  {/if}
  <!-- In later steps too: such a line merges the pools again once the rules are lifted. -->
  {#if joinLines?.runbook === runbook.id && (now.step === "freeze" || joinLines.count > 0)}
    <JoinLines found={joinLines} />
  {/if}
  {#if now.missing.length > 0}
    <ul>
      {#each now.missing as sentence (sentence)}<li><Sentence text={sentence} /></li>{/each}
    </ul>
  {/if}
  {#if now.actions.length > 0}
    <ul class="offers">
      {#each now.actions as { key, isShown, title, where, error } (key)}
        <li>
          {#if error === ""}
            <Button
              label={t`Show Commands: ${title}`}
              look={isShown ? "secondary" : "primary"}
              onclick={() => dashboard.send("runbookCommands", { runbook: runbook.id, action: key })}
            />
            {#if dashboard.cluster !== undefined}
              <Button
                label={t`Apply to Test Cluster`}
                onclick={() => dashboard.send("practice", { runbook: runbook.id, action: key })}
              />
            {/if}
            <span class="quiet">{where}</span>
          {:else}
            <span>{title}: {error}</span>
          {/if}
        </li>
      {/each}
    </ul>
  {/if}
  {#each now.commands as commands (commands.id)}
    <Commands runbook={runbook.id} {commands} />
  {/each}
  {#if now.commands.length > 0}
    <p class="quiet">{t`Lanekeeper runs nothing. Commands shown here are recorded as “possibly run”.`}</p>
  {/if}
  {#if now.words.length > 0}
    <div class="confirm">
      {#if now.confirm !== ""}<p><Sentence text={now.confirm} /></p>{/if}
      <p class="offers-row">
        {#each now.words as what (what)}
          <Button
            label={what === "kept" ? t`Keep the Rules` : t`Mark as Done`}
            look={what === "kept" || now.actions.length > 0 ? "secondary" : "primary"}
            onclick={() => dashboard.send("sayOfStep", { runbook: runbook.id, step: now.step, what })}
          />
        {/each}
        <span class="quiet">{t`Lanekeeper can't see this. What you confirm is added to the record.`}</span>
      </p>
    </div>
  {/if}

  <h3>{t`What proves it`}</h3>
  <p>{t`Done when`} <Sentence text={step.doneWhen} /></p>
  <p aria-live="polite"><strong>{t`Seen: ${now.progress}`}</strong></p>
  {#if runbook.through !== ""}<p class="quiet">{runbook.through}</p>{/if}
  {#each now.sides as { name, good, of } (name)}
    <div class="measure">
      <span>{name}</span>
      <progress value={good} max={of} aria-label={t`${name}: ${good} of ${of} agents`}></progress>
      <span class="number">{t`${good} of ${of} agents`}</span>
    </div>
  {/each}
  {#if wait !== undefined}
    <div class="measure">
      <span>{t`Time`}</span>
      <progress value={wait.done} max="1" aria-label={t`Time: ${wait.text}`}></progress>
      <span>{wait.text}</span>
    </div>
  {/if}

  <dl>
    <dt>{t`What may go wrong`}</dt>
    <dd><Sentence text={step.otherwise} /></dd>
    <dt>{t`Undo`}</dt>
    <dd><Sentence text={step.goBack} /></dd>
    <dt>{t`An agent is gone`}</dt>
    <dd>
      <Button
        label={t`Mark an Agent as Stopped…`}
        look="link"
        onclick={() => dashboard.send("sayStopped", { runbook: runbook.id })}
      />
    </dd>
  </dl>
</section>
