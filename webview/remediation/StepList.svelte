<script lang="ts">
  /** All steps with their state. Each unfolds to show its reasons. */
  import type { StepView } from "../../engine/view/separation/runbookPage.ts";
  import { clockText } from "../../engine/view/text/formatting.ts";
  import { t } from "../l10n.ts";
  import StepReasons from "./StepReasons.svelte";

  let { steps, isAlarm }: { steps: readonly StepView[]; isAlarm: boolean } = $props();

  const SHAPES = { done: "✔", current: "▶", ahead: "○" } as const;
  const STATES = { done: t`done`, current: t`now`, ahead: t`not started` } as const;
</script>

<ol class="steps">
  {#each steps as step, index (step.id)}
    <li class="step step-{step.state}" aria-current={step.state === "current" ? "step" : undefined}>
      <details>
        <summary>
          <span class="shape" role="img" aria-label={STATES[step.state]}>
            {step.state === "current" && isAlarm ? "✕" : SHAPES[step.state]}
          </span>
          <span class="step-title">{index + 1} {step.title}</span>
          {#if step.state === "done"}
            <span class="quiet">{clockText(step.verifiedAtMs)}</span>
          {:else if step.outage !== ""}
            <span class="quiet">{t`⚠ outage`}</span>
          {/if}
        </summary>
        <StepReasons {step} />
      </details>
    </li>
  {/each}
</ol>
