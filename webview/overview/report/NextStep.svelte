<script lang="ts">
  /**
   * What the banner's "What to Do" opens: the advice ("step") that the cluster's health report gives
   * for its worst problem. A step consists of sentences, each of which may have shell commands to copy. If a sentence has
   * one of these fields, a button replaces its commands:
   * - `revives`: restart the agents of a local test cluster.
   * - `opens`: write firewall rules that open blocked ports.
   * - `needsSource`: show how to recover a lost quorum with peers.json.
   *
   * If the worst problem is a merge (two pools have joined by mistake), and a runbook (the guided procedure that separates
   * them) is under way, the runbook's current step is shown instead. The evidence follows. `main` is the
   * banner's main button.
   */
  import { hasRaft } from "../../../engine/base/products.ts";
  import { isLeftovers } from "../../../engine/view/kinds/problemKinds.ts";
  import type { Report } from "../../../engine/view/report/report.ts";
  import { datacentersIn } from "../../../engine/view/kinds/subject.ts";
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import Button from "../../controls/Button.svelte";
  import CommandToCopy from "../../controls/CommandToCopy.svelte";
  import Sentence from "../../controls/Sentence.svelte";
  import { t, textOf } from "../../l10n.ts";
  import JoinLines from "../../remediation/JoinLines.svelte";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../../vscodeApi.ts";
  import AcceptButton from "./AcceptButton.svelte";
  import type { MainButton } from "./banner.ts";
  import { hasJoinLines, runbookStepFor } from "./findingActions.ts";
  import OpenPortsButton from "./OpenPortsButton.svelte";
  import Question from "./Question.svelte";
  import TestStep from "./TestStep.svelte";

  let { report, whole, main }: { report: Report; whole: WholeCluster; main: MainButton } = $props();

  const { step } = $derived(report);
  const worst = $derived(report.problems[0]);
  /**
   * The diagnosis ("finding") behind the worst problem; undefined unless it was made in a pool that is being observed.
   */
  const lead = $derived(worst?.live?.shown);
  const { joinLines } = $derived(dashboard.remedy.current);
  /**
   * The title of the runbook's current step, to show here. Undefined if the headline already shows it, which it does
   * whenever the report has the runbook's progress (`merge.cure`).
   */
  const runbookStep = $derived(
    worst?.merge?.cure === undefined
      ? lead && runbookStepFor(lead, whole, dashboard.remedy.runbook)
      : undefined,
  );

  function openRecovery(): void {
    if (worst?.live === undefined) return;
    const [datacenter = ""] = datacentersIn(worst.subject);
    dashboard.send("openRecovery", { pool: worst.live.view.info.id, datacenter });
  }
</script>

<div class="next-step">
  {#if main === "question"}<Question {whole} shows="text" />{/if}
  {#if runbookStep !== undefined}
    <p><strong>{t`Current step of the runbook:`}</strong> <Sentence text={runbookStep} /></p>
  {:else}
    {#each step as { text, commands = [], caution, needsSource, opens, revives }, at (at)}
      {#if
        revives !== undefined && dashboard.cluster !== undefined && dashboard.pool.isLive && main !== "repair"
      }
        <p><TestStep cluster={dashboard.cluster} agents={revives} /></p>
      {:else if opens !== undefined && worst !== undefined}
        <p><Sentence {text} /> <OpenPortsButton problem={worst} /></p>
      {:else if
        needsSource &&
        !IS_BROWSER &&
        lead !== undefined &&
        hasRaft(report.survey.kind) &&
        dashboard.pool.isLive
      }
        <p>
          <Sentence {text} />
          <Button label={t`Show Recovery with peers.json`} look="tool" needsPool onclick={openRecovery} />
        </p>
      {:else}
        <p class={{ "is-urgent": caution === "urgent" }}><Sentence {text} /></p>
        {#each commands.map((command) => textOf(command)) as line, index (index)}
          <CommandToCopy {line} />
        {/each}
      {/if}
    {/each}
  {/if}
  {#if
    dashboard.pool.isLive &&
    worst?.kind !== "leftovers" &&
    step.some(({ offersForceLeave }) => offersForceLeave)
  }
    <p>
      {t`For clients that are gone for good:`}
      <Button
        label={t`Force-Leave…`}
        look="tool"
        needsPool
        onclick={() => dashboard.showSheet({ kind: "cleanUp" })}
      />
    </p>
  {/if}
  {#if lead && joinLines && hasJoinLines(lead, whole)}<JoinLines found={joinLines} />{/if}
  {#if worst?.toAccept !== undefined && !isLeftovers(worst)}
    <p>
      <AcceptButton problem={worst} />
    </p>
  {/if}
</div>
{#if lead !== undefined}
  <h3>{t`Evidence`}</h3>
  <ul>
    {#each [lead.sentence, ...lead.evidence] as text, at (at)}
      <li><Sentence {text} /></li>
    {/each}
  </ul>
{/if}
