<script lang="ts">
  /**
   * The "Accept as Known" button beside a problem of the cluster's health report. With it the user says, for example,
   * that web-7 is down on purpose, and the problem then stays out of the headline and the notifications.
   * `Background.svelte` has the button that undoes this. Nothing is rendered if the problem can't be accepted, or while
   * the page shows a past moment.
   */
  import { conditionText } from "../../../engine/view/report/background.ts";
  import type { Problem } from "../../../engine/view/report/report.ts";
  import Button from "../../controls/Button.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../../vscodeApi.ts";

  let { problem }: { problem: Problem } = $props();

  // What to accept, in the syntax of the command line's `--accept`: a name such as `web-7`, or a link such as
  // `fra:ams`.
  const conditions = $derived(problem.toAccept?.map(conditionText) ?? []);

  /** A browser may be anybody's, so it asks why and for how long. */
  function accept(): void {
    if (IS_BROWSER) dashboard.service.toAccept = conditions;
    else dashboard.send("accept", { conditions, isAccepted: true });
  }
</script>

{#if conditions.length > 0 && dashboard.pool.isLive}
  <Button
    label={t`Accept as Known`}
    aria-label={t`Accept as Known: ${problem.label}`}
    title={t`Keeps it out of the headline and the notifications of this cluster.`}
    look="link"
    needsPool
    onclick={accept}
  />
{/if}
