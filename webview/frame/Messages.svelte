<script lang="ts">
  /** Problems that the reader should know of before the picture: one sentence each, with what to do. */
  import { distinctProblems } from "../../engine/view/poolStatus.ts";
  import { untestedBuilds } from "../../engine/view/testedBuilds.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { keepState, keptState } from "../vscodeApi.ts";
  import ConnectVia from "./ConnectVia.svelte";

  const { pool, filter } = dashboard;
  let accepted = $state.raw(keptState().buildsAccepted ?? []);
  const unmeasured = $derived(
    pool.view === undefined ? [] : untestedBuilds(pool.view).filter((build) => !accepted.includes(build)),
  );

  function acceptBuilds(): void {
    accepted = [...accepted, ...unmeasured];
    keepState({ buildsAccepted: accepted });
  }
</script>

{#if pool.playback !== undefined && pool.playback.report !== ""}
  <p class="message" role="status">⚠ {pool.playback.report}</p>
{/if}
{#each filter.filter.problems as problem (problem)}<p class="message" role="status">
    {t`Filter: ${problem}.`}
  </p>{/each}
{#if dashboard.error !== ""}
  <p class="message" role="alert">
    {dashboard.error}
    <Button label={t`Dismiss`} look="link" onclick={() => (dashboard.error = "")} />
  </p>
{/if}
{#if unmeasured.length > 0}
  <p class="message" role="status">
    {t`Not tested with ${unmeasured.join(", ")}. Some values may have a different meaning there.`}
    <Button label={t`Compatibility`} look="link" onclick={() => dashboard.send("openCompatibility", {})} />
    <Button label={t`Dismiss`} look="link" onclick={acceptBuilds} />
  </p>
{/if}
{#each distinctProblems(pool.view) as problem, at (at)}
  <p class="message" role="status">
    ⚠ {t`${problem.message} ${problem.advice}`}
    {#if problem.mayNeedVia && pool.isLive}<ConnectVia look="link" />{/if}
  </p>
{/each}
{#if pool.lack?.kind === "detached" && pool.view !== undefined}
  <p class="message" role="status">
    {t`Stopped observing: ${pool.lack.reason} Showing the last known state.`}
    {#if pool.playback === undefined}
      <Button
        label={t`Observe Again`}
        look="link"
        onclick={() => dashboard.send("poolCommand", { command: "observe" })}
      />
    {/if}
  </p>
{/if}
