<script lang="ts">
  /** The groups that the members fall into. If two could each be a cluster, a button for each answer. */
  import type { CensusGroup, CensusQuestion } from "../../engine/view/census.ts";
  import Button from "../controls/Button.svelte";
  import { t, textOf } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { groups, question }: { groups: readonly CensusGroup[]; question: CensusQuestion | undefined } =
    $props();
</script>

<section aria-label={t`Groups of members`} class="card">
  <h2>{t`Groups of members`}</h2>
  <table class="legend">
    <tbody>
      {#each groups as { selector, label, description } (selector)}
        <tr>
          <td>{textOf(label)}</td>
          <td class="quiet">{textOf(description)}</td>
        </tr>
      {/each}
    </tbody>
  </table>
  {#if question !== undefined}
    <p>{textOf(question.sentence)}</p>
    <Button
      label={t`They Are Meant to Be One Pool`}
      onclick={() => dashboard.send("sayOnePool", { finding: question.id, isMeant: true })}
    />
    <Button label={t`Separate Them…`} onclick={() => dashboard.send("startRunbook", {})} />
  {/if}
</section>
