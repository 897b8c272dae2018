<script lang="ts">
  /** The members about which the asked members disagree, and what each of those says. */
  import { memberName, stateOf, type PoolView, type Reporter } from "../../engine/view/view.ts";
  import { clockText } from "../../engine/view/formatting.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { STATE_SHAPES, STATE_WORDS } from "../words.ts";
  import { disputedMembers, type MatrixMember } from "./matrix.ts";
  import MatrixTable from "./MatrixTable.svelte";

  let { view }: { view: PoolView } = $props();
  const { filter } = $derived(dashboard.filter);

  const disputed = $derived(disputedMembers(view, filter));
  const asked = $derived(
    view.reporters
      .filter(({ answeredAtMs }) => answeredAtMs > 0)
      .map((reporter) => ({
        ...reporter,
        name: reporter.member === undefined ? reporter.address : memberName(view, reporter.member),
      })),
  );
</script>

{#if disputed.shown.length === 0}
  <p>
    {asked.length < 2
      ? t`Only one member was asked, so there is nothing to compare.`
      : filter.isEmpty
        ? t`All ${asked.length} members that were asked report the same states.`
        : t`All ${asked.length} members that were asked report the same states for members that match the filter.`}
  </p>
{:else}
  <MatrixTable
    caption={t`Member states, as reported by each member that was asked`}
    corner={t`asked ↓  about →`}
    rows={asked}
    columns={disputed.shown}
  >
    {#snippet aside({ answeredAtMs }: Reporter)}<span class="quiet number">
        {clockText(answeredAtMs)}
      </span>{/snippet}
    {#snippet cell({ name, states }: Reporter & { name: string }, member: MatrixMember)}
      {@const state = stateOf(states[member.id])}
      {@const word = state === "unknown" ? t`not listed` : STATE_WORDS[state]}
      <td class="state-{state}" title={t`${name} reports ${member.name} as ${word}`}>
        <span class="shape" aria-hidden="true">{STATE_SHAPES[state]}</span><span class="unseen">{word}</span>
      </td>
    {/snippet}
  </MatrixTable>
  <p class="quiet key">
    <span>{t`● alive`}</span> <span>{t`◐ suspect`}</span> <span>{t`✕ failed`}</span> <span>{t`○ left`}</span>
    <span>{t`◌ not listed`}</span>
  </p>
  {#if disputed.left > 0}<p class="quiet">
      {disputed.left === 1 ? t`And 1 more member.` : t`And ${disputed.left} more members.`}
    </p>{/if}
{/if}
