<script lang="ts">
  /** The suspicion matrix. A full row suggests an unhealthy reporter, a full column a dead member, a block a partition. */
  import type { PoolView } from "../../engine/view/view.ts";
  import { clockText, durationText } from "../../engine/view/formatting.ts";
  import { t } from "../l10n.ts";
  import { suspicionMatrix, type AccusedRow, type Accuser, type MatrixMember } from "./matrix.ts";
  import MatrixTable from "./MatrixTable.svelte";

  let { view, rows }: { view: PoolView; rows: readonly AccusedRow[] } = $props();

  /** Accusations get stronger with their age, up to this age, ms. */
  const OLD_MS = 30_000;
  const matrix = $derived(suspicionMatrix(rows));
  const columns = $derived(matrix.accused.map((row) => ({ id: row.accused, name: row.name })));

  function shade(sinceMs: number): number {
    return 0.7 + 0.3 * Math.min(1, (view.atMs - sinceMs) / OLD_MS);
  }
</script>

<MatrixTable
  caption={t`Suspicions between members`}
  corner={t`suspected by ↓  suspected →`}
  rows={matrix.accusers}
  {columns}
>
  {#snippet aside({ accuses }: Accuser)}<span class="quiet number">{accuses}</span>{/snippet}
  {#snippet cell(accuser: Accuser, { id, name }: MatrixMember)}
    {@const sinceMs = matrix.sinceMs(accuser.id, id)}
    {#if sinceMs === undefined}
      <td><span class="unseen">{t`no suspicion seen`}</span></td>
    {:else}
      <td title={t`${accuser.name} suspects ${name} since ${clockText(sinceMs)}`}>
        <span class="accusation" style:opacity={shade(sinceMs)} aria-hidden="true">◐</span><span
          class="unseen"
        >
          {t`has suspected it for ${durationText(view.atMs - sinceMs)}`}
        </span>
      </td>
    {/if}
  {/snippet}
</MatrixTable>
{#if matrix.left.accused + matrix.left.accusers > 0}
  <p class="quiet">
    {t`Some members with fewer suspicions aren't shown (suspected: ${matrix.left.accused}, suspecting:
    ${matrix.left.accusers}). The table shows all of them.`}
  </p>
{/if}
