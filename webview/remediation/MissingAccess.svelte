<script lang="ts">
  /** What the current step needs and Lanekeeper can't read, with the button that gives it access. */
  import type { NowView, RunbookView } from "../../engine/view/separation/runbookPage.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { runbook, now }: { runbook: RunbookView; now: NowView } = $props();

  const LABELS = { gossip: t`Observe Pool…`, ranges: t`Include These Members`, api: t`Read Raft over HTTP…` };
  const look = $derived(now.statements.length === 0 ? "primary" : "secondary");
  const needsOnlyConfirmation = $derived(now.confirm !== "" && now.missing.length === 0);
</script>

{#if !runbook.isAttached}
  <div class="access">
    <p role="status">{t`This pool isn't being observed, so Lanekeeper can't see finished steps.`}</p>
    <Button
      label={t`Observe Again`}
      {look}
      onclick={() => dashboard.send("poolCommand", { command: "observe" })}
    />
  </div>
{:else if now.missingAccess !== undefined && !needsOnlyConfirmation}
  {const { kind, text } = $derived(now.missingAccess)}
  <div class="access">
    <p role="status"><Sentence {text} /></p>
    <p class="offers-row">
      <Button
        label={LABELS[kind]}
        {look}
        onclick={() => dashboard.send("grantAccess", { runbook: runbook.id, kind })}
      />
      {#if runbook.readings !== undefined}
        <span class="quiet">{t`Or paste each agent's output under “What was read”.`}</span>
      {/if}
    </p>
  </div>
{/if}
