<script lang="ts">
  /** All steps with their state. Each opens to show why, who does it, when it is done, and how to go back. */
  import type { StepView } from "../../engine/view/remediation.ts";
  import { clockText } from "../../engine/view/formatting.ts";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";

  let { steps, isAlarm }: { steps: readonly StepView[]; isAlarm: boolean } = $props();

  const SHAPES = { done: "✔", current: "▶", ahead: "○" } as const;
  const WORDS = { done: t`done`, current: t`now`, ahead: t`not started` } as const;

  function when({ state, verifiedAtMs }: StepView): string {
    return state === "done" ? t`done ${clockText(verifiedAtMs)}` : WORDS[state];
  }
</script>

<ol class="steps">
  {#each steps as step, index (step.id)}
    <li class="step step-{step.state}" aria-current={step.state === "current" ? "step" : undefined}>
      <details>
        <summary>
          <span class="shape" aria-hidden="true">
            {step.state === "current" && isAlarm ? "✕" : SHAPES[step.state]}
          </span>
          <span class="step-title">{index + 1} {step.title}</span>
          <span class="quiet">
            {step.takes === "" || step.state === "done" ? when(step) : t`${when(step)}, takes ${step.takes}`}
          </span>
        </summary>
        <dl>
          <dt>{t`Why`}</dt>
          <dd><Sentence text={step.why} /></dd>
          <dt>{t`Do`}</dt>
          <dd>{step.instruction}</dd>
          <dt>{t`Done when`}</dt>
          <dd><Sentence text={step.doneWhen} /></dd>
          <dt>{t`If it fails`}</dt>
          <dd><Sentence text={step.otherwise} /></dd>
          <dt>{t`Undo`}</dt>
          <dd><Sentence text={step.goBack} /></dd>
        </dl>
      </details>
    </li>
  {/each}
</ol>
