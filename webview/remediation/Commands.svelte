<script lang="ts">
  /** The commands of one action: where to run them, the plain rules, their files, and their lines. */
  import type { CommandsView } from "../../engine/view/separation/runbookPage.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import CommandLines from "./CommandLines.svelte";
  import Sheet from "./Sheet.svelte";

  let { runbook, commands }: { runbook: string; commands: CommandsView } = $props();

  const { id, action, title, where, files, script, lines, afterwards, notes } = $derived(commands);
</script>

{#snippet fileButtons()}
  <Button
    label={t`Save in Workspace`}
    look="tool"
    onclick={() => dashboard.send("saveRunbookFiles", { runbook, commands: id })}
  />
  {#each files as file (file)}
    <Button
      label={file}
      look="link"
      class="file"
      onclick={() => dashboard.send("openRunbookFile", { runbook, commands: id, file })}
    />
  {/each}
{/snippet}

<section class="commands" aria-label={title || t`Commands`}>
  {#if title !== ""}<h3>{title}</h3>{/if}
  {#if where !== ""}<p class="where">{where}</p>{/if}
  {#if commands.canPractice && dashboard.cluster !== undefined}
    <Button
      label={t`Apply to Test Cluster`}
      onclick={() => dashboard.send("practice", { runbook, action })}
    />
  {/if}
  {#if script !== undefined}
    <Sheet sheet={{ groups: [script] }} buttons={fileButtons} />
  {:else if files.length > 0}
    <p class="offers-row">{@render fileButtons()}</p>
  {/if}
  <CommandLines {runbook} {lines} />
  {#if afterwards !== undefined}
    <p>
      <strong><Sentence text={afterwards.check} /></strong>
    </p>
    <CommandLines {runbook} lines={afterwards.lines} />
  {/if}
  {#if notes.length > 0}
    <ul>
      {#each notes as note (note)}
        <li><Sentence text={note} /></li>
      {/each}
    </ul>
  {/if}
</section>
