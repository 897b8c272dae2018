<script lang="ts" generics="Row extends { readonly name: string }, Column extends MatrixMember">
  /** A table with members as columns, and as rows the members that report on them. */
  import type { Snippet } from "svelte";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import type { MatrixMember } from "./matrix.ts";

  let {
    caption,
    corner,
    rows,
    columns,
    cell,
    aside,
  }: {
    caption: string;
    /** What rows and columns are. */
    corner: string;
    rows: readonly Row[];
    columns: readonly Column[];
    cell: Snippet<[Row, Column]>;
    /** Beside a row's name. */
    aside?: Snippet<[Row]>;
  } = $props();
</script>

<div class="scroll-x">
  <table class="who-whom">
    <caption class="unseen">{caption}</caption>
    <thead>
      <tr>
        <th scope="col" class="corner quiet">{corner}</th>
        {#each columns as { id, name } (id)}
          <th scope="col" class="across">
            <button type="button" class="link" title={name} onclick={() => dashboard.openMember(id)}>
              <span>{name}</span>
            </button>
          </th>
        {/each}
      </tr>
    </thead>
    <tbody>
      {#each rows as row (row.name)}
        <tr>
          <th scope="row">
            {row.name}{#if aside !== undefined}{@render aside(row)}{/if}
          </th>
          {#each columns as column (column.id)}{@render cell(row, column)}{/each}
        </tr>
      {/each}
    </tbody>
  </table>
</div>
