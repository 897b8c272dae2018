<script lang="ts">
  /** The members that were suspected most often. */
  import type { SuspectedMember } from "../../engine/incidents/past/readJournal.ts";
  import { escapeControlChars, wholeText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";

  let {
    suspected,
    onmember,
  }: { suspected: readonly SuspectedMember[]; onmember: (member: SuspectedMember) => void } = $props();

  const MEMBERS_MAX = 5;
  const most = $derived(suspected[0]?.suspicions ?? 1);
</script>

{#if suspected.length > 0}
  <section class="card most-suspected" aria-label={t`Suspected most often`}>
    <h2>{t`Suspected most often`}</h2>
    <ol class="past-list">
      {#each suspected.slice(0, MEMBERS_MAX) as each (each.member)}
        {const { title, suspicions, failures } = $derived(each)}
        <li>
          <Button label={escapeControlChars(title)} look="link" onclick={() => onmember(each)} />
          <span class="count-bar">
            <span style:width={`${(75 * suspicions) / most}%`}></span>{wholeText(suspicions)}
          </span>
          <span class="quiet">
            {failures === 0 ? "" : t`${wholeText(failures)} ${failures}{failure|failures}`}
          </span>
        </li>
      {/each}
    </ol>
  </section>
{/if}
