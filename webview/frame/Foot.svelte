<script lang="ts">
  /** The cluster's members, counted by the marks that they have in the picture. */
  import type { WholeCluster } from "../../engine/view/cluster/wholeCluster.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { footText } from "./footText.ts";

  let { whole }: { whole: WholeCluster } = $props();
</script>

<footer class="foot">
  <span>{footText(whole, dashboard.report)}</span>
  {#if whole.own.info.attach === "api"}<span class="quiet">{t`an API doesn't report suspicions`}</span>{/if}
</footer>
