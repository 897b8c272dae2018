<script lang="ts">
  /** One datacenter: draws its members one by one if there is room, and otherwise counts them by state. */
  import { isInFinding } from "../../engine/view/role.ts";
  import { memberName, stateOf, type PoolView } from "../../engine/view/view.ts";
  import { wholeText } from "../../engine/view/formatting.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import type { GridBlock } from "../overview/stateGrid.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { countText, datacenterText, STATE_SHAPES, STATE_WORDS } from "../words.ts";
  import { DRAWN_MAX, hullGroups, statesOf } from "./bridges.ts";

  let { view, block }: { view: PoolView; block: GridBlock } = $props();

  const groups = $derived(hullGroups(view, block));
  const NAMED_MAX = 3;
  /** Another datacenter is marked as a whole. */
  const found = $derived(block.isForeign ? [] : block.ids.filter((id) => isInFinding(view, id)));
  const foundNames = $derived(
    found
      .slice(0, NAMED_MAX)
      .map((id) => memberName(view, id))
      .join(", "),
  );
</script>

<section class="hull" class:is-foreign={block.isForeign} aria-label={datacenterText(block.datacenter)}>
  <h3>
    {#if block.isForeign}<span class="foreign" title={t`Another datacenter, which shouldn't be in this pool`}>
        ⚠
      </span>{/if}
    <Button
      label={datacenterText(block.datacenter)}
      look="link"
      title={t`Show ${datacenterText(block.datacenter)} in Members`}
      onclick={() => dashboard.showMembers(block.datacenter === "" ? "" : `dc:"${block.datacenter}"`)}
    />
    <span class="quiet">{countText(block.ids.length, "member")}</span>
  </h3>
  {#if found.length > 0}
    <p class="foreign">
      {t`⚠ Named by a finding: ${foundNames}`}
      {found.length > NAMED_MAX ? t`and ${found.length - NAMED_MAX} more` : ""}
    </p>
  {/if}
  {#each groups as { label, ids } (label)}
    {@const states = statesOf(view, ids)}
    <div class="hull-group">
      <span class="quiet">{label}</span>
      {#if ids.length <= DRAWN_MAX}
        <span
          class="shapes"
          role="img"
          aria-label={states.map(({ state, count }) => `${count} ${STATE_WORDS[state]}`).join(", ")}
        >
          {#each ids as id (id)}{@const state = stateOf(view.columns.state[id])}<span class="state-{state}">
              <span class="shape">{STATE_SHAPES[state]}</span>
            </span>{/each}
        </span>
      {:else}
        <span class="shapes">
          {#each states as { state, count } (state)}<span class="state-{state}">
              <span class="shape" aria-hidden="true">{STATE_SHAPES[state]}</span>{wholeText(count)}
              {STATE_WORDS[state]}
            </span>{/each}
        </span>
      {/if}
    </div>
  {/each}
</section>
