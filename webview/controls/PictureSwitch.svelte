<script lang="ts">
  /** Switches all pages between pictures and the tables that say the same. */
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import Button from "./Button.svelte";

  const { picture } = dashboard;
</script>

<Button
  label={picture.isTable ? t`Show as Picture` : t`Show as Table`}
  look="tool"
  onclick={() => picture.toggle()}
/>
