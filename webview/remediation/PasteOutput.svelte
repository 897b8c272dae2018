<script lang="ts">
  /** A form for what agents printed. Without `agents`, the output names its servers itself. */
  import type { ReadingsView } from "../../engine/view/separation/runbookPage.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { runbook, label, agents }: { runbook: string; label: string; agents?: ReadingsView["agents"] } =
    $props();

  let chosen = $state<number | undefined>();
  let text = $state("");

  const obstacle = $derived.by(() => {
    if (text.trim() === "") return t`Paste the output first.`;
    return agents !== undefined && chosen === undefined ? t`Choose the agent that printed it.` : "";
  });

  async function add(): Promise<void> {
    await dashboard.ask("addOutput", { runbook, text, ...(chosen !== undefined && { agent: chosen }) });
    chosen = undefined;
    text = "";
  }
</script>

<div class="paste">
  <label for="paste-text"><Sentence text={label} /></label>
  <textarea id="paste-text" rows="4" spellcheck="false" bind:value={text}></textarea>
  <p class="offers-row">
    {#if agents !== undefined}
      <label>
        {t`Printed just now by`}
        <select bind:value={chosen}>
          {#each agents as { id, name } (id)}<option value={id}>{name}</option>{/each}
        </select>
      </label>
    {/if}
    <Button
      label={t`Add Output`}
      look={agents === undefined ? "primary" : "tool"}
      {obstacle}
      onclick={() => add().catch(dashboard.showError)}
    />
    <span class="quiet">{obstacle}</span>
  </p>
</div>
