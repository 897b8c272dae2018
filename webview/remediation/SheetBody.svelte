<script lang="ts">
  /** The commands of a sheet, by where they run, with what to know before and after. */
  import type { CommandGroup, CommandSheet } from "../../engine/view/separation/commandSheet.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { listed, t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  interface Props {
    sheet: CommandSheet;
    /** Applies a force-leave to a test cluster. */
    onapply?: ((forceLeave: NonNullable<CommandGroup["forceLeave"]>) => void) | undefined;
  }
  let { sheet, onapply }: Props = $props();

  const { table, warnings, groups, notes } = $derived(sheet);
  let copied = $state("");
</script>

{#snippet copyButton(label: string, where: string, lines: readonly string[])}
  {@const text = lines.join("\n")}
  {@const shown = copied === text ? t`Copied` : label}
  <Button
    label={shown}
    look="tool"
    aria-label={`${shown}: ${where}`}
    onclick={() => dashboard.copy((copied = text))}
  />
{/snippet}

{#snippet commands({ where, lines, undo, checkLength = 0 }: CommandGroup)}
  {@const at = lines.length - checkLength}
  <pre>{lines.slice(0, at).join("\n")}<span class="quiet">{["", ...lines.slice(at)].join("\n")}</span></pre>
  {#if undo !== undefined}
    <details>
      <summary>{t`Undo`}</summary>
      <pre>{undo.join("\n")}</pre>
      {@render copyButton(t`Copy Undo`, where, undo)}
    </details>
  {/if}
{/snippet}

{#if table !== undefined}
  <table>
    <thead>
      <tr>
        {#each table.head as name (name)}<th>{name}</th>{/each}
      </tr>
    </thead>
    <tbody>
      {#each table.rows as cells, row (row)}
        <tr>
          {#each cells as cell, column (column)}<td>{cell}</td>{/each}
        </tr>
      {/each}
    </tbody>
  </table>
{/if}
{#each warnings as text, at (at)}<p>⚠ <Sentence {text} /></p>{/each}
{#each groups as group, at (at)}
  {@const { forceLeave } = group}
  {#if forceLeave !== undefined && onapply !== undefined}
    <section class="command-group">
      <header>
        <h3>{group.where}</h3>
        <Button
          label={t`Force-Leave ${listed(forceLeave.members)}`}
          look="tool"
          class="is-primary"
          onclick={() => onapply(forceLeave)}
        />
      </header>
    </section>
  {:else if group.isFallback}
    <details class="command-group">
      <summary>{group.where}</summary>
      {@render copyButton(t`Copy`, group.where, group.lines)}
      {@render commands(group)}
    </details>
  {:else}
    <section class="command-group">
      <header>
        <h3>{group.where}</h3>
        {@render copyButton(t`Copy`, group.where, group.lines)}
      </header>
      {@render commands(group)}
    </section>
  {/if}
{/each}
{#each notes as text, at (at)}<p class="quiet"><Sentence {text} /></p>{/each}
