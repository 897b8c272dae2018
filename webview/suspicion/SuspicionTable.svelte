<script lang="ts">
  /** Each accused member with its accusers, and since when they accuse it. */
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import { clockText, durationText, wholeText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import Table from "../controls/Table.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import type { AccusedRow } from "./suspicions.ts";

  let { view, rows }: { view: PoolView; rows: readonly AccusedRow[] } = $props();

  /** The most accusers that are named. */
  const NAMED_MAX = 12;
  /** Rows at once; more are shown when asked for. */
  const ROWS = 40;
  let most = $state(ROWS);
</script>

<Table heads={[t`Suspected member`, t`Suspected for`, t`Suspected by, since`]}>
  {#each rows.slice(0, most) as row (row.accused)}
    <tr>
      <th scope="row">
        <Button label={row.name} look="link" onclick={() => dashboard.openMember(row.accused)} />
      </th>
      <td>{durationText(view.atMs - row.sinceMs)}</td>
      <td>
        {#each row.accusers.slice(0, NAMED_MAX) as { id, name, sinceMs } (id)}
          <span class="chip">{name} <span class="quiet">{clockText(sinceMs)}</span></span>
        {:else}
          <span class="quiet">{t`unknown`}</span>
        {/each}
        {row.accusers.length > NAMED_MAX ? t`and ${row.accusers.length - NAMED_MAX} more` : ""}
      </td>
    </tr>
  {/each}
</Table>
{#if rows.length > most}
  <Button label={t`Show More (${wholeText(rows.length - most)})`} onclick={() => (most += 4 * ROWS)} />
{/if}
