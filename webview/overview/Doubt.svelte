<script lang="ts">
  /** What would make a finding certain, with a button where the reader may know the answer. */
  import { mayBeOnePool } from "../../engine/view/poolStatus.ts";
  import type { FindingRow, PoolView } from "../../engine/view/view.ts";
  import { passFocus } from "../controls/passFocus.ts";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { toBeCertainText } from "../words.ts";

  let { view, finding }: { view: PoolView; finding: FindingRow } = $props();
</script>

{#if finding.toBeCertain !== ""}
  <p>
    <span class="quiet"><Sentence text={toBeCertainText(view, finding)} /></span>
    {#if mayBeOnePool(finding)}
      <button
        type="button"
        class="tool remedy"
        use:passFocus
        title={t`Ends this alarm in this workspace. You can undo that.`}
        onclick={() => dashboard.send("sayOnePool", { finding: finding.id, isMeant: true })}
      >
        {t`They Are Meant to Be One Pool`}
      </button>
    {/if}
  </p>
{/if}
