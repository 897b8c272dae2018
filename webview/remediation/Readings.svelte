<script lang="ts">
  /** What was read of each agent and how long ago, and a form for the output of agents that can't be reached. */
  import type { ReadingsView, RunbookView } from "../../engine/view/separation/runbookPage.ts";
  import Sentence from "../controls/Sentence.svelte";
  import Table from "../controls/Table.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import PasteOutput from "./PasteOutput.svelte";
  import { ageText, readingsSummary } from "./progress.ts";

  let { runbook, readings }: { runbook: RunbookView; readings: ReadingsView } = $props();

  const hasRaft = $derived(readings.raft.of > 0);
</script>

<details class="readings">
  <summary>{t`What was read: ${readingsSummary(readings, dashboard.runbookNowMs)}`}</summary>
  {#if runbook.through !== ""}<p class="quiet">{runbook.through}</p>{/if}
  <Table
    caption={t`The latest reading of each agent`}
    heads={[t`Agent`, t`Side`, t`Member list`, ...(hasRaft ? [t`Raft`] : [])]}
  >
    {#each readings.agents as { id, name, side, listAtMs, raftAtMs, problem } (id)}
      <tr>
        <th scope="row">{name}</th>
        <td>{side}</td>
        <td>{ageText(listAtMs, dashboard.runbookNowMs)}</td>
        {#if hasRaft}
          <td>
            {raftAtMs === undefined ? "–" : ageText(raftAtMs, dashboard.runbookNowMs)}
            <span class="quiet"><Sentence text={problem} /></span>
          </td>
        {/if}
      </tr>
    {/each}
  </Table>
  <PasteOutput
    runbook={runbook.id}
    label={t`Paste the output of ${readings.commands}:`}
    agents={readings.agents}
  />
</details>
