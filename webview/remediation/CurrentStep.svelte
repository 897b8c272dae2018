<script lang="ts">
  /** The current step: one instruction, its commands, one button, and its progress. The reasons are folded. */
  import { onMount, untrack } from "svelte";
  import { knownMergesIn } from "../../engine/view/report/report.ts";
  import { hasMergedAgain } from "../../engine/view/separation/knownMerge.ts";
  import { applyOnRest, whyMergedAgain } from "../../engine/view/separation/partingWords.ts";
  import type { NowView, RunbookView, StepView } from "../../engine/view/separation/runbookPage.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t, textOf } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import Commands from "./Commands.svelte";
  import JoinLines from "./JoinLines.svelte";
  import MissingAccess from "./MissingAccess.svelte";
  import PasteOutput from "./PasteOutput.svelte";
  import { waitOf } from "./progress.ts";
  import Readings from "./Readings.svelte";
  import Sheet from "./Sheet.svelte";
  import StepReasons from "./StepReasons.svelte";

  let { runbook, now, step }: { runbook: RunbookView; now: NowView; step: StepView } = $props();

  const wait = $derived(waitOf(now, dashboard.runbookNowMs));
  const isAlarm = $derived(runbook.alarm !== "");
  const { joinLines } = $derived(dashboard.remedy.current);

  /** What the cluster's report has seen go wrong with the rules. It knows sooner than the step does. */
  const slip = $derived.by(() => {
    const merge = knownMergesIn(dashboard.report).find(({ cure }) => cure?.runbook === runbook.id);
    if (merge === undefined || (now.reopenedFor !== "" && now.step === "isolate")) return "";
    return hasMergedAgain(merge)
      ? t`The pools have merged again. ${whyMergedAgain(merge)}`
      : textOf(applyOnRest(merge.separation) ?? "");
  });
  const needsRulesAgain = $derived(slip !== "" && now.rulesAgain.length > 0);

  /** The list of missing items expands once the step outlasts both its expected time and one round of readings. */
  const READING_ROUND_MS = 45_000;
  const isOverdue = $derived(
    dashboard.runbookNowMs - now.sinceMs > Math.max(now.longestMs, READING_ROUND_MS),
  );

  const ANSWERS = {
    done: t`Mark as Done`,
    kept: t`Keep the Rules Permanently`,
    firewall: t`Use a Firewall Instead`,
    unwanted: t`I Don't Want the Stray Server's Data`,
    unread: t`I'll Check That Side Myself`,
  };

  let card: HTMLElement | undefined;
  // The step before may have ended far down the page, and a new step may begin with an outage warning.
  onMount(() => card?.querySelector("h2")?.scrollIntoView({ block: "nearest" }));

  const hidden = $derived(now.actions.filter(({ isShown, error }) => !isShown && error === ""));
  /** Optional commands appear only after a click, because the record treats shown commands as possibly run. */
  const isOptional = $derived(now.statements.includes("kept") || hidden[0]?.key === "rollBack");
  const mayRollBack = $derived(isAlarm && hidden[0]?.key === "rollBack");
  const nextToShow = $derived(isOptional || !runbook.isAttached ? undefined : hidden[0]?.id);

  $effect(() => {
    if (nextToShow !== undefined) void untrack(() => show(hidden[0]?.key ?? "").catch(ignoreOutdated));
  });

  function show(action: string): Promise<void> {
    return dashboard.ask("runbookCommands", { runbook: runbook.id, action });
  }

  /** If the pool changed before the request arrived, the next update brings the actions that are allowed now. */
  function ignoreOutdated(): void {}
</script>

