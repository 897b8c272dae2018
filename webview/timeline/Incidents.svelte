<script lang="ts">
  /** The incidents as a table, newest first, with the elections and the times that weren't watched. */
  import { entryText } from "../../engine/incidents/journal.ts";
  import { alertedText, phaseText } from "../../engine/incidents/past/pastWords.ts";
  import { gapsWithin, type ClusterPast } from "../../engine/incidents/past/readJournal.ts";
  import { escapeControlChars, momentText, wholeText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import Table from "../controls/Table.svelte";
  import { t, textOf } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import Severity from "./Severity.svelte";

  let { past }: { past: ClusterPast } = $props();

  /** This many of each kind are shown at first, and all that go on. */
  let most = $state(10);
  const notes = $derived([...past.notes, ...gapsWithin(past)].sort((a, b) => a.fromMs - b.fromMs));
  const { incidents } = $derived(past);
  const rows = $derived(
    [
      ...incidents.filter(({ toMs }, at) => toMs === undefined || at >= incidents.length - most),
      ...notes.slice(-most),
    ].sort((a, b) => b.fromMs - a.fromMs),
  );
  const older = $derived(incidents.length + notes.length - rows.length);
</script>

{#if rows.length > 0}
  <section class="incidents" aria-label={t`Incidents`}>
    <h2>{t`Incidents`}</h2>
    <Table caption={t`Incidents, newest first`} heads={[t`Began`, t`What`, t`Alerted`]}>
      {#each rows as row, at (at)}
        <tr>
          <td class="quiet">{momentText(row.fromMs, dashboard.nowMs)}</td>
          {#if "phases" in row}
            {const [first, ...later] = $derived(row.phases)}
            <td class={{ "is-open": row.toMs === undefined }}>
              <Severity level={row.level} />
              <Button
                label={escapeControlChars(textOf(phaseText(first)))}
                look="link"
                onclick={() => dashboard.goTo("timeline", { incident: row.id })}
              />
              {#each later as phase, index (index)}
                <span class="phase">{escapeControlChars(t`then ${phaseText(phase)}`)}</span>
              {/each}
            </td>
            <td class="quiet">{textOf(alertedText(row))}</td>
          {:else}
            <td class="quiet note" colspan="2">{escapeControlChars(textOf(entryText(row)))}</td>
          {/if}
        </tr>
      {/each}
    </Table>
    {#if older > 0}<Button label={t`Show Older (${wholeText(older)})`} onclick={() => (most += 100)} />{/if}
  </section>
{/if}
