<script lang="ts">
  /** Steers a test cluster: causes trouble in it, opens its tools, moves its time, and shows a scenario's step. */
  import type { PoolStatus } from "../../engine/incidents/poolStatus.ts";
  import { hasMerge } from "../../engine/view/report/report.ts";
  import { memberDatacenter } from "../../engine/view/pool/poolView.ts";
  import Button from "../controls/Button.svelte";
  import MoreMenu from "../controls/MoreMenu.svelte";
  import { passFocus } from "../controls/passFocus.ts";
  import { t } from "../l10n.ts";
  import type { Params, ShownCluster } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { cluster, status }: { cluster: ShownCluster; status: PoolStatus | undefined } = $props();

  const { scenario, faults } = $derived(cluster);
  const isPaused = $derived(cluster.state === "paused");
  const isSimulated = $derived(cluster.runs === "simulated");
  const isReal = $derived(cluster.runs === "real");
  const introduction = $derived(
    isReal
      ? t`This is a test cluster of real Consul.`
      : t`This is a test cluster. Its built-in members have no Raft.`,
  );
  const home = $derived(dashboard.pool.view === undefined ? "" : memberDatacenter(dashboard.pool.view, 0));
  const mergeObstacle = $derived.by(() => {
    if (isReal) return "";
    if (dashboard.pool.view?.info.plane === "wan") return t`Open a LAN pool to merge it.`;
    if (status !== undefined && hasMerge(status)) return t`The pools are merged.`;
    return isPaused ? t`Resume time to merge the pools.` : "";
  });

  function steer(action: Params<"steerCluster">["action"]): () => void {
    return () => dashboard.send("steerCluster", { action });
  }

  /** The button goes only once the servers have stopped. A second click until then has nothing left to do. */
  let stopping: Promise<unknown> | undefined;
  function loseQuorum(): void {
    stopping ??= dashboard
      .ask("steerCluster", { action: "loseQuorum" })
      .catch(dashboard.showError)
      .finally(() => (stopping = undefined));
  }
</script>

<div class="cluster-bar" role="group" aria-label={t`Test cluster`} {@attach passFocus}>
  <span role="status" class={{ "is-one-line": scenario === undefined }}>
    {#if isPaused}<strong>{t`Simulated time is paused.`}</strong>{/if}
    {#if scenario?.verdict !== undefined}
      <strong>{scenario.verdict.isPassed ? t`✔ Ended as expected:` : t`✕ Didn't end as expected:`}</strong>
      {scenario.title}.
    {:else if scenario !== undefined}
      <strong>{t`Step ${scenario.step} of ${scenario.steps}`}:</strong> {scenario.words}.
    {/if}
    {#if scenario === undefined}
      {#if faults.length > 0}{t`${faults.length}{1 fault is|# faults are} in effect.`}{/if}
      <span id="merge-obstacle" class="quiet">
        {mergeObstacle || (faults.length === 0 ? introduction : "")}
      </span>
    {/if}
  </span>
  <div class="cluster-buttons">
    {#if isReal}
      <Button
        label={t`Open Terminal`}
        look="tool"
        title={t`Run consul and the printed commands there`}
        onclick={steer("terminal")}
      />
      {#if cluster.withQuorum.includes(home)}
        <button
          type="button"
          class="tool"
          title={t`Stop a majority of the servers of ${home}`}
          onclick={loseQuorum}
          {@attach passFocus}
        >
          {t`Lose the Quorum`}
        </button>
      {/if}
    {:else if scenario === undefined}
      <Button
        label={t`Merge the Pools`}
        look="tool"
        obstacle={mergeObstacle}
        aria-describedby="merge-obstacle"
        onclick={steer("merge")}
      />
      <Button label={t`Make a Member Unhealthy`} look="tool" onclick={steer("sicken")} />
    {:else if scenario.verdict === undefined}
      <button type="button" class="tool is-primary" onclick={steer("nextStep")} {@attach passFocus}>
        {t`Next Step`}
      </button>
    {/if}
    {#if isSimulated}
      <Button
        label={isPaused ? t`Resume Time` : t`Stop Time`}
        look="tool"
        onclick={steer(isPaused ? "resume" : "pause")}
      />
      {#if isPaused}
        <Button label={t`Step`} look="tool" title={t`Run for one protocol period`} onclick={steer("step")} />
      {/if}
    {/if}
    {#if scenario !== undefined}<Button label={t`End Scenario`} look="tool" onclick={steer("end")} />{/if}
    <MoreMenu
      label={t`More actions for the test cluster`}
      actions={[
        { label: t`Inject Fault…`, run: steer("fault") },
        isReal && { label: t`Open Agent Log…`, run: steer("agentLog") },
        isReal && { label: t`Open Consul UI`, run: steer("consulUi") },
        isSimulated && { label: t`Set Speed (${cluster.speed}×)…`, run: steer("speed") },
        isSimulated && { label: t`Run Until…`, run: steer("runUntil") },
        scenario === undefined && { label: t`Stop Test Cluster`, run: steer("end") },
      ]}
    />
  </div>
</div>
