<script lang="ts">
  /** The button beside a problem that a bastion may solve. */
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { look }: { look: "link" | "secondary" } = $props();
</script>

<Button
  label={t`Connect Through SSH…`}
  {look}
  onclick={() => dashboard.send("poolCommand", { command: "connectVia" })}
/>
