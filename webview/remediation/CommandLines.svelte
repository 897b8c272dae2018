<script lang="ts">
  /**
   * One block of shell for each group of hosts. Lines that may run only after a check, such as `confirm` after
   * `apply`, are never in the same block: one paste would defeat the timer that ends a lockout.
   */
  import { commandBlocks } from "../../engine/view/separation/runbookPage.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import Sheet from "./Sheet.svelte";

  let { runbook, lines }: { runbook: string; lines: readonly string[] } = $props();

  const groups = $derived(commandBlocks(lines).map((block) => ({ where: block.hosts, lines: block.lines })));
</script>

<Sheet sheet={{ groups }}>
  {#snippet buttons(group)}
    {const line = $derived(group.lines.join("; "))}
    <Button
      label={t`Put into Terminal`}
      look="tool"
      aria-label={t`Put into terminal: ${line}`}
      title={t`Types the commands into the terminal that you used last. You press Enter.`}
      onclick={() => dashboard.send("typeCommand", { runbook, line })}
    />
  {/snippet}
</Sheet>
