<script lang="ts">
  /** Round trips between datacenters, and the members that are farthest from their own datacenter. */
  import type { PoolView } from "../../engine/view/view.ts";
  import { wholeText } from "../../engine/view/formatting.ts";
  import Button from "../controls/Button.svelte";
  import HowToRead from "../controls/HowToRead.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { datacenterText, rttText } from "../words.ts";
  import { roundTrips } from "./roundTrips.ts";

  let { view }: { view: PoolView } = $props();

  const trips = $derived(roundTrips(view));
</script>

{#if trips.known < 2}
  <div class="notice">
    <p>{t`No coordinates are known for this pool.`}</p>
    <p class="quiet">
      {view.info.attach === "shadow"
        ? t`Members share coordinates with each other, not with a guest. To see them, observe the pool through a Consul agent's API.`
        : t`Serf members estimate their coordinates from pings. That takes about a minute, and can be turned off.`}
    </p>
  </div>
{:else}
  <section class="card" aria-label={t`Round-trip times between datacenters`}>
    <h2>{t`Between datacenters`} <span class="quiet">{t`estimated median round-trip time`}</span></h2>
    <div class="scroll-x">
      <table class="plain numbers">
        <thead>
          <tr>
            <td></td>{#each trips.datacenters as to (to)}<th scope="col">{datacenterText(to)}</th>{/each}
          </tr>
        </thead>
        <tbody>
          {#each trips.datacenters as from (from)}
            <tr>
              <th scope="row">{datacenterText(from)}</th>
              {#each trips.datacenters as to (to)}<td>{rttText(trips.median(from, to))}</td>{/each}
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
  </section>
  <section class="card" aria-label={t`Members far from their datacenter`}>
    <h2>{t`Farthest from their own datacenter`}</h2>
    <table class="plain numbers">
      <tbody>
        {#each trips.far as { id, name, ms } (id)}
          <tr>
            <th scope="row"><Button label={name} look="link" onclick={() => dashboard.openMember(id)} /></th>
            <td>{rttText(ms)}</td>
          </tr>
        {/each}
      </tbody>
    </table>
    <HowToRead>
      {t`Estimated from the network coordinates of ${wholeText(trips.known)} members. A member that is far
      from all others is slow, or not where its datacenter is.`}
    </HowToRead>
  </section>
{/if}
