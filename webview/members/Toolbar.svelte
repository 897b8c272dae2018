<script lang="ts">
  /** Buttons that filter for odd members, the filter, a menu of columns, and a menu that copies members as text. */
  import { membersCommand } from "../../engine/view/members/membersCommand.ts";
  import { isDisputed, isForeign } from "../../engine/view/members/role.ts";
  import { countStates, type MemberId, type PoolView } from "../../engine/view/pool/poolView.ts";
  import { wholeText } from "../../engine/view/text/formatting.ts";
  import Menu from "../controls/Menu.svelte";
  import FilterBox from "../frame/FilterBox.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { countText } from "../words.ts";
  import { TABLE_COLUMNS, type ColumnKey, type TableColumn } from "./columns.ts";
  import { COPY_FORMS, membersText, type CopyForm } from "./copies.ts";

  interface Props {
    view: PoolView;
    /** The members to copy: the selected ones, or else all that are shown. */
    ids: readonly MemberId[];
    columns: readonly TableColumn[];
    oncolumn: (key: ColumnKey) => void;
  }
  let { view, ids, columns, oncolumn }: Props = $props();

  const filter = $derived(dashboard.filter);
  const command = $derived(membersCommand(filter.text, view.info));
  const FORMS = Object.keys(COPY_FORMS) as CopyForm[];
  const chips = $derived.by(() => {
    const counts = countStates(view);
    const odd = [
      { key: "suspect", label: t`suspect`, text: "state:suspect", count: counts.suspect },
      { key: "failed", label: t`failed`, text: "state:failed", count: counts.failed },
      { key: "foreign", label: t`other datacenter`, text: "is:foreign", count: count(isForeign) },
      { key: "disputed", label: t`disputed`, text: "is:disputed", count: count(isDisputed) },
    ];
    const all = { key: "all", label: t`all`, text: "", count: view.count - counts.reaped };
    return [all, ...odd.filter((chip) => chip.count > 0 || chip.text === filter.text)];
  });

  function count(test: (view: PoolView, id: MemberId) => boolean): number {
    // Read once: each access to a component's property calls a function.
    const pool = view;
    let found = 0;
    for (let id = 0; id < pool.count; id += 1) if (test(pool, id)) found += 1;
    return found;
  }
</script>

<div class="toolbar" role="toolbar" aria-label={t`Members`}>
  <div class="choices">
    {#each chips as { key, label, text, count: members } (key)}
      <button
        type="button"
        class="choice choice-{key}"
        aria-pressed={filter.text.trim() === text}
        onclick={() => filter.set(text)}
      >
        {label} <span class="number">{wholeText(members)}</span>
      </button>
    {/each}
  </div>
  <FilterBox {view} />
  <Menu label={t`Columns`}>
    {#each TABLE_COLUMNS as { key, label } (key)}
      <label class="menu-item">
        <input
          type="checkbox"
          checked={columns.some((column) => column.key === key)}
          disabled={key === "name"}
          onchange={() => oncolumn(key)}
        />
        {label}
      </label>
    {/each}
  </Menu>
  <Menu label={t`Copy`}>
    {#snippet children(close: () => void)}
      <p class="quiet menu-title">{countText(ids.length, "member")}</p>
      {#each FORMS as form (form)}
        <button
          type="button"
          class="menu-item"
          onclick={() => {
            dashboard.copy(membersText(view, ids, columns, form));
            close();
          }}
        >
          {COPY_FORMS[form]}
        </button>
      {/each}
      {#if command !== undefined}
        <button
          type="button"
          class="menu-item"
          onclick={() => {
            dashboard.copy(command.text);
            close();
          }}
        >
          {t`The filter as ${command.text.split(" | ")[0] ?? ""}`}
        </button>
        {#if command.leftOut.length > 0}
          <p class="quiet menu-title">
            {t`Left out ${command.leftOut.join(", ")}, because agents don't list it.`}
          </p>
        {/if}
      {/if}
    {/snippet}
  </Menu>
</div>
