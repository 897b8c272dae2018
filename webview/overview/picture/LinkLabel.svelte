<script lang="ts">
  /**
   * The label of a link between two groups of members, usually datacenters, in the dashboard's diagram of the cluster
   * or in its table form: "✓ 8 ms", "✕ broken" or "⇄ merged". A click opens the link's details.
   *
   * "Merged" means that two pools which should be separate have joined. That label also has a button for separating
   * them, which calls `onrules` to ask for firewall rules.
   */
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { KIND_SIGNS } from "../signs.ts";
  import { linkText, type GroupLink } from "./links.ts";
  import { roundTripText } from "./roundTrips.ts";
  import RulesButton from "./RulesButton.svelte";

  let { link, onrules }: { link: GroupLink; onrules: (link: GroupLink) => void } = $props();

  const { selection } = dashboard;
</script>

<div class="link-label kind-{link.kind}">
  <button
    type="button"
    class="link-state"
    title={linkText(link)}
    aria-label={linkText(link)}
    aria-expanded={selection.part === link.key}
    onclick={() => selection.choosePart(link.key)}
  >
    <span class="link-sign">{KIND_SIGNS[link.kind]}</span>
    <span class="link-word">
      {link.roundTripMs === undefined ? link.label : roundTripText(link.roundTripMs)}
    </span>
    {#if link.detail !== ""}<span class="link-detail">{link.detail}</span>{/if}
  </button>
  {#if link.kind === "merge"}<RulesButton {link} look="link" {onrules} />{/if}
</div>
