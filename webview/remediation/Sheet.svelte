<script lang="ts">
  /**
   * Shows all firewall rules and commands, by where they run. The plain rule stands first. If a script applies it, Copy
   * gives the script, which is folded.
   */
  import type { Snippet } from "svelte";
  import type { LeaveMark } from "../../engine/view/report/leaveMark.ts";
  import type { PathMark } from "../../engine/view/report/pathMark.ts";
  import type { CommandGroup, CommandSheet } from "../../engine/view/separation/commandSheet.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  interface Props {
    sheet: Partial<CommandSheet>;
    /** Whether the commands have worked. */
    mark?: PathMark | LeaveMark | undefined;
    /** Controls that change the commands, such as the firewall's format. */
    choices?: Snippet;
    /** More buttons beside Copy. */
    buttons?: Snippet<[CommandGroup]>;
    oncopy?: () => void;
    /** Applies a force-leave to a test cluster. It takes the place of Copy, since a shell may name a real agent. */
    onapply?: ((forceLeave: NonNullable<CommandGroup["forceLeave"]>) => void) | undefined;
  }
  let { sheet, mark, choices, buttons, oncopy, onapply }: Props = $props();

  const SIGNS = { closed: "◌", recovering: "◌", waiting: "◌", unknown: "?", open: "✓", done: "✓" } as const;

  const { summary = "", table, warnings = [], groups = [], notes = [] } = $derived(sheet);
  let copied = $state("");

  function copy(text: string): void {
    copied = text;
    dashboard.copy(text);
    oncopy?.();
  }

  function copyLabel({ file, plain }: CommandGroup): string {
    if (file !== undefined) return t`Copy ${file}`;
    return plain === undefined ? t`Copy` : t`Copy Script`;
  }
</script>

{#snippet copyButton(label: string, where: string, lines: readonly string[])}
  {const text = $derived(lines.join("\n"))}
  {const shown = $derived(copied === text ? t`Copied` : label)}
  <Button
    label={shown}
    look="tool"
    class="copy"
    aria-label={`${shown}: ${where || lines[0]}`}
    onclick={() => copy(text)}
  />
{/snippet}

{#snippet commands(group: CommandGroup)}
  {const { where, lines, plain, undo, forceLeave } = $derived(group)}
  <div class={["command-box", { "has-script": plain !== undefined }]}>
    <div class="plain">
      {#each plain ?? [{ place: "", lines }] as each, at (at)}
        <div>
          {#if each.place !== ""}<p class="quiet">{each.place}</p>{/if}
          <!-- svelte-ignore a11y_no_noninteractive_tabindex (long rules scroll) -->
          <pre tabindex={plain === undefined ? undefined : 0}>{each.lines.join("\n")}</pre>
        </div>
      {/each}
    </div>
    <div class="offers-row">
      {#if forceLeave !== undefined && onapply !== undefined}
        <Button
          label={t`Apply to Test Cluster`}
          look="tool"
          class="is-primary"
          onclick={() => onapply(forceLeave)}
        />
      {:else}
        {@render copyButton(copyLabel(group), where, lines)}
      {/if}
      {@render buttons?.(group)}
    </div>
  </div>
  {#if plain !== undefined}
    <details class="script">
      <summary>{t`The script that applies this safely`}</summary>
      <pre>{lines.join("\n")}</pre>
    </details>
  {/if}
  {#if undo !== undefined}
    <details class="undo">
      <summary>{t`Undo`}</summary>
      <pre>{undo.join("\n")}</pre>
      {@render copyButton(t`Copy Undo`, where, undo)}
    </details>
  {/if}
{/snippet}

<div class="command-sheet">
  {#if mark !== undefined}
    <p class="sheet-mark is-{mark.state}" role="status">{SIGNS[mark.state]} {mark.text}</p>
  {/if}
  {#each warnings as text, at (at)}
    <p class="outage">⚠ <Sentence {text} /></p>
  {/each}
  {#if choices !== undefined}<div class="sheet-choices">{@render choices()}</div>{/if}
  {#if summary !== ""}
    <p><Sentence text={summary} /></p>
  {/if}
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
  {#each groups as group, at (at)}
    {#if group.isFallback}
      <details class="command-group">
        <summary>{group.where}</summary>
        {@render commands(group)}
      </details>
    {:else}
      <div class="command-group">
        {#if group.where !== ""}<p class="hosts">{group.where}</p>{/if}
        {@render commands(group)}
      </div>
    {/if}
  {/each}
  {#each notes as text, at (at)}
    <p class="quiet"><Sentence {text} /></p>
  {/each}
</div>