{#snippet markStopped(look: "link" | "secondary")}
  <Button
    label={t`Mark an Agent as Stopped…`}
    {look}
    onclick={() => dashboard.send("sayStopped", { runbook: runbook.id })}
  />
{/snippet}

<section bind:this={card} class={["card", "now", { "is-alarm": isAlarm }]} aria-labelledby="now-title">
  <h2 id="now-title">
    {t`Step ${runbook.steps.indexOf(step) + 1} of ${runbook.steps.length}: ${step.title}`}
  </h2>
  {#if isAlarm}
    <p class="alarm" role="alert"><strong>{t`✕ Stop.`}</strong> <Sentence text={runbook.alarm} /></p>
  {:else}
    {#if now.reopenedFor !== ""}
      <p class="outage" role="status">⚠ {t`Back at this step.`} <Sentence text={now.reopenedFor} /></p>
    {/if}
    {#if step.outage !== ""}
      <p class="outage" role="note">⚠ <Sentence text={step.outage} /></p>
    {/if}
    {#if needsRulesAgain || (slip !== "" && now.step === "isolate")}
      <p class="outage" role="status">⚠ <Sentence text={slip} /></p>
    {/if}
    {#if needsRulesAgain}
      <p class="instruction">
        {t`Apply the rules where they are missing. This step then goes on by itself.`}
      </p>
      <Sheet sheet={{ groups: now.rulesAgain }} />
    {:else}
      <p class="instruction"><Sentence text={step.instruction} /></p>
    {/if}
  {/if}
  {#if runbook.data !== ""}<p>{t`Data found on ${runbook.data}.`}</p>{/if}
  <!-- In later steps too: such a line merges the pools again once the rules are removed. -->
  {#if joinLines?.runbook === runbook.id && (now.step === "freeze" || joinLines.count > 0)}
    <JoinLines found={joinLines} />
  {/if}
  {#each now.commands as commands (commands.id)}
    <Commands runbook={runbook.id} {commands} />
  {/each}
  {#each now.actions.filter(({ error }) => error !== "") as { id, title, error } (id)}
    <p class="message" role="status">{title}: <Sentence text={error} /></p>
  {/each}
  <MissingAccess {runbook} {now} />
  {#if now.unreadSide !== "" && runbook.isAttached && !isAlarm}
    <div class="access">
      <p role="status">
        {now.missingAccess === undefined
          ? t`No agent of ${now.unreadSide} has answered yet. If that lasts a minute, it is out of reach from here.`
          : t`Or go on without the lists of ${now.unreadSide}.`}
      </p>
      <Button
        label={ANSWERS.unread}
        onclick={() => dashboard.send("sayOfStep", { runbook: runbook.id, step: now.step, what: "unread" })}
      />
    </div>
  {/if}
  {#each now.unplaced as { name: datacenter, question, sides } (datacenter)}
    <div class="confirm">
      <p><Sentence text={question} /></p>
      <p class="offers-row">
        {#each ["a", "b"] as const as side (side)}
          <Button
            label={t`It Belongs to ${sides[side]}`}
            onclick={() => dashboard.send("saySide", { runbook: runbook.id, datacenter, side })}
          />
        {/each}
      </p>
    </div>
  {/each}
  {#if now.needsOutput}<PasteOutput runbook={runbook.id} label={t`Paste all output:`} />{/if}
  {#each now.isStopped ? now.missing : [] as sentence (sentence)}
    <p class="alarm" role="alert"><strong>{t`✕ Stop.`}</strong> <Sentence text={sentence} /></p>
  {/each}
  {#if now.statements.length > 0 || (isOptional && hidden.length > 0)}
    <div class="confirm">
      {#if now.confirm !== ""}
        <p><Sentence text={now.confirm} /></p>
      {/if}
      <p class="offers-row">
        {#each now.statements as what (what)}
          <Button
            label={ANSWERS[what]}
            look={what === "done" ? "primary" : "secondary"}
            onclick={() => dashboard.send("sayOfStep", { runbook: runbook.id, step: now.step, what })}
          />
        {/each}
        <!-- A member that is really down is the likelier cause of an alarm, so this comes before the undo. -->
        {#if mayRollBack}{@render markStopped("secondary")}{/if}
        {#each isOptional ? hidden : [] as { id, key, title } (id)}
          <Button label={t`Show Commands: ${title}`} onclick={() => show(key).catch(dashboard.showError)} />
        {/each}
      </p>
    </div>
  {/if}

  <div class="step-progress">
    {#if now.missing.length > 0 && !now.isStopped}
      <details open={isOverdue}>
        <summary aria-live="polite">{t`Status: ${now.progress}`}</summary>
        <ul>
          {#each now.missing as sentence (sentence)}
            <li><Sentence text={sentence} /></li>
          {/each}
        </ul>
      </details>
    {:else if (now.confirm === "" || now.step === "isolate") && !now.isStopped}
      <p aria-live="polite">{t`Status: ${now.progress}`}</p>
    {/if}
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
  </div>
  {#if runbook.readings !== undefined}<Readings {runbook} readings={runbook.readings} />{/if}
  {#if !mayRollBack}<p>{@render markStopped("link")}</p>{/if}
  <details>
    <summary>{t`Why, what to do if it fails, and how to undo it`}</summary>
    <StepReasons {step} />
    {#if now.step === "stopAll" && runbook.isShortCure}
      <PasteOutput runbook={runbook.id} label={t`Newer output of \`cure.sh save\`:`} />
    {/if}
  </details>
</section>
