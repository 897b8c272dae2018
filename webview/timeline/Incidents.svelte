<script lang="ts">
  /** The incidents as a table, newest first, with the elections and the times that weren't watched. */
  import { entryText } from "../../engine/incidents/journal.ts";
  import { alertedText } from "../../engine/incidents/past/pastWords.ts";
  import { gapsWithin, type ClusterPast } from "../../engine/incidents/past/readJournal.ts";
  import { escapeControlChars, wholeText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import Table from "../controls/Table.svelte";
  import { t, textOf } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { shortTime } from "../wall/texts.ts";
  import { lastedText, phaseLines } from "./incidentWords.ts";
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

<section class="card incidents" aria-label={t`Incidents`}>
  <h2>{t`Incidents`}</h2>
  {#if rows.length === 0}
    <p class="quiet">{t`None was seen in this time.`}</p>
  {:else}
    <Table
      caption={t`Incidents, newest first`}
      heads={[t`Began`, t`Severity`, t`What`, t`Lasted`, t`Alerted`]}
    >
      {#each rows as row, at (at)}
        <tr class={{ "is-open": "phases" in row && row.toMs === undefined }}>
          <td class="quiet">{shortTime(row.fromMs, past.toMs)}</td>
          {#if "phases" in row}
            <td><Severity level={row.level} /></td>
            <td class="what">
              <Button
                label={escapeControlChars(textOf(row.title))}
                look="link"
                onclick={() => dashboard.goTo("timeline", { incident: row.id })}
              />
              {#each phaseLines(row) as line, index (index)}
                <p class="quiet">{escapeControlChars(line)}</p>
              {/each}
            </td>
            <td class="lasted">{lastedText(row, past.toMs)}</td>
            <td class="quiet alerted">{textOf(alertedText(row)) || t`no`}</td>
          {:else}
            <td></td>
            <td class="quiet what" colspan="3">{escapeControlChars(textOf(entryText(row)))}</td>
          {/if}
        </tr>
      {/each}
    </Table>
  {/if}
  {#if older > 0}<Button label={t`Show Older (${wholeText(older)})`} onclick={() => (most += 100)} />{/if}
</section>
