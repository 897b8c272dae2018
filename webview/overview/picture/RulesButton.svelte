<script lang="ts">
  /**
   * Offers firewall rules that block the traffic between two groups of members, which the dashboard's diagram shows as
   * a link. A click calls `onrules`.
   * - If the groups are two pools that have merged by mistake, the button is "Block Traffic…", or "How to Separate" if
   *   rules are unsafe or unsuitable.
   * - A WAN link between federated datacenters is usually intended, so there the offer is tucked into a menu.
   * - While the dashboard shows a past moment, nothing is offered.
   */
  import { offersRules } from "../../../engine/view/separation/safeRemedies.ts";
  import Button from "../../controls/Button.svelte";
  import MoreMenu from "../../controls/MoreMenu.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../../vscodeApi.ts";
  import { endsText, isFederation, type GroupLink } from "./links.ts";
  import { isOwn } from "./open.ts";

  let { link, onrules }: { link: GroupLink; onrules: (link: GroupLink) => void } = $props();

  const { whole, pool } = $derived(dashboard);
</script>

{#if pool.isLive && link.kind === "merge" && (!IS_BROWSER || isOwn(link.to.view))}
  <Button
    label={offersRules(link.to.view, link.finding) ? t`Block Traffic…` : t`How to Separate`}
    look="tool"
    onclick={() => onrules(link)}
  />
{:else if pool.isLive && !IS_BROWSER && whole !== undefined && isFederation(link, whole)}
  <MoreMenu
    label={t`More actions for this link`}
    actions={[{ label: t`Block Traffic on ${endsText(link)}`, run: () => onrules(link) }]}
  />
{/if}
