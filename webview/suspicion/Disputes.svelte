<script lang="ts">
  /** The members about which the asked members disagree, and who reports which state. */
  import { beliefsOf } from "../../engine/view/members/beliefs.ts";
  import { listed } from "../../engine/view/text/formatting.ts";
  import { isDisputed } from "../../engine/view/members/role.ts";
  import { shownName, type PoolView } from "../../engine/view/pool/poolView.ts";
  import Button from "../controls/Button.svelte";
  import StateBadge from "../controls/StateBadge.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  let { view }: { view: PoolView } = $props();

  const SHOWN_MAX = 10;
  const disputed = $derived.by(() => {
    const pool = view;
    const { filter } = dashboard.filter;
    return [...Array(pool.count).keys()].filter((id) => isDisputed(pool, id) && filter.matches(pool, id));
  });
</script>

{#if disputed.length > 0}
  <section class="card" aria-label={t`Differing views`}>
    <h2>{t`Differing views`}</h2>
    <p class="quiet">
      {t`Answers are some seconds apart, so a member that just changed can differ for a moment. If two groups
      keep contradicting each other, the network between them is partitioned.`}
    </p>
    {#each disputed.slice(0, SHOWN_MAX) as id (id)}
      {const beliefs = $derived(beliefsOf(view, id))}
      <p class="key">
        <Button label={shownName(view, id)} look="link" onclick={() => dashboard.openMember(id)} />
        {#each new Set(beliefs.map(({ state }) => state)) as state (state)}
          {const who = $derived(
            listed(beliefs.filter((belief) => belief.state === state).map(({ by }) => by)),
          )}
          <span>
            {#if state === "unknown"}
              {t`not listed by ${who}`}
            {:else}
              <StateBadge {state} /> {t`as seen by ${who}`}
            {/if}
          </span>
        {/each}
      </p>
    {/each}
    {#if disputed.length > SHOWN_MAX}
      <Button
        label={t`All ${disputed.length} Disputed Members`}
        look="link"
        onclick={() => dashboard.showMembers("is:disputed")}
      />
    {/if}
  </section>
{/if}
