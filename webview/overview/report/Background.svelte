<script lang="ts">
  /**
   * The grey lines below the Overview page's picture, for what the cluster's health report lists as old or already
   * known:
   * - retired servers: the old names of servers that were rebuilt;
   * - the conditions that the user has accepted as known, each with a button such as "Stop Accepting web-7".
   */
  import { conditionText } from "../../../engine/view/report/background.ts";
  import type { Report } from "../../../engine/view/report/report.ts";
  import { momentText } from "../../../engine/view/text/formatting.ts";
  import Button from "../../controls/Button.svelte";
  import Sentence from "../../controls/Sentence.svelte";
  import { t } from "../../l10n.ts";
  import type { AcceptedBy } from "../../protocol.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";

  let { report }: { report: Report } = $props();

  const { accepted, backgroundLines } = $derived(report);

  function acceptedText({ condition, by, why, untilMs }: AcceptedBy): string {
    const who =
      untilMs === undefined
        ? t`${condition}, by ${by}`
        : t`${condition}, by ${by}, until ${momentText(untilMs, dashboard.nowMs)}`;
    return why === undefined ? who : t`${who}: ${why}`;
  }
</script>

{#if backgroundLines.certificates !== "" || backgroundLines.retired !== "" || accepted.length > 0}
  <div class="other-lines">
    {#if backgroundLines.certificates !== ""}
      <p>⚠ <Sentence text={backgroundLines.certificates} /></p>
    {/if}
    {#if backgroundLines.retired !== ""}
      <p class="quiet"><Sentence text={backgroundLines.retired} /></p>
    {/if}
    {#if accepted.length > 0}
      <p class="quiet">
        <Sentence text={backgroundLines.accepted} />
        {#each accepted.map(({ condition }) => conditionText(condition)) as text (text)}
          <Button
            label={t`Stop Accepting ${text}`}
            look="link"
            needsPool
            onclick={() => dashboard.send("accept", { conditions: [text], isAccepted: false })}
          />
        {/each}
      </p>
      {#each dashboard.service.accepted as each, at (at)}<p class="quiet">{acceptedText(each)}</p>{/each}
    {/if}
  </div>
{/if}
