<script lang="ts">
  /** The banner's main button, as `banner.ts` has chosen it. A question or a merge has a second one beside it. */
  import type { Report } from "../../../engine/view/report/report.ts";
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import Button from "../../controls/Button.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import type { MainButton } from "./banner.ts";
  import CheckButtons from "./CheckButtons.svelte";
  import FindingButtons from "./FindingButtons.svelte";
  import MergeButtons from "./MergeButtons.svelte";
  import OpenPortsButton from "./OpenPortsButton.svelte";
  import Question from "./Question.svelte";
  import TestStep from "./TestStep.svelte";

  let { main, report, whole }: { main: MainButton; report: Report; whole: WholeCluster } = $props();

  const [lead] = $derived(report.problems);
</script>

{#if main === "question"}
  <Question {whole} shows="answers" />
{:else if main === "merge" && lead?.merge !== undefined}
  <MergeButtons merge={lead.merge} />
{:else if main === "finding" && lead?.live !== undefined}
  <FindingButtons finding={lead.live.shown} {whole} />
{:else if main === "setKey" && dashboard.pool.isLive}
  <Button
    label={t`Set Gossip Key…`}
    look="primary"
    needsEditor
    onclick={() => dashboard.send("poolCommand", { command: "setKey" })}
  />
{:else if main === "repair" && dashboard.cluster !== undefined}
  <TestStep cluster={dashboard.cluster} agents={report.step.flatMap(({ revives = [] }) => revives)} />
{:else if main === "openPorts" && lead !== undefined}
  <OpenPortsButton problem={lead} look="primary" />
{:else if main === "checks"}
  <CheckButtons {report} {whole} max={2} />
{/if}
