<script lang="ts">
  /** The Topology page: who bridges what? Hulls are datacenters, lines are edges. A table says the same. */
  import type { PoolView } from "../../engine/view/view.ts";
  import { isAlarm, isOver } from "../../engine/view/poolStatus.ts";
  import Button from "../controls/Button.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import Choices from "../controls/Choices.svelte";
  import HowToRead from "../controls/HowToRead.svelte";
  import PictureSwitch from "../controls/PictureSwitch.svelte";
  import { t } from "../l10n.ts";
  import { gridBlocks } from "../overview/stateGrid.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import BridgeLine from "../topology/BridgeLine.svelte";
  import { bridgeSentence, bridgesOf, hullOf } from "../topology/bridges.ts";
  import EdgeTable from "../topology/EdgeTable.svelte";
  import Hull from "../topology/Hull.svelte";
  import Mesh from "../topology/Mesh.svelte";
  import RoundTripMap from "../topology/RoundTripMap.svelte";
  import RoundTripTable from "../topology/RoundTripTable.svelte";
  import { CERTAINTY_LABELS, datacenterText } from "../words.ts";

  let { view }: { view: PoolView } = $props();

  /** With more unexpected bridges than this, their evidence is closed at first. */
  const OPEN_MAX = 2;

  const MODES = { bridges: t`Links`, trips: t`Round-Trip Times` } as const;
  let mode = $state<keyof typeof MODES>("bridges");
  const isTable = $derived(dashboard.picture.isTable);
  const bridges = $derived(bridgesOf(view));
  const unexpected = $derived(bridges.filter(({ edge }) => !edge.expected));
  const blocks = $derived(gridBlocks(view));
  const areTripsKnown = $derived(view.coordinates.size > 1);
  /** Two pools with one datacenter name have no link between datacenters. */
  const merge = $derived(view.findings.find((finding) => isAlarm(finding) && !isOver(view, finding)));
  const isMesh = $derived(view.info.poolType === "wan");
  /** The pool's own datacenter: every edge of a LAN pool begins there. */
  const own = $derived(view.edges[0]?.from ?? blocks[0]?.datacenter ?? "");
  const summary = $derived(
    view.edges.length === 1
      ? t`${blocks.length} datacenters, 1 link between them, ${unexpected.length} unexpected`
      : t`${blocks.length} datacenters, ${view.edges.length} links between them, ${unexpected.length} unexpected`,
  );
</script>

<div class="topology-page">
  <div class="verdict">
    <Choices label={t`View`} choices={MODES} bind:chosen={mode} />
    {#if mode === "trips" && areTripsKnown}<PictureSwitch />{/if}
  </div>
  {#if mode === "trips"}
    <div class="round-trips">
      {#if areTripsKnown && !isTable}<RoundTripMap {view} />{/if}
      <div class="column"><RoundTripTable {view} /></div>
    </div>
  {:else}
    <div class="verdict">
      {#if unexpected.length > 0}
        <ul>
          {#each unexpected as bridge (bridge.edge.id)}
            <li><span class="foreign" aria-hidden="true">⚠</span> {bridgeSentence(bridge)}</li>
          {/each}
        </ul>
      {:else if merge !== undefined}
        <p>
          <span class="certainty certainty-{merge.certainty}">{CERTAINTY_LABELS[merge.certainty]}</span>
          <Sentence text={merge.sentence} />
          <Button
            label={t`Start Unmix Runbook…`}
            class="remedy"
            onclick={() => dashboard.send("startRunbook", {})}
          />
        </p>
      {:else if view.edges.length > 0}
        <p class="quiet">
          {view.edges.length === 1
            ? t`1 link between ${blocks.length} datacenters. It is expected, because servers share the WAN pool.`
            : t`${view.edges.length} links between ${blocks.length} datacenters. All are expected, because servers share the WAN pool.`}
        </p>
      {:else}
        <p class="quiet">
          {blocks.length === 1
            ? t`No links between datacenters. Every member reports ${datacenterText(blocks[0]?.datacenter ?? "")}.`
            : t`No unexpected links between datacenters.`}
        </p>
      {/if}
      {#if bridges.length > 0}
        <PictureSwitch />
      {/if}
    </div>
    {#if isTable && bridges.length > 0}
      <EdgeTable {bridges} />
    {:else if isMesh && bridges.length > 0}
      <Mesh {view} {summary} />
      {#each unexpected as bridge (bridge.edge.id)}
        <BridgeLine {bridge} isOpen={unexpected.length <= OPEN_MAX} {view} />
      {/each}
    {:else}
      <div class="bridges" class:has-bridges={bridges.length > 0}>
        <div class="own">
          {#each blocks.filter(({ datacenter }) => datacenter === own) as block (block.datacenter)}
            <Hull {view} block={hullOf(view, block)} />
          {/each}
        </div>
        <div class="others">
          {#each bridges as bridge (bridge.edge.id)}
            <div class="crossing">
              <BridgeLine {bridge} isOpen={unexpected.length <= OPEN_MAX} {view} />
              {#each blocks.filter(({ datacenter }) => datacenter === bridge.edge.to) as block (block.datacenter)}
                <Hull {view} block={hullOf(view, block, bridge.edge)} />
              {/each}
            </div>
          {/each}
          {#each blocks.filter(({ datacenter }) => datacenter !== own && !view.edges.some(({ to }) => to === datacenter)) as block (block.datacenter)}
            <Hull {view} {block} />
          {/each}
        </div>
      </div>
    {/if}
    <HowToRead>
      {t`Each shape is a datacenter. A line shows members that are in another datacenter's pool. A LAN pool
      should have no lines. In a WAN pool, thin lines between servers are expected.`}
    </HowToRead>
  {/if}
</div>
