<script lang="ts">
  /** Commands to copy, by where they run: force-leaves for failed members, or the rules that open the cluster's ports. */
  import { listed } from "../../engine/base/message.ts";
  import { ALLOW_FORMATS, type CommandSheet } from "../../engine/view/commandSheet.ts";
  import Button from "../controls/Button.svelte";
  import Dialog from "../controls/Dialog.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t, textOf } from "../l10n.ts";
  import type { Params, SheetSubject } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { keepState, keptState } from "../vscodeApi.ts";

  let { subject, onclose }: { subject: SheetSubject; onclose: () => void } = $props();

  let format = $state(ALLOW_FORMATS.find((each) => each === keptState().allowFormat) ?? ALLOW_FORMATS[0]);
  let copied = $state("");

  /** The commands are made again when the problems change, since a merge or a split takes them back. */
  const problems = $derived(dashboard.report.problems.map(({ label }) => textOf(label)).join());

  function load(): Promise<CommandSheet> {
    return subject.kind === "cleanUp"
      ? dashboard.ask("cleanUpCommands", subject.members === undefined ? {} : { members: subject.members })
      : dashboard.ask("allowRules", { members: subject.members, format });
  }

  /** The sheet closes when nothing is left to do, and to uncover an error. */
  function apply(forceLeave: Params<"forceLeave">, isLast: boolean): void {
    dashboard.ask("forceLeave", forceLeave).then(
      () => isLast && onclose(),
      (error: unknown) => {
        dashboard.showError(error);
        onclose();
      },
    );
  }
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

<Dialog
  title={subject.kind === "cleanUp" ? t`Clean up failed members` : t`Rules that open the ports`}
  isWide
  {onclose}
>
  {#if subject.kind === "allow"}
    <label>
      {t`Firewall`}
      <select
        bind:value={format}
        onchange={({ currentTarget }) => keepState({ allowFormat: currentTarget.value })}
      >
        {#each ALLOW_FORMATS as each (each)}<option>{each}</option>{/each}
      </select>
    </label>
  {/if}
  {#key problems}
    {#await load() then { summary, table, warnings, groups, notes }}
      <p><Sentence text={summary} /></p>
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
      {#each groups as { where, lines, undo, forceLeave }, at (at)}
        <section class="command-group">
          {#if forceLeave !== undefined && dashboard.cluster !== undefined}
            <header>
              <h3>{where}</h3>
              <Button
                label={t`Force-Leave ${listed(forceLeave.members)}`}
                look="tool"
                class="is-primary"
                onclick={() => apply(forceLeave, groups.length === 1)}
              />
            </header>
          {:else}
            <header>
              <h3>{where}</h3>
              {@render copyButton(t`Copy`, where, lines)}
              {#if undo !== undefined}{@render copyButton(t`Copy Undo`, where, undo)}{/if}
            </header>
            <pre>{lines.join("\n")}</pre>
          {/if}
        </section>
      {/each}
      {#each notes as text, at (at)}<p class="quiet"><Sentence {text} /></p>{/each}
    {:catch error}
      <p class="outage" role="alert">{error instanceof Error ? error.message : String(error)}</p>
    {/await}
  {/key}
</Dialog>
