<script lang="ts">
  /** The Members page: who is in the pool, and what is odd about them? */
  import { toChosen } from "../../engine/view/cluster/chosenMembers.ts";
  import { MediaQuery } from "svelte/reactivity";
  import { innerWidth } from "svelte/reactivity/window";
  import { suspectedMerge } from "../../engine/view/report/report.ts";
  import { isRingView } from "../../engine/view/members/ringRoles.ts";
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import Button from "../controls/Button.svelte";
  import Later from "../controls/Later.svelte";
  import { t } from "../l10n.ts";
  import { FIRST_COLUMNS, fitColumns, TABLE_COLUMNS, type ColumnKey } from "../members/columns.ts";
  import MemberDetails from "../members/MemberDetails.svelte";
  import MemberTable from "../members/MemberTable.svelte";
  import { shownIds, sortedBy, sortIds, type Sort } from "../members/order.ts";
  import Toolbar from "../members/Toolbar.svelte";
  import ForceLeave from "../remediation/ForceLeave.svelte";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { keepState, keptState } from "../vscodeApi.ts";
  import { selectedText } from "../words.ts";

  let { view }: { view: PoolView } = $props();

  const SCROLLBAR_PX = 16;

  /** Trouble first, then names. */
  let sorts = $state.raw<readonly Sort[]>([{ key: "state", isDescending: false }]);
  let columnKeys = $state.raw<readonly string[]>(keptState().columns ?? FIRST_COLUMNS);
  const { filter, selection, pool } = dashboard;
  const isRing = $derived(isRingView(view));
  const columns = $derived(
    TABLE_COLUMNS.filter(({ key }) => key === "name" || columnKeys.includes(key)).map((column) =>
      isRing && column.key === "dc" ? { ...column, label: t`Product` } : column,
    ),
  );
  const fitted = $derived(fitColumns(view, columns, (innerWidth.current ?? 0) - SCROLLBAR_PX));
  const isReapedShown = $derived(filter.text.includes("reaped"));
  const findings = $derived(dashboard.findings.map(({ live }) => live.shown));
  const shown = $derived(shownIds({ ...view, findings }, filter.filter, isReapedShown, dashboard.whole));
  const ids = $derived(sortIds(view, shown, sorts, dashboard.named));
  const selected = $derived([...selection.ids]);
  const places = $derived(selected.map((id) => dashboard.whole?.placeOf(id) ?? { view, id }));
  /** The pool of the selected members. Rules and scripts are for one pool, so there are none for members of several. */
  const source = $derived(
    places.every((place) => place.view === places[0]?.view) ? places[0]?.view : undefined,
  );
  /** The same height as in `adapt.css`. */
  const low = new MediaQuery("max-height: 480px");

  function toggleColumn(key: ColumnKey): void {
    columnKeys = columnKeys.includes(key) ? columnKeys.filter((each) => each !== key) : [...columnKeys, key];
    keepState({ columns: columnKeys });
  }

  function onsort(key: ColumnKey, isAdded: boolean): void {
    sorts = sortedBy(sorts, key, isAdded);
  }
</script>

<Toolbar {view} ids={selected.length > 0 ? selected : ids} {columns} oncolumn={toggleColumn} />
<div class="members-page">
  {#if shown.length === 0}
    <div class="notice">
      <p>{t`No members match.`}</p>
      <Button label={t`Clear Filter`} onclick={() => filter.set("")} />
    </div>
  {:else}
    <Later>
      {#key `${low.current} ${fitted.nameLines}`}
        <MemberTable {ids} count={shown.length} {view} {...fitted} {sorts} {onsort} isCompact={low.current} />
      {/key}
    </Later>
  {/if}
  {#if places.length === 1 && places[0] !== undefined}
    <MemberDetails {...places[0]} />
  {/if}
</div>
{#if view.count === 1}<p class="hint">{t`This pool has one member, the one that was asked.`}</p>{/if}
{#if selected.length > 0}
  <div class="bulk" role="toolbar" aria-label={t`Selected members`}>
    <span>{selectedText(selected.length)}</span>
    {#if source !== undefined && source === pool.view}
      <Button
        label={t`Separate These Members…`}
        needsPool
        needsEditor
        onclick={() => dashboard.send("startRunbook", { members: selected })}
      />
      {#if !isRing}
        <Button
          label={t`Block Traffic…`}
          needsPool
          onclick={() => dashboard.showRules({ members: selected })}
        />
      {/if}
    {/if}
    {#if !isRing && places.length > 1 && suspectedMerge(dashboard.report) === undefined}
      <Button
        label={t`Force-Leave…`}
        needsPool
        onclick={() => dashboard.showSheet({ kind: "cleanUp", members: places.map(toChosen) })}
      />
    {:else if !isRing && source !== undefined}
      <ForceLeave view={source} members={places.map(({ id }) => id)} />
    {/if}
    <Button label={t`Clear Selection`} look="link" onclick={() => selection.clear()} />
  </div>
{/if}
