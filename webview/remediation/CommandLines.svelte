<script lang="ts">
  /**
   * One block of shell for each group of hosts. Lines that may run only after a check, such as `confirm` after
   * `apply`, are never in the same block: one paste would defeat the timer that ends a lockout.
   */
  import { commandBlocks } from "../../engine/view/separation/runbookPage.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { runbook, lines }: { runbook: string; lines: readonly string[] } = $props();
</script>

<ol class="command-lines">
  {#each commandBlocks(lines) as block, index (index)}
    {@const line = block.lines.join("; ")}
    {#if block.hosts !== ""}<li class="hosts">{block.hosts}</li>{/if}
    <li>
      <code>{block.lines.join("\n")}</code>
      <span class="line-buttons">
        <Button
          label={t`Copy`}
          look="tool"
          aria-label={t`Copy ${line}`}
          onclick={() => dashboard.copy(block.lines.join("\n"))}
        />
        <Button
          label={t`Put into Terminal`}
          look="tool"
          aria-label={t`Put into terminal: ${line}`}
          title={t`Types the commands into the terminal that you used last. You press Enter.`}
          onclick={() => dashboard.send("typeCommand", { runbook, line })}
        />
      </span>
    </li>
  {/each}
</ol>
