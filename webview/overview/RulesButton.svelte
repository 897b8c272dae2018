<script lang="ts">
  /** Leads to the firewall rules that would cut a merge or a federation. Other links have none, nor has the past. */
  import { offersRules } from "../../engine/view/remediation.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { endsText, isFederation, type Link } from "./links.ts";

  let { link, look, onrules }: { link: Link; look: "link" | "tool"; onrules: (link: Link) => void } =
    $props();

  const label = $derived.by(() => {
    if (link.kind === "merge")
      return offersRules(link.to.view, link.finding) ? t`Firewall Rules` : t`How to Separate`;
    const { whole } = dashboard;
    return whole && isFederation(link, whole) ? t`Firewall Rules to Block ${endsText(link)}` : "";
  });
</script>

{#if label !== "" && dashboard.pool.isLive}<Button {label} {look} onclick={() => onrules(link)} />{/if}
