<script lang="ts">
  /**
   * The details panel, which floats over a corner of the page. It shows what the user has clicked: a member, a card (the box of a
   * datacenter, or of a part of one), or a link between two cards. `selection.part` is the key of the selected card or
   * link, and `details.ts` computes its texts.
   *
   * For a failed client, the panel offers a force-leave, provided that the failure is its only problem and nothing
   * suggests that two pools have merged by mistake. `onrules` is called when the user asks for firewall rules that
   * block a link.
   */
  import type { Snippet } from "svelte";
  import { isServer } from "../../../engine/view/members/datacenters.ts";
  import { isListedFailed } from "../../../engine/view/kinds/problemKinds.ts";
  import { rowsNamedBy } from "../../../engine/view/report/places.ts";
  import { suspectedMerge } from "../../../engine/view/report/report.ts";
  import Button from "../../controls/Button.svelte";
  import Details from "../../controls/Details.svelte";
  import Sentence from "../../controls/Sentence.svelte";
  import { t } from "../../l10n.ts";
  import MemberDetails from "../../members/MemberDetails.svelte";
  import ForceLeave from "../../remediation/ForceLeave.svelte";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { cardDetails, linkDetails, type PartDetails } from "./details.ts";
  import Evidence from "../report/Evidence.svelte";
  import { canPing } from "../report/findingActions.ts";
  import type { DrawnGroup } from "./groups.ts";
  import { endsText, type GroupLink } from "./links.ts";
  import { openGroup } from "./open.ts";
  import type { Picture } from "./picture.ts";
  import RulesButton from "./RulesButton.svelte";

  let { picture, onrules }: { picture: Picture; onrules: (link: GroupLink) => void } = $props();

  const { selection } = dashboard;
  const { report } = $derived(dashboard);
  const { whole } = $derived(picture);
  /**
   * The selected member, as an index into the cluster's combined member list; undefined unless exactly one is
   * selected.
   */
  const [row] = $derived(selection.ids.size === 1 ? selection.ids : []);
  const card = $derived(picture.cards.find(({ key }) => key === selection.part));
  const link = $derived(picture.links.find(({ key }) => key === selection.part));

  let panel: HTMLElement;
  let opener: HTMLElement | null = null;

  // If the details were opened with the keyboard, move the focus into them, and give it back when they close.
  $effect(() => {
    if (row === undefined && selection.part === undefined) {
      if (document.hasFocus()) opener?.focus();
      opener = null;
    } else if (!panel.contains(document.activeElement)) {
      opener = document.querySelector(".picture :focus-visible");
      if (opener !== null) panel.querySelector("button")?.focus();
    }
  });
</script>

{#snippet part(
  { reasons = [], facts, accounts, problems }: PartDetails,
  { view }: DrawnGroup,
  action: Snippet,
)}
  {#if reasons.length > 0}
    <h3>{t`Why Lanekeeper thinks so`}</h3>
    <ul>
      {#each reasons as text, at (at)}
        <li><Sentence {text} /></li>
      {/each}
    </ul>
  {/if}
  <dl class="part-facts">
    {#each facts.filter(([, value]) => value !== "") as [name, value] (name)}
      <dt>{name}</dt>
      <dd>{value}</dd>
    {/each}
  </dl>
  {#if accounts.length > 0}
    <h3>{t`As seen by`}</h3>
    <ul>
      {#each accounts as account, at (at)}<li>{account}</li>{/each}
    </ul>
  {/if}
  <Evidence {problems} />
  <div class="offers-row">
    {#if canPing(view)}
      <Button
        label={t`Check Pool Health…`}
        look="tool"
        needsPool
        onclick={() => dashboard.send("poolCommand", { command: "checkHealth", pool: view.info.id })}
      />
    {/if}
    {@render action()}
  </div>
{/snippet}

<div class="selected" bind:this={panel}>
  {#if card !== undefined}
    {#snippet members()}
      <Button label={t`Show Members`} look="tool" onclick={() => openGroup(card)} />
    {/snippet}
    <Details title={card.title}>{@render part(cardDetails(card), card, members)}</Details>
  {:else if link !== undefined}
    {#snippet rules()}<RulesButton {link} {onrules} />{/snippet}
    <Details title={endsText(link)}>{@render part(linkDetails(link), link.to, rules)}</Details>
  {:else if row !== undefined && row < whole.view.count}
    {const place = $derived(whole.placeOf(row))}
    {const problems = $derived(report.problems.filter((each) => rowsNamedBy(each, whole).includes(row)))}
    <MemberDetails {...place}>
      {#if
        !place.view.info.isForwarded &&
        problems.length > 0 &&
        problems.every(isListedFailed) &&
        !isServer(whole.view, row) &&
        suspectedMerge(report) === undefined
      }
        <p>{t`Force-leave a member only if it is gone for good.`}</p>
        <p class="offers-row"><ForceLeave view={place.view} members={[place.id]} /></p>
      {:else}
        <Evidence {problems} />
      {/if}
    </MemberDetails>
  {/if}
</div>
