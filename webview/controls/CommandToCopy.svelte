<script lang="ts">
  /** One line for a terminal. A past moment's command may be outdated, so it has no button. */
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import Button from "./Button.svelte";

  let { line }: { line: string } = $props();
</script>

<p class="step-command">
  <code>{line}</code>
  {#if dashboard.pool.isLive}
    <Button label={t`Copy`} look="tool" aria-label={t`Copy ${line}`} onclick={() => dashboard.copy(line)} />
  {/if}
</p>
