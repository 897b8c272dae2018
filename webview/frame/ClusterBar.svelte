<script lang="ts">
  /** What is being done to a test cluster: a scenario's step and verdict, its faults, and whether its time runs. */
  import Button from "../controls/Button.svelte";
  import { passFocus } from "../controls/passFocus.ts";
  import { t } from "../l10n.ts";
  import type { Params, ShownCluster } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { cluster }: { cluster: ShownCluster } = $props();

  const { scenario, faults } = $derived(cluster);
  const isPaused = $derived(cluster.state === "paused");
  const fault = $derived(faults.at(-1));

  function steer(action: Params<"steerCluster">["action"]): void {
    dashboard.send("steerCluster", { action });
  }
</script>

{#if scenario !== undefined || fault !== undefined || isPaused}
  <div class="cluster-bar" role="group" aria-label={t`Test cluster`} use:passFocus>
    <span role="status">
      {#if isPaused}<strong>{t`Simulated time is paused.`}</strong>{/if}
      {#if scenario?.verdict !== undefined}
        <strong>{scenario.verdict.isPassed ? t`✔ Ended as expected:` : t`✕ Didn't end as expected:`}</strong>
        {scenario.title}.
      {:else if scenario !== undefined}
        <strong>{t`Step ${scenario.step} of ${scenario.steps}`}:</strong> {scenario.words}.
      {/if}
      {#if fault !== undefined}
        {faults.length === 1
          ? t`Active fault: ${fault.text}.`
          : t`Last of ${faults.length} active faults: ${fault.text}.`}
      {/if}
    </span>
    {#if scenario !== undefined && scenario.verdict === undefined}
      <button type="button" class="tool is-primary" onclick={() => steer("nextStep")} use:passFocus>
        {t`Next Step`}
      </button>
    {/if}
    {#if fault !== undefined}
      <button
        type="button"
        class="tool"
        onclick={() => dashboard.send("undoFault", { id: fault.id })}
        use:passFocus
      >
        {t`Undo Fault`}
      </button>
    {/if}
    {#if cluster.runs === "simulated"}
      <Button
        label={isPaused ? t`Resume Time` : t`Stop Time`}
        look="tool"
        onclick={() => steer(isPaused ? "resume" : "pause")}
      />
    {/if}
    {#if scenario !== undefined}
      <Button label={t`End Scenario`} look="tool" onclick={() => steer("end")} />
    {/if}
  </div>
{/if}
