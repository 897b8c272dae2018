<script lang="ts">
  /** Shown while there is no runbook: the findings, and buttons for what can be done about each. */
  import { isIsolationNext } from "../../engine/view/remediation.ts";
  import { isRingView } from "../../engine/view/ring.ts";
  import type { FindingRow, PoolView } from "../../engine/view/view.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t, type Message } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { bridgeSentence, bridgesOf } from "../topology/bridges.ts";
  import { CERTAINTY_LABELS } from "../words.ts";

  let { view }: { view: PoolView } = $props();

  const bridges = $derived(bridgesOf(view).filter(({ edge }) => !edge.expected));
  const others = $derived(
    view.findings.filter(({ id }) => !bridges.some(({ finding }) => finding?.id === id)),
  );
</script>

{#snippet about(sentence: Message, finding: FindingRow | undefined)}
  <p class="finding-sentence"><Sentence text={sentence} /></p>
  {#if finding !== undefined && finding.firstStep !== ""}
    <p><strong>{t`First step:`}</strong> <Sentence text={finding.firstStep} /></p>
  {/if}
{/snippet}

{#snippet forceLeave(members: readonly number[])}
  <Button label={t`Force-Leave Commands`} onclick={() => dashboard.send("forceLeaveCommands", { members })} />
{/snippet}

<section class="card" aria-labelledby="remedies-title">
  <h2 id="remedies-title">{t`What to do about the findings`}</h2>
  {#if bridges.length === 0 && others.length === 0}
    <p class="quiet">
      {t`No merged pools found. You can still start a runbook for any two sides.`}
    </p>
  {/if}
  <ul class="findings">
    {#each bridges as bridge (bridge.edge.id)}
      <li>
        <span class="certainty certainty-{bridge.finding?.certainty ?? 'possible'}">
          {CERTAINTY_LABELS[bridge.finding?.certainty ?? "possible"]}
        </span>
        <div>
          {@render about(bridge.finding?.sentence ?? bridgeSentence(bridge), bridge.finding)}
          <p class="finding-actions">
            {#if bridge.isIsolationNext}
              <Button
                label={t`Generate Firewall Rules`}
                onclick={() => dashboard.send("openFirewallRules", { edge: bridge.edge.id })}
              />
            {:else if !isRingView(view)}
              <span class="quiet">
                {t`Don't apply firewall rules yet. Do the first step above, or start a runbook, which guides you.`}
              </span>
            {/if}
            {#if !isRingView(view)}
              {@render forceLeave(bridge.edge.members)}
            {/if}
          </p>
        </div>
      </li>
    {/each}
    {#each others as finding (finding.id)}
      <li>
        <span class="certainty certainty-{finding.certainty}">{CERTAINTY_LABELS[finding.certainty]}</span>
        <div>
          {@render about(finding.sentence, finding)}
          {#if finding.members.length > 0 && (isIsolationNext(view, finding) || finding.kind === "deadNameReturns")}
            <p class="finding-actions">
              {@render forceLeave(finding.members)}
            </p>
          {/if}
        </div>
      </li>
    {/each}
  </ul>
  <h3>{t`Separate two pools, step by step`}</h3>
  <p>
    {t`A runbook gives the steps in a safe order, says how long to wait, and how to undo each step. It
    marks a step as done when it sees the result. Lanekeeper runs nothing.`}
  </p>
  <p class="offers-row">
    <Button
      label={t`Start Unmix Runbook…`}
      look="primary"
      onclick={() => dashboard.send("startRunbook", {})}
    />
    {#if !isRingView(view)}<Button
        label={t`Verify Isolation…`}
        onclick={() => dashboard.send("verifyIsolation", {})}
      />{/if}
  </p>
</section>
