<script lang="ts">
  /** The demo's guide: one sentence, and at most one main button. */
  import Button from "../controls/Button.svelte";
  import MoreMenu from "../controls/MoreMenu.svelte";
  import { t } from "../l10n.ts";
  import type { Guide } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { guide }: { guide: Guide } = $props();

  const { id, number, count, topic, sentence, button } = $derived(guide);
</script>

<div class="cluster-bar guide" role="group" aria-label={t`Demo`}>
  <p role="status">
    <strong>{t`${topic}:`}</strong>
    {sentence}
  </p>
  <!-- No number, because the runbook below counts steps of its own. -->
  <progress aria-label={t`Progress of the demo`} value={number ?? 0} max={count}></progress>
  <!-- One element for all steps, so that it keeps the focus. -->
  <Button
    label={button ?? t`Wait…`}
    look="tool"
    class={{ "is-primary": button !== undefined }}
    aria-disabled={button === undefined}
    onclick={() => dashboard.send("followGuide", { step: id })}
  />
  <MoreMenu
    label={t`More actions for the demo`}
    actions={[
      { label: t`Start the Demo Again`, run: () => dashboard.send("steerCluster", { action: "demo" }) },
      { label: t`Inject Fault…`, run: () => dashboard.send("steerCluster", { action: "fault" }) },
      { label: t`Stop Test Cluster`, run: () => dashboard.send("steerCluster", { action: "end" }) },
    ]}
  />
</div>
