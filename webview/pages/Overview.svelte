<script lang="ts">
  /** The Overview page: is the pool well, and if not, where do I look? */
  import { countStates, isMerge, type PoolView } from "../../engine/view/view.ts";
  import { wholeText } from "../../engine/view/formatting.ts";
  import Button from "../controls/Button.svelte";
  import HowToRead from "../controls/HowToRead.svelte";
  import Later from "../controls/Later.svelte";
  import { passFocus } from "../controls/passFocus.ts";
  import StateBadge from "../controls/StateBadge.svelte";
  import ChartCanvas from "../health/ChartCanvas.svelte";
  import ChartCard from "../health/ChartCard.svelte";
  import { t } from "../l10n.ts";
  import Census from "../overview/Census.svelte";
  import Findings from "../overview/Findings.svelte";
  import { stateHistory, statesChart, troublesChart } from "../overview/history.ts";
  import LatestEvents from "../overview/LatestEvents.svelte";
  import StateGrid from "../overview/StateGrid.svelte";
  import { CHART_STATES } from "../overview/stateGrid.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { STATE_WORDS } from "../words.ts";

  let { view }: { view: PoolView } = $props();

  /** Time span of the charts, ms. */
  const SPAN_MS = 900_000;
  const counts = $derived(countStates(view));
  const troubled = $derived(counts.failed + counts.suspect);
  const summary = $derived(CHART_STATES.map((state) => `${counts[state]} ${STATE_WORDS[state]}`).join(", "));
  const isPartial = $derived(view.problems.some(({ kind }) => kind === "partial"));

  const meant = $derived(dashboard.pools.find(({ id }) => id === view.info.id)?.meant ?? []);
  /** The census's question, until a finding or the user has answered it. */
  const question = $derived(
    view.findings.some(isMerge) || meant.some(({ finding }) => finding === view.census?.question?.id)
      ? undefined
      : view.census?.question,
  );
</script>

<div class="overview-page">
  <section aria-label={t`Findings`} class="card wide">
    <h2>{t`Findings`}</h2>
    {#if view.findings.length === 0}
      <p>
        {#if question !== undefined}
          {t`Can't tell whether pools have merged: see the groups of members below.`}
        {:else if troubled > 0}
          <span class="state-failed"><span class="shape" aria-hidden="true">✕</span></span>
          <Button
            label={troubled === 1
              ? t`1 member has failed or is suspected.`
              : t`${wholeText(troubled)} members have failed or are suspected.`}
            look="link"
            onclick={() => dashboard.showMembers("state:suspect|failed")}
          />
          {t`No other findings in the answers received.`}
        {:else}
          <span class="state-alive"><span class="shape" aria-hidden="true">✔</span></span>
          {t`No findings in the answers received.`}
        {/if}
        {#if isPartial}<span class="quiet">
            {t`The answers are incomplete: hidden members weren't checked.`}
          </span>{/if}
      </p>
    {:else}
      <Later><Findings {view} /></Later>
    {/if}
    {#if ["shadow", "member", "cluster"].includes(view.info.attach)}
      <p class="remedy">
        <Button
          label={t`Check Pool Health…`}
          title={t`Finds blocked links, splits and dropped large packets with extra pings. Asks before it sends.`}
          onclick={() => dashboard.send("poolCommand", { command: "checkHealth" })}
        />
      </p>
    {/if}
    {#each meant as { finding, sides } (finding)}
      <p use:passFocus>
        <span class="quiet">
          {t`You said that ${sides[0] ?? ""} and ${sides[1] ?? ""} are meant to be one pool.`}
        </span>
        <Button
          label={t`Undo`}
          look="tool"
          onclick={() => dashboard.send("sayOnePool", { finding, isMeant: false })}
        />
      </p>
    {/each}
  </section>
  <div class="column">
    <section aria-label={t`State of each member`} class="card">
      <h2>{t`State of each member`}</h2>
      <Later><StateGrid {view} /></Later>
      <HowToRead>
        {t`Each cell is a member, grouped by datacenter. Filled: alive. Half: suspect. Crossed: failed.
      Outline: leaving or left. Hatched: from another datacenter. If a whole block is in trouble, check the
      network first. Click a cell to open the member. Drag to select several; hold Shift to add to the
      selection.`}
      </HowToRead>
    </section>
    {#if view.census !== undefined}
      <Census groups={view.census.groups} {question} />
    {/if}
    <Later><LatestEvents {view} /></Later>
  </div>
  <div class="column">
    <section aria-label={t`Members by state`} class="card">
      <h2>{t`Members by state`}</h2>
      <table class="legend">
        <tbody>
          {#each CHART_STATES as state (state)}
            <tr class:none={counts[state] === 0}>
              <td><StateBadge {state} /></td>
              <td class="number">
                {#if counts[state] === 0}0{:else}
                  <Button
                    label={wholeText(counts[state])}
                    look="link"
                    title={t`Show them in the table`}
                    onclick={() => dashboard.showMembers(`state:${state}`)}
                  />
                {/if}
              </td>
            </tr>
          {/each}
        </tbody>
      </table>
      <Later>
        <ChartCanvas
          chart={statesChart(stateHistory(view, dashboard.pool.log, SPAN_MS))}
          sentence={t`Members by state: ${summary}`}
        />
      </Later>
      <p class="quiet">{t`Members that weren't alive, in the last 15 minutes of observing.`}</p>
    </section>
    <Later><ChartCard chart={troublesChart(view, dashboard.pool.log, SPAN_MS)} hasSwitch /></Later>
  </div>
</div>
